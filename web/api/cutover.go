package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
	"seikan/engine/runtime/master"
)

// The operations of the cutover.
var (
	GetCutover = Operation{
		Summary: "Shows whether a job can be cut over, its checks, and the progress or result of the newest cutover.",
		Answer:  CutoverState{},
		Do:      (*API).cutover,
	}
	PlanCutover = Operation{
		Summary: "Reads the definitions of source and target, and shows what a cutover would do with them. Changes nothing.",
		Answer:  CutoverPlan{},
		Do:      (*API).planCutover,
		Long:    true,
	}
	CutOverJob = Operation{
		Summary: "Begins a cutover: the job catches up, compares its targets with the source, " +
			"adds their definitions and finishes. If a step fails, the job keeps following changes.",
		Body:   CutoverOptions{},
		Answer: state.Cutover{},
		Do:     (*API).cutOverJob,
	}
)

// CutoverState is how far a job is from its cutover.
type CutoverState struct {
	// Offered indicates that the job is change data capture between databases, on a cluster. Otherwise, Reason says why not.
	Offered bool   `json:"offered"`
	Reason  string `json:"reason,omitempty"`
	// Checks is null unless a cutover is offered and the job is running.
	Checks *CutoverChecks `json:"checks"`
	// Cutover is the newest one; null: there is none. The differences that remain after it are in the report of the run.
	Cutover *state.Cutover `json:"cutover"`
}

// CutoverChecks is what the running job knows. The cutover does not depend on it, and makes checks of its own.
type CutoverChecks struct {
	// QuietMS is for how long the job has found no write in the source's log; null while it does not read the log.
	QuietMS *int64 `json:"quiet_ms"`
	// Quiet indicates that QuietMS is at least 30 seconds.
	Quiet bool `json:"quiet"`
	// LastWriteMS is when the job read the last write; null if it has read none since its pipeline last started.
	LastWriteMS *int64 `json:"last_write_ms"`
	// Written are the tables with the most writes in the last minute, up to 20.
	Written []TableWrites `json:"written"`
	LagMS   *int64        `json:"lag_ms"` // null: unknown
	Tables  int           `json:"tables"`
	// Copying counts the tables that are being copied or wait for that.
	Copying int `json:"copying"`
	// Deferred are the tables that cannot be followed, and that the cutover copies. They do not count as Copying or as differing.
	Deferred []string `json:"deferred"`
	// Unsynced are the tables that are out of sync or have failed, and RejectedRows counts the rows that are neither
	// written nor discarded. Both block the cutover.
	Unsynced     []UnsyncedTable `json:"unsynced"`
	RejectedRows int64           `json:"rejected_rows"`
	// CaughtUp indicates that the lag is zero, and that Copying, Unsynced and RejectedRows have nothing.
	CaughtUp bool `json:"caught_up"`
	// Comparison is the newest comparison of all rows; null: there is none. POST /jobs/{job}/comparisons begins one.
	Comparison *CutoverComparison `json:"comparison"`
	// ComparingSinceMS is when the comparison began that is not done yet; null: there is none.
	ComparingSinceMS *int64 `json:"comparing_since_ms"`
}

// TableWrites counts the writes to a table of the source.
type TableWrites struct {
	Table  string `json:"table"`
	Writes int64  `json:"writes"`
}

// UnsyncedTable is a table that needs a resync.
type UnsyncedTable struct {
	Table  string `json:"table"`
	State  string `json:"state"` // out_of_sync or failed
	Reason string `json:"reason"`
}

// CutoverComparison is the summary of a Comparison.
type CutoverComparison struct {
	EndedMS int64  `json:"ended_ms"`
	TookMS  int64  `json:"took_ms"`
	Error   string `json:"error,omitempty"`
	Tables  int    `json:"tables"`
	Rows    int64  `json:"rows"` // of the source
	Equal   bool   `json:"equal"`
	// Differing are the tables of the source whose targets differ.
	Differing []string `json:"differing"`
	// Current indicates that the source is known to have had no write since the comparison began.
	Current bool `json:"current"`
}

// CutoverPlan is what a cutover would do with the definitions of the targets.
type CutoverPlan struct {
	// Compared is false if the definitions of these two systems cannot be compared.
	Compared bool `json:"compared"`
	// Applied are the differences that the cutover is going to remove, and Remaining the others.
	Applied   []report.Difference `json:"applied"`
	Remaining []report.Difference `json:"remaining"`
	// HasSlot indicates that the source keeps a replication slot for the job. The cutover drops it, if the job manages it.
	HasSlot bool `json:"has_slot"`
}

const (
	quietAfter  = 30 * time.Second
	shownWrites = 20
)

// cutover implements GetCutover.
func (a *API) cutover(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	tables, err := a.b.Jobs().Tables(db.Stale(c.ctx()), e.row.ID)
	if err != nil {
		return err
	}
	out := CutoverState{Reason: master.NoCutover(e.row, len(tables))}
	if a.b.Control() == nil {
		out.Reason = "the job runs without a cluster"
	}
	out.Offered = out.Reason == ""
	if out.Cutover, err = a.cutoverOf(c.ctx(), e); err != nil {
		return err
	}
	if out.Offered && e.row.Status == state.Running {
		if out.Checks, err = a.cutoverChecks(c.ctx(), e, tables); err != nil {
			return err
		}
	}
	return c.answer(out)
}

// cutoverOf returns the newest cutover of a job, or nil.
func (a *API) cutoverOf(ctx context.Context, e *entry) (*state.Cutover, error) {
	last, err := a.b.Jobs().Cutover(db.Stale(ctx), e.job.JobID)
	if last.Number == 0 {
		return nil, err
	}
	return &last, err
}

