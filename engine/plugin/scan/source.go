package scan

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Source is a plugin.Source. A connector may embed it to add optional interfaces.
type Source struct {
	// Readings decode the texts of each table.
	Readings []plugin.MessageReading
	plugin.SourceTraits
	// HistoryKey, with the trait OnlyNew and a single split, identifies the data. A run starts from the last token of the previous one.
	HistoryKey string
	// RequestKey identifies the request as the job file writes it. Unlike HistoryKey, it is the same for all values of variables.
	RequestKey string
	// MetaColumn names the metadata column, see record.Batch.Meta, in which each row has the Meta of its Item.
	MetaColumn string
	// Splits lists all splits, and is retried during an outage. nil means a single split.
	Splits func(ctx context.Context) ([]plugin.Split, error)
	// Read passes the rows of a split to out, from split.At.Token on, and must return when ctx ends. It runs in its own goroutine.
	Read func(ctx context.Context, split plugin.Split, out *Output) error
}

// Tables implements plugin.Source.
func (s *Source) Tables() (tables []*record.Schema) {
	for _, r := range s.Readings {
		tables = append(tables, r.Schema())
	}
	return tables
}

// Traits implements plugin.Source.
func (s *Source) Traits() plugin.SourceTraits { return s.SourceTraits }

// Enumerator implements plugin.Source.
func (s *Source) Enumerator(_ context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e := &enumerator{source: s, task: task}
	if state != nil {
		if err := json.Unmarshal(state.Data, e); err != nil {
			return nil, retry.Permanent(fmt.Errorf("invalid state of the source: %w", err))
		}
	}
	if s.OnlyNew && task.History != nil {
		return incremental{e}, nil
	}
	return e, nil
}

// enumerator lists all splits at once. Its exported fields are its state in a checkpoint.
type enumerator struct {
	source *Source
	task   plugin.Task

	Listed  bool `json:"listed"`
	Claimed bool `json:"claimed,omitempty"` // see incremental
}

func (e *enumerator) Discover(ctx context.Context) (found plugin.Discovery, err error) {
	if e.Listed {
		return plugin.Discovery{Done: true}, nil
	}
	if e.source.Splits == nil {
		found.Splits = []plugin.Split{{ID: "all"}}
	} else {
		err = retry.Outage(e.task.Log).Do(ctx, func() (err error) {
			found.Splits, err = e.source.Splits(ctx)
			return err
		})
	}
	for i := range found.Splits {
		found.Splits[i].Table = cmp.Or(found.Splits[i].Table, e.source.Readings[0].Schema().Table())
	}
	e.Listed = err == nil
	found.Done = e.Listed
	return found, err
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	data, err := json.Marshal(e)
	return plugin.State{Version: 1, Data: data}, err
}

func (*enumerator) Close() error { return nil }

// Reader implements plugin.Source.
func (s *Source) Reader(_ context.Context, task plugin.Task) (plugin.Reader, error) {
	return plugin.SequentialReader(func(ctx context.Context, split plugin.Split) (plugin.SplitReader, error) {
		i := slices.IndexFunc(s.Readings, func(r plugin.MessageReading) bool { return r.Schema().Table() == split.Table })
		if i < 0 {
			return nil, retry.Permanent(fmt.Errorf("the checkpoint has the table %s, which the job no longer reads", split.Table))
		}
		decoder, err := s.Readings[i].Decoder()
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
		r := &splitReader{task: task, split: split, table: s.Readings[i].Schema(), decoder: decoder, pages: make(chan page), cancel: cancel}
		r.metaColumn = s.MetaColumn
		r.rereads = s.Rereads
		go func() {
			defer close(r.pages)
			r.err = s.Read(ctx, split, &Output{Task: task, ctx: ctx, pages: r.pages})
		}()
		return r, nil
	}), nil
}
