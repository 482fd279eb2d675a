package bulk

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// During a pass of a resync, each writer adds a digest of each key that it writes to a set in the target system. At the end
// of the pass, the records whose digests are not there are deleted. A target that is empty when the pass begins has no set.
//
// The set begins with a marker of the job and the pass, and nothing is deleted without that marker. So a set that was lost,
// or that another job has replaced, never deletes a row.

// Store lists the records of a table. Its methods may be repeated.
type Store interface {
	// Count is plugin.CountedSink.CountTarget for the target itself.
	Count(ctx context.Context, limit int64) (int64, error)
	// Scan passes a delete for each record to each, in pages. Its Key is the one that the Encoder gives to the record's row.
	// A target that does not exist has no records.
	Scan(ctx context.Context, each func(deletes []Change) error) error
	// Set returns a set beside the target. It does not connect.
	Set(name string) Set
}

// Set is a durable set of short ASCII strings. Its methods may be repeated.
type Set interface {
	// Create creates the set, which does not exist.
	Create(ctx context.Context) error
	Add(ctx context.Context, members []string) error
	// Has reports which of members are in the set. A set that does not exist, or that the user may not use, has none.
	Has(ctx context.Context, members []string) ([]bool, error)
	// Drop removes the set if it exists.
	Drop(ctx context.Context) error
}

