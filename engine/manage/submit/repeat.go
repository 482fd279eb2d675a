package submit

import (
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
)

// priorProgress says how far the earlier runs of a job got beyond the checkpoint that it is restored from.
type priorProgress struct {
	rows      bool // rows were written after it
	committed bool // checkpoints after it were committed, and are gone
	newRun    bool // the job gets a new run, for which ledgers start afresh
}

// writtenSince finds out what the earlier runs did after checkpoint start, which is nil if the job starts from the
// beginning. Where the state does not tell, rows count as written.
func writtenSince(h History, start *state.Checkpoint, discarded bool) priorProgress {
	if discarded || h.Stops {
		return priorProgress{rows: true, committed: true, newRun: true}
	}
	var out priorProgress
	var at time.Time
	if start != nil {
		at = start.Triggered
	}
	for _, run := range h.Runs {
		if run.Started.IsZero() || run.Finished.Before(at) {
			continue
		}
		if !h.stoppedAt(start, run) {
			out.rows = true
		}
		// Canceling a job deletes its checkpoints, and restoring it from an older one deletes the newer ones.
		wentBack := strings.HasPrefix(run.RestoredFrom, "checkpoint ") && run.Started.After(at)
		if run.Status == state.Canceled || wentBack {
			out.committed = true
		}
	}
	if !h.mayHaveCheckpointAfter(start) {
		out.committed = false
	}
	return out
}

// stoppedAt reports whether a run ended exactly at a checkpoint, and so wrote nothing after it.
func (h History) stoppedAt(c *state.Checkpoint, run state.Run) bool {
	if c == nil || run.Started.After(c.Triggered) {
		return false
	}
	switch run.Status {
	case state.SavepointDone:
		return c.Kind == state.Savepoint
	case state.Failed: // a suspended job is FAILED, but all its pipelines have finished at their last checkpoint
		unfinished := func(p state.Pipeline) bool { return p.Status != state.PipelineFinished }
		return len(h.Pipelines) > 0 && !slices.ContainsFunc(h.Pipelines, unfinished)
	}
	return false
}

// mayHaveCheckpointAfter reports whether a pipeline may have begun a checkpoint after c, or any checkpoint if c is nil.
func (h History) mayHaveCheckpointAfter(c *state.Checkpoint) bool {
	if len(h.Pipelines) == 0 {
		return true
	}
	var id int64
	if c != nil {
		id = c.ID
	}
	return slices.ContainsFunc(h.Pipelines, func(p state.Pipeline) bool { return p.LastCheckpoint > id })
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

// String returns the plugin and the name.
func (t Target) String() string { return strings.TrimSpace(t.Plugin + " " + t.Name) }

// addRewrittenSinks adds the sinks of a file that get rows a second time. Some of that only the last run can tell: with
// options such as primary_keys = ["${primary_key}"], the tables of the source decide whether rows are overwritten by
// their key, and a target may not have let the job keep a ledger.
func (r *Restore) addRewrittenSinks(file *job.File, progress priorProgress, last *master.PlanSummary) {
	for _, block := range plan.WithDefaults(file).Sink {
		factory, ok := plugin.FindSink(pluginName(block))
		if !ok {
			continue
		}
		name := factory.Spec.Name
		guarantee := plugin.AtLeastOnce
		if factory.Guarantee != nil {
			opts, _ := factory.Spec.Parse(block) // it was checked before
			guarantee = factory.Guarantee(opts)
			if guarantee == plugin.Ledger && !opts.Given(exactlyOnce) && !slices.Contains(last.Ledgers, name) {
				// The last run has fallen back to writing without a ledger.
				opts, _ = factory.Spec.Parse(withOptionOff(block, exactlyOnce))
				guarantee = factory.Guarantee(opts)
			}
		}
		overwrote := slices.Contains(last.Overwrites, name)
		if guarantee == plugin.TwoPhaseCommit && overwrote && last.Delivery == "at-least-once" {
			guarantee = plugin.Idempotent // some sinks stage only tables without a key
		}
		if !progress.repeats(guarantee) {
			continue
		}
		target := targetOf(name, block)
		if guarantee == plugin.Idempotent || (overwrote && guarantee != plugin.TwoPhaseCommit) {
			r.Overwrites = appendNew(r.Overwrites, target)
		} else {
			r.Repeats = appendNew(r.Repeats, target)
		}
	}
}

// appendNew appends a target unless the list has it.
func appendNew(targets []Target, t Target) []Target {
	if slices.Contains(targets, t) {
		return targets
	}
	return append(targets, t)
}

// exactlyOnce is the option with which a sink keeps a ledger in its target. By default, it does so if it may.
const exactlyOnce = "is_exactly_once"

// withOptionOff returns a block in which an option is off.
func withOptionOff(block *conf.Node, key string) *conf.Node {
	out := *block
	off := &conf.Field{Key: key, Value: &conf.Node{Kind: conf.Bool, Text: "false"}}
	out.Fields = append(slices.Clone(block.Fields), off)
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
	table := text("table")
	database := text("database")
	switch {
	case table != "" && database != "":
		return Target{name, database + "." + table}
	case table != "":
		return Target{name, table}
	}
	return Target{name, text("path")}
}
