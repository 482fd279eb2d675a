package source

import (
	"context"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reader reads splits one after another, each with its own connection.
type reader struct {
	plugin.Reader
	s    *Source
	task plugin.Task
	db   *connection.Lease
	seat *snapshotSession // nil if the reader has no session of its own
}

// Reader implements plugin.Source.
func (s *Source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	db, err := s.c.Lease(ctx, s.d)
	if err != nil {
		return nil, err
	}
	r := &reader{s: s, task: task, db: db}
	r.Reader = plugin.SequentialReader(r.open)
	if d, ok := s.d.(dialect.SnapshotSharer); ok && s.snapshot && s.d.Traits().JoinsSnapshotEarly {
		r.seat = r.takeSeat(ctx, d)
	}
	if s.preferred != nil {
		s.preferred.addReader()
	}
	return r, nil
}

// Add starts a split without a total order from the beginning, because it is not known which of its rows were read.
func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	t, err := r.s.find(split.Table)
	if err != nil {
		return err
	}
	if _, total := t.order(); !total {
		split.At = record.Position{}
	}
	return r.Reader.Add(ctx, split)
}

func (r *reader) Close() error {
	err := r.Reader.Close()
	if r.seat != nil {
		err = errors.Join(err, r.seat.close())
	}
	if r.s.preferred != nil {
		err = errors.Join(err, r.s.preferred.removeReader())
	}
	return errors.Join(err, r.db.Close())
}
