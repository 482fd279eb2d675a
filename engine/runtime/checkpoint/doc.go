// Package checkpoint saves a running pipeline so that it can be restored, and commits the sinks' prepared work once
// it is saved. Start reading at [Protocol.Step] in protocol.go, which decides, and then at [Coordinator.Run] in
// coordinator.go, which carries the decisions out. events.go has the vocabulary of both.
//
// # One checkpoint
//
//  1. Allocate. A PENDING row in the state store gives the checkpoint its number (rows.go).
//  2. Collect. A barrier goes to every subtask. Each answers with an [Ack]: its readers' positions, its writers' state,
//     and the work that its writers have prepared but not published.
//  3. Store. The [Manifest] goes to the checkpoint storage (manifest.go), and large state beside it (stateblob.go).
//     The state of a job with masks is encrypted in both (sealed.go).
//  4. Record. The row becomes COMPLETED. This is the commit point.
//  5. Commit. The sinks publish the prepared work (Coordinator.commit), and a later write to the rows acknowledges that.
//
// An idle pipeline sends a [Probe] first, and skips all five steps if nothing has changed (idle.go). Manifests share their table
// definitions (shared.go). A batch job without an interval takes checkpoints that publish nothing (provisional.go).
//
// # When a checkpoint fails or times out
//
// A failure before the commit point, or the end of checkpoint.timeout, aborts the checkpoint (Protocol.abort,
// Protocol.checkTimeout). Nothing is undone: the subtasks report their prepared work again with the next checkpoint.
// After more than [Config.Tolerable] failures in a row the attempt fails. The last checkpoint of an attempt gets that
// many further timeouts instead, because the readers have stopped for it.
//
// # When a commit fails or times out
//
// After the commit point the checkpoint stands, and its work is committed sooner or later.
//
//   - A commit that fails is retried without limit, with pauses that grow to five seconds. That includes a timeout of
//     the sink's own, after which nobody knows whether the commit took effect: sinks must make commits idempotent.
//   - A commit that is slow is never timed out here, and checkpoint.timeout does not apply to it. After a minute a
//     warning is logged (Coordinator.tryCommit).
//   - Meanwhile the pipeline keeps reading and taking checkpoints. Each manifest lists all uncommitted work, and each
//     retry commits the newest list, so newer work cannot overtake older work. The pipeline does not finish until all
//     is committed.
//   - A permanent error or a panic ends the attempt ([Broken]), and the job fails without a retry.
//   - If the attempt ends first, for any reason, the work is still listed in the newest manifest. The next attempt
//     commits it before any reader starts, and so does the task that settles a canceled or failed job
//     (engine/runtime/task/settle.go). What that task cannot commit in time is left for a restore.
//
// # The other files
//
// [Newest] in restore.go finds the checkpoint to restore. retention.go deletes old checkpoints, and sweeper.go and
// orphan.go what a crash has left behind. adopt.go catches up with the storage after the state store was restored from
// a backup. inspect.go describes and verifies manifests, and owner.go tells those of other clusters apart.
//
// # What it must never do
//
// It must never commit work that no recorded checkpoint holds, undo work because a checkpoint was aborted (Invariants 2
// and 3 of engine/DESIGN.md), overwrite a manifest, delete a state blob that a restorable checkpoint needs, or delete an
// object of another cluster.
package checkpoint