func (a *API) cutoverChecks(ctx context.Context, e *entry, tables []state.Table) (*CutoverChecks, error) {
	kept, err := a.b.Jobs().KeptRejected(db.Stale(ctx))
	if err != nil {
		return nil, err
	}
	var rejected int64
	if i := slices.IndexFunc(kept, func(k state.KeptRejected) bool { return k.JobID == e.row.ID }); i >= 0 {
		rejected = kept[i].Rows
	}
	comparisons, err := a.comparisonsOf(ctx, e)
	if err != nil {
		return nil, err
	}
	var progress *master.JobProgress
	if live, _ := a.b.Live(ctx, e.row.ID); live != nil { // without a master, the lag and the writes are unknown
		progress = live.Progress
	}
	return newCutoverChecks(tables, rejected, progress, comparisons, a.now()), nil
}

// newCutoverChecks derives the checks. progress may be nil.
func newCutoverChecks(
	tables []state.Table, rejected int64, progress *master.JobProgress, comparisons Comparisons, now time.Time,
) *CutoverChecks {
	out := &CutoverChecks{
		Written:          []TableWrites{},
		Deferred:         []string{},
		Unsynced:         []UnsyncedTable{},
		Tables:           len(tables),
		RejectedRows:     rejected,
		ComparingSinceMS: comparisons.RunningSinceMS,
	}
	for _, t := range tables {
		switch {
		case t.State == state.TableWaiting && t.Reason != "":
			out.Deferred = append(out.Deferred, t.Name)
		case t.ResyncRequested, t.State == state.TableWaiting, t.State == state.TableCopying:
			out.Copying++
		case t.State.NeedsResync():
			out.Unsynced = append(out.Unsynced, UnsyncedTable{t.Name, string(t.State), t.Reason})
		}
	}
	if progress != nil {
		out.addProgress(progress, now)
	}
	if len(comparisons.Comparisons) > 0 {
		newest := comparisons.Comparisons[0]
		out.Comparison = summarizeComparison(newest.Record, out.Deferred)
		out.Comparison.EndedMS = newest.EndedMS
		out.Comparison.Current = out.QuietMS != nil && now.UnixMilli()-*out.QuietMS <= newest.EndedMS-newest.TookMS
	}
	return out
}

// addProgress sets what follows from the reports of the job's tasks.
func (c *CutoverChecks) addProgress(progress *master.JobProgress, now time.Time) {
	lag := progress.Unread
	for _, t := range progress.Tables {
		lag = max(lag, t.Lag)
	}
	c.LagMS = &lag
	writes := progress.Writes
	if writes == nil {
		return
	}
	c.CaughtUp = lag == 0 && c.Copying == 0 && len(c.Unsynced) == 0 && c.RejectedRows == 0
	c.QuietMS = &writes.Quiet
	c.Quiet = writes.Quiet >= quietAfter.Milliseconds()
	if writes.Seen {
		c.LastWriteMS = new(now.UnixMilli() - writes.Quiet)
	}
	for table, n := range writes.Recent {
		c.Written = append(c.Written, TableWrites{table, n})
	}
	slices.SortFunc(c.Written, func(a, b TableWrites) int {
		return cmp.Or(cmp.Compare(b.Writes, a.Writes), cmp.Compare(a.Table, b.Table))
	})
	c.Written = c.Written[:min(len(c.Written), shownWrites)]
}

func summarizeComparison(r verify.Record, deferred []string) *CutoverComparison {
	differences := r.Differences()
	out := &CutoverComparison{TookMS: r.TookMS, Error: r.Error, Tables: len(differences), Differing: []string{}}
	for _, t := range r.Targets {
		out.Rows += t.SourceRows
	}
	for _, table := range slices.Sorted(maps.Keys(differences)) {
		if differences[table] != "" && !slices.Contains(deferred, table) {
			out.Differing = append(out.Differing, table)
		}
	}
	out.Equal = r.Error == "" && len(out.Differing) == 0
	return out
}

// planCutover implements PlanCutover.
func (a *API) planCutover(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	inspection, err := control.Services().Jobs.InspectRun(c.ctx(), c.Param("job"))
	if err != nil {
		return refused(err)
	}
	out := CutoverPlan{}
	for _, pipeline := range inspection.Plan.Pipelines {
		if source := pipeline.Source.Releaser; source != nil && source.Retained() != "" {
			out.HasSlot = true
		}
	}
	out.Applied, out.Remaining, err = verify.PlanDefinitions(c.ctx(), inspection.Plan)
	out.Compared = !errors.Is(err, verify.ErrNoDefinitions)
	if err != nil && out.Compared {
		return refused(submit.Conflict("the definitions cannot be compared: %s", secret.Conceal(err.Error())))
	}
	return c.answer(out)
}

// cutOverJob implements CutOverJob.
func (a *API) cutOverJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	var asked CutoverOptions
	if err := c.body(&asked); err != nil {
		return err
	}
	options := state.CutoverOptions{Verify: asked.Verify != nil && *asked.Verify, ByDefault: asked.Verify == nil, Strict: asked.Strict}
	begun, err := control.Services().Jobs.CutOver(c.ctx(), c.Param("job"), options)
	if err != nil {
		return refused(err)
	}
	return c.answer(begun)
}

// CutoverOptions choose what a cutover checks.
type CutoverOptions struct {
	// Verify false only counts the rows. By default, all rows are compared by key and value if the targets can be read.
	Verify *bool `json:"verify,omitempty"`
	Strict bool  `json:"strict,omitempty"` // fail if the report has a difference, such as a definition that the target lacks
}
