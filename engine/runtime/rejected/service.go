package rejected

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
	"seikan/storage"
)

// Service lists, retries and discards the kept rows. Each use is audited.
type Service struct {
	Jobs  *state.Jobs
	Blobs storage.Store
	// Write writes rows of a job to their targets, and returns by ID why it has not written the others.
	Write func(ctx context.Context, jobID string, rows []Row) (map[string]error, error)
	// AtMaster calls DoHere on the master, so that two nodes do not write the same row.
	AtMaster func(context.Context, Request) (Result, error)
	// Unnamed reports whether a job name is a default, which unrelated jobs share. It may be nil.
	Unnamed func(name string) bool

	changing sync.Mutex
	census   census
}

// Request selects rows of a job, and says what to do with them.
type Request struct {
	JobID   string   `json:"job_id,omitempty"`
	Action  string   `json:"action"`             // list, retry or discard
	IDs     []string `json:"ids,omitempty"`      // default: all
	Search  string   `json:"search,omitempty"`   // part of the table or of the reason
	UntilMS int64    `json:"until_ms,omitempty"` // leaves out rows that were rejected later
	AllRuns bool     `json:"all_runs,omitempty"` // also the rows that other runs of the same job keep
	Limit   int      `json:"limit,omitempty"`    // of the rows in the result; default: all
	// Causes selects the rows with these causes, by ID.
	Causes []string `json:"causes,omitempty"`
	// Kind selects the rows whose causes are of this kind.
	Kind string `json:"kind,omitempty"`
	// Contains selects the rows that have this text in their values, their table or their reason.
	Contains string `json:"contains,omitempty"`
	// ByCause makes a list return causes instead of rows. Limit then applies to each cause.
	ByCause bool `json:"by_cause,omitempty"`
}

// Result is the selected rows that remain, the newest first. After a retry, their reasons say why they remain.
type Result struct {
	Rows    []Row `json:"rows"`
	Total   int   `json:"total"`
	Removed int   `json:"removed"` // retried or discarded
	// InOtherRuns counts the rows that other runs of the job keep. It is absent if the request includes them.
	InOtherRuns int `json:"in_other_runs,omitempty"`
	// Causes are the 50 most frequent causes among all selected rows, and MoreCauses counts the others.
	Causes     []Cause `json:"causes,omitempty"`
	MoreCauses int     `json:"more_causes,omitempty"`
	// Kinds counts all selected rows by the kind of their cause, and NewestMS is the time of the newest. Both come with Causes.
	Kinds    map[Kind]int `json:"kinds,omitempty"`
	NewestMS int64        `json:"newest_ms,omitempty"`
}

var (
	auditActions = map[string]string{
		"list":    state.RejectedViewed,
		"retry":   state.RejectedRetried,
		"discard": state.RejectedDiscarded,
	}
	validJobID = lazyregexp.New(`^-?\d+$`)
)

// Do carries out a request on a cluster.
func (s *Service) Do(ctx context.Context, r Request) (Result, error) {
	if r.Action == "list" {
		return s.DoHere(ctx, r)
	}
	if r.Causes != nil || r.Kind != "" || r.Contains != "" { // a master of 0.2.0 ignores these filters, and would change all rows
		var err error
		if r.IDs, err = s.selectedIDs(ctx, r); err != nil {
			return Result{}, err
		}
	}
	if r.IDs != nil && len(r.IDs) == 0 { // the master would not receive an empty list
		return Result{Rows: []Row{}}, nil
	}
	return s.AtMaster(ctx, r)
}

// selectedIDs returns the IDs of the rows that a request selects in any run of the job. The list is not nil.
func (s *Service) selectedIDs(ctx context.Context, r Request) ([]string, error) {
	if !validJobID.MatchString(r.JobID) {
		return nil, fmt.Errorf("%w: expected the ID of a job", state.ErrNotFound)
	}
	runs, _, err := s.runsOf(ctx, r.JobID)
	if err != nil {
		return nil, err
	}
	ids := []string{}
	for _, run := range runs {
		objects, err := read(ctx, s.Blobs, run)
		if err != nil {
			return nil, err
		}
		for _, row := range r.selected(objects) {
			ids = append(ids, row.ID)
		}
	}
	return ids, nil
}

// DoHere carries out a request in this process, one change at a time.
func (s *Service) DoHere(ctx context.Context, r Request) (out Result, err error) {
	if auditActions[r.Action] == "" || !validJobID.MatchString(r.JobID) {
		return out, fmt.Errorf("%w: expected the ID of a job, and the action list, retry or discard", state.ErrNotFound)
	}
	if r.Action != "list" {
		s.changing.Lock()
		defer s.changing.Unlock()
	}
	runs, inOtherRuns, err := s.runsOf(ctx, r.JobID)
	if err != nil {
		return out, err
	}
	if !r.AllRuns {
		runs = runs[:1]
		out.InOtherRuns = inOtherRuns
	}
	out.Rows = []Row{}
	for _, run := range runs {
		r.JobID = run
		ofRun, err := s.doForRun(ctx, r)
		out.Rows = append(out.Rows, ofRun.Rows...)
		out.Total += ofRun.Total
		out.Removed += ofRun.Removed
		if err != nil {
			return out, err
		}
	}
	if r.groups() {
		out.group(r.Limit)
	}
	if r.Limit > 0 {
		out.Rows = out.Rows[:min(len(out.Rows), r.Limit)]
	}
	if out.Removed == 0 {
		return out, nil
	}
	if err := s.recount(context.WithoutCancel(ctx)); err != nil {
		return out, fmt.Errorf("the rows are removed, but the overview still counts them: %w", err)
	}
	return out, nil
}

