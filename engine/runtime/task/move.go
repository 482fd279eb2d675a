package task

import (
	"time"

	"seikan/engine/foundation/secret"
	"seikan/engine/plugin/recovery"
	"seikan/engine/runtime/checkpoint"
)

// Move requests a checkpoint after which the readers stop, so that the pipeline can restart from it on other
// nodes. Run then returns the kind Checkpoint.
func (pc *PipelineCoordinator) Move() {
	pc.mu.Lock()
	c := pc.coordinator
	pc.mu.Unlock()
	if c != nil { // else the request is repeated
		c.Tell(checkpoint.MoveAsked{})
	}
}

// rebalanceWithin is how long readers may wait for the checkpoint of a move that only improves the balance.
const rebalanceWithin = 15 * time.Second

// rebalanceRequest is the last call of Rebalance.
type rebalanceRequest struct {
	number    int64
	abandoned string // why
}

// Movable reports whether a move would cost nothing but a pause: the pipeline is endless, continues exactly, takes no snapshot, and
// is not cutting over. It must not be called before Prepare has succeeded.
func (pc *PipelineCoordinator) Movable() bool {
	countsRowsOfAttempt := pc.cfg.Plan.Env.MaxRows > 0
	facts := recovery.Facts{Exact: pc.traits.Stored && !pc.traits.Rereads && !countsRowsOfAttempt}
	continues := recovery.Decide(recovery.Move, facts) == recovery.Continue
	return pc.traits.Unbounded && continues && pc.cfg.cutover == nil && !pc.enumeration.reports.copying()
}

// Rebalance is a Move that is abandoned unless the pipeline is Movable and its checkpoint succeeds in time. The readers then
// continue. A repeated number has no effect. It must not be called before Prepare has succeeded.
func (pc *PipelineCoordinator) Rebalance(number int64) {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	if pc.rebalance.number == number {
		return
	}
	pc.rebalance = rebalanceRequest{number: number}
	if !pc.Movable() {
		pc.rebalance.abandoned = "it has begun to copy a table"
		return
	}
	pc.coordinator.Tell(checkpoint.MoveOffered{Within: rebalanceWithin})
}

// LastRebalance returns the number of the last Rebalance, and why that move was abandoned, or "".
func (pc *PipelineCoordinator) LastRebalance() (number int64, abandoned string) {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	return pc.rebalance.number, pc.rebalance.abandoned
}

func (pc *PipelineCoordinator) abandonMove(reason string) {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	pc.rebalance.abandoned = secret.Conceal(reason)
}
