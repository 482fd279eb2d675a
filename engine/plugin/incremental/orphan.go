package incremental

import (
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/recovery"
)

const orphanCause = "the previous run did not finish and is no longer in the history, so the rows that it has delivered may repeat"

// Orphaned returns the differences of the targets that may have rows of an unfinished run which the state does not know, because
// it has expired or the state was lost. Such a run cannot be resumed. hasRead is as in Settle.
func (l *List) Orphaned(ctx context.Context, hasRead func(table string) bool) (out []report.Difference, _ error) {
	for name, d := range l.decisions {
		for _, r := range d.table.Routes {
			way := recovery.Decide(recovery.Restart, recovery.Facts{Upserts: r.Overwrites, Published: true})
			if way == recovery.Repeat && hasRead(name) {
				out = append(out, d.difference(report.RowsRepeated, "", orphanCause, startOver, route{Route: r}))
			}
		}
	}
	if out == nil {
		return nil, nil
	}
	if found, err := l.followsOrphan(ctx); !found {
		return nil, err
	}
	return out, nil
}

// followsOrphan reports whether an unknown run has a claim, and no later run has added to the list. Generated IDs grow with time.
func (l *List) followsOrphan(ctx context.Context) (bool, error) {
	newest := ""
	for part := range l.parts {
		if job, _, ok := owner(part); ok && job != l.JobID {
			newest = max(newest, job)
		}
	}
	claims, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil {
		return false, err
	}
	for _, claim := range claims {
		job, pipeline, ok := owner(claim)
		if !ok || pipeline != l.Pipeline || job < newest {
			continue
		}
		_, err := l.Jobs.Job(ctx, job)
		if errors.Is(err, state.ErrNotFound) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, nil
}
