// Package worker runs tasks on a node. It reports its tasks to the master, which answers with the tasks that should run
// here. The worker starts the missing ones and stops the others.
//
// Start reading at [Worker.Run] in worker.go, which keeps a lease (lease.go) and a session (session.go) with the master. A session
// carries only changes (changes.go). [Rules] and [Reconcile] are pure, and decide what may start, pause, resume and stop.
// running.go runs one task, with a plan that it shares with the job's other tasks (planned.go). A subtask talks to its coordinator
// over a link: link.go is the subtask's end and linkserver.go the coordinator's. drain.go empties a node on request, and staged.go
// cleans up after jobs that ended without this node.
//
// A worker must never obey a master with an older epoch, let a task have an effect without a lease, resume a task that the master
// has not confirmed (Invariants 6 and 7 of engine/DESIGN.md), or start the same task twice.
package worker