func digest(key string) string {
	sum := sha256.Sum256([]byte(key))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// pass is a writer's part in a pass of one table.
type pass struct {
	number  int
	set     Set
	marker  string
	active  bool     // the set has the marker
	pending []string // digests that are not in the set yet
}

// openPass finds out whether a pass has a set. All passes of a target use one name, so at most one set is left behind.
func (w *writer) openPass(ctx context.Context, s *Sink, number int) (*pass, error) {
	name := fmt.Sprintf("seikan_keys_%.8x", sha256.Sum256([]byte(s.Name)))
	p := &pass{number: number, set: s.keyed.facts.Store.Set(name), marker: fmt.Sprintf("pass.%s.%d", w.task.JobID, number)}
	found, err := p.set.Has(ctx, []string{p.marker})
	if err != nil {
		return nil, err
	}
	p.active = found[0]
	return p, nil
}

// passOf returns the pass that records the keys of a batch, or nil.
func (w *writer) passOf(ctx context.Context, table int, b *record.Batch) (*pass, error) {
	s := w.tables[table]
	if b.Pass == 0 || s.keyed == nil || s.keyed.facts.Store == nil {
		return nil, nil
	}
	p := w.passes[table]
	if p == nil || p.number != b.Pass { // a checkpoint separates passes, so nothing is pending
		err := retry.Outage(w.task.Log).Do(ctx, func() (err error) {
			p, err = w.openPass(ctx, s, b.Pass)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("look for the keys of the resync of %s: %w", s.Name, err)
		}
		w.passes[table] = p
	}
	if !p.active {
		return nil, nil
	}
	return p, nil
}

// record notes the key of a row that the source has. A rejected row counts, so that its record is kept.
func (w *writer) record(ctx context.Context, p *pass, c *Change, encode Encoder) error {
	key := c.Key
	if key == "" {
		deletion, _ := encode(nil, c.row, true) // a row without a valid key has no record
		key = deletion.Key
	}
	p.pending = append(p.pending, digest(key))
	w.unrecorded++
	if w.unrecorded < plugin.BatchRows {
		return nil
	}
	return w.storeKeys(ctx)
}

// storeKeys adds the pending digests to their sets.
func (w *writer) storeKeys(ctx context.Context) error {
	for table, p := range w.passes {
		if len(p.pending) == 0 {
			continue
		}
		if err := retry.Outage(w.task.Log).Do(ctx, func() error { return p.set.Add(ctx, p.pending) }); err != nil {
			return fmt.Errorf("record the keys of the resync of %s: %w", w.tables[table].Name, err)
		}
		p.pending = nil
	}
	w.unrecorded = 0
	return nil
}

// Act implements plugin.TableActionWriter.
func (w *writer) Act(ctx context.Context, table int, action record.TableAction) error {
	s := w.tables[table]
	if s.keyed == nil || s.keyed.facts.Store == nil { // the job was restored with another sink, and abandons its pass
		return nil
	}
	if err := w.drain(ctx); err != nil {
		return err
	}
	if err := retry.Outage(w.task.Log).Do(ctx, func() error { return w.act(ctx, s, action) }); err != nil {
		err = fmt.Errorf("delete the rows of %s that the source does not have: %w", s.Name, err)
		return &plugin.TableError{Table: action.Table, Err: err}
	}
	return nil
}

func (w *writer) act(ctx context.Context, s *Sink, action record.TableAction) error {
	if swap := s.keyed.facts.Swap; swap != nil {
		if swapped, err := swap(ctx, w.task, action); swapped || err != nil {
			return err
		}
	}
	if action.Kind == record.Clear {
		return w.sweep(ctx, s, nil)
	}
	p, err := w.openPass(ctx, s, action.Pass)
	switch {
	case err != nil:
		return err
	case action.Kind == record.BeginPass:
		if before := s.keyed.facts.BeforePass; before != nil {
			if err := before(ctx, w.task); err != nil {
				return err
			}
		}
		return p.begin(ctx, s.keyed.facts.Store)
	case !p.active:
		return nil
	case action.Kind == record.EndPass:
		if err := w.sweep(ctx, s, p); err != nil {
			return err
		}
	}
	return p.set.Drop(ctx)
}

var errNotEmpty = errors.New("the target has records")

// begin creates the set of a pass, unless the target is empty.
func (p *pass) begin(ctx context.Context, store Store) error {
	err := store.Scan(ctx, func(deletes []Change) error {
		if len(deletes) > 0 {
			return errNotEmpty
		}
		return nil
	})
	if !errors.Is(err, errNotEmpty) {
		return err
	}
	if err := p.set.Drop(ctx); err != nil {
		return err
	}
	if err := p.set.Create(ctx); err != nil {
		return fmt.Errorf("create a set for the keys of the copied rows: %w", err)
	}
	return p.set.Add(ctx, []string{p.marker})
}

// unwritten returns the deletes whose keys the pass has not recorded.
func (p *pass) unwritten(ctx context.Context, deletes []Change) (rest []Change, err error) {
	members := make([]string, len(deletes), len(deletes)+1)
	for i := range deletes {
		members[i] = digest(deletes[i].Key)
	}
	found, err := p.set.Has(ctx, append(members, p.marker))
	if err != nil {
		return nil, err
	}
	if !found[len(deletes)] {
		return nil, retry.Permanent(advice.Errorf("the keys of the copied rows have been deleted; %s",
			advice.Do(advice.Resync, "resync the table")))
	}
	for i := range deletes {
		if !found[i] {
			rest = append(rest, deletes[i])
		}
	}
	return rest, nil
}

// sweep deletes the records that a pass has not written, or all if p is nil. No request may be in flight.
func (w *writer) sweep(ctx context.Context, s *Sink, p *pass) error {
	sender, err := s.Open(ctx, w.task)
	if err != nil {
		return err
	}
	defer sender.Close() // it has nothing to flush
	deleted := 0
	err = s.keyed.facts.Store.Scan(ctx, func(deletes []Change) (err error) {
		if p != nil && len(deletes) > 0 {
			deletes, err = p.unwritten(ctx, deletes)
		}
		if err != nil || len(deletes) == 0 {
			return err
		}
		if err := sender.Send(ctx, deletes); err != nil {
			return err
		}
		for i := range deletes {
			if deletes[i].Err != nil {
				return deletes[i].Err
			}
		}
		deleted += len(deletes)
		return nil
	})
	if deleted > 0 {
		w.task.Log.Info("rows that the source does not have are deleted", "target", s.Name, "rows", deleted)
	}
	return err
}
