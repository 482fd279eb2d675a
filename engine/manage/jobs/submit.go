package jobs

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/manage/exclusive"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
)

// SubmitText is Submit for the request of a command line. A restore without a text uses the stored one.
func (s *Service) SubmitText(ctx context.Context, r submit.Request) (state.Job, error) {
	r.Decoded = true // command lines decode secrets; early versions leave shade.identifier as it was
	j, err := s.parse(ctx, r)
	if err != nil {
		return state.Job{}, err
	}
	return s.Submit(ctx, j)
}

func (s *Service) parse(ctx context.Context, r submit.Request) (*submit.Job, error) {
	if !r.Restore || r.Text != "" {
		return submit.Parse(r)
	}
	row, err := s.State.Job(ctx, r.ID)
	if err != nil {
		return nil, err
	}
	return submit.FromStored(r, row)
}

// Rerun submits a new job with the file of a run, unless the job was cut over.
func (s *Service) Rerun(ctx context.Context, row state.Job) (state.Job, error) {
	if err := CheckNotCutOver(ctx, s.State, row.ID); err != nil {
		return state.Job{}, err
	}
	file, err := s.File(ctx, row.ID)
	if err != nil {
		return state.Job{}, err
	}
	r := submit.Request{Name: row.Name, Filled: true}
	source, err := s.State.SourceOf(db.Stale(ctx), row.ID)
	if err == nil {
		r.Source, r.SourceFormat = source.Text, source.Format
	} else if !errors.Is(err, state.ErrNotFound) {
		return state.Job{}, err
	}
	j, err := submit.FromFile(r, file)
	if err != nil {
		return state.Job{}, err
	}
	return s.Submit(ctx, j)
}

// Submit records a new or restored run durably. A cluster then starts it, and the returned row has no text. In local mode, the
// caller has called Prepare, and starts the run itself.
func (s *Service) Submit(ctx context.Context, j *submit.Job) (state.Job, error) {
	if j.ID == "" {
		j.ID, j.GeneratedID = s.NewID(), true
	}
	if j.Op == "" {
		j.Op = state.RandomID()
	}
	if s.Cluster != nil {
		return s.submitToCluster(ctx, j)
	}
	next, err := j.Row(fmt.Sprintf("local:%d", os.Getpid()), s.Seal)
	if err != nil {
		return state.Job{}, err
	}
	restored, err := s.checkRestore(ctx, j, &next)
	switch {
	case err != nil:
		return state.Job{}, err
	case restored == nil && j.Restore && j.Handover == "":
		return state.Job{}, fmt.Errorf("job %s not found; seikan jobs lists the jobs that ran here", j.ID)
	case restored != nil && savedjob.WithoutTemplates(next.Text) == restored.Text:
		next.Text = restored.Text // the checkpoints of an earlier release must still recognize their file
	}
	return s.record(ctx, next, j, restored)
}

func (s *Service) submitToCluster(ctx context.Context, j *submit.Job) (row state.Job, err error) {
	next, err := s.clusterRow(ctx, j)
	if err != nil {
		return row, err
	}
	restored, err := s.checkRestore(ctx, j, &next)
	if err == nil && restored == nil { // as in SeaTunnel, restoring a job without any state starts it under the given ID
		err = s.checkNew(ctx, j)
	}
	if err == nil {
		err = s.takeOver(ctx, j)
	}
	if err != nil {
		return row, err
	}
	failpoint.Point("job.submit.before")
	err = s.Exclusively(ctx, &next, func() (err error) {
		row, err = s.record(ctx, next, j, restored)
		return err
	})
	failpoint.Point("job.submit.after")
	if err != nil {
		return row, err
	}
	if next.Repeats != "" {
		s.Log.Warn("the job is restored "+next.Repeats, "job", row.ID)
	}
	for _, w := range j.File.Warnings {
		s.Log.Warn(w.Error(), "job", row.ID)
	}
	s.Cluster.Wake(ctx)
	row.Text = ""
	return row, nil
}

