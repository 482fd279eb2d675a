package savedjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
)

// idleChecks is how often an active slot is inspected again, because the server needs a moment to notice that a run has
// stopped.
const idleChecks = 20

// SlotOutcome is what became of a replication slot.
type SlotOutcome struct {
	Slot       string   `json:"slot"`
	Server     string   `json:"server"`
	Dropped    bool     `json:"dropped"`
	Pending    bool     `json:"pending,omitempty"`             // a cleanup drops it later
	Reason     string   `json:"reason,omitempty"`              // why it was not dropped
	Statement  string   `json:"statement,omitempty"`           // drops such a slot
	Savepoints []string `json:"unusable_savepoints,omitempty"` // those that needed a slot that was dropped
}

// String returns the outcome as a message.
func (o SlotOutcome) String() string {
	slot := slotName(o.Slot, o.Server).Error()
	switch {
	case o.Pending:
		return fmt.Sprintf("%s was not dropped yet: %s. The master retries; to drop it yourself, run in the source database: %s",
			slot, o.Reason, o.Statement)
	case !o.Dropped && o.Statement == "":
		return fmt.Sprintf("%s was not dropped: %s", slot, o.Reason)
	case !o.Dropped:
		return fmt.Sprintf("%s was not dropped: %s. The server retains its log until you run in the source database: %s",
			slot, o.Reason, o.Statement)
	case len(o.Savepoints) > 0:
		return fmt.Sprintf("%s was dropped, so these savepoints can no longer be restored: %s",
			slot, strings.Join(o.Savepoints, ", "))
	}
	return slot + " was dropped"
}

func slotName(slot, server string) *advice.Message {
	return advice.New("replication slot %s on %s", slot, server)
}

// The reasons to leave a slot on which further steps depend.
var (
	slotActive   = advice.Text("it is active")
	slotUnowned  = advice.Text("it has no recorded owner")
	runContinues = advice.Text("a run of the job has not ended")
)

// slotFacts are what is known about a slot of a removed job.
type slotFacts struct {
	found      plugin.SlotState
	unknown    error    // why found is not known
	keep       bool     // the user wants the slot
	running    bool     // a run of the job has not ended
	stopsFirst bool     // the run that keeps the slot active would have stopped
	runs       []string // the IDs of the job's runs
	others     []usedSlot
	othersErr  error // why others are unknown
}

func (f slotFacts) hasOtherOwner() bool {
	return f.found.Exists && f.found.Owner != "" && !slices.Contains(f.runs, f.found.Owner)
}

// leavesPublication reports whether the slot is gone, but not the publication that the job has created for it.
func (f slotFacts) leavesPublication() bool {
	isOwn := f.found.DropsPublication && slices.Contains(f.runs, f.found.Owner)
	return !f.found.Exists && f.found.Publication != "" && isOwn && f.othersErr == nil
}

// dropAdvice returns the statement that drops a slot, or "" if another job manages the slot, and would lose its position.
func (f slotFacts) dropAdvice(slot plugin.ReplicationSlot) string {
	manages := func(other usedSlot) bool {
		return other.Name == slot.Name && other.Server == slot.Server && !other.Borrowed
	}
	mayBeAbandoned := slot.Borrowed && !f.found.Active // its owner was removed, and left it for this job
	if (f.hasOtherOwner() && !mayBeAbandoned) || slices.ContainsFunc(f.others, manages) {
		return ""
	}
	return slot.DropStatement
}