// doForRun carries out a request for the rows of one job ID.
func (s *Service) doForRun(ctx context.Context, r Request) (out Result, err error) {
	objects, err := read(ctx, s.Blobs, r.JobID)
	out.Rows = r.selected(objects)
	if err != nil || len(out.Rows) == 0 {
		return out, err
	}
	by, _ := state.ActorOf(ctx)
	detail := state.AuditDetail{Actor: by, Data: strconv.Itoa(len(out.Rows))}
	if err := s.Jobs.Audit(ctx, auditActions[r.Action], r.JobID, detail); err != nil {
		return Result{}, err
	}
	var problems map[string]error
	if r.Action == "retry" {
		if problems, err = s.Write(ctx, r.JobID, out.Rows); err != nil {
			return Result{}, err
		}
	}
	done := map[string]bool{}
	for i := range out.Rows {
		row := &out.Rows[i]
		if !r.groups() { // Result.group makes cells of them
			row.Values = nil
		}
		row.JobID = r.JobID
		row.Target = ""
		if problems[row.ID] != nil {
			row.Reason = secret.Conceal(problems[row.ID].Error())
			row.Message = ""
		} else if r.Action != "list" {
			done[row.ID] = true
		}
	}
	out.Rows = slices.DeleteFunc(out.Rows, func(row Row) bool { return done[row.ID] })
	out.Total = len(out.Rows)
	out.Removed = len(done)
	if r.Limit > 0 && !r.groups() {
		out.Rows = out.Rows[:min(out.Total, r.Limit)]
	}
	if len(done) == 0 {
		return out, nil
	}
	ctx = context.WithoutCancel(ctx)
	isDone := func(row Row) bool { return done[row.ID] }
	if err := remove(ctx, s.Blobs, r.JobID, objects, isDone); err != nil || r.Action != "retry" {
		return out, err
	}
	return out, s.reportRetry(ctx, r.JobID, objects, done) // after remove, so that no row counts twice
}

// reportRetry tells the job's report which of the kept rows have been written.
func (s *Service) reportRetry(ctx context.Context, jobID string, objects []object, written map[string]bool) error {
	byPipeline := map[int]map[string]state.Retry{}
	for _, row := range (Request{}).selected(objects) {
		if byPipeline[row.Pipeline] == nil {
			byPipeline[row.Pipeline] = map[string]state.Retry{}
		}
		retry := byPipeline[row.Pipeline][row.Table]
		if written[row.ID] {
			retry.AddWritten(row.Attempt)
		} else {
			retry.Kept++
		}
		byPipeline[row.Pipeline][row.Table] = retry
	}
	for pipeline, byTable := range byPipeline {
		err := s.Jobs.ReportRetry(ctx, jobID, int64(pipeline), byTable)
		if err != nil {
			return fmt.Errorf("the rows are written, but the report still counts them: %w", err)
		}
	}
	return nil
}

func (r Request) groups() bool { return r.ByCause && r.Action == "list" }

// matches reports whether a row passes Search, Contains, Kind and Causes.
func (r Request) matches(row Row) bool {
	has := func(text, part string) bool {
		return part == "" || strings.Contains(strings.ToLower(text), strings.ToLower(part))
	}
	about := row.Table + "\n" + row.Reason
	if !has(about, r.Search) || !has(about+"\n"+row.Text, r.Contains) {
		return false
	}
	if r.Kind != "" && causeOf(row).Kind != Kind(r.Kind) {
		return false
	}
	return r.Causes == nil || slices.Contains(r.Causes, causeOf(row).ID)
}

// selected returns the rows that the request selects, the newest first. A row that was rejected again appears once.
func (r Request) selected(objects []object) []Row {
	out := []Row{}
	seen := map[string]bool{}
	ids := map[string]bool{}
	for _, id := range r.IDs {
		ids[id] = true
	}
	for _, o := range slices.Backward(objects) {
		for _, row := range slices.Backward(o.rows) {
			listed := r.IDs == nil || ids[row.ID]
			oldEnough := r.UntilMS == 0 || row.AtMS <= r.UntilMS
			if seen[row.ID] || !listed || !oldEnough {
				continue
			}
			seen[row.ID] = true
			if r.matches(row) {
				out = append(out, row)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b Row) int { return cmp.Compare(b.Order, a.Order) })
	return out
}
