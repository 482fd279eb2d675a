package api

import (
	"cmp"
	"database/sql"
	"slices"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
)

// exceptions lists the errors of a job, each once however often it occurred.
func (a *API) exceptions(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	file, err := a.configOf(c.ctx(), e.job.JobID)
	if err != nil {
		return err
	}
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	redactor := &state.Redactor{}
	if c.withholdsValues() {
		if redactor, err = c.redactor(e.job.JobID); err != nil {
			return err
		}
	}
	all := map[string]*Exception{}
	err = a.query(c.ctx(), func(r *sql.Rows) error {
		var x Exception
		var pipeline, vertex, line sql.NullInt64
		var task sql.NullString
		if err := r.Scan(&x.Fingerprint, &x.Code, &x.RootCause, &x.Message, &x.LastMS, &pipeline, &vertex, &task, &x.Node, &x.Stack, &line); err != nil {
			return err
		}
		x.Fingerprint, _ = redactor.Text(x.Fingerprint) // an unknown one is not derived from a row
		if known := all[x.Fingerprint]; known != nil {  // newer ones come first
			known.Count, known.FirstMS = known.Count+1, x.LastMS
			return nil
		}
		x.Count = 1
		x.FirstMS = x.LastMS
		x.PipelineID = int(pipeline.Int64)
		x.VertexID = int(vertex.Int64)
		x.Line = file.line(int(line.Int64))
		if _, number, ok := strings.Cut(task.String, "-subtask-"); ok {
			n := atoi(number)
			x.Subtask = &n
		}
		if n, err := findNode(nodes, x.Node); err == nil {
			x.Node = n.Addr
		}
		for _, v := range e.dag.Vertices {
			if v.ID == x.VertexID {
				x.Vertex = v.Plugin()
			}
		}
		x.excerpt(file.text)
		all[x.Fingerprint] = &x
		return nil
	}, `SELECT fingerprint, error_code, root_cause, message, occurred_ms, pipeline_id, vertex_id, task_id, node_id, stack, config_line
		FROM exceptions WHERE job_id = ? ORDER BY occurred_ms DESC LIMIT 10000`, e.job.JobID)
	if err != nil {
		return err
	}
	out := Exceptions{Exceptions: []Exception{}}
	for _, x := range all {
		out.Exceptions = append(out.Exceptions, *x)
	}
	hasError := e.row.Error != "" && !e.job.Paused
	if hasError && len(all) == 0 { // the history is a moment behind
		at := e.row.Finished.UnixMilli()
		out.Exceptions = append(out.Exceptions, Exception{RootCause: e.job.Error, Message: e.row.Error, Count: 1, FirstMS: at, LastMS: at})
	}
	if hasError {
		failure, _ := a.b.Jobs().FailureOf(db.Stale(c.ctx()), e.row.ID, e.row.RunNo, e.row.Error) // without parts, the texts are shown
		out.Diagnosis = c.diagnosisOf(e, failure)
		for i := range out.Exceptions {
			if x := &out.Exceptions[i]; x.RootCause == failure.RootCause {
				x.RootCauseParts = failure.Parts
				x.MessageParts = failure.Parts
				if file.ownLines(x.Message) != x.Message { // only the root cause keeps its text
					x.MessageParts = advice.Pack(failure.Parts.In(x.RootCause))
				}
			}
		}
	}
	out.Guided = len(out.Exceptions) > 0 && a.isGuided(c, JobFile{Text: file.text, Format: file.format})
	stored := a.partsByText(c.ctx())
	withholder := c.withholder()
	for i, x := range out.Exceptions { // withheld first, because an error with other line numbers would not be recognized
		out.Exceptions[i].Message = file.ownLines(withholder.text(x.Message, "message", e.job.JobID))
		message := cmp.Or(x.MessageParts, stored(e.job.JobID, x.Message)).In(out.Exceptions[i].Message)
		if c.withholdsValues() {
			message = message.WithoutRows()
		}
		place := placeOfError(message, withholder.text(x.RootCause, "root_cause", e.job.JobID), x.Vertex, e.flows)
		out.Exceptions[i].Place = reworderFor(a, c.Request()).render(place, e.job.JobID)
	}
	slices.SortFunc(out.Exceptions, func(a, b Exception) int {
		return cmp.Or(cmp.Compare(b.LastMS, a.LastMS), strings.Compare(a.Fingerprint, b.Fingerprint))
	})
	for i := range out.Exceptions { // the newest one is why a job failed; it went on after all others
		out.Exceptions[i].Resolved = i > 0 || (!e.job.hasFailed() && e.job.State != JobWaiting)
	}
	return c.answer(out)
}

// placeOfError returns Exception.Place. It keeps a vertex that says more than its plugin, which may be unknown.
func placeOfError(m *advice.Message, rootCause, plugin string, flows []plan.Flow) *advice.Message {
	place := strings.TrimSuffix(m.Error(), rootCause)
	vertex := m.Find(func(part *advice.Message) bool { return part.Kind == advice.KindVertex })
	if vertex != nil && plugin != "" && wording.Connected(vertex.Text, flows) == nil {
		place = strings.TrimPrefix(place, vertex.Text)
	}
	return m.Excerpt(strings.Trim(place, ": "))
}

// around is how many lines before and after the wrong one an excerpt has.
const around = 3

// excerpt adds the lines of the job file around the wrong one.
func (x *Exception) excerpt(text string) {
	lines := strings.Split(text, "\n")
	if x.Line < 1 || x.Line > len(lines) {
		x.Line = 0
		return
	}
	x.ExcerptFrom = max(1, x.Line-around)
	x.Excerpt = lines[x.ExcerptFrom-1 : min(len(lines), x.Line+around)]
}
