package master

import (
	"math/rand/v2"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/db/state"
	"seikan/engine/manage/schedule"
	"seikan/engine/runtime/checkpoint"
)

// simSchedule is a scheduled job, as the store has it, that starts every minute. A second of the simulation is a minute of the
// clocks, which differ between the nodes.
type simSchedule struct {
	row     state.SavedJob
	version int
	starts  map[int64]int // jobs of each planned start
	busy    map[*simLeadership]bool
}

var simMidnight = time.Date(2026, 12, 24, 0, 0, 0, 0, time.UTC)

// date is what the node's calendar and clock show.
func (n *simNode) date() time.Time {
	return simMidnight.Add(60 * (n.w.now + time.Duration(n.index-1)*700*time.Millisecond))
}

// keepSchedule does what savedjob.Service.step does.
func (r *simLeadership) keepSchedule() {
	w, s := r.n.w, r.n.w.schedule
	if s.busy[r] {
		return
	}
	s.busy[r] = true
	var row state.SavedJob
	version := 0
	w.read(r.n, r.epoch, func() { row, version = s.row, s.version }, func(err error) {
		s.busy[r] = false
		if err != nil || r.ended() {
			return
		}
		action, next, err := schedule.Decide(row, schedule.Facts{Now: r.n.date()})
		start := next.Started
		if err != nil {
			w.fail("%v", err)
		}
		if action != schedule.Start {
			return
		}
		s.busy[r] = true
		w.write(r.n, r.epoch, func() error {
			if s.version != version && w.mutant != mutantStartUnguarded {
				return state.ErrConflict
			}
			w.note("%s starts the job of %s", r.n.id, start.Format(time.TimeOnly))
			s.version++
			if w.mutant != mutantStartForgotten || w.random.IntN(20) > 0 {
				s.row.Done = start
			}
			s.starts[start.Unix()]++
			if s.starts[start.Unix()] > 1 {
				w.fail("the start of %s happens twice", start.Format(time.TimeOnly))
			}
			return nil
		}, func(error) { s.busy[r] = false })
	})
}

// newScheduleWorld has masters that fail and one scheduled job.
func newScheduleWorld(seed uint64, m mutant) *world {
	w := &world{random: rand.New(rand.NewPCG(seed, 12)), seed: seed, mutant: m, store: newStoreModel(), blobs: map[blobName]*checkpoint.Manifest{}, sinks: map[sinkKey]*sinkModel{},
		hung: map[string]bool{}, faulty: true, slow: 1, lease: simLease, live: newLiveModel(),
		schedule: &simSchedule{row: state.SavedJob{Times: "* * * * *", Zone: "UTC", Done: simMidnight}, starts: map[int64]int{}, busy: map[*simLeadership]bool{}}}
	w.raft.leader = -1
	for i := range simVoters {
		w.nodes = append(w.nodes, &simNode{w: w, index: i, addr: string(rune('a' + i)), id: string(rune('a' + i)), rate: 0.95 + 0.1*w.random.Float64()})
	}
	w.begin()
	w.after(w.between(0, time.Second), w.trouble)
	w.after(simCalm, w.heal)
	return w
}

// runSchedule runs a seed until some time after the last fault.
func (w *world) runSchedule() (problem string) {
	defer w.caught(&problem)
	const rest = 12 * time.Second
	for w.now < simCalm+rest {
		w.step()
	}
	happened := 0
	for start := range w.schedule.starts {
		if start >= simMidnight.Add(60*(simCalm+rest/2)).Unix() {
			happened++
		}
	}
	if planned := int(rest / 2 / time.Second); happened < planned-2 {
		w.fail("after the last fault, %d of %d starts happen", happened, planned)
	}
	return ""
}

// TestScheduledJobsStartOnceUnderFaults: whoever is master, and whatever becomes of its writes.
func TestScheduledJobsStartOnceUnderFaults(t *testing.T) {
	t.Parallel()
	usual := seeds.Of(100, 300)
	if testing.Short() {
		usual = seeds.Of(15, 50)
	}
	for _, seed := range seeds.List(t, usual, 20_000) {
		if problem := newScheduleWorld(seed, mutantNone).runSchedule(); problem != "" {
			seeds.Failed(t, seed)
			t.Fatal(problem)
		}
	}
	for m, what := range map[mutant]string{mutantStartUnguarded: "a start does not look whether the schedule has changed", mutantStartForgotten: "a start is not always recorded"} {
		found := false
		for seed := uint64(0); seed < 2000 && !found; seed++ {
			found = newScheduleWorld(seed, m).runSchedule() != ""
		}
		if !found {
			t.Errorf("not found: %s", what)
		}
	}
}
