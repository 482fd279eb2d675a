// Package revision brings the targets of a changed job in line with its new version. stores.go reads what they last got, and
// change.Decide returns the steps. This package carries them out:
//
//	Step        From a checkpoint     With cursors            Full copy
//	alter       alter.go              alter.go                alter.go
//	copy again  requests.go           delivered.go            (every run)
//	prune       requests.go           prune.go                prune.go
//	mark        requests.go, left.go  delivered.go            fullcopy.go
//
// The calls come in this order. Each can be repeated, because a store keeps the old version until its consequences are recorded.
//
//  1. Before the save modes, [Revision.PrepareTargets] prepares the new targets of a restored job, and [AlterBeforeRun] alters the
//     old targets of any other.
//  2. Each attempt calls [Load] and [Revision.Apply]. After a restore, that alters the old targets, and then stores what the source
//     must do as table requests.
//  3. The coordinator calls [Revision.Begin] and [Revision.OpenEnumerator] before the first row, and [Revision.Finish] after the
//     last commit of a batch run.
//
// For example, a mask is added to a job that follows changes. Saving stops the job, and restores it with an approval. Load finds
// that the aspect Masks differs from the checkpoint. Apply widens the column if the masked values need that (columns.go), and
// requests a resync. Rows that only the target has are pruned if the approval or env.mirror says so, and otherwise marked (masks.go).
//
// The package must never drop a column or a table, nor delete rows unless change.Steps.Prune says so.
package revision
