package savedjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// verificationDue reports whether a comparison should begin. One that is due waits until the target can be expected to
// be equal.
func verificationDue(s state.SavedJob, f schedule.Facts, tables state.TableCounts) bool {
	times, err := schedule.Parse(s.Verify, cmp.Or(s.Zone, "UTC"))
	if err != nil || s.Paused {
		return false
	}
	_, due := times.Due(s.Verified, f.Now)
	copying := tables.Copying() > 0
	following := f.Last.Mode == streaming && f.Last.Status == state.Running && !copying
	finished := f.Last.Status == state.Finished && !f.Running && !f.CutOver
	return due && (following || finished)
}

// Verify compares the last run of each job whose comparison is due, one after the other. The master calls it regularly.
// A comparison that is interrupted stays due.
func (v *Service) Verify(ctx context.Context) error {
	all, err := v.Jobs.SavedJobsWithVerify(db.Stale(ctx))
	for _, s := range all {
		// The runs are read only for a job that would be due if its last run had finished.
		ifFinished := schedule.Facts{Now: v.Now(), Last: state.Job{Status: state.Finished}}
		if verificationDue(s, ifFinished, nil) {
			err = errors.Join(err, v.verify(ctx, s.Name))
		}
	}
	return err
}

// verify compares the last run of one job if that is due, and records when it did.
func (v *Service) verify(ctx context.Context, name string) error {
	s, f, err := v.read(ctx, name)
	if err != nil {
		return err
	}
	tables, err := v.Jobs.CountTables(ctx)
	if err != nil {
		return err
	}
	if !verificationDue(s, f, tables[s.JobID]) {
		return nil
	}
	asOwner := state.WithActor(ctx, state.Actor{Name: s.Owner, Client: Scheduled})
	if err := v.Compare(asOwner, s.JobID); err != nil {
		return err
	}
	_, err = v.Jobs.ChangeSavedJob(ctx, name, func(s *state.SavedJob) error {
		s.Verified = v.Now()
		return nil
	})
	return err
}

// verifyByDefault gives a new mirror a comparison each night, if its source and its targets can be read.
func (v *Service) verifyByDefault(s *state.SavedJob, run state.Submit) error {
	file, err := v.Open(rowOf(run))
	if err != nil {
		return err
	}
	if isComparableMirror(file) {
		s.Verify = nightly(s.Name)
	}
	return nil
}

// isComparableMirror reports whether a job mirrors the changes of a database into sinks that can be read.
func isComparableMirror(file *job.File) bool {
	env, _ := plan.ParseEnv(plan.WithDefaults(file).Env) // the plan has reported the problems
	nameOf := func(block *conf.Node) string { return block.Get("plugin_name").Value.Text }
	for _, block := range file.Source {
		if factory, found := plugin.FindSource(nameOf(block)); !found || !strings.HasSuffix(factory.Spec.Name, "-CDC") {
			return false
		}
	}
	for _, block := range file.Sink {
		if factory, found := plugin.FindSink(nameOf(block)); !found || plugin.ResolveSink(factory.Prototype).ReadableSink == nil {
			return false
		}
	}
	return env.Mirror
}

// nightly returns a time between 1 and 5 o'clock that depends on a name, so that the comparisons of many jobs are spread.
func nightly(name string) string {
	minute := crc32.ChecksumIEEE([]byte(name)) % (4 * 60)
	return fmt.Sprintf("%d %d * * *", minute%60, 1+minute/60)
}
