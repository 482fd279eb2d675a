// Package worker runs tasks on a node. It reports its tasks to the master, which answers with the tasks that should run
// here. The worker starts the missing ones and stops the others.
//
// Start reading at [Worker.Run] in worker.go, which keeps a session with the master (session.go). [Rules] and
// [Reconcile] in reconcile.go are pure, and decide what an answer may start and stop. running.go runs one task, with a
// plan that it shares with the job's other tasks (planned.go). A subtask talks to its coordinator over a link, even on
// the same node: link.go is the subtask's end and linkserver.go the coordinator's. lease.go stops all tasks before the
// lease expires, drain.go empties a node on request, and staged.go cleans up after jobs that ended without this node.
//
// A worker must never obey a master with an older epoch, start a task without a lease or keep one running after the
// lease has expired (Invariants 6 and 7 of engine/DESIGN.md), or start the same task twice.
package worker
