package submit

import (
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
)

// priorProgress says how far the earlier runs of a job got beyond the checkpoint that it is restored from.
type priorProgress struct {
	rows      bool // rows were written after it
	committed bool // checkpoints after it were committed, and are gone
	newRun    bool // the job gets a new run, for which ledgers start afresh
}

// writtenSince looks at what the earlier runs did after checkpoint k, which is nil if the job starts from the beginning.
// Where the state does not tell, rows count as written.
func writtenSince(h History, k *state.Checkpoint, discarded bool) priorProgress {
	discarded = discarded || h.Stops
	out := priorProgress{rows: discarded, committed: discarded, newRun: discarded}
	var at time.Time
	if k != nil {
		at = k.Triggered
	}
	// All pipelines have stopped at their last checkpoint, as those of a suspended job do.
	finished := len(h.Pipelines) > 0 && !slices.ContainsFunc(h.Pipelines, func(p state.Pipeline) bool { return p.Status != state.PipelineFinished })
	for _, r := range h.Runs {
		if r.Started.IsZero() || r.Finished.Before(at) {
			continue
		}
		stoppedThere := k != nil && !r.Started.After(at) && (k.Kind == state.Savepoint && r.Status == state.SavepointDone || r.Status == state.Failed && finished)
		out.rows = out.rows || !stoppedThere
		// Canceling a job deletes its checkpoints, and restoring it from an older one deletes the newer ones.
		wentBack := strings.HasPrefix(r.RestoredFrom, "checkpoint ") && r.Started.After(at)
		out.committed = out.committed || r.Status == state.Canceled || wentBack
	}
	if !discarded && len(h.Pipelines) > 0 && !slices.ContainsFunc(h.Pipelines, func(p state.Pipeline) bool {
		return k == nil && p.LastCheckpoint > 0 || k != nil && p.LastCheckpoint > k.ID
	}) {
		out.committed = false // none was begun
	}
	return out
}

// repeats reports whether a sink gets rows a second time.
func (w priorProgress) repeats(g plugin.Guarantee) bool {
	switch g {
	case plugin.Ledger:
		return w.newRun
	case plugin.TwoPhaseCommit:
		return w.committed
	}
	return w.rows
}

// Target is a sink with its table or path, if it has one.
type Target struct{ Plugin, Name string }

// String returns both.
func (t Target) String() string { return strings.TrimSpace(t.Plugin + " " + t.Name) }

// addRewrittenSinks adds the sinks of a file that get rows a second time. Some of it only the last run can tell: with options such as
// primary_keys = ["${primary_key}"], the tables of the source decide whether rows are overwritten by their key, and a target
// may not have let the job keep a ledger.
func (r *Restore) addRewrittenSinks(file *job.File, w priorProgress, last *master.PlanSummary) {
	for _, block := range file.Sink {
		f, ok := plugin.FindSink(pluginName(block))
		if !ok {
			continue
		}
		g := plugin.AtLeastOnce
		if f.Guarantee != nil {
			o, _ := f.Spec.Parse(block) // it was checked before
			g = f.Guarantee(o)
			if g == plugin.Ledger && !o.Given(exactlyOnce) && !slices.Contains(last.Ledgers, f.Spec.Name) {
				o, _ = f.Spec.Parse(withOptionOff(block, exactlyOnce))
				g = f.Guarantee(o)
			}
		}
		overwrote := slices.Contains(last.Overwrites, f.Spec.Name)
		if g == plugin.TwoPhaseCommit && overwrote && last.Delivery == "at-least-once" { // some sinks stage only tables without a key
			g = plugin.Idempotent
		}
		to := &r.Repeats
		if g == plugin.Idempotent || g != plugin.TwoPhaseCommit && overwrote {
			to = &r.Overwrites
		}
		if t := targetOf(f.Spec.Name, block); w.repeats(g) && !slices.Contains(*to, t) {
			*to = append(*to, t)
		}
	}
}

// exactlyOnce is the option with which a sink keeps a ledger in its target. By default, it does so if it may.
const exactlyOnce = "is_exactly_once"

// withOptionOff returns a block in which an option is off.
func withOptionOff(block *conf.Node, key string) *conf.Node {
	out := *block
	out.Fields = append(slices.Clone(block.Fields), &conf.Field{Key: key, Value: &conf.Node{Kind: conf.Bool, Text: "false"}})
	return &out
}

// lastPlan returns what is known of the job's last run.
func lastPlan(h History) *master.PlanSummary {
	if s, err := master.ReadPlanSummary(h.Job.Shape); err == nil {
		return s
	}
	return &master.PlanSummary{} // it never had a plan
}

// targetOf names the table or path of a sink.
func targetOf(name string, block *conf.Node) Target {
	text := func(key string) string {
		if f := block.Lookup(key); f != nil && f.Value.Scalar() {
			return f.Value.Text
		}
		return ""
	}
	switch table, database := text("table"), text("database"); {
	case table != "" && database != "":
		return Target{name, database + "." + table}
	case table != "":
		return Target{name, table}
	}
	return Target{name, text("path")}
}
