package savedjob

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rejected"
	"seikan/storage/storagetest"
)

// watchedStore counts the statements of writes. It calls before and loses the answer, each once, if they are set.
type watchedStore struct {
	db.Store
	statements int
	before     func()
	loses      bool
}

func (w *watchedStore) Write(ctx context.Context, statements ...db.Statement) (db.Result, error) {
	if before := w.before; before != nil {
		w.before = nil
		before()
	}
	w.statements += len(statements)
	result, err := w.Store.Write(ctx, statements...)
	if w.loses {
		w.loses = false
		return db.Result{Outcome: db.Unknown}, errors.New("the master has changed")
	}
	return result, err
}

type fleet struct {
	*Service
	t     *testing.T
	ctx   context.Context
	store *watchedStore
}

func newFleet(t *testing.T) *fleet {
	t.Parallel()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	now := func() time.Time { return time.Date(2026, 6, 1, 12, 0, 0, 0, time.UTC) }
	f := &fleet{t: t, ctx: state.WithActor(t.Context(), state.Actor{Name: "ana", Client: "cli"}), store: &watchedStore{Store: store}}
	f.Service = &Service{
		Jobs:     state.New(f.store, now, state.RandomID),
		Now:      now,
		NewID:    state.RandomID,
		Log:      slog.New(slog.DiscardHandler),
		Wake:     func(context.Context) {},
		Admit:    func(context.Context, []option.Addition) error { return nil },
		Open:     func(state.Job) (*job.File, error) { return new(job.File), nil },
		Rejected: &rejected.Service{Blobs: storagetest.NewMemory()},
	}
	return f
}

func (f *fleet) must(_ any, err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fleet) save(edit func(*state.SavedJob), names ...string) {
	f.t.Helper()
	for _, name := range names {
		f.must(f.Jobs.SaveJob(f.t.Context(), name, func(s *state.SavedJob) error {
			s.Job = fmt.Sprintf(`{"Name":%q}`, name)
			edit(s)
			return nil
		}))
	}
}

func yearly(s *state.SavedJob)  { s.Times = "0 2 1 1 *" }
func onRequest(*state.SavedJob) {}

// expect applies an action, and compares the changed jobs, followed by the skipped ones with their codes.
func (f *fleet) expect(a BulkAction, want string) BulkResult {
	f.t.Helper()
	result, err := f.ActOnMany(f.ctx, a)
	f.must(nil, err)
	got := slices.Clone(result.Changed)
	for _, j := range result.Skipped {
		got = append(got, j.Name+":"+j.Code)
	}
	if strings.Join(got, " ") != want {
		f.t.Errorf("%s: got %v, want %s; %+v", a.Action, got, want, result.Skipped)
	}
	return result
}

func (f *fleet) query(sql string) string {
	f.t.Helper()
	rows, err := f.store.Query(f.ctx, db.S(sql))
	f.must(nil, err)
	return fmt.Sprint(rows.Values[0][0])
}

const pausedNames = "SELECT coalesce(group_concat(name, ' '), '') FROM (SELECT name FROM schedule WHERE paused ORDER BY name)"

func TestABulkActionLeavesWhatSingleActionsLeave(t *testing.T) {
	f := newFleet(t)
	f.save(onRequest, "first")
	queued := state.QueueOf([]state.Start{{At: f.Now()}})
	f.save(yearly, "bulk schedule", "one schedule")
	f.save(func(s *state.SavedJob) { s.Continuous = true }, "bulk continuous", "one continuous")
	f.save(func(s *state.SavedJob) { s.After = "first" }, "bulk after", "one after")
	f.save(func(s *state.SavedJob) { s.Queued = queued }, "bulk after", "one after")
	for _, action := range []string{Pause, Resume, Run} {
		for _, trigger := range []string{"schedule", "continuous", "after"} {
			if action == Run && trigger == "continuous" { // it runs since the resume
				continue
			}
			f.expect(BulkAction{Action: action, Names: []string{"bulk " + trigger}}, "bulk "+trigger)
			f.must(f.Act(f.ctx, Action{Action: action, Name: "one " + trigger}))
			describe := func(name string) string {
				s, err := f.Jobs.SavedJob(f.ctx, name)
				f.must(nil, err)
				events := f.query("SELECT group_concat(message || json_remove(detail, '$.schedule')) FROM event WHERE kind = 'AUDIT' AND " +
					"(detail ->> 'schedule' = '" + name + "' OR job_id = '" + s.JobID + "' AND job_id <> '')")
				return fmt.Sprint(s.Paused, s.PausedBy, s.PausedAt, s.Queued, s.Done, s.Request, s.RequestedBy, s.Origin, s.JobID != "", events)
			}
			if bulk, one := describe("bulk "+trigger), describe("one "+trigger); bulk != one {
				t.Errorf("%s, %s:\n%s\nwant\n%s", action, trigger, bulk, one)
			}
		}
	}
}

