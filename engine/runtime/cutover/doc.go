// Package cutover ends a pipeline that follows changes, so that applications can switch to its targets. Start reading at
// [Attempt.Run]. rows.go compares the rows, and reopen.go takes back the work of a cutover that has not finished.
//
// A cutover is an attempt whose source catches up and pauses. After the last commit, the coordinator checks the targets,
// completes them, makes sure that the source has had no write meanwhile, and releases the source.
//
// No checkpoint says that the source has ended. Whatever stops a cutover before the release, the next attempt can therefore
// follow the changes or cut over again. Only the stored state.Cutover says that the replication slot may be gone.
package cutover
