package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/keyring"
	"seikan/engine/jobfile/change"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// NoDeletion is the Request.Delete that withdraws the deletions that an earlier save has requested.
const NoDeletion = "none"

// NoPlan is the Request.Plan of a change whose dry run has had no plan.
const NoPlan = "none"

// approved is a request that has passed its review.
type approved struct {
	basis  state.SavedJob // as it was reviewed
	review *Review        // nil: there was nothing to compare
	change state.PendingChange

	findings []Finding
	flows    []plan.Flow // nil if the version was not planned

	otherWriters []string        // see Result
	cleanups     []state.Cleanup // that change adds
}

// errOvertaken is returned if a job was saved or started while a request was being reviewed.
var errOvertaken = submit.Conflict("the job was changed while its new version was being planned; save it again")

// record gives an edited job its pending change and its flows. old is the job before the edit.
func (a approved) record(s *state.SavedJob, old state.SavedJob) error {
	reviewed := a.review != nil || a.change != a.basis.Change || s.Job != old.Job
	if !reviewed {
		return nil
	}
	if old.Version != a.basis.Version || old.RunVersion != a.basis.RunVersion || old.Change != a.basis.Change {
		return errOvertaken
	}
	s.Change = a.change
	if s.Job == old.Job || a.flows == nil {
		return nil
	}
	return setFlows(s, a.flows)
}

// setFlows stores with a new version where its rows go, so that the lineage has the job before its first run.
func setFlows(s *state.SavedJob, flows []plan.Flow) (err error) {
	var version state.NotedSubmit
	if err := json.Unmarshal([]byte(s.Job), &version); err != nil {
		return err
	}
	if version.Flows, err = json.Marshal(flows); err != nil {
		return err
	}
	text, err := json.Marshal(version)
	s.Job = string(text)
	return err
}

// approve plans the version of a request, compares it with what the job has written, and refuses a version that cannot run.
func (v *Service) approve(ctx context.Context, r Request, run state.Submit) (a approved, err error) {
	p, err := v.propose(ctx, r, run)
	if err != nil {
		return a, err
	}
	if err := v.checkWithdrawal(ctx, p); err != nil {
		return a, err
	}
	a.basis = p.old
	if !p.newFile() && !p.startsOver() {
		a.change = p.old.Change
	}
	misfit := v.checkPosition(ctx, p, true) // before the planner, which cannot continue from such a position
	if misfit != nil && !p.resumes() && errors.Is(misfit, submit.ErrInvalid) {
		a.review = notCompared("start_refused", misfit.Error(), fmt.Sprintf("Its next start will be refused: %v.", misfit))
		return a, a.check(r)
	}
	if misfit != nil {
		return a, misfit
	}
	o, continues, err := v.try(ctx, p)
	if err != nil {
		return a, err
	}
	a.otherWriters = o.OtherWriters
	a.flows = o.Flows
	if a.findings, err = p.weigh(o.Findings); err != nil {
		return a, err
	}
	if p.resumes() && !o.Compared { // no run will fill the targets
		if err := v.checkPosition(ctx, p, false); err != nil {
			return a, err
		}
	}
	if continues {
		a.review = reviewOf(r.Name, o)
		a.review.Digest = change.Digest(a.review.Digest, strconv.FormatInt(p.old.Version, 10))
	}
	if err := a.check(r); err != nil || !continues {
		return a, err
	}
	switch {
	case p.newFile() || p.restarts():
	case !o.Compared: // an earlier comparison is better than none
		return a, nil
	case p.old.Change.Started && p.facts.Running && len(r.Delete) > 0:
		return a, submit.Conflict("job %s is carrying out the change already, so its deletions cannot be changed", r.Name)
	case p.old.Change.Version == 0 && p.old.RunVersion == p.old.Version && len(r.Delete) == 0: // nothing is left to approve
		return a, nil
	}
	deletions, keys := requestedDeletions(o.Tables, r.Delete, strings.Fields(p.old.Change.Requested))
	a.review.markRequested(deletions)
	if a.change, err = p.pendingChange(o, a.review.Restricts, deletions, keys); err != nil {
		return a, err
	}
	if a.change.Previous, err = v.previousVersion(ctx, p); err != nil {
		return a, err
	}
	if !a.change.Restricts {
		a.review.ReturnsTo = a.change.Previous
	}
	if !p.newFile() && !p.restarts() && a.change.Requested == p.old.Change.Requested {
		return a, nil
	}
	err = v.addCleanups(ctx, &a, o, deletions)
	return a, err
}

