package history

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

func ms(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// jobKey is what the runs of the same job have in common: their name. Without one, every submit is its own job, unless an
// event names its file (state.FileKind).
func jobKey(id, name string) string {
	if submit.Unnamed(name) {
		return id
	}
	return name
}

func runOf(r state.Run) views.Run {
	return views.Run{StartKey: views.StartKey{JobID: r.JobID, StartNo: r.RunNo}, JobKey: jobKey(r.JobID, r.Name), Name: r.Name, Mode: r.Mode,
		Status: string(r.Status), RestoredFrom: r.RestoredFrom, SubmitMS: ms(r.Submitted), StartMS: ms(r.Started), FinishMS: ms(r.Finished),
		Error: r.Error, Tables: tablesOf(r.Metrics, nil)}
}

func liveRunOf(j state.Job) views.Run {
	r := runOf(state.Run{JobID: j.ID, RunNo: j.RunNo, RestoredFrom: j.RestoredFrom, Name: j.Name, Mode: j.Mode, Status: j.Status, Submitted: j.Submitted,
		Started: j.Started, Finished: j.Finished, Error: j.Error})
	r.Tables = nil
	return r
}

var errorCode = lazyregexp.New(`\b(?:error|warning)\[([A-Z]+-\d+)\]`)

// codeOf returns the code in an error, such as CFG-081 of error[CFG-081].
func codeOf(text string) string {
	if m := errorCode.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// tablesOf splits counters such as SourceReceivedCount#shop.orders by side and table.
func tablesOf(metrics string, before map[string]int64) []views.TableCounters {
	var counters map[string]int64
	if metrics == "" || json.Unmarshal([]byte(metrics), &counters) != nil {
		return nil
	}
	return countersOf(counters, before)
}

func isRowCount(counter string) bool {
	return counter == "SourceReceivedCount" || counter == "SinkWriteCount"
}

func countersOf(counters, before map[string]int64) []views.TableCounters {
	type key struct{ side, table string }
	all := map[key]*views.TableCounters{}
	add := func(counters map[string]int64, earlier bool) {
		for name, n := range counters {
			what, table, _ := strings.Cut(name, "#")
			side := views.Sink
			if strings.HasPrefix(what, "Source") {
				side = views.Source
			}
			c := all[key{side, table}]
			if c == nil {
				c = &views.TableCounters{Side: side, Table: table}
				all[key{side, table}] = c
			}
			switch {
			case strings.HasSuffix(what, "Bytes") && earlier:
				c.BytesBefore = min(n, c.Bytes)
			case strings.HasSuffix(what, "Bytes"):
				c.Bytes = n
			case isRowCount(what) && earlier:
				c.RowsBefore = min(n, c.Rows)
			case isRowCount(what):
				c.Rows = n
			case earlier:
			case what == "DirtyCount":
				c.Rejected = n
			case strings.HasSuffix(what, "Inserts"):
				c.Inserts = n
			case strings.HasSuffix(what, "Updates"):
				c.Updates = n
			case strings.HasSuffix(what, "Deletes"):
				c.Deletes = n
			}
		}
	}
	add(counters, false)
	add(before, true)
	out := []views.TableCounters{}
	for k, c := range all {
		otherSide := views.Source
		if k.side == views.Source {
			otherSide = views.Sink
		}
		other := all[key{otherSide, k.table}]
		if c.Counters == (views.Counters{}) && other != nil && other.Counters != (views.Counters{}) {
			continue // a table that is only read has counters of a sink, too
		}
		c.Inserts = max(0, min(c.Inserts, c.Rows-c.Updates-c.Deletes)) // without those that the target has rejected
		out = append(out, *c)
	}
	return out
}

// configOf returns a job file with secrets masked.
func configOf(id string, text state.StoredText) (*views.Config, error) {
	file, err := submit.ParseStored(state.Job{ID: id, Text: text.Text, TextFormat: text.Format}, nil)
	if err != nil {
		return nil, err
	}
	return &views.Config{Format: "hocon", Masked: submit.Shown(file), JSON: string(conf.JSON(submit.Redact(file.Root)))}, nil
}

// addPlan adds what only the job's row knows of its present run.
func addPlan(run *views.Run, r *state.Record) {
	for _, p := range r.Pipelines {
		run.Restarts += p.Restores
	}
	if r.Job.Desired != state.WantRun {
		run.StopReason = string(r.Job.Desired)
	}
	if r.Job.Shape == "" {
		return
	}
	s, err := master.ReadPlanSummary(r.Job.Shape)
	if err != nil {
		return
	}
	if run.Tables != nil {
		run.Tables = tablesOf(r.Job.Metrics, s.Baseline)
	}
	run.Graph = graphOf(s)
}

func graphOf(s *master.PlanSummary) *views.Graph {
	var dag master.Dag
	if len(s.Dag) == 0 || json.Unmarshal(s.Dag, &dag) != nil {
		return nil
	}
	g := &views.Graph{Tags: s.Tags}
	parallelism := map[int64]int64{}
	for _, p := range s.Pipelines {
		parallelism[int64(p.ID)] = int64(p.Parallelism)
		g.Tasks += int64(p.Parallelism) + 1
	}
	pipeline, queue := map[int64]int64{}, map[int64]int64{}
	for _, v := range dag.Vertices {
		id := int64(v.ID)
		pipeline[id] = v.Pipeline()
		if v.Type == views.Sink {
			queue[id] = s.MemoryBytes
		}
		g.Vertices = append(g.Vertices, views.Vertex{ID: id, Pipeline: v.Pipeline(), Kind: v.Type, Plugin: v.Plugin(), Name: v.Name,
			Parallelism: parallelism[v.Pipeline()], Tables: v.TablePaths})
	}
	g.Routes = routesOf(s.Flows)
	for _, edges := range dag.PipelineEdges {
		for _, e := range edges {
			from, _ := strconv.ParseInt(e.Input, 10, 64)
			to, _ := strconv.ParseInt(e.Target, 10, 64)
			g.Edges = append(g.Edges, views.Edge{From: from, To: to, Pipeline: pipeline[from], Queue: queue[to]})
		}
	}
	return g
}

func routesOf(flows []plan.Flow) (routes []views.Route) {
	table := func(s plan.System, path, name string) views.Table {
		return views.Table{Path: path, Plugin: s.Plugin, Connection: s.Connection, System: s.Address, Name: name}
	}
	for _, f := range flows {
		for _, r := range f.Routes {
			routes = append(routes, views.Route{Source: table(f.From, r.Read, r.Source), Target: table(f.To, r.Wrote, r.Target)})
		}
	}
	return routes
}

func pipelineOf(p state.Pipeline) views.Pipeline {
	return views.Pipeline{StartKey: views.StartKey{JobID: p.JobID, StartNo: p.RunNo}, Pipeline: p.ID, Status: string(p.Status), Attempt: p.Attempt,
		Restores: p.Restores, StartMS: ms(p.Started), FinishMS: ms(p.Finished), Error: firstLine(p.Error)}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

func checkpointOf(c state.Checkpoint) views.Checkpoint {
	out := views.Checkpoint{JobID: c.JobID, Pipeline: c.PipelineID, ID: c.ID, Kind: strings.ToUpper(strings.ReplaceAll(string(c.Kind), "-", "_")),
		Attempt: c.Attempt, TriggerMS: ms(c.Triggered), CompleteMS: ms(c.Completed), Bytes: c.Manifest.Size, Manifest: c.Manifest.Name}
	switch {
	case c.Status == state.CheckpointPending:
		out.Status = "RUNNING"
	case !c.Completed.IsZero(): // perhaps discarded since
		out.Status = "COMPLETED"
	default:
		out.Status, out.Error = "FAILED", c.Error
	}
	return out
}
