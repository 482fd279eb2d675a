package plugin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// ReadAll passes all rows of a bounded source to yield, without changing anything. The batches are valid during the call.
func ReadAll(ctx context.Context, s Source, task Task, yield func(*record.Batch) error) (err error) {
	e, err := s.Enumerator(ctx, task, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, e.Close()) }()
	r, err := s.Reader(ctx, task)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	for {
		found, err := e.Discover(ctx)
		if err != nil {
			return fmt.Errorf("find what to read: %w", err)
		}
		for _, split := range found.Splits {
			if err := r.Add(ctx, split); err != nil {
				return err
			}
			if err := readSplit(ctx, r, yield); err != nil {
				return err
			}
		}
		if found.Done || ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// poll is Reader.Poll, but fails once ctx has ended, even if the reader does not notice.
func poll(ctx context.Context, r Reader) (record.Event, error) {
	e, err := r.Poll(ctx)
	if err != nil {
		return e, err
	}
	return e, ctx.Err()
}

// readSplit passes the rows of the reader's only split to see.
func readSplit(ctx context.Context, r Reader, yield func(*record.Batch) error) error {
	for {
		e, err := poll(ctx, r)
		if err != nil {
			return err
		}
		if e.Batch == nil {
			continue
		}
		if e.Batch.Rows() > 0 {
			err = yield(e.Batch)
		}
		done := e.Batch.To.Done
		e.Batch.Release()
		if err != nil || done {
			return err
		}
	}
}

// ReadableSink is a Sink whose target can be read back, to compare it with the source.
type ReadableSink interface {
	// ReadBack returns how to read the target. opts are those of the sink.
	ReadBack(opts *option.Values) (ReadBackConfig, error)
}

// RepairableSink is a ReadableSink that can correct single rows of its target, also while the job runs.
type RepairableSink interface {
	// RepairSink returns a sink that replaces and deletes rows by their key. It leaves everything else in the target
	// alone, such as the ledger of the job. The error says why the sink cannot do that.
	RepairSink() (Sink, error)
	// RetrySink is RepairSink for rejected rows: the sink writes them as the job would, with or without a key.
	RetrySink() Sink
}

// ReadBackConfig configures a source that reads what a sink has written.
type ReadBackConfig struct {
	Plugin  string     // the source that reads it
	Block   *conf.Node // its options
	Name    string     // for people: "table orders", "directory /data/out"
	Columns []string   // the name in the target of each column of the sink's input; nil: the same
	Key     []string   // columns of the input that identify a row, as far as the options tell
	Updates bool       // a row replaces an earlier one with the same key
	// System is SinkFactory.System if the target parses texts into the types of its columns, and otherwise "".
	System string
	// OtherFields names a column of the source that is null unless a row has fields beyond the input's columns. It is "" if
	// such fields are no difference.
	OtherFields string
	// Zone is the time zone in which the sink converts between instants and local times; nil for UTC.
	Zone *time.Location
	// Inherited is Job.Inherited for the source.
	Inherited InheritedRows

	// DeletingSink, unless nil, is RepairableSink.RepairSink for deletes whose key columns have the types of the target.
	DeletingSink func(input *record.Schema) (Sink, error)
}

// InheritedRows says which rows of inheriting tables a source reads as those of their parent.
type InheritedRows uint8

// The choices of inherited rows.
const (
	AllInheritedRows InheritedRows = iota // all, unless the source also reads those tables
	RoutedRows                            // all if the parent stores its inserted rows in those tables, otherwise none
	NoInheritedRows
)

// ZoneKeeper is a Sink that writes the instants of some columns as local times, depending on what its target has.
type ZoneKeeper interface {
	// KeptZones returns the zones of those local times, by the name of the input column.
	KeptZones(ctx context.Context) (map[string]*time.Location, error)
}
