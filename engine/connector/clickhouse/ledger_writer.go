package clickhouse

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"sync"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ledgerWriter appends each row once.
type ledgerWriter struct {
	*warehouse.Writer
	ledger  *ledger
	loader  *loader
	tables  []*warehouse.Sink
	taken   int64
	staging map[string]string // by input table, the UUID of its staging table

	mu        sync.Mutex
	positions map[string]position // by key
}

var _ plugin.Resumer = (*ledgerWriter)(nil)

// stagingIDs returns the value of ledgerWriter.staging.
func (s *server) stagingIDs(ctx context.Context, tables []*warehouse.Sink) (map[string]string, error) {
	ids := map[string]string{}
	for _, t := range tables {
		if !t.Staged() {
			continue
		}
		id, err := s.Identify(ctx, t.Path)
		if err != nil {
			return nil, err
		}
		ids[t.Input.Table()] = id
	}
	return ids, nil
}

// key includes the staging table, because a restored run may get a new one, which has none of the earlier rows.
func (w *ledgerWriter) key(table *record.Schema, split string) string {
	return fmt.Sprintf("%d %q %q%s", w.ledger.task.Replica, table.Table(), split, w.staging[table.Table()])
}

func (w *ledgerWriter) position(key string) position {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.positions[key]
}

// Resume knows no position of a split that feeds several tables. Write then skips their rows by number.
func (w *ledgerWriter) Resume(_ context.Context, table int, split string) (record.Position, bool, error) {
	if table == plugin.AllTables && len(w.tables) > 1 {
		return record.Position{}, false, nil
	}
	at := w.position(w.key(w.tables[max(table, 0)].Input, split)).At
	return at, at.Rows > 0, nil
}

func (w *ledgerWriter) TablePositions(split string) (all []record.Position) {
	for _, t := range w.tables {
		all = append(all, w.position(w.key(t.Input, split)).At)
	}
	return all
}

func (w *ledgerWriter) StoredRows(split string) map[int]int64 {
	rows := map[int]int64{}
	for i, t := range w.tables {
		if n := w.position(w.key(t.Input, split)).Stored; n > 0 {
			rows[i] = n
		}
	}
	return rows
}

func (w *ledgerWriter) NewRows() int64 { return w.taken }

func (w *ledgerWriter) Write(ctx context.Context, table int, b *record.Batch) error {
	if b.Rows() > 0 {
		b = b.Skip(w.position(w.key(w.tables[table].Input, b.Split)).At.Rows)
		defer b.Release()
	}
	w.taken += int64(b.Rows())
	return w.Writer.Write(ctx, table, b)
}

// statement is the INSERT of a load.
type statement struct {
	token, sql string
	data       [][]byte
}

// upload is the warehouse.UploadFunc. Its result is a statement whose data is in the ledger.
func (w *ledgerWriter) upload(ctx context.Context, load warehouse.Load) (_ any, err error) {
	if ownsVersion(load) { // the version must be taken after that of the load in flight
		return nil, nil
	}
	s := statement{token: rand.Text()}
	if s.sql, s.data, err = w.loader.encode(ctx, load, false); err != nil {
		return nil, err
	}
	return s, w.loader.retry.Do(ctx, func() error { return w.ledger.upload(ctx, s.token, s.data...) })
}

func (w *ledgerWriter) load(ctx context.Context, load warehouse.Load) error {
	in := intent{Positions: map[string]position{}, Staging: w.staging[w.tables[load.Input].Input.Table()]}
	for _, b := range load.Rows {
		key := w.key(b.Schema, b.Split)
		p, known := in.Positions[key]
		if !known {
			p = w.position(key)
		}
		in.Positions[key] = position{b.To, p.Stored + int64(b.Rows())}
	}
	s, uploaded := load.Upload.(statement)
	var inline [][]byte // the data of the intent
	err := w.loader.retry.Do(ctx, func() (err error) {
		if !uploaded && inline == nil {
			if s.sql, s.data, err = w.loader.encode(ctx, load, false); err != nil {
				return err
			}
			s.token, inline = rand.Text(), s.data
		}
		in.SQL = s.sql
		if err := w.ledger.begin(ctx, s.token, in, inline...); err != nil {
			return err
		}
		return w.ledger.complete(ctx, s.token, in, s.data...)
	})
	if r, refused := errors.AsType[*warehouse.Refusal](refusal(err, load.Table)); refused && r.Row >= 0 { // half a load would have no position
		return r
	} else if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.Copy(w.positions, in.Positions)
	return nil
}