func TestTheStatementsOfAPauseDoNotGrowWithItsJobs(t *testing.T) {
	f := newFleet(t)
	names := strings.Split("a b c d e f g h i j", " ")
	f.save(yearly, names...)
	statementsFor := func(names []string) int {
		f.store.statements = 0
		f.expect(BulkAction{Action: Pause, Names: names, ID: names[0]}, strings.Join(names, " "))
		return f.store.statements
	}
	if one, many := statementsFor(names[:1]), statementsFor(names[1:]); one != many {
		t.Errorf("%d statements for one job, %d for nine", one, many)
	}
	if got := f.query("SELECT count(DISTINCT detail ->> 'schedule') FROM event WHERE message = 'schedule_paused' AND detail ->> 'actor' = 'ana'"); got != "10" {
		t.Errorf("%s jobs have an audit event", got)
	}
}

func TestUndoResumesExactlyOnePause(t *testing.T) {
	f := newFleet(t)
	all := []string{"again", "before", "plain", "repaused", "resumed"}
	f.save(yearly, all...)
	f.expect(BulkAction{Action: Pause, Names: []string{"before"}}, "before")
	id := f.expect(BulkAction{Action: Pause, Names: all, ID: "p"}, "again plain repaused resumed before:paused").PauseID
	f.must(f.Act(f.ctx, Action{Action: Pause, Name: "again"}))
	f.expect(BulkAction{Action: Resume, Names: []string{"repaused", "resumed"}}, "repaused resumed")
	f.expect(BulkAction{Action: Pause, Names: []string{"repaused"}}, "repaused")
	f.expect(BulkAction{Action: AddLabel, NewLabel: "x", Names: []string{"plain"}}, "plain")

	f.expect(BulkAction{Action: Resume, Undo: id}, "plain again:other_pause repaused:other_pause resumed:not_paused")
	if got := f.query(pausedNames); got != "again before repaused" {
		t.Errorf("paused: %s", got)
	}
	if _, err := f.ActOnMany(f.ctx, BulkAction{Action: Resume, Undo: "unknown"}); !errors.Is(err, state.ErrNotFound) {
		t.Errorf("an unknown pause: %v", err)
	}
}

func TestARepeatedRequestGetsTheFirstResult(t *testing.T) {
	f := newFleet(t)
	f.save(yearly, "a")
	f.save(onRequest, "m")
	pause := BulkAction{Action: Pause, Names: []string{"a", "gone", "m"}, ID: "1"}
	f.store.loses = true
	f.expect(pause, "a gone:not_saved m:manual")
	f.must(f.Act(f.ctx, Action{Action: Resume, Name: "a"}))
	if id := f.expect(pause, "a gone:not_saved m:manual").PauseID; id != "1" || f.query(pausedNames) != "" {
		t.Errorf("the repetition has the pause ID %q, and has paused %q", id, f.query(pausedNames))
	}
	if _, err := f.ActOnMany(f.ctx, BulkAction{Action: Run, Names: pause.Names, ID: "1"}); !errors.Is(err, state.ErrConflict) {
		t.Errorf("another action with that ID: %v", err)
	}

	run := BulkAction{Action: Run, Names: []string{"m"}, ID: "2"}
	f.store.before = func() { f.expect(run, "m") } // the copy that was given up arrives first
	f.expect(run, "m")
	if got := f.query("SELECT count(*) || (SELECT request FROM schedule WHERE name = 'm') FROM job"); got != "1" {
		t.Errorf("runs and requests: %s", got)
	}
}

func TestAnotherRequestWithAUsedIDIsRefused(t *testing.T) {
	f := newFleet(t)
	f.save(yearly, "a", "b")
	f.expect(BulkAction{Action: Pause, Names: []string{"a", "gone"}, ID: "pause"}, "a gone:not_saved")
	f.expect(BulkAction{Action: Pause, Names: []string{"gone", "a"}, ID: "pause", Brief: true}, "a gone:not_saved")
	f.expect(BulkAction{Action: AddLabel, NewLabel: "x", Names: []string{"a"}, ID: "label"}, "a")
	removal := func() BulkAction {
		reviewed := f.expect(BulkAction{Action: Remove, Names: []string{"again"}, DryRun: true}, "again").Removals
		return BulkAction{Action: Remove, Reviewed: reviewed, ID: "remove"}
	}
	f.save(onRequest, "again")
	f.expect(removal(), "again")
	f.save(onRequest, "again")
	f.save(func(s *state.SavedJob) { s.Job += " " }, "again")
	for _, other := range []BulkAction{
		{Action: Pause, Names: []string{"b"}, ID: "pause"},
		{Action: Pause, Label: "x", ID: "pause"},
		{Action: AddLabel, NewLabel: "y", Names: []string{"a"}, ID: "label"},
		removal(),
	} {
		if _, err := f.ActOnMany(f.ctx, other); !errors.Is(err, state.ErrConflict) {
			t.Errorf("%+v: %v", other, err)
		}
	}
}

