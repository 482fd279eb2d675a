package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/rejected"
)

var (
	errNotInVersion = errors.New("the job has changed since the run, and does not find this row in its source; discard it")
	errNotFromSink  = errors.New("only rows that a database has refused can be retried; correct this one in the source, and copy it again")
	errOtherVersion = errors.New("the target has another row with this key, which may be newer; discard this one, or delete that row first")
)

// Retry writes rejected rows, the newest first, to their targets, and returns by ID why it has not written the others. It never replaces a
// row by an older version: if source and target are tables with a key, it copies the source's present row as Repair does, and otherwise it
// adds only rows that the source still has and the target lacks. edited indicates that p is a later version than the one that has
// rejected the rows.
func Retry(ctx context.Context, p *plan.Plan, common plugin.Job, build Build, rows []rejected.Row, edited bool) (map[string]error, error) {
	c := &Comparison{plan: p, common: common}
	problems := map[string]error{}
	if !slices.ContainsFunc(rows, func(r rejected.Row) bool { return r.Values != nil }) {
		return nil, errNotFromSink
	}
	if err := c.open(ctx, Options{Repair: true, Build: build}); err != nil {
		return nil, fmt.Errorf("a retry must rule out newer changes: %w", err)
	}
	byTarget := map[*target][]retried{}
	for _, row := range rows {
		t := c.targetOf(row)
		if t == nil {
			problems[row.ID] = errNotFromSink
			if edited && row.Values != nil {
				problems[row.ID] = errNotInVersion
			}
			continue
		}
		b, missing, err := c.decode(ctx, t, row)
		if err != nil {
			problems[row.ID] = err
			continue
		}
		needed := func(column string) bool { return !c.rereads(t) || slices.Contains(t.table.result.Keys, column) }
		if slices.ContainsFunc(missing, needed) {
			problems[row.ID] = fmt.Errorf("these columns have changed since: %s", strings.Join(missing, ", "))
			continue
		}
		defer b.Release()
		if err := t.table.hashSource(ctx, &t.table.source, b); err != nil {
			problems[row.ID] = err
			continue
		}
		byTarget[t] = append(byTarget[t], retried{row.ID, t.table.source.keys[0], b.Kind(0), b})
		b.Kinds = nil
	}
	for _, t := range c.targets {
		t.active = false
	}
	for t, rows := range byTarget {
		t.table.absent = map[uint64]bool{}
		write := c.replay
		if c.rereads(t) {
			write = c.refresh
		}
		if err := write(ctx, t, rows, problems); err != nil {
			for _, r := range rows {
				problems[r.id] = err
			}
		}
		for _, r := range rows { // a new filter or a masked key must not pass for a deletion in the source
			isDeletion := r.kind == record.Delete || r.kind == record.UpdateBefore
			if edited && t.table.absent[r.key] && !isDeletion {
				problems[r.id] = cmp.Or(problems[r.id], errNotInVersion)
			}
		}
	}
	return problems, nil
}

// decode is record.DecodeRow with the values that the job would write now, which are those of the source's side.
func (c *Comparison) decode(ctx context.Context, t *target, row rejected.Row) (*record.Batch, []string, error) {
	given, missing, err := record.DecodeRow(t.input, row.Values)
	if err != nil {
		return nil, nil, err
	}
	defer given.Release()
	b, _, err := t.adjuster.Expected(ctx, c.task("retry"), given)
	return b, missing, err
}

// retried is a rejected row with the hash of its key.
type retried struct {
	id    string
	key   uint64
	kind  record.RowKind
	batch *record.Batch
}

func (c *Comparison) targetOf(row rejected.Row) *target {
	if row.Pipeline > len(c.streams) || row.Values == nil {
		return nil
	}
	for s, t := range c.streams[row.Pipeline-1] {
		if s.sink.Action != row.Action || t.retrySink == nil {
			continue
		}
		sinkHasTable := slices.ContainsFunc(s.sink.Tables, func(st plan.SinkTable) bool { return st.Table == row.Table })
		if sinkHasTable && (s.table == "" || s.table == row.Table) {
			return t
		}
	}
	return nil
}

// rereads reports whether the present version of a row can be read from the source and written by its key. For a
// continuous job, whose rows cannot be replayed, that is worth reading both sides in full.
func (c *Comparison) rereads(t *target) bool {
	return t.repairSink != nil && t.streams == 1 && (t.parts != nil || c.plan.Env.Streaming)
}