// decide returns what becomes of a slot, and why it is not released.
func (f slotFacts) decide(slot plugin.ReplicationSlot) (Disposal, *advice.Message) {
	// A job that borrows a slot leaves no trace on the server, and may reach it by another address.
	shared := slices.IndexFunc(f.others, func(other usedSlot) bool {
		return other.Name == slot.Name && (other.Server == slot.Server || other.Borrowed)
	})
	switch {
	case f.keep:
		return Kept, advice.Text("the request was to keep it")
	case slot.Borrowed:
		return Kept, advice.Text("the job does not manage it, " +
			"because of startup.mode = earliest or publication.autocreate.mode = disabled")
	case shared >= 0:
		return Kept, advice.New("job %s uses it", f.others[shared].job)
	case f.hasOtherOwner():
		return Kept, advice.New("it belongs to job %s", f.found.Owner)
	case f.unknown != nil:
		return Pending, advice.Text(secret.Conceal(f.unknown.Error()))
	case f.running: // it may yet create the slot
		return Pending, runContinues
	case !f.found.Exists:
		return Released, advice.Text("")
	case f.found.Owner == "":
		return Kept, slotUnowned
	case f.othersErr != nil:
		return Pending, advice.New("it is unknown whether other jobs use it: %s", secret.Conceal(f.othersErr.Error()))
	case f.found.Active && !f.stopsFirst:
		return Pending, slotActive
	}
	return Released, advice.Text("")
}

// examineSlot completes the facts of a slot. The jobs that may use the slot are read last, so that a slow server does not
// outdate them. except is the saved job that does not count among them.
func (v *Service) examineSlot(ctx, servers context.Context, slot plugin.ReplicationSlot, f slotFacts, except string) slotFacts {
	f.found, f.unknown = slot.Inspect(servers)
	for range idleChecks {
		if _, reason := f.decide(slot); reason != slotActive || clock.Sleep(servers, 100*time.Millisecond) != nil {
			break
		}
		f.found, f.unknown = slot.Inspect(servers)
	}
	f.others, f.othersErr = v.otherSlots(ctx, except, f.runs)
	return f
}

// releaseSlot drops a slot if its facts allow that.
func releaseSlot(ctx context.Context, slot plugin.ReplicationSlot, f slotFacts) (Disposal, *advice.Message) {
	outcome, reason := f.decide(slot)
	if isGone := !f.found.Exists && !f.leavesPublication(); outcome != Released || isGone {
		return outcome, reason
	}
	if err := slot.Drop(ctx); err != nil {
		return Pending, advice.Text(secret.Conceal(err.Error()))
	}
	return Released, advice.Text("")
}

// slotCleanup is the Detail of a cleanup that drops a slot.
type slotCleanup struct {
	Slot   string           `json:"slot"`
	Server string           `json:"server"`
	Runs   map[string]int64 `json:"runs"` // state.Job.RunNo at the removal, by job ID
}

// releaseSlots releases the replication slots of the job, with their publications.
func (r *removal) releaseSlots(ctx context.Context) error {
	slots, err := r.ownSlots(ctx, r.job, r.runs)
	if err != nil && !r.KeepSlot {
		return advice.Errorf("find the replication slots of job %s: %w%s", r.Name, err,
			advice.New("; --keep-slot removes the job without them").For(advice.Console, ""))
	}
	known := slotFacts{keep: r.KeepSlot, running: r.running, stopsFirst: r.dryRun && r.job.Continuous}
	runs := map[string]int64{}
	for _, run := range r.runs {
		known.runs = append(known.runs, run.ID)
		runs[run.ID] = run.RunNo
	}
	servers, cancel := context.WithTimeout(ctx, sourcesWithin)
	defer cancel()
	for _, slot := range slots {
		f := r.examineSlot(ctx, servers, slot.ReplicationSlot, known, r.Name)
		f.others = slices.DeleteFunc(f.others, func(other usedSlot) bool { return r.isGone(other.job) })
		outcome, reason := f.decide(slot.ReplicationSlot)
		held := Holding{Kind: string(state.CleanupSlot), Name: slot.Name, Server: slot.Server, Outcome: outcome}
		if f.found.Exists && r.exceedsReview(held) { // it has become free this very moment
			return errNotReviewed
		}
		if !r.dryRun {
			outcome, reason = releaseSlot(servers, slot.ReplicationSlot, f)
		}
		name := slotName(slot.Name, slot.Server).Error()
		if outcome == Pending || r.KeepSlot {
			if err := r.replaceCleanup(ctx, name); err != nil {
				return err
			}
		}
		if outcome == Pending {
			detail, _ := json.Marshal(slotCleanup{slot.Name, slot.Server, runs}) // texts and numbers cannot fail
			c := state.Cleanup{Kind: state.CleanupSlot, Name: name, Statement: slot.DropStatement, Detail: string(detail)}
			r.postpone(c, slot.file, verdict{reason: reason.Error()})
		}
		switch {
		case f.found.Exists || f.unknown != nil || outcome == Pending:
			r.addSlot(ctx, slot.ReplicationSlot, f, outcome, reason)
		case f.leavesPublication():
			r.addPublication(slot.ReplicationSlot, f.found, outcome, reason)
		}
	}
	return nil
}

