package task

import (
	"context"
	"errors"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// listeningSource has readers that want to know of completed checkpoints.
type listeningSource struct {
	*fakeSource
	told  []plugin.Split
	ended bool
}

type listeningReader struct {
	plugin.Reader
	source *listeningSource
}

func (s *listeningSource) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	r, err := s.fakeSource.Reader(ctx, task)
	return listeningReader{r, s}, err
}

func (r listeningReader) CheckpointComplete(_ context.Context, _ int64, splits []plugin.Split) error {
	r.source.told = append(r.source.told, splits...)
	return nil
}

// TestAReaderLearnsWhereItsSplitsHaveEnded: at the end of a batch job, consumer offsets must be those after the last message.
func TestAReaderLearnsWhereItsSplitsHaveEnded(t *testing.T) {
	t.Parallel()
	source := &listeningSource{fakeSource: &fakeSource{schema: table("t"), rounds: splits(2, 100), traits: plugin.SourceTraits{Concurrent: true}}}
	p := newPipeline(t, source.fakeSource, 1, newSink(plugin.AtLeastOnce))
	p.plan.Pipelines[0].Source.ResolvedSource = plugin.ResolveSource(source)
	if kind, err := p.run(); err != nil || kind != record.CompletedPoint {
		t.Fatalf("%s, %v", kind, err)
	}
	ended := map[string]int64{}
	for _, s := range source.told {
		if s.At.Done {
			ended[s.ID] = s.At.Rows
		}
	}
	if len(ended) != 2 || ended["0"] != 100 || ended["1"] != 100 {
		t.Fatalf("the reader knows of %v", source.told)
	}
}

func (s *listeningSource) AcknowledgeEnd(context.Context, plugin.State) error {
	s.ended = true
	return nil
}

// TestASourceIsAcknowledgedOnlyAfterTheSinksHaveCommitted: a consumer group must not move past rows that were not published.
func TestASourceIsAcknowledgedOnlyAfterTheSinksHaveCommitted(t *testing.T) {
	t.Parallel()
	source := &listeningSource{fakeSource: &fakeSource{schema: table("t"), rounds: splits(1, 10)}}
	sink := newSink(plugin.TwoPhaseCommit)
	sink.prepare = func(context.Context, *fakeWriter) error { // not earlier: an attempt begins with a commit
		sink.commit = func(context.Context) error { return retry.Permanent(errors.New("a file is in the way")) }
		return nil
	}
	p := newPipeline(t, source.fakeSource, 1, sink)
	p.plan.Pipelines[0].Source.ResolvedSource = plugin.ResolveSource(source)
	if _, err := p.run(); err == nil || len(source.told) > 0 || source.ended {
		t.Fatalf("error %v; acknowledged %v, the end: %v", err, source.told, source.ended)
	}
	sink.prepare, sink.commit = nil, nil
	if _, err := p.run(); err != nil || len(sink.visible) != 10 || !source.ended {
		t.Fatalf("restore: error %v, %d rows, the end acknowledged: %v", err, len(sink.visible), source.ended)
	}
}

// TestNewestTokenCounts: while nothing changes, the place in a log moves on without rows. A ledger has only the place of its last row.
func TestNewestTokenCounts(t *testing.T) {
	t.Parallel()
	for ledger, want := range map[int64]string{5: "checkpoint", 4: "checkpoint", 6: "ledger"} {
		s := split(0, 10)
		s.At = record.Position{Rows: 5, Token: []byte("checkpoint")}
		source := &fakeSource{schema: table("t"), traits: plugin.SourceTraits{Replayable: true}, rounds: [][]plugin.Split{{s}}}
		sink := newSink(plugin.Ledger)
		sink.ledger["0/0"] = record.Position{Rows: ledger, Token: []byte("ledger")}
		if _, err := newPipeline(t, source, 1, sink).again(); err != nil {
			t.Fatal(err)
		}
		if at := source.got[0].At; string(at.Token) != want || at.Rows != max(5, ledger) {
			t.Errorf("the ledger has %d rows: read from row %d, by the token of the %s", ledger, at.Rows, at.Token)
		}
	}
}

// TestAFirstAttemptReadsAhead: the writer takes no row before the reader has reached the last split.
func TestAFirstAttemptReadsAhead(t *testing.T) {
	t.Parallel()
	reached, arrive := context.WithCancel(t.Context())
	defer arrive()
	source := &fakeSource{schema: table("t"), traits: plugin.SourceTraits{Replayable: true}, rounds: splits(3, 10)}
	source.poll = func(_ context.Context, split string, _ int64) (record.Event, error) {
		if split == "2" {
			arrive()
		}
		return record.Event{}, nil
	}
	sink := newSink(plugin.Ledger)
	sink.write = func(ctx context.Context, _ *fakeWriter) error {
		select {
		case <-reached.Done():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if _, err := newPipeline(t, source, 1, sink).run(); err != nil {
		t.Fatal(err)
	}
	if len(sink.ledger) != 3 {
		t.Errorf("the ledger has %v", sink.ledger)
	}
}
