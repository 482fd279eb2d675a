// Package task runs one attempt of a pipeline. A PipelineCoordinator (coordinator.go) owns what the pipeline has once:
// the enumerator, the committers and the checkpoints. Each Subtask (subtask.go) owns a reader, the transforms and the
// writers. Attempt (attempt.go) runs them all in one process; package worker spreads them over nodes.
//
// # The way of a batch
//
// Start reading at Subtask.read.
//
//  1. enumeration.go gives a split to a subtask. If the sinks keep ledgers, resume.go skips the rows that they have.
//  2. read.go polls the reader for a batch, and waits for the job's read limits.
//  3. flow.go passes the batch through the transforms (transform.go), on the reader's goroutine.
//  4. queue.go holds the result for each sink and replica. A full queue or an exhausted Budget blocks the reader.
//  5. sinkrun.go, on the goroutine of the sink, gives the batch to the plugin.Writer of its table (writers.go).
//  6. accepted.go counts the rows as written once they have left the writer's buffer.
//
// A row that a reader, transform or writer rejects goes through plugin.Task.Dirty (open.go) to deadletters.go, which
// checks the limits of env.dirty, keeps the row and sends it to dirty.sink. Schema changes travel in order with the
// batches (schemachange.go).
//
// # The way of a checkpoint
//
// Package checkpoint decides when to take one. The barrier enters each subtask between two batches (barrier.go) and
// follows them through the queues. Each writer prepares its rows (sinkRunner.prepare), and the subtask answers with its
// positions and the prepared work. When the checkpoint is recorded, commit.go gives that work to the committers.
//
// # What the coordinator leaves to other packages
//
// Package reporting keeps the counts and differences that the answers to barriers carry (counts.go), and makes the report.
// Package revision adapts the targets to a changed job. Package cutover ends a pipeline that follows changes. Each declares
// what it needs of the PipelineCoordinator in an interface named Coordinator, and none imports this package.
//
// # When a commit fails or times out
//
// An error of plugin.Committer.Commit returns through commit.go to the commit loop of checkpoint.Coordinator, which
// tries again at intervals of up to 5 s while rows and checkpoints continue. A timeout that the connector reports is
// such an error. Only a permanent error or a panic ends the attempt. The engine sets no time limit on Commit: it warns
// after a minute, and the pipeline does not finish before the commit has. If the attempt ends meanwhile, as when the
// job is canceled, the context of Commit ends. The master abandons a task that ignores this (master/timelimits.go). The
// work stays in the recorded checkpoint, from which settle.go commits it before the next attempt reads a row.
//
// Sinks without a committer, such as those with a ledger, commit in Write and Prepare. An error there ends the attempt
// (sinkrun.go). A Prepare that exceeds checkpoint.timeout fails only its checkpoint, up to
// checkpoint.tolerable-failures times in a row. After a restart, the ledger tells whether a commit without an answer
// took effect (resume.go).
//
// # When the lease expires
//
// The worker closes the pause.Gate in the task's context. Each call of a plugin waits at that gate, and pausing.go lists the work during
// which a task cannot pause.
//
// # What this package must never do
//
// It must not commit work that no recorded checkpoint holds, read a row before earlier attempts are settled, or drop
// prepared work because its checkpoint was aborted. engine/DESIGN.md lists these invariants by number.
package task
