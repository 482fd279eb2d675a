package checkpoint

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The simulation runs the protocol against models of readers, writers, blob storage, rows and
// committers, in one goroutine and by one seeded queue of events: answers come late and out of
// order, steps fail, outcomes stay unknown, the whole attempt crashes and a new one is restored from
// the rows. At the end every row must be visible once.

const (
	simSubtasks = 3
	simRows     = 40 // for each subtask
)

// world outlives attempts.
type world struct {
	random    *rand.Rand
	blobs     *simBlobs
	rows      map[int64]string // PENDING, COMPLETED, ABORTED
	attempts  map[int64]int64  // that began them
	kinds     map[int64]record.BarrierKind
	acked     int64
	visible   map[string]int // row -> how often
	committed map[string]bool
	staged    map[string][]string // prepared or open work by name
	forgotten map[int64]bool      // completed, and being deleted
	nextID    int64
	attempt   int64
	log       []string
	silent    bool // see isSilent
	mutant    mutant
}

// sim is one attempt.
type sim struct {
	*world
	protocol *Protocol
	now      time.Duration
	queue    []simEvent
	at       []int      // next row of each subtask
	open     [][]string // rows written and not prepared
	stopped  []bool
	barriers []*record.Barrier // wanted by each subtask
	passed   []int64
	kept     [][]Commit // by each subtask, until recorded
	unsaved  [][]Commit // by each subtask, not taken by the storage yet
	owed     *CommitAll // newest that is not done
	readers  [simSubtasks]simReader
	drained  bool
	done     bool
	next     *sim // the attempt on other nodes
	failed   error
}

type simEvent struct {
	at time.Duration
	do func()
}

func (s *sim) later(f func()) {
	s.queue = append(s.queue, simEvent{s.now + time.Duration(s.random.IntN(50))*time.Millisecond, f})
}

func (s *sim) note(format string, args ...any) {
	s.log = append(s.log, fmt.Sprintf("%v a%d: ", s.now, s.attempt)+fmt.Sprintf(format, args...))
}

// start begins an attempt from the newest completed row.
func (w *world) start() *sim {
	w.attempt++
	s := &sim{world: w, at: make([]int, simSubtasks), open: make([][]string, simSubtasks), stopped: make([]bool, simSubtasks),
		barriers: make([]*record.Barrier, simSubtasks), passed: make([]int64, simSubtasks), kept: make([][]Commit, simSubtasks), unsaved: make([][]Commit, simSubtasks)}
	for id, status := range w.rows {
		if status == "PENDING" {
			w.rows[id] = "ABORTED"
		}
	}
	newest := w.newest()
	keep := map[string]bool{}
	if newest > 0 {
		m := w.blobs.load(newest)
		splits, commits := w.restore(m)
		for _, split := range splits {
			n, _ := strconv.Atoi(split.ID)
			s.at[n] = int(split.At.Rows)
		}
		for i := range s.at {
			if !slices.ContainsFunc(splits, func(p plugin.Split) bool { return p.ID == strconv.Itoa(i) }) {
				s.at[i] = simRows
			}
		}
		w.commit(commits)
		w.acked = newest
		for _, name := range commits {
			keep[name] = true
		}
	}
	maps.DeleteFunc(w.staged, func(name string, _ []string) bool { return !keep[name] && !w.committed[name] })
	s.protocol = NewProtocol(Config{Subtasks: simSubtasks, Interval: 100 * time.Millisecond, Timeout: 300 * time.Millisecond,
		Tolerable: 1 << 30, SkipUnchanged: true, PositionInterval: simPositionInterval}, 0)
	s.note("start from checkpoint %d at %v", newest, s.at)
	for i := range simSubtasks {
		s.readers[i].positions = map[int64]int{}
		s.later(func() { s.work(i) })
	}
	s.later(s.tick)
	return s
}

// newest is the completed checkpoint with the highest number, 0 for none.
func (w *world) newest() (id int64) {
	for n, status := range w.rows {
		if status == "COMPLETED" {
			id = max(id, n)
		}
	}
	return id
}

// commit makes named work visible, once.
func (w *world) commit(work []string) {
	for _, name := range work {
		if w.committed[name] {
			continue
		}
		rows, there := w.staged[name]
		if !there {
			panic("commit of work that is gone: " + name)
		}
		w.committed[name] = true
		for _, r := range rows {
			w.visible[r]++
		}
	}
}

func (s *sim) tick() {
	s.tell(Tick{})
	s.later(s.tick)
}

func (s *sim) tell(e Event) {
	if s.done {
		return
	}
	if cp := s.protocol.pending; cp != nil && s.mutant == skipsUnacknowledged {
		cp.settled = true
	}
	for _, d := range s.protocol.Step(s.now, e) {
		s.obey(d)
	}
}

