package task

import (
	"context"
	"errors"
	"slices"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TestSplitsAreSavedBeforeALedgerNeedsThem: after a restart without a checkpoint, a table that has changed would be divided into
// other splits, and the ledger would not know what was written.
func TestSplitsAreSavedBeforeALedgerNeedsThem(t *testing.T) {
	t.Parallel()
	found := append(splits(2, 100), splits(4, 100)[0][2:])
	source := &fakeSource{schema: table("t"), rounds: found, traits: plugin.SourceTraits{Replayable: true, Stored: true, Varies: true}}
	sink := newSink(plugin.Ledger)
	source.poll = func(_ context.Context, _ string, at int64) (record.Event, error) {
		if at == 50 {
			wait.For(t, "the sink has rows", func() bool {
				sink.mu.Lock()
				defer sink.mu.Unlock()
				return len(sink.visible) > 0
			})
			return record.Event{}, errTest
		}
		return record.Event{}, nil
	}
	p := newPipeline(t, source, 2, sink)
	if _, err := p.run(); !errors.Is(err, errTest) {
		t.Fatal(err)
	}
	source.poll, source.rounds = nil, splits(9, 3)
	if _, err := p.run(); err != nil {
		t.Fatal(err)
	}
	wantOnce(t, sink.visible, 4, 100, nil)
}

// TestAStreamGoesOnWhereItBegan: a restart without a checkpoint must not begin at the new end of a stream.
func TestAStreamGoesOnWhereItBegan(t *testing.T) {
	t.Parallel()
	var read []string
	source := &fakeSource{schema: table("t"), rounds: [][]plugin.Split{{split(1, 10)}}, traits: plugin.SourceTraits{Replayable: true, Stored: true, Varies: true, Unbounded: true}}
	source.poll = func(_ context.Context, split string, _ int64) (record.Event, error) {
		read = append(read, split)
		return record.Event{}, errTest
	}
	p := newPipeline(t, source, 1, newSink(plugin.AtLeastOnce))
	for range 2 {
		if _, err := p.run(); !errors.Is(err, errTest) {
			t.Fatal(err)
		}
		source.rounds = [][]plugin.Split{{split(2, 10)}}
	}
	if !slices.Equal(read, []string{"1", "1"}) {
		t.Fatalf("read the splits %q", read)
	}
}