// clusterRow returns the record of a job, if all nodes can run it and the caller of ctx may submit it.
func (s *Service) clusterRow(ctx context.Context, j *submit.Job) (next state.Submit, err error) {
	if options := submit.Additions(j.File); len(options) > 0 {
		if _, err := s.Cluster.OldestRelease(ctx, options); err != nil {
			return next, err
		}
	}
	by, _ := state.ActorOf(ctx)
	if next, err = j.Row(by.Name, s.Seal); err != nil {
		return next, err
	}
	if next.Group, err = j.Group(ctx, s.State); err != nil {
		return next, err
	}
	if next.File == "" {
		next.NamedFile = j.Path
	}
	next.Key = j.Key
	next.Node = s.Cluster.Node()
	if !j.GeneratedID {
		next.After = drawAttempts()
	}
	_, err = incremental.MaskName(ctx, s.State, s.Blobs, j.GivenName()) // the list may have outlived the runs that the master renames
	return next, err
}

// checkNew has the guards that a restore skips: it needs no more space, and may keep the options that it had.
func (s *Service) checkNew(ctx context.Context, j *submit.Job) error {
	if j.Restore {
		if err := submit.CheckVariables(j.File, ""); err != nil {
			return err
		}
	}
	if err := s.Cluster.CheckRoom(ctx); err != nil {
		return err
	}
	if err := submit.Unsupported(j.File, nil).Err(); err != nil {
		return fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	return nil
}

// checkRestore returns the run that j continues, or nil if there is none, and sets next.Repeats. It fails if the run cannot be restored.
func (s *Service) checkRestore(ctx context.Context, j *submit.Job, next *state.Submit) (*state.Job, error) {
	if !j.Restore {
		return nil, nil
	}
	h, err := submit.ReadHistory(ctx, s.State, j.ID)
	switch {
	case errors.Is(err, state.ErrNotFound) && j.From == 0:
		return nil, s.checkNoTrace(ctx, j.ID)
	case err != nil:
		return nil, err
	case h.Job.IsFrom(j.Op): // a retry of the same request
		return &h.Job, nil
	}
	r, err := submit.CanRestore(h, j.From, j.File)
	if err == nil {
		err = s.checkNotResumed(ctx, j.ID)
	}
	if err == nil {
		err = incremental.CheckNotAbandoned(ctx, s.State, j.ID)
	}
	if err == nil && j.NoRepeat {
		err = r.CheckNoRepeat(j.ID)
	}
	if err == nil && j.From > 0 {
		err = checkpoint.Readable(ctx, s.State, s.Blobs, j.ID, j.From)
	}
	next.Repeats = r.Warning()
	return &h.Job, err
}

func (s *Service) record(ctx context.Context, next state.Submit, j *submit.Job, restored *state.Job) (state.Job, error) {
	if restored != nil {
		return s.State.Restart(ctx, next, j.Op)
	}
	next.RestoredFrom = ""
	next.UnknownRestore = j.Restore && j.Handover == ""
	if j.Handover != "" {
		next.RestoredFrom = state.FromSeaTunnel
		next.Handover = j.Handover
	}
	return s.State.CreateJob(ctx, next, j.Op)
}

// Exclusively calls write, which must store run, unless run would take the replication slot or server ID of another job.
func (s *Service) Exclusively(ctx context.Context, run *state.Submit, write func() error) error {
	others := exclusive.Service{Jobs: s.State, Open: s.Open, Plugins: s.pluginsOf}
	return others.Start(ctx, run, write)
}

// drawAttempts returns a random number from which to count the attempts of a job whose ID the user chose.
// Another cluster may store checkpoints of a job with the same ID in the same place, and the attempt tells the
// objects apart. The last digits still count from 1.
func drawAttempts() int64 { return (1 + rand.Int64N(1e9)) * 1000 }
