package savedjob

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/runtime/rejected"
)

// Unmasked says where values from before a new mask stay, although their table is copied again.
type Unmasked struct {
	Histories []string `json:"histories,omitempty"` // plugin.SinkFactory.History of the targets that have one
	// Rejected is the number of kept rejected rows of the tables with new masks, and AllRejected that of all the job's tables.
	Rejected    int  `json:"rejected,omitempty"`
	AllRejected int  `json:"all_rejected,omitempty"`
	Uncounted   bool `json:"uncounted,omitempty"` // the rejected rows could not be read

	// HistoryMessages are Histories with their parts, if this node has planned the job.
	HistoryMessages []*advice.Message `json:"-"`
}

// findUnmasked examines the tables that have other masks than before. lastRun is the ID of the job's last run.
func (p Planner) findUnmasked(ctx context.Context, before change.Version, built *plan.Plan, lastRun string) (u Unmasked) {
	was := tablesOf(before)
	masked := map[string]bool{} // by the names that a rejected row may have
	for _, t := range built.Version().Tables {
		old, pipeline := was[tableID{t.Pipeline, t.Name}], built.Pipelines[t.Pipeline-1]
		remasked := change.Remasked(old, t)
		for i, target := range pipeline.Targets(t.Name) {
			is, sink := t.Routes[i], pipeline.Sinks[target.Sink]
			if !hasNewMasks(old, is) {
				continue
			}
			masked[t.Name] = true
			masked[sink.Tables[target.Table].Table] = true
			if history := sink.Factory.History; history != nil && is.Overwrites && slices.Contains(remasked, i) {
				m := history(is.TargetName)
				u.Histories = append(u.Histories, m.Error())
				u.HistoryMessages = append(u.HistoryMessages, m)
			}
		}
	}
	if len(masked) == 0 {
		return u
	}
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	counts, err := (&rejected.Service{Jobs: p.Jobs, Blobs: p.Blobs}).CountByTable(ctx, lastRun)
	u.Uncounted = err != nil
	for table, rows := range counts {
		u.AllRejected += rows
		if masked[table] {
			u.Rejected += rows
		}
	}
	return u
}

// hasNewMasks reports whether a route has masks that the rows which a table has rejected so far may lack.
func hasNewMasks(old change.Table, is change.Route) bool {
	masks := is.Digests[change.Masks]
	if masks == "" {
		return false
	}
	differs := func(was change.Route) bool { return was.Digests[change.Masks] != masks }
	if was, continues := change.Predecessor(old, is); continues {
		return differs(was)
	}
	return len(old.Routes) == 0 || slices.ContainsFunc(old.Routes, differs)
}

// findRemovedMasks sets the UnmaskedColumns of the tables whose masks have changed.
func findRemovedMasks(old, built *plan.Plan, tables []TriedTable) {
	for i := range tables {
		if t := &tables[i]; slices.Contains(t.Aspects, change.Masks) && t.Pipeline <= len(old.Pipelines) {
			t.Details.noteRemovedMasks(old.Pipelines[t.Pipeline-1], built.Pipelines[t.Pipeline-1], t.Table)
		}
	}
}

// warnings returns Review.Warnings. flags are those that a command needs to find the job.
func (u Unmasked) warnings(job, flags string) []string {
	discard := fmt.Sprintf("seikan jobs rejected %q --all-runs --discard%s", job, flags)
	var text string
	switch {
	case u.Uncounted:
		text = "Rejected rows, which lack the new masks, could not be counted. To discard them, run: " + discard
	case u.Rejected == 0:
		return u.Histories
	case u.Rejected == u.AllRejected:
		text = fmt.Sprintf("The job keeps %s without the new masks. To discard its rejected rows, run: %s",
			u.rejectedRows(), discard)
	default:
		text = fmt.Sprintf("The job keeps %s without the new masks. To discard all its %d rejected rows, run: %s",
			u.rejectedRows(), u.AllRejected, discard)
	}
	return append(slices.Clip(u.Histories), text)
}

func (u Unmasked) rejectedRows() string {
	if u.Rejected == 1 {
		return "1 rejected row"
	}
	return fmt.Sprintf("%d rejected rows", u.Rejected)
}
