package source

import (
	"context"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reader reads splits one after another, each with its own connection.
type reader struct {
	plugin.Reader
	source          *Source
	task            plugin.Task
	db              *connection.Lease
	snapshotSession *snapshotSession // nil if the reader has no session of its own
}

// Reader implements plugin.Source.
func (s *Source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	db, err := s.config.Lease(ctx, s.dialect)
	if err != nil {
		return nil, err
	}
	r := &reader{source: s, task: task, db: db}
	r.Reader = plugin.SequentialReader(r.open)
	if d := s.dialect.Abilities().Server; d != nil && s.snapshot && s.dialect.Traits().JoinsSnapshotEarly {
		r.snapshotSession = r.joinSnapshot(ctx, d)
	}
	if s.preferred != nil {
		s.preferred.addReader()
	}
	return r, nil
}

// Add starts a split without a total order from the beginning, because it is not known which of its rows were read.
func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	t, err := r.source.find(split.Table)
	if err != nil {
		return err
	}
	if _, total := t.order(); !total {
		split.At = record.Position{}
		split.Ahead = nil
	}
	return r.Reader.Add(ctx, split)
}

func (r *reader) Close() error {
	err := r.Reader.Close()
	if r.snapshotSession != nil {
		err = errors.Join(err, r.snapshotSession.close())
	}
	if r.source.preferred != nil {
		err = errors.Join(err, r.source.preferred.removeReader())
	}
	return errors.Join(err, r.db.Close())
}
