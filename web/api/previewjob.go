package api

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/record"
	"seikan/engine/runtime/task"
)

// previewJob implements PreviewJob. The rows go to the caller alone.
func (a *API) previewJob(c *Call) error {
	rows := 10
	if text := c.QueryParam("rows"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > 100 {
			return badParameter("rows: expected a number from 1 to 100, not %q.", clip(text))
		}
		rows = n
	}
	var in JobFile
	if err := c.jobBody(&in); err != nil {
		return err
	}
	file, err := a.parse(c.ctx(), &in, job.Options{Specs: submit.Specs})
	if err != nil {
		return wrongFile(err)
	}
	tried, err := a.tryOnItsNode(c, file, Trial{Kind: trialPreview, File: in, Rows: rows})
	if err != nil {
		return err
	}
	c.Response().Header().Set("Cache-Control", "no-store")
	return c.answer(*tried.Preview)
}

// tryPreview reads the first rows of a job on this node.
func (a *API) tryPreview(ctx context.Context, file *job.File, t Trial) (TrialResult, error) {
	p, err := a.build(ctx, file)
	if err != nil {
		return TrialResult{}, wrongFile(err)
	}
	if err := a.b.Jobs().Audit(ctx, state.JobPreviewed, "", state.AuditDetail{Actor: t.By, Data: readBy(p)}); err != nil {
		return TrialResult{}, err
	}
	out := Preview{Tables: []PreviewTable{}}
	for _, pl := range p.Pipelines {
		err := task.Sample(ctx, p, pl, t.Rows, func(sink *plan.SinkNode, b *record.Batch) {
			id := p.FirstVertex(pl.ID) + 1 + len(pl.Transforms) + slices.Index(pl.Sinks, sink)
			out.add(id, sink.Factory.Spec.Name, b)
		})
		if err != nil {
			return TrialResult{}, Problem{Status: http.StatusUnprocessableEntity, Code: "no_preview"}.saying("%w", err)
		}
	}
	return TrialResult{Preview: &out}, nil
}

// readBy names what the sources of a job read, for the audit log.
func readBy(p *plan.Plan) string {
	var all []string
	for _, pl := range p.Pipelines {
		text := pl.Source.Factory.Spec.Name
		for _, t := range pl.Source.Tables[:min(len(pl.Source.Tables), 5)] {
			text += " " + t.Table()
		}
		all = append(all, text)
	}
	return clip(strings.Join(all, ", "))
}

// longest is how many bytes of a value a preview shows.
const longest = 1000

// add adds the rows of a batch.
func (p *Preview) add(vertex int, plugin string, b *record.Batch) {
	i := slices.IndexFunc(p.Tables, func(t PreviewTable) bool { return t.VertexID == vertex && t.Table == b.Schema.Table() })
	if i < 0 {
		p.Tables = append(p.Tables, PreviewTable{VertexID: vertex, PluginName: plugin, Table: b.Schema.Table(), Columns: planColumns(b.Schema), Rows: [][]*string{}, Kinds: []string{}})
		i = len(p.Tables) - 1
	}
	t := &p.Tables[i]
	for row := range b.Rows() {
		t.Rows = append(t.Rows, cellsOf(b, row))
		t.Kinds = append(t.Kinds, b.Kind(row).Short())
	}
}

// cellsOf returns the values of a row as texts, and nil for null.
func cellsOf(b *record.Batch, row int) []*string {
	cells := make([]*string, b.Data.NumCols())
	for n := range cells {
		if column := b.Data.Column(n); column.IsValid(row) {
			text := column.ValueStr(row)
			if len(text) > longest {
				text = strings.ToValidUTF8(text[:longest], "") + "…"
			}
			cells[n] = &text
		}
	}
	return cells
}
