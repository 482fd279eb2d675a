// Package local keeps the state of local mode, in which jobs run without a cluster: job rows, checkpoints, and
// locks that show which jobs are running. Start with local.go.
package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"seikan/appliance/history"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin/connpool"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rejected"
	blobs "seikan/storage/local"
)

// State is the state of local mode: a small database and checkpoints under the user's state
// directory, shared by all local jobs of that user.
type State struct {
	Jobs   *state.Jobs
	Master *master.Local
	dir    string
	store  *local.Store
	ids    *state.JobIDs
	log    *slog.Logger

	expirer rejected.Expirer
}

const databaseFile = "local.db"

// localHistory is how long local jobs are kept.
var localHistory = state.RetentionPolicy{Expire: 90 * 24 * time.Hour, Restorable: 90 * 24 * time.Hour, MaxJobs: 10_000, MaxEvents: 100_000}

// StateDir returns the state directory of local mode: SEIKAN_STATE_DIR, else seikan under XDG_STATE_HOME, else
// ~/.local/state/seikan.
func StateDir() (string, error) {
	if d := os.Getenv("SEIKAN_STATE_DIR"); d != "" {
		return d, nil
	}
	if d := os.Getenv("XDG_STATE_HOME"); d != "" {
		return filepath.Join(d, "seikan"), nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("find a directory for local state: %w; set SEIKAN_STATE_DIR", err)
	}
	return filepath.Join(home, ".local", "state", "seikan"), nil
}

// Directories returns a state directory and the directories in it that jobs depend on.
func Directories(dir string) []string {
	return []string{dir, filepath.Join(dir, "run"), filepath.Join(dir, "checkpoints")}
}

// Open opens the state in dir and creates it if necessary.
func Open(ctx context.Context, dir string, log *slog.Logger) (*State, error) {
	if err := os.MkdirAll(filepath.Join(dir, "run"), 0o700); err != nil {
		return nil, fmt.Errorf("create the state directory: %w; set SEIKAN_STATE_DIR to a writable one", err)
	}
	store, err := local.Open(filepath.Join(dir, databaseFile), local.Options{})
	if err != nil {
		return nil, fmt.Errorf("open the state in %s: %w", dir, err)
	}
	checkpoints, err := blobs.Open(filepath.Join(dir, "checkpoints"))
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	jobs := state.New(store, time.Now, state.RandomID)
	l := &State{Jobs: jobs, dir: dir, store: store, ids: state.NewJobIDs(time.Now, uint16(os.Getpid())), log: log,
		Master: &master.Local{Jobs: jobs, Blobs: checkpoints, Log: log, Interval: 10 * time.Second, Timeout: time.Minute, Retained: 3}}
	if err := l.Reap(ctx); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if err := l.scrub(ctx); err != nil {
		log.Warn("the state may still contain passwords that an earlier release stored", "error", err)
	}
	old := history.Retention{Jobs: jobs, Blobs: checkpoints, Log: log, Now: time.Now, Policy: localHistory}
	if err := old.Pass(ctx); err != nil {
		log.Debug("cannot delete all old jobs", "error", err)
	}
	return l, nil
}

// Close closes the state.
func (l *State) Close() error { return l.store.Close() }

// lock takes the lock that marks a job as running. The kernel releases it when the process ends, even after a
// crash.
func (l *State) lock(jobID string) (*os.File, error) {
	path := filepath.Join(l.dir, "run", jobID)
	for {
		f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
		if err != nil {
			return nil, fmt.Errorf("lock job %s: %w", jobID, err)
		}
		if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
			return nil, errors.Join(fmt.Errorf("job %s is being run by another process", jobID), f.Close())
		}
		mine, err := f.Stat()
		if err == nil {
			if there, e := os.Stat(path); e == nil && os.SameFile(mine, there) {
				return f, nil
			}
		}
		// The owner removed the file after it was opened here, so this lock protects nothing.
		if err = errors.Join(err, f.Close()); err != nil {
			return nil, fmt.Errorf("lock job %s: %w", jobID, err)
		}
	}
}

// unlock removes the file while it is still locked, so that a waiting process notices that its lock is void.
func unlock(f *os.File) error {
	return errors.Join(os.Remove(f.Name()), f.Close())
}