func TestGroupsApplyToEachJobAsOfTheWrite(t *testing.T) {
	f := newFleet(t)
	f.save(yearly, "moved", "open", "theirs")
	reserve := func(s *state.SavedJob) { s.Group = "finance" }
	f.save(reserve, "theirs")
	f.ctx = state.WithCaller(f.ctx, state.Caller{})
	all := []string{"moved", "open", "theirs"}
	f.store.before = func() { f.save(reserve, "moved") }
	f.expect(BulkAction{Action: Pause, Names: all}, "open moved:group theirs:group")
	f.expect(BulkAction{Action: AddLabel, NewLabel: "x", Names: all}, "open moved:group theirs:group")
	f.expect(BulkAction{Action: Remove, Names: all, DryRun: true}, "open moved:group theirs:group")
	if got := f.query(pausedNames); got != "open" {
		t.Errorf("paused: %s", got)
	}
}

func TestAPauseWorksWithoutUndoDuringAnUpgrade(t *testing.T) {
	f := newFleet(t)
	f.save(yearly, "a")
	f.must(f.store.Write(f.ctx, db.S("DROP TABLE bulk_action"), db.S("DELETE FROM schema_version WHERE version > 34")))
	f.Admit = func(context.Context, []option.Addition) error { return errors.New("a node runs an earlier release") }
	pause := BulkAction{Action: Pause, Names: []string{"a"}, ID: "1"}
	if id := f.expect(pause, "a").PauseID; id != "" || f.query(pausedNames) != "a" {
		t.Errorf("the pause has the ID %q, and has paused %q", id, f.query(pausedNames))
	}
	if _, err := f.ActOnMany(f.ctx, pause); !errors.Is(err, state.ErrConflict) {
		t.Errorf("the repetition: %v", err)
	}
}

func TestNothingBeyondTheReviewIsRemoved(t *testing.T) {
	f := newFleet(t)
	f.save(onRequest, "edited", "followed", "leader", "ruled", "unseen")
	after := func(name string) func(*state.SavedJob) { return func(s *state.SavedJob) { s.After = name } }
	f.save(after("leader"), "tail")
	remove := BulkAction{Action: Remove, Names: []string{"edited", "followed", "leader", "ruled", "tail"}, Purge: true}
	if _, err := f.ActOnMany(f.ctx, remove); !errors.Is(err, submit.ErrInvalid) {
		t.Fatalf("a removal without a review: %v", err)
	}
	remove.DryRun = true
	remove.Reviewed = f.expect(remove, "tail edited followed leader ruled").Removals
	if leader, _ := removalOf(remove.Reviewed, "leader"); len(leader.Followers) > 0 {
		t.Errorf("the review says that %v becomes manual", leader.Followers)
	}

	f.save(func(s *state.SavedJob) { s.Job += " " }, "edited")
	f.save(after("followed"), "new")
	f.must(nil, f.Jobs.SaveAlertRule(f.ctx, state.AlertRule{Name: "rule", Kind: "failed", Job: "ruled"}))
	remove.DryRun = false
	remove.ID = "1"
	remove.Names = append(remove.Names, "unseen")
	for _, removed := range []string{"tail leader", "leader tail"} { // the repetition finds no order among jobs that are gone
		f.expect(remove, removed+" edited:not_reviewed followed:not_reviewed ruled:not_reviewed unseen:not_reviewed")
	}
	const left = "SELECT group_concat(name, ' ') || (SELECT count(*) FROM alert_rule) FROM (SELECT name FROM schedule ORDER BY name)"
	if got := f.query(left); got != "edited followed new ruled unseen1" {
		t.Errorf("jobs and rules left: %s", got)
	}
	if got := f.query("SELECT count(*) FROM event WHERE message = 'job_removed'"); got != "2" {
		t.Errorf("%s audit events", got)
	}
}

func TestASlowRemovalNamesTheRemainingJobs(t *testing.T) {
	f := newFleet(t)
	f.save(onRequest, "a", "b")
	now := f.Now()
	f.Now = func() time.Time {
		now = now.Add(time.Minute)
		return now
	}
	if left := f.expect(BulkAction{Action: Remove, Names: []string{"a", "b"}, DryRun: true}, "a").Remaining; !slices.Equal(left, []string{"b"}) {
		t.Errorf("remaining: %v", left)
	}
}