// replaceCleanup ends the cleanup that an earlier removal has left for a slot, because this removal decides anew.
func (r *removal) replaceCleanup(ctx context.Context, slot string) error {
	all, err := r.Jobs.Cleanups(ctx)
	for _, c := range all {
		if c.Kind == state.CleanupSlot && c.Name == slot && !r.dryRun {
			err = errors.Join(err, r.Jobs.EndCleanup(ctx, c, state.CleanupCanceled))
		}
	}
	return err
}

// addSlot adds a slot and its publication to the answer.
func (r *removal) addSlot(ctx context.Context, slot plugin.ReplicationSlot, f slotFacts, outcome Disposal, reason *advice.Message) {
	found := f.found
	o := SlotOutcome{Slot: slot.Name, Server: slot.Server, Dropped: outcome == Released, Pending: outcome == Pending,
		Reason: reason.Error()}
	if o.Dropped {
		o.Savepoints = r.savepointNames(ctx, found.Owner)
	} else {
		o.Statement = f.dropAdvice(slot)
	}
	r.Slots = append(r.Slots, o)
	r.Holdings = append(r.Holdings, Holding{Kind: string(state.CleanupSlot), Name: slot.Name, Server: slot.Server,
		Bytes: found.RetainedBytes, Outcome: outcome, Reason: reason.Error(), ReasonParts: advice.Pack(reason), Statement: o.Statement})
	if found.Publication != "" {
		r.addPublication(slot, found, outcome, reason)
	}
}

func (r *removal) addPublication(slot plugin.ReplicationSlot, found plugin.SlotState, outcome Disposal, reason *advice.Message) {
	publication := Holding{Kind: "publication", Name: found.Publication, Server: slot.Server, Outcome: outcome,
		Reason: reason.Error(), ReasonParts: advice.Pack(reason)}
	if outcome != Kept && !found.DropsPublication {
		publication.Outcome = Kept
		publication.Reason = "Seikan has not created it for this slot alone"
	}
	r.Holdings = append(r.Holdings, publication)
}

// savepointNames describes the savepoints of a run. An error does not hide that their slot is gone.
func (v *Service) savepointNames(ctx context.Context, jobID string) (names []string) {
	all, err := v.Jobs.Checkpoints(ctx, jobID, 100_000)
	if err != nil {
		return []string{"all savepoints of job " + jobID}
	}
	for _, c := range all {
		if c.Kind != state.Savepoint || c.Status != state.CheckpointCompleted {
			continue
		}
		name := fmt.Sprintf("savepoint %d of job %s", c.ID, jobID)
		if !slices.Contains(names, name) { // each pipeline has a row for it
			names = append(names, name)
		}
	}
	return names
}

