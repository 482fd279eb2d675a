// Package exclusive refuses a job that would take a plugin.Exclusive from a running job. Service.Start compares the job with the
// others of its cluster, and CheckServers asks the servers about everybody else. Neither refuses a job on a guess: if a server does
// not say which one it is, planning reports the outage.
package exclusive

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// ErrTaken is the error of a job that is refused. It is also a submit.ErrInvalid.
var ErrTaken = errors.New("in use by another job")

type takenError struct{ error }

func (e takenError) Unwrap() error      { return e.error }
func (takenError) Is(target error) bool { return target == ErrTaken }

const (
	askWithin  = 3 * time.Second // for a server to say which one it is
	asksAtOnce = 16
	// maxRounds is how often a start may be overtaken. Each time, another job has started.
	maxRounds = 1000
)

// releaseWait gives a server four seconds to notice that the previous job has gone.
var releaseWait = retry.Policy{First: 100 * time.Millisecond, Max: 200 * time.Millisecond, Within: 4 * time.Second}

// Service compares the jobs of a cluster.
type Service struct {
	Jobs    *state.Jobs
	Open    func(state.Job) (*job.File, error) // reads a stored file with its secrets
	Plugins func(jobID string) plugin.Job      // what the node provides to plugins
}

// claim is a plugin.Exclusive of a job.
type claim struct {
	plugin.Exclusive
	jobID, jobName string
	server         func() string // "" if it is not known, or lets sources share a name
}

// Start calls write, which must store run, unless run would take something from a job that has not ended. Of two jobs that
// want the same, at most one starts, on whichever nodes they are submitted.
func (v *Service) Start(ctx context.Context, run *state.Submit, write func() error) error {
	own := v.claimsOf(ctx, state.Job{ID: run.ID, Name: run.Name, Text: run.Text, TextFormat: run.TextFormat})
	if len(own) == 0 {
		return write()
	}
	var others []claim
	var err error
	for range maxRounds {
		if others, err = v.addStarted(ctx, run, others); err != nil {
			return err
		}
		if err := compare(own, others); err != nil {
			return err
		}
		if err = write(); !errors.Is(err, state.ErrOvertaken) {
			break
		}
	}
	return err
}

// addStarted adds the claims of the jobs that run has not seen, and advances run.Seen.
func (v *Service) addStarted(ctx context.Context, run *state.Submit, others []claim) ([]claim, error) {
	started, mark, err := v.Jobs.StartedSince(ctx, run.Seen)
	if err != nil {
		return nil, err
	}
	run.Seen = mark
	asNode := state.WithCaller(ctx, state.Caller{Admin: true}) // a job of another group needs protection, too
	replaced := make(map[string]bool, len(started))
	for _, row := range started {
		replaced[row.ID] = true
	}
	others = slices.DeleteFunc(others, func(c claim) bool { return replaced[c.jobID] })
	for _, row := range started {
		if row.ID == run.ID || row.Desired == state.WantCancel { // a canceled job has nothing to lose
			continue
		}
		others = append(others, v.claimsOf(asNode, row)...)
	}
	return others, nil
}

// claimsOf does not connect. A job whose file cannot be opened cannot start again, and has no claims.
func (v *Service) claimsOf(ctx context.Context, row state.Job) (claims []claim) {
	file, err := v.Open(row)
	if err != nil {
		return nil
	}
	for _, e := range declaredIn(ctx, v.Plugins(row.ID), file) {
		claims = append(claims, claim{Exclusive: e, jobID: row.ID, jobName: row.Name, server: sync.OnceValue(func() string {
			asking, cancel := context.WithTimeout(ctx, askWithin)
			defer cancel()
			server, _ := e.Server(asking) // see the package's comment
			return server
		})})
	}
	return claims
}

// declaredIn leaves out the sources whose options are wrong or cannot be resolved, because planning reports them.
func declaredIn(ctx context.Context, common plugin.Job, file *job.File) (declared []plugin.Exclusive) {
	declares := func(f *plugin.SourceFactory) bool { return f.Exclusive != nil }
	_ = submit.EachSource(ctx, common, file, declares, func(s submit.ParsedSource) {
		if e, err := s.Factory.Exclusive(common, s.Options); err == nil && len(e.Names) > 0 {
			declared = append(declared, e)
		}
	})
	return declared
}

// compare returns an ErrTaken if one of own cannot be added to others. It connects only if names overlap.
func compare(own, others []claim) error {
	for _, c := range own {
		related := overlapping(c, others)
		if len(blockers(c, related)) == 0 || c.server() == "" {
			continue
		}
		var asking errgroup.Group
		asking.SetLimit(asksAtOnce)
		for _, o := range related {
			asking.Go(func() error {
				o.server()
				return nil
			})
		}
		_ = asking.Wait() // none fails
		rivals := blockers(c, slices.DeleteFunc(related, func(o claim) bool { return o.server() != c.server() }))
		if len(rivals) > 0 {
			return taken(c.Exclusive, nameJobs(rivals))
		}
	}
	return nil
}

// CheckServers returns an ErrTaken if a server says that another job or program uses what a source of the file needs. common.ID is
// that of the job.
func CheckServers(ctx context.Context, common plugin.Job, file *job.File) error {
	for _, e := range declaredIn(ctx, common, file) {
		var holder string
		err := releaseWait.While(ctx, func() (again bool, err error) {
			holder, err = e.Holder(ctx)
			return err == nil && holder != "", err
		})
		if err == nil && holder != "" { // after an error, the source finds out when it starts
			return retry.Permanent(taken(e, holder))
		}
	}
	return nil
}

// taken returns the ErrTaken for a job that needs e.
func taken(e plugin.Exclusive, holder string) error {
	return takenError{submit.Invalid("%s is in use by %s; set another %s, or cancel that job to replace it", describe(e), holder, e.Option)}
}