// checkWithdrawal refuses NoDeletion if it would leave all deletions in place, because their changes have been carried out.
func (v *Service) checkWithdrawal(ctx context.Context, p proposal) error {
	if !slices.Equal(p.Delete, []string{NoDeletion}) || p.old.Change.Requested != "" {
		return nil
	}
	listed, err := v.Jobs.Deletions(ctx, p.Name)
	if err != nil || len(listed) == 0 {
		return err
	}
	const refusal = "job %s has carried out its change, so a save cannot withdraw the deletion of %s; run seikan jobs cleanups --dismiss %s -m cluster"
	return submit.Conflict(refusal, p.Name, listed[0].Name, listed[0].ID)
}

// addCleanups gives a change the cleanups that drop its requested columns and targets.
func (v *Service) addCleanups(ctx context.Context, a *approved, o Outcome, deletions []change.Deletion) (err error) {
	var changes change.Plan
	for _, t := range o.Tables {
		changes = append(changes, t.TableChange)
	}
	predecessor := a.basis
	predecessor.Version = a.change.Version - 1
	a.cleanups, err = v.DeletionCleanups(ctx, predecessor, changes, deletions)
	var ids []string
	for _, c := range a.cleanups {
		ids = append(ids, c.ID)
	}
	a.change.Cleanups = strings.Join(ids, " ")
	return err
}

// checkPosition returns the error of checkResume for a streaming job that has a position.
func (v *Service) checkPosition(ctx context.Context, p proposal, compared bool) error {
	last := p.facts.Last
	concerned := p.resumes() || (p.needsComparison() && Continues(last, p.run.Mode))
	if !concerned || last.Mode != streaming || last.Status == state.Finished {
		return nil
	}
	run := p.run
	run.Text = v.trialRow(p.job, run).Text
	_, err := v.checkResume(ctx, p.job.JobID, run, compared)
	return err
}

// try plans a version. It refuses one that cannot run and that continues the state of an earlier run or interrupts one.
func (v *Service) try(ctx context.Context, p proposal) (o Outcome, continues bool, err error) {
	trial := Trial{Job: v.trialRow(p.job, p.run), Node: p.run.Node, Caller: state.CallerOf(ctx), Saved: p.Name}
	if p.needsComparison() {
		if trial.Last, err = v.lastRun(ctx, p.job, p.run.Mode); err != nil {
			return o, false, err
		}
	}
	continues = trial.Last != nil
	interrupts := p.restarts() && p.facts.Running
	trial.StartsOver = p.startsOver()
	if !continues && !interrupts {
		if (p.newFile() || p.Compare) && p.Hook == nil {
			o, err = v.advise(ctx, p, trial)
		}
		return o, false, err
	}
	earlier, err := approvalOf(p.old.Change)
	if err != nil {
		return o, false, err
	}
	trial.Before = earlier.Before
	o, err = v.TryPlan(ctx, trial)
	switch {
	case err != nil:
	case o.Problem != "" && interrupts:
		err = submit.Invalid("the new version cannot be planned, so it was not saved and the job keeps running: %s",
			o.ProblemParts.In(o.Problem))
	case o.Faulty && p.newFile():
		err = submit.Invalid("the new version cannot be planned, so it was not saved: %s", o.ProblemParts.In(o.Problem))
	case !o.Compared:
		o.Before = earlier.Before
	}
	return o, continues, err
}

// trialRow returns the row of a new run of a version. Its start is that of the last run, for whose date the data exists.
func (v *Service) trialRow(s state.SavedJob, run state.Submit) state.Job {
	start := v.Now()
	if !s.Started.IsZero() {
		start = startOf(s)
	}
	return state.Job{
		ID:         v.NewID(),
		Name:       fillStart(run.Name, start),
		Mode:       run.Mode,
		Text:       fillStart(run.Text, start),
		TextFormat: run.TextFormat,
	}
}

// lastRun returns the run that a version with this job.mode continues, with its file, or nil.
func (v *Service) lastRun(ctx context.Context, s state.SavedJob, mode string) (*state.Job, error) {
	id := s.JobID
	if id == "" { // a job that was only submitted so far keeps its cursors
		submitted, found, err := v.Jobs.LastRun(ctx, s.Name, "")
		if err != nil || !found {
			return nil, err
		}
		id = submitted.ID
	}
	last, err := v.Jobs.Job(ctx, id)
	if errors.Is(err, state.ErrNotFound) && mode != streaming { // cursors outlast the history
		var run state.Submit
		run, err = v.runOf(ctx, s, s.RunVersion)
		last = v.trialRow(s, run)
	}
	if errors.Is(err, state.ErrNotFound) {
		return nil, nil
	}
	if err != nil || !Continues(last, mode) {
		return nil, err
	}
	return &last, nil
}

