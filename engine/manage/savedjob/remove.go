package savedjob

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin"
)

// The limits of a removal. Together they stay below the minute for which clients wait.
const (
	stopWithin    = 25 * time.Second // for a continuous run to take its savepoint
	releaseWithin = 20 * time.Second // for the servers of all slots
)

// idleChecks is how often an active slot is inspected again, because the server needs a moment to notice that a run has
// stopped.
const idleChecks = 20

// slotActive is the only reason to keep a slot that may go away by itself.
const slotActive = "it is active"

// RemoveRequest names a saved job to remove.
type RemoveRequest struct {
	Name     string `json:"name"`
	KeepSlot bool   `json:"keep_slot,omitempty"` // leave its replication slots, so that its savepoints stay usable
}

// Removal says what became of the replication slots of a removed job.
type Removal struct {
	Slots     []SlotOutcome `json:"slots,omitempty"`
	Followers []string      `json:"followers,omitempty"` // the jobs that ran after it, which have become manual
}

// SlotOutcome is what became of a replication slot.
type SlotOutcome struct {
	Slot       string   `json:"slot"`
	Server     string   `json:"server"`
	Dropped    bool     `json:"dropped"`
	Reason     string   `json:"reason,omitempty"`              // why it was kept
	Statement  string   `json:"statement,omitempty"`           // drops a slot that was kept
	Savepoints []string `json:"unusable_savepoints,omitempty"` // those that needed a slot that was dropped
}

// String returns the outcome as a message.
func (o SlotOutcome) String() string {
	slot := fmt.Sprintf("replication slot %s on %s", o.Slot, o.Server)
	switch {
	case !o.Dropped:
		return fmt.Sprintf("%s was not dropped: %s. The server retains its log until you run in the source database: %s",
			slot, o.Reason, o.Statement)
	case len(o.Savepoints) > 0:
		return fmt.Sprintf("%s was dropped, so these savepoints can no longer be restored: %s",
			slot, strings.Join(o.Savepoints, ", "))
	}
	return slot + " was dropped"
}

// Remove deletes a saved job and its versions, and drops the replication slots that only this job needs. A continuous
// run stops with a savepoint; other runs continue. A slot that cannot be dropped is part of the result, not an error.
func (v *Service) Remove(ctx context.Context, r RemoveRequest) (Removal, error) {
	s, err := v.Jobs.SavedJob(ctx, r.Name)
	if err == nil && s.Continuous {
		_, err = v.Act(ctx, Action{Name: r.Name, Action: Pause})
	}
	if err != nil {
		return Removal{}, err
	}
	out, err := v.releaseSlots(ctx, r) // first, so that an interrupted removal can be repeated
	if err != nil {
		return out, err
	}
	if out.Followers, err = v.followersOf(ctx, s); err != nil {
		return out, err
	}
	return out, v.Jobs.RemoveSavedJob(ctx, r.Name)
}

func (v *Service) releaseSlots(ctx context.Context, r RemoveRequest) (out Removal, _ error) {
	s, err := v.Jobs.SavedJob(ctx, r.Name)
	if err != nil {
		return out, err
	}
	slots, runs, err := v.ownSlots(ctx, s)
	if err != nil && !r.KeepSlot {
		return out, fmt.Errorf("find the replication slots of job %s: %w; --keep-slot removes the job without them",
			r.Name, err)
	}
	if len(slots) == 0 {
		return out, nil
	}
	facts := slotFacts{keep: r.KeepSlot, runs: runs}
	if facts.running, err = v.stillRunning(ctx, s, s.Continuous && !r.KeepSlot); err != nil {
		return out, err
	}
	facts.others, facts.othersErr = v.otherSlots(ctx, s, runs)
	servers, cancel := context.WithTimeout(ctx, releaseWithin)
	defer cancel()
	for _, slot := range slots {
		outcome, found := releaseSlot(servers, slot, facts)
		if !found.Exists {
			continue
		}
		if outcome.Dropped {
			outcome.Savepoints = v.savepointNames(ctx, found.Owner)
		}
		v.recordOutcome(ctx, s, outcome)
		out.Slots = append(out.Slots, outcome)
	}
	return out, nil
}