// recordSlots keeps the outcomes in the log and in the events of the last run, for those who did not see the answer.
func (r *removal) recordSlots(ctx context.Context) {
	for _, o := range r.Slots {
		message := "the saved job was removed; " + o.String()
		r.Log.Warn(message, "name", r.Name)
		if r.job.JobID == "" {
			continue
		}
		if err := r.Jobs.AddEvent(ctx, r.job.JobID, state.WarningKind, message, ""); err != nil {
			r.Log.Debug("the event was not recorded", "job", r.job.JobID, "error", err)
		}
	}
}

// sinceRemoval returns whether one of the runs of a removed job has not ended, and the verdict that cancels its cleanups if one
// of them was restored.
func (v *Service) sinceRemoval(ctx context.Context, runs map[string]int64) (running bool, _ verdict) {
	for id, runNo := range runs {
		run, err := v.Jobs.Job(ctx, id)
		switch {
		case errors.Is(err, state.ErrNotFound):
		case err != nil:
			return false, failed(err)
		case run.RunNo != runNo:
			return false, canceled("job %s was restored", id)
		case !run.Status.Ended():
			running = true
		}
	}
	return running, verdict{}
}

// attemptSlot drops the slot of a removed job, unless a job has taken it since. That may be a saved job of the same name.
func (v *Service) attemptSlot(ctx context.Context, c state.Cleanup) verdict {
	var d slotCleanup
	if err := json.Unmarshal([]byte(c.Detail), &d); err != nil {
		return failed(err)
	}
	if c.Problem == runContinues.Error() { // no backoff, and no connection, until the run has ended
		heads, err := v.Jobs.JobHeads(db.Stale(ctx))
		continues := func(run state.Job) bool { return d.Runs[run.ID] == run.RunNo && !run.Status.Ended() }
		if err != nil || slices.ContainsFunc(heads, continues) {
			return v.postponed(err)
		}
	}
	slot, err := v.slotOfCleanup(ctx, c, d)
	if err != nil {
		return failed(err)
	}
	var f slotFacts
	for id := range d.Runs {
		f.runs = append(f.runs, id)
	}
	server, cancel := context.WithTimeout(ctx, systemWithin)
	defer cancel()
	f = v.examineSlot(ctx, server, slot, f, "")
	var objection verdict
	if f.running, objection = v.sinceRemoval(ctx, d.Runs); objection != (verdict{}) {
		return objection
	}
	if slot.Server != d.Server && f.unknown == nil && !f.found.Exists {
		return stopped("the job's connection leads to %s, which does not have the slot", slot.Server)
	}
	if outcome, _ := f.decide(slot); outcome == Released { // the user may have dismissed the cleanup meanwhile
		if err := v.Jobs.CheckCleanup(ctx, c); err != nil {
			return failed(err)
		}
	}
	switch outcome, reason := releaseSlot(server, slot, f); {
	case outcome == Released:
		return done
	case outcome == Pending:
		return verdict{reason: reason.Error()}
	case reason == slotUnowned: // nobody else will drop it
		return stopped("%s", reason)
	default:
		return canceled("%s", reason)
	}
}

// slotOfCleanup returns the slot of a cleanup. Its server differs from the recorded one if a connection was changed.
func (v *Service) slotOfCleanup(ctx context.Context, c state.Cleanup, d slotCleanup) (plugin.ReplicationSlot, error) {
	file, err := v.fileOf(ctx, c)
	if err != nil {
		return plugin.ReplicationSlot{}, err
	}
	runID := ""
	for id := range d.Runs { // they share their notes
		runID = max(runID, id)
	}
	slots, err := v.slotsFor(ctx, file, runID)
	if err != nil {
		return plugin.ReplicationSlot{}, err
	}
	slots = slices.DeleteFunc(slots, func(s plugin.ReplicationSlot) bool { return s.Name != d.Slot })
	if len(slots) == 0 {
		return plugin.ReplicationSlot{}, errors.New("the connection to its server was removed")
	}
	same := slices.IndexFunc(slots, func(s plugin.ReplicationSlot) bool { return s.Server == d.Server })
	return slots[max(same, 0)], nil
}