// origin moves one row of a subtask, or answers a barrier.
func (s *sim) work(i int) {
	if b := s.barriers[i]; b != nil && b.Checkpoint > s.passed[i] {
		s.pass(i, *b)
	} else if s.readers[i].probe != nil {
		s.answerProbe(i)
	} else if s.isSilent(i) {
		s.readers[i].position += i % 2
	} else if !s.stopped[i] && s.at[i] < simRows {
		s.open[i] = append(s.open[i], fmt.Sprintf("%d/%d", i, s.at[i]))
		s.at[i]++
	}
	if !s.drained && slices.Min(s.at) == simRows {
		s.drained = true
		s.tell(Drained{})
	}
	s.later(func() { s.work(i) })
}

func (s *sim) pass(i int, b record.Barrier) {
	s.passed[i] = b.Checkpoint
	s.stopped[i] = s.stopped[i] || b.Kind.Final()
	ack := Ack{Checkpoint: b.Checkpoint, Subtask: i, Counters: map[string]int64{"rows": int64(s.at[i])}}
	r := &s.readers[i]
	r.markedRow = s.at[i]
	r.positions[b.Checkpoint] = r.position
	if s.at[i] < simRows {
		ack.Splits = []plugin.Split{{ID: strconv.Itoa(i), At: record.Position{Rows: int64(s.at[i]), Token: fmt.Append(nil, r.position)}}}
	}
	if len(s.open[i]) > 0 {
		name := fmt.Sprintf("a%d-c%d-s%d", s.attempt, b.Checkpoint, i)
		s.staged[name] = s.open[i]
		s.open[i] = nil
		s.unsaved[i] = append(s.unsaved[i], Commit{Checkpoint: b.Checkpoint, State: plugin.State{Version: 1, Data: []byte(name)}})
	}
	s.save(i, &ack)
	ack.Commits = slices.Clone(s.kept[i])
	s.tell(ack) // answers of one subtask stay in order
}

func (s *sim) obey(d Decision) {
	switch d := d.(type) {
	case Allocate:
		begin := func() {
			if s.random.IntN(20) == 0 {
				s.tell(Failed{Err: errors.New("store is away"), Try: d.Try})
				return
			}
			s.nextID++
			s.acked = max(s.acked, d.Acknowledged)
			s.rows[s.nextID] = "PENDING"
			s.kinds[s.nextID] = d.Kind
			s.attempts[s.nextID] = s.attempt
			s.tell(Allocated{s.nextID, d.Try})
		}
		if s.random.IntN(30) > 0 {
			s.later(begin)
		} else { // too late: the checkpoint is given up, its number comes anyway
			s.queue = append(s.queue, simEvent{s.now + time.Duration(400+s.random.IntN(3000))*time.Millisecond, begin})
		}
	case Send:
		for i := range simSubtasks {
			deliver := func() {
				if d.Barrier.Kind == Probe {
					s.readers[i].probe = &d.Barrier
				} else if b := s.barriers[i]; b == nil || b.Checkpoint < d.Barrier.Checkpoint {
					s.barriers[i] = &d.Barrier
				}
			}
			if s.random.IntN(10) > 0 {
				s.later(deliver)
			} else { // too late: the checkpoint is given up, the answer comes anyway
				s.queue = append(s.queue, simEvent{s.now + 400*time.Millisecond, deliver})
			}
		}
	case Enumerate:
		s.tell(Enumerated{d.Checkpoint, Enumeration{Done: true, State: &plugin.State{Version: 1, Data: simState(int(d.Checkpoint))}}})
	case Store:
		s.later(func() {
			if err := s.blobs.put(d.Manifest, s.attempt); err != nil {
				s.tell(Failed{Checkpoint: d.Manifest.Checkpoint, Err: err})
				return
			}
			s.tell(Stored{d.Manifest.Checkpoint})
		})
	case Record:
		s.later(func() {
			if s.rows[d.Checkpoint] != "PENDING" || s.random.IntN(8) == 0 {
				s.tell(Failed{Checkpoint: d.Checkpoint, Err: errors.New("refused")})
				return
			}
			s.rows[d.Checkpoint] = "COMPLETED"
			m := s.blobs.load(d.Checkpoint)
			if len(m.Commits) == 0 { // Ref.Settled
				s.acked = d.Checkpoint
			}
			if m.Kind != s.kinds[d.Checkpoint] {
				panic(fmt.Sprintf("checkpoint %d is a %s, its row says %s", d.Checkpoint, m.Kind, s.kinds[d.Checkpoint]))
			}
			s.tell(Recorded(d))
			s.whole("when it is recorded")
			s.later(func() { s.prune(d.Checkpoint) })
		})
	case Skip:
		s.skip(d)
	case Abort:
		if s.rows[d.Checkpoint] == "PENDING" {
			s.rows[d.Checkpoint] = "ABORTED"
		}
	case CommitAll:
		if s.rows[d.Checkpoint] != "COMPLETED" {
			panic("commit before the row")
		}
		idle := s.owed == nil
		s.owed = &d
		if idle {
			s.tryCommit()
		}
	case Complete:
		for i := range s.kept {
			s.later(func() {
				s.kept[i] = slices.DeleteFunc(s.kept[i], func(c Commit) bool { return c.Checkpoint <= d.Checkpoint })
			})
		}
	case Finish:
		s.done = true
		newest := s.newest()
		if s.acked < newest {
			panic(fmt.Sprintf("the attempt ends behind checkpoint %d, whose commits are not acknowledged", newest))
		}
		if d.Kind == record.Checkpoint { // the pipeline moves
			s.next = s.world.start()
			if !slices.Equal(s.next.at, s.at) {
				panic(fmt.Sprintf("moved at %v, continues at %v", s.at, s.next.at))
			}
		}
	case Fail:
		s.failed = d.Err
	}
}

