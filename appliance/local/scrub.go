package local

import (
	"context"
	"os"

	"seikan/appliance/scrub"
	"seikan/db/views"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
)

// redact stands in for sealing, for which local mode has no key. A restore reads the secrets from the job file again.
func redact(root *conf.Node) (*conf.Node, error) { return submit.Redact(root), nil }

// scrub removes the passwords that earlier releases stored in the directory, unless that has been done.
func (l *State) scrub(ctx context.Context) error {
	if done, err := l.store.Scrubbed(ctx); done || err != nil {
		return err
	}
	done, err := scrub.State{Jobs: l.Jobs, Blobs: l.Master.Blobs, Protect: redact}.History(ctx)
	if err != nil {
		return err
	}
	if _, err := os.Stat(HistoryFile(l.dir)); err == nil {
		if err := views.Scrub(HistoryFile(l.dir)); err != nil {
			return err
		}
	}
	if !done {
		return nil // a job of the earlier release still runs
	}
	return l.store.FinishScrub(ctx)
}

// MaskName carries over what an earlier release stored under a job name with a password. The list of delivered data may have
// outlived the job's runs, so only the user's next run tells that name.
func (l *State) MaskName(ctx context.Context, name string) error {
	_, err := incremental.MaskName(ctx, l.Jobs, l.Master.Blobs, name)
	return err
}

// Erase removes replaced and deleted values from the free space of the database.
func (l *State) Erase(ctx context.Context) error { return l.store.Erase(ctx) }