// Continues reports whether a version with this job.mode can take over the position or the cursors of a run.
func Continues(last state.Job, mode string) bool {
	neverRan := last.Status == state.Failed && last.Started.IsZero() && last.RestoredFrom == ""
	noPosition := neverRan || last.Status == state.Finished || last.Status == state.Canceled
	return last.Mode == mode && (mode != streaming || !noPosition)
}

// check refuses a request that was made for another plan, or names a deletion that the change does not offer.
func (a approved) check(r Request) error {
	var offered []string
	digest := NoPlan
	if a.review != nil {
		digest = a.review.Digest
		for _, o := range a.review.Deletions {
			offered = append(offered, o.ID)
		}
	}
	if r.Plan != "" && r.Plan != digest {
		const refusal = "job %s or the schema of its source has changed since the plan was made; review the new plan"
		return StaleError{submit.Conflict(refusal, r.Name), a.review}
	}
	if slices.Equal(r.Delete, []string{NoDeletion}) {
		return nil
	}
	for _, id := range r.Delete {
		if !slices.Contains(offered, id) {
			offers := cmp.Or(strings.Join(offered, ", "), "nothing")
			return submit.Invalid("delete: the change does not offer %.200q; it offers: %s", id, offers)
		}
	}
	return nil
}

func approvalOf(c state.PendingChange) (a change.Approval, err error) {
	if c.Approval != "" {
		err = json.Unmarshal([]byte(c.Approval), &a)
	}
	return a, err
}

// pendingChange returns the change that the job's next runs carry out.
func (p proposal) pendingChange(
	o Outcome, restricts bool, deletions []change.Deletion, keys []string,
) (state.PendingChange, error) {
	approval, err := json.Marshal(change.Approval{Delete: deletions, Before: o.Before})
	c := state.PendingChange{Version: p.old.Version}
	switch {
	case p.newFile():
		c.Version++
	case !p.restarts(): // its runs so far still count
		c = p.old.Change
		c.Version = p.old.Version
	}
	c.Approval = string(approval)
	c.Compared = o.Compared
	c.Requested = strings.Join(keys, " ")
	c.Restricts = restricts
	return c, err
}

// requestedDeletions returns the deletions with some IDs, and keys that identify each together with the change of its table.
// Without IDs, it returns those whose key is among earlier, so that a request lasts until its table's change becomes another one.
func requestedDeletions(tables []TriedTable, ids, earlier []string) (deletions []change.Deletion, keys []string) {
	for _, t := range tables {
		for _, d := range t.Deletions {
			key := change.Digest(t.Digest, d.ID())
			remains := len(ids) == 0 && slices.Contains(earlier, key)
			if remains || slices.Contains(ids, d.ID()) {
				deletions = append(deletions, d)
				keys = append(keys, key)
			}
		}
	}
	return deletions, keys
}

// previousVersion returns state.PendingChange.Previous.
func (v *Service) previousVersion(ctx context.Context, p proposal) (int64, error) {
	earlier := p.old.Change
	switch {
	case p.run.Mode != streaming:
		return 0, nil
	case earlier.Started && p.facts.Running: // the position may come to belong to either of two versions
		return 0, nil
	case earlier.Previous != 0 || earlier.Started:
		return earlier.Previous, nil
	case !p.newFile() && p.old.RunVersion == p.old.Version:
		return 0, nil
	case p.old.RunVersion == 0 || p.facts.Last.Status == state.Failed: // no version is known to work
		return 0, nil
	}
	last, err := v.Jobs.Job(ctx, p.job.JobID)
	if err != nil {
		return 0, err
	}
	run, err := v.runOf(ctx, p.old, p.old.RunVersion)
	if errors.Is(err, state.ErrNotFound) {
		return 0, nil
	}
	fillRun(&run, p.old)
	if err != nil || keyring.Identity(run.Text) != keyring.Identity(last.Text) { // the run was restored with another file, or its start was refused
		return 0, err
	}
	return p.old.RunVersion, nil
}