// tryCommit is a turn of Coordinator.commit: one call after the other, always of the newest list, since
// the state blobs of an older one may be gone. It may do a part, and may lose the acknowledgement.
func (s *sim) tryCommit() {
	d := s.owed
	work := s.contents(d.Commits)
	wait := time.Duration(s.random.IntN(50)) * time.Millisecond
	if s.random.IntN(4) == 0 { // slower than the next checkpoint
		wait = 800 * time.Millisecond
	}
	s.queue = append(s.queue, simEvent{s.now + wait, func() {
		switch s.random.IntN(4) {
		case 0:
			s.commit(work[:s.random.IntN(len(work)+1)])
		case 1:
			s.commit(work)
		default:
			s.commit(work)
			if d.Acknowledge {
				s.acked = d.Checkpoint
			}
			s.tell(Committed{d.Checkpoint})
			if s.owed == d {
				s.owed = nil
				return
			}
		}
		s.tryCommit()
	}})
}

func (s *sim) step() {
	next := 0
	for i, e := range s.queue {
		if e.at < s.queue[next].at {
			next = i
		}
	}
	e := s.queue[next]
	s.queue = append(s.queue[:next], s.queue[next+1:]...)
	s.now = e.at
	e.do()
}

// simulate runs one seed; the result is empty when every row is visible once.
func simulate(seed uint64, m mutant) (problem string, log []string) {
	w := &world{random: rand.New(rand.NewPCG(seed, 7)), blobs: newSimBlobs(seed), rows: map[int64]string{}, attempts: map[int64]int64{}, kinds: map[int64]record.BarrierKind{},
		visible: map[string]int{}, committed: map[string]bool{}, staged: map[string][]string{}, forgotten: map[int64]bool{}}
	w.silent = seed%3 == 0
	w.mutant = m
	defer func() {
		if r := recover(); r != nil {
			problem, log = fmt.Sprint(r), w.log
		}
	}()
	s := w.start()
	crashes, moves := w.random.IntN(6), w.random.IntN(4)
	for steps := 0; !s.done || s.next != nil; steps++ {
		if s.next != nil {
			s = s.next
		}
		if s.failed != nil {
			return "the attempt failed: " + s.failed.Error(), w.log
		}
		if steps > 50_000 {
			return "it does not end", w.log
		}
		s.step()
		switch {
		case w.random.IntN(300) > 0:
		case crashes > 0:
			crashes--
			s = w.start()
		case moves > 0:
			moves--
			s.tell(MoveAsked{})
		}
	}
	if problem := w.orphans(); problem != "" {
		return problem, w.log
	}
	for i := range simSubtasks {
		for r := range simRows {
			if n := w.visible[fmt.Sprintf("%d/%d", i, r)]; n != 1 {
				return fmt.Sprintf("row %d of subtask %d is visible %d times", r, i, n), w.log
			}
		}
	}
	return "", nil
}

// TestEveryRowIsVisibleOnceUnderFaults (P1, P2). A seed that is replayed logs its events.
func TestEveryRowIsVisibleOnceUnderFaults(t *testing.T) {
	t.Parallel()
	usual := seeds.Of(200, 400)
	if testing.Short() {
		usual = seeds.Of(25, 100)
	}
	for _, seed := range seeds.List(t, usual, 60_000) {
		problem, log := simulate(seed, "")
		if seeds.Replaying() {
			t.Log(strings.Join(log, "\n"))
		}
		if problem != "" {
			seeds.Failed(t, seed)
			t.Fatal(problem)
		}
	}
}