// beginRetry starts a round in which the source has the rejected rows.
func (t *Table) beginRetry(rows []retried) {
	for _, r := range rows {
		t.found[r.key] = len(t.found)
	}
	t.fetch()
	for _, r := range slices.Backward(rows) {
		t.Source(r.batch)
	}
}

// refusals returns a task whose writer notes in reasons why it refuses a row, by the hash of its key.
func (c *Comparison) refusals(t *target, reasons map[uint64]error) plugin.Task {
	task := c.task("retry")
	task.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		b, _, err := record.DecodeRow(t.input, row.Values)
		if err != nil {
			return row.Err
		}
		defer b.Release()
		hasher := side{index: t.table.source.index, hash: t.table.source.hash}
		if err := t.table.hashSource(ctx, &hasher, b); err != nil {
			return errors.Join(row.Err, err)
		}
		reasons[hasher.keys[0]] = row.Err
		return nil
	}
	return task
}

// refresh makes the target equal to the source in the keys of the rows. It deletes only where the job tried to.
func (c *Comparison) refresh(ctx context.Context, t *target, rows []retried, problems map[string]error) error {
	t.table.beginRetry(rows)
	t.table.settle()
	reasons, deleted := map[uint64]error{}, map[uint64]bool{}
	for _, r := range rows {
		deleted[r.key] = deleted[r.key] || r.kind == record.Delete || r.kind == record.UpdateBefore
	}
	for try := 0; len(t.table.suspects) > 0; try++ {
		if err := c.look(ctx, t); err != nil {
			return err
		}
		if t.table.unreadable != nil { // it would look deleted
			return fmt.Errorf("the source has a row that cannot be read: %w", t.table.unreadable)
		}
		for key, s := range t.table.suspects {
			if s.source == 0 && !deleted[key] {
				reasons[key] = errors.New("the source no longer has this row, but the target does; repair the table, or delete the row")
			} else if try == maxRepairs {
				reasons[key] = cmp.Or(reasons[key], errors.New("the row was written, but the target differs from the source"))
			}
			if reasons[key] != nil {
				delete(t.table.suspects, key)
			}
			deleted[key] = true // if the source deletes the row while it is written
		}
		if err := c.repair(ctx, t, c.refusals(t, reasons)); err != nil {
			return err
		}
	}
	for _, r := range rows {
		problems[r.id] = reasons[r.key]
	}
	return nil
}

// replay inserts the rows that the source still has and whose key the target lacks. It reads both in full.
func (c *Comparison) replay(ctx context.Context, t *target, rows []retried, problems map[string]error) (err error) {
	if c.plan.Env.Streaming || slices.ContainsFunc(rows, func(r retried) bool { return r.kind != record.Insert }) {
		return errors.New("the row may have changed since, and the source cannot be read by its key; copy the table again")
	}
	hashes := map[string]uint64{}
	for _, r := range rows {
		t.table.beginRetry([]retried{r})
		hashes[r.id] = t.table.source.values[r.key][0].row
	}
	t.table.fetch()
	t.active = true
	err = c.readAll(ctx)
	t.active = false
	if err != nil {
		return err
	}
	missing := map[uint64][]cells{}
	present := t.table.target.values
	reasons := map[uint64]error{}
	for key, inSource := range t.table.source.values {
		missing[key] = unmatched(inSource, present[key])
	}
	task := c.refusals(t, reasons)
	w, err := plugin.OpenWriter(ctx, t.retrySink, task, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	for _, r := range slices.Backward(rows) {
		same := func(c cells) bool { return c.row == hashes[r.id] }
		at := slices.IndexFunc(missing[r.key], same)
		switch {
		case at < 0 && slices.ContainsFunc(present[r.key], same):
			problems[r.id] = errors.New("the target has an identical row; discard this one")
		case at < 0:
			problems[r.id] = errors.New("the source no longer has this row; discard it, or insert it by hand")
		case len(present[r.key]) > 0 && len(t.table.result.Keys) > 0:
			problems[r.id] = errOtherVersion
		default:
			missing[r.key] = slices.Delete(missing[r.key], at, at+1)
			if err := t.write(ctx, task, w, r.batch); err != nil {
				return err
			}
		}
	}
	_, err = w.Prepare(ctx, record.Barrier{})
	for _, r := range rows {
		problems[r.id] = cmp.Or(problems[r.id], reasons[r.key])
	}
	return err
}