// Reap marks jobs whose process has ended as FAILED. Otherwise they would stay RUNNING forever.
func (l *State) Reap(ctx context.Context) error {
	// One process at a time, because a job that another one is reaping is locked like one that runs.
	turn, err := os.OpenFile(filepath.Join(l.dir, "reap.lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("look for abandoned jobs: %w", err)
	}
	release, err := awaitLock(ctx, turn)
	if err != nil {
		return err
	}
	defer release()
	jobs, _, err := l.Jobs.Jobs(ctx, state.Live(), "", 1000)
	if err != nil {
		return fmt.Errorf("look for abandoned jobs: %w", err)
	}
	for _, j := range jobs {
		f, err := l.lock(j.ID)
		if err != nil {
			continue // the process is still running
		}
		message := fmt.Sprintf("%s; to resume from its latest checkpoint: %s", state.ProcessEnded, l.resume(ctx, j.ID))
		if j.Status != state.Failing {
			failure := &state.Failure{Summary: state.ProcessEnded, Cause: state.CauseOf(cause.NodeLost)}
			_, err = l.Jobs.Move(ctx, j.ID, state.Move{To: state.Failing, Error: message, Failure: failure})
		}
		if err == nil || errors.Is(err, state.ErrConflict) {
			_, err = l.Jobs.FinishJob(ctx, j.ID, state.Failed, message, l.published(j.ID))
		}
		if err == nil {
			err = l.dropPublished(j.ID)
		}
		if err = errors.Join(err, unlock(f)); err != nil && !errors.Is(err, state.ErrConflict) {
			return fmt.Errorf("mark the abandoned job %s: %w", j.ID, err)
		}
	}
	return nil
}

// Submit plans a job and starts it. The caller must call release when the job has ended.
func (l *State) Submit(ctx context.Context, r submit.Request, file *job.File) (run *master.LocalRun, p *plan.Plan, release func(), err error) {
	run, prepared, release, err := l.SubmitIf(ctx, r, file, func(hazard.Review) error { return nil })
	if err != nil {
		return nil, nil, nil, err
	}
	return run, prepared.Plan, release, nil
}

// SubmitIf is Submit for a job that starts only if confirm accepts its hazards. Otherwise it records and writes nothing,
// and returns the error of confirm.
func (l *State) SubmitIf(
	ctx context.Context, r submit.Request, file *job.File, confirm func(hazard.Review) error,
) (run *master.LocalRun, prepared *jobs.Prepared, release func(), err error) {
	if r.ID == "" {
		r.ID = l.ids.Next()
	}
	j, err := submit.FromFile(r, file)
	if err != nil {
		return nil, nil, nil, err
	}
	if err = l.MaskName(ctx, j.GivenName()); err != nil {
		return nil, nil, nil, err
	}
	if err = checkTags(j.Env); err != nil {
		return nil, nil, nil, err
	}
	limitGarbage(j.Env.Streaming)
	m := *l.Master
	m.Log = l.log.With("job", j.ID)
	// The job's tasks share connections: a committer, for example, needs one for each table.
	pool := connpool.New(connpool.IdleTimeout, connpool.MaxIdle, m.Log)
	defer func() {
		if err != nil {
			pool.Close()
		}
	}()
	if err := l.expirer.ExpireIfDue(ctx, m.Blobs, time.Now()); err != nil {
		m.Log.Debug("old rejected rows are deleted later", "error", err)
	}
	service := l.Service()
	service.Host.Connections = pool
	prepared, err = service.Prepare(ctx, j, m.Log)
	if err != nil {
		return nil, nil, nil, err
	}
	if err = prepared.Review(ctx, confirm); err != nil {
		return nil, nil, nil, err
	}
	if err = prepared.CheckStart(ctx); err != nil {
		return nil, nil, nil, err
	}
	m.Plan, m.Verify = prepared.PlanStarted, prepared.VerifyRunning
	m.Guard = prepared.Guard
	f, err := l.lock(j.ID)
	if err != nil {
		return nil, nil, nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, unlock(f))
		}
	}()
	row, err := service.Submit(ctx, j)
	if err == nil {
		err = l.noteCommand(ctx, row.ID, r)
	}
	if err == nil {
		err = prepared.StoreNotes(ctx)
	}
	if err != nil {
		return nil, nil, nil, err
	}
	release = func() {
		pool.Close()
		_ = unlock(f) // if the file cannot be removed, the kernel still releases the lock
	}
	run, err = m.Start(ctx, prepared.Plan, row, j.Restore)
	return run, prepared, release, err
}

// redactKeepingTemplates is redact for a new record, from which a repair must know the options that had variables.
func redactKeepingTemplates(root *conf.Node) (*conf.Node, error) {
	redacted := job.File{Root: submit.Redact(root)}
	return redacted.Plain(), nil
}