// releaseSlot drops a slot unless there is a reason to keep it. If the server cannot be asked, the slot is assumed to
// exist.
func releaseSlot(ctx context.Context, slot plugin.ReplicationSlot, facts slotFacts) (SlotOutcome, plugin.SlotState) {
	kept := func(reason string) SlotOutcome {
		return SlotOutcome{Slot: slot.Name, Server: slot.Server, Reason: reason, Statement: slot.DropStatement}
	}
	found, err := inspectWhenIdle(ctx, slot, facts)
	if err != nil {
		found.Exists = true
		return kept(secret.Mask(err.Error())), found
	}
	if reason := facts.reasonToKeep(slot, found); reason != "" {
		return kept(reason), found
	}
	if found.Exists {
		if err := slot.Drop(ctx); err != nil {
			return kept(secret.Mask(err.Error())), found
		}
	}
	return SlotOutcome{Slot: slot.Name, Server: slot.Server, Dropped: true}, found
}

// inspectWhenIdle inspects a slot, and again for a short while if only its activity keeps it from being dropped.
func inspectWhenIdle(ctx context.Context, slot plugin.ReplicationSlot, facts slotFacts) (plugin.SlotState, error) {
	found, err := slot.Inspect(ctx)
	for range idleChecks {
		if err != nil || facts.reasonToKeep(slot, found) != slotActive {
			break
		}
		if clock.Sleep(ctx, 100*time.Millisecond) != nil {
			break
		}
		found, err = slot.Inspect(ctx)
	}
	return found, err
}

// slotFacts are what the cluster knows about the users of the slots of a job.
type slotFacts struct {
	keep      bool     // the user wants them
	running   bool     // a run of the job has not ended
	runs      []string // the IDs of its runs
	others    []usedSlot
	othersErr error // why others are unknown
}

// reasonToKeep returns why a slot must stay, or "".
func (f slotFacts) reasonToKeep(slot plugin.ReplicationSlot, found plugin.SlotState) string {
	// A job that borrows a slot leaves no trace on the server, and may reach it by another address.
	shared := slices.IndexFunc(f.others, func(other usedSlot) bool {
		return other.Name == slot.Name && (other.Server == slot.Server || other.Borrowed)
	})
	switch {
	case f.keep:
		return "the request was to keep it"
	case slot.Borrowed:
		return "the job does not manage it, because of startup.mode = earliest or publication.autocreate.mode = disabled"
	case f.othersErr != nil:
		return "it is unknown whether other jobs use it: " + secret.Mask(f.othersErr.Error())
	case shared >= 0:
		return "job " + f.others[shared].job + " uses it"
	case f.running:
		return "a run of the job has not ended"
	case found.Owner == "":
		return "it has no recorded owner"
	case !slices.Contains(f.runs, found.Owner):
		return "it belongs to job " + found.Owner
	case found.Active:
		return slotActive
	}
	return ""
}

// stillRunning reports whether a run of a job has not ended. With wait, it gives a run that is stopping some time.
func (v *Service) stillRunning(ctx context.Context, s state.SavedJob, wait bool) (bool, error) {
	deadline := v.Now().Add(stopWithin)
	for {
		f, err := v.facts(ctx, s)
		if err != nil || !f.Running || !wait || v.Now().After(deadline) {
			return f.Running, err
		}
		if err := clock.Sleep(ctx, 100*time.Millisecond); err != nil {
			return true, err
		}
	}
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

// recordOutcome keeps an outcome in the log and in the events of the last run, for those who did not see the answer.
func (v *Service) recordOutcome(ctx context.Context, s state.SavedJob, o SlotOutcome) {
	message := "the saved job was removed; " + o.String()
	v.Log.Warn(message, "name", s.Name)
	if s.JobID == "" {
		return
	}
	if err := v.Jobs.AddEvent(ctx, s.JobID, state.WarningKind, message, ""); err != nil {
		v.Log.Debug("the event was not recorded", "job", s.JobID, "error", err)
	}
}
