package checkpoint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/engine/record"
)

// In the simulation, the source of every third seed has no rows for a while. The positions in its log keep moving, and it forgets
// the log before a confirmed position.

const (
	simSilence          = 5 * time.Second
	simPositionInterval = time.Second
)

// mutant is a deliberate fault that the simulation must find.
type mutant string

const (
	skipsUnacknowledged mutant = "skips despite an unacknowledged commit"
	confirmsUnstored    mutant = "confirms an unstored position"
	skipsRows           mutant = "skips despite new rows"
	neverStoresPosition mutant = "never stores a position alone"
)

// simReader is what a subtask knows of its position in the log.
type simReader struct {
	position  int
	positions map[int64]int // by barrier
	markedRow int           // at the newest barrier
	probe     *record.Barrier
	probedRow int // at the newest probe
}

// isSilent reports whether the source has no row for a subtask now.
func (s *sim) isSilent(i int) bool { return s.silent && s.at[i] == simRows/2 && s.now < simSilence }

// answerProbe is Subtask.answerProbe.
func (s *sim) answerProbe(i int) {
	r := &s.readers[i]
	ack := Ack{Checkpoint: r.probe.Checkpoint, Subtask: i, Change: Unchanged}
	r.probe = nil
	r.probedRow = s.at[i]
	switch {
	case s.at[i] != r.markedRow && s.mutant != skipsRows:
		ack.Change = Changed
	case r.position != r.positions[s.passed[i]] && s.mutant != neverStoresPosition:
		ack.Change = PositionMoved
	}
	s.tell(ack)
}

// skip compares the pipeline with its newest stored checkpoint, and confirms the positions of that again.
func (s *sim) skip(d Skip) {
	if d.Checkpoint != s.newest() || s.acked < d.Checkpoint {
		panic(fmt.Sprintf("skipped after checkpoint %d of %d, with commits acknowledged up to %d", d.Checkpoint, s.newest(), s.acked))
	}
	splits, _ := s.restore(s.blobs.load(d.Checkpoint))
	for _, split := range splits {
		i := simNumber(split.ID)
		r := &s.readers[i]
		confirmed := r.positions[d.Checkpoint]
		if s.mutant == confirmsUnstored {
			confirmed = r.position
		}
		stored := simNumber(string(split.At.Token))
		switch {
		case int64(r.probedRow) != split.At.Rows:
			panic(fmt.Sprintf("skipped at row %d, and row %d is stored", r.probedRow, split.At.Rows))
		case confirmed > stored:
			panic(fmt.Sprintf("position %d is confirmed, and %d is stored", confirmed, stored))
		case r.position > stored && s.now-s.protocol.recordedAt > 2*simPositionInterval:
			panic(fmt.Sprintf("position %d is overdue", r.position))
		}
	}
}

func simNumber(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		panic(err)
	}
	return n
}

func TestSimulationFindsWrongSkips(t *testing.T) {
	t.Parallel()
	for m, want := range map[mutant]string{
		skipsUnacknowledged: "commits acknowledged up to",
		confirmsUnstored:    "is confirmed",
		skipsRows:           "skipped at row",
		neverStoresPosition: "is overdue",
	} {
		var problem string
		for seed := uint64(0); problem == "" && seed < 3000; seed += 3 {
			problem, _ = simulate(seed, m)
		}
		if !strings.Contains(problem, want) {
			t.Errorf("a pipeline that %s: the simulation says %q", m, problem)
		}
	}
}

func TestAnUnansweredProbeIsFollowedByACheckpoint(t *testing.T) {
	t.Parallel()
	p := NewProtocol(Config{Subtasks: 1, Interval: time.Second, Timeout: time.Minute, Tolerable: 1, SkipUnchanged: true}, 0)
	p.counters = map[string]int64{} // as after an earlier checkpoint
	for _, e := range []Event{Tick{}, Allocated{1, 1}, Ack{Checkpoint: 1}, Enumerated{Checkpoint: 1}, Stored{1}, Recorded{1}, Committed{1}} {
		p.Step(time.Second, e)
	}
	probe := Send{record.Barrier{Checkpoint: 1, Kind: Probe}}
	for _, step := range []struct {
		second  time.Duration
		event   Event
		want    []Decision
		current int64
	}{
		{2, Tick{}, []Decision{probe}, 0},
		{2, Ack{Checkpoint: 1, Change: Unchanged}, []Decision{Skip{1}}, 1},
		{3, Tick{}, []Decision{probe}, 1},
		{9, Tick{}, nil, 0},
		{63, Suspended{For: time.Second}, nil, 0},
		{64, Tick{}, []Decision{Allocate{Kind: record.Checkpoint, Acknowledged: 1, Try: 2}}, 0},
		{64, Ack{Checkpoint: 1, Change: Unchanged}, nil, 0},
	} {
		now := step.second * time.Second
		if got := p.Step(now, step.event); !slices.Equal(got, step.want) || p.Current(now) != step.current {
			t.Fatalf("at %v: %v, and checkpoint %d is current", now, got, p.Current(now))
		}
	}
}
