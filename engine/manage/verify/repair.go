package verify

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/limit"
	"seikan/engine/record/textvalue"
)

const (
	// repairedKeys is the number of rows that are read again and written at a time. The fewer, the less they change in between.
	repairedKeys = 500
	// maxRepairs is how often rows are written again if the job has overtaken the repair.
	maxRepairs = 3
)

var errUnwritableKey = errors.New("the target has a key that the job cannot write, so its row cannot be deleted; delete the row yourself")

// noteRefusal makes all targets unrepairable if Options.CheckRepair says so.
func (c *Comparison) noteRefusal(ctx context.Context) {
	if c.checkRepair == nil {
		return
	}
	refusal := c.checkRepair(ctx)
	if refusal == nil {
		return
	}
	c.refusal = secret.Conceal(refusal.Error())
	for _, t := range c.targets {
		t.unrepairable = errors.New(c.refusal)
	}
}

// Repair writes the rows that differ to the targets, with the sinks of the job, and looks again. Each row is read again right
// before. If the job writes a newer one at the same moment, the second look finds it.
func (c *Comparison) Repair(ctx context.Context) error {
	c.noteRefusal(ctx)
	for _, t := range c.targets {
		if len(t.table.suspects) > 0 && t.unrepairable != nil {
			return fmt.Errorf("%s cannot be repaired: %w", t.place, t.unrepairable)
		}
		if r := t.table.Result(); r.Extra > 0 && r.SourceRejected.Rows > 0 {
			return advice.Errorf("%s cannot be repaired: the rows that only the target has may be rejected rows of the source: %s",
				advice.Plain(t.place), advice.Value(r.SourceRejected.First))
		}
	}
	repaired := slices.DeleteFunc(slices.Clone(c.targets), func(t *target) bool { return len(t.table.suspects) == 0 })
	if err := c.repairSuspects(ctx); err != nil {
		return err
	}
	return c.compareAnew(ctx, repaired)
}

// compareAnew compares those repaired targets from the start whose result may be out of date. A look at some keys does not tell
// whether the rows are gone that could not be read, or whether further ones differ.
func (c *Comparison) compareAnew(ctx context.Context, repaired []*target) error {
	outdated := slices.DeleteFunc(repaired, func(t *target) bool { return len(t.table.suspects) > 0 || t.table.Result().Equal() })
	for _, t := range outdated {
		t.table.reset()
	}
	if err := c.compare(ctx, outdated); err != nil || len(outdated) == 0 {
		return err
	}
	return c.lookAgain(ctx, c.wait)
}

// repairSuspects repairs the targets until none has suspects, at most maxRepairs times.
func (c *Comparison) repairSuspects(ctx context.Context) error {
	for range maxRepairs {
		left := 0
		for _, t := range c.targets {
			if len(t.table.suspects) == 0 {
				continue
			}
			if err := c.repair(ctx, t, c.task("repair")); err != nil {
				return fmt.Errorf("repair %s: %w", t.place, err)
			}
			if err := c.look(ctx, t); err != nil {
				return err
			}
			left += len(t.table.suspects)
		}
		if left == 0 {
			return nil
		}
		if err := c.lookAgain(ctx, c.wait); err != nil {
			return err
		}
	}
	return nil
}

// repair writes the suspects of a target.
func (c *Comparison) repair(ctx context.Context, t *target, task plugin.Task) (err error) {
	w, err := plugin.OpenWriter(ctx, t.repairSink, task, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	size := repairedKeys
	if !t.findsSingleRows() { // each time, everything is read
		size = heldKeys
	}
	t.table.source.keep, t.table.target.keep = true, true
	defer func() { t.table.source.keep, t.table.target.keep = false, false }()
	for keys := range slices.Chunk(slices.Collect(maps.Keys(t.table.suspects)), size) {
		if err := c.lookAt(ctx, t, keys); err != nil {
			return err
		}
		if err := t.checkAllRowsVisible(ctx); err != nil { // that may have changed since the comparison
			t.table.dropRows()
			return err
		}
		if err := t.writeCorrections(ctx, task, w); err != nil {
			return err
		}
		if _, err := w.Prepare(ctx, record.Barrier{}); err != nil {
			return err
		}
	}
	return nil
}

// writeCorrections writes the corrections of the rows that the last look has kept.
func (t *target) writeCorrections(ctx context.Context, task plugin.Task, w plugin.Writer) error {
	batches, err := t.table.corrections(ctx, t.input, func(b *record.Batch, keep []bool) error {
		return t.deleteByOwnKeys(ctx, task, b, keep)
	})
	defer func() {
		for _, b := range batches {
			b.Release()
		}
	}()
	if err != nil {
		return err
	}
	for _, b := range batches {
		if err := t.write(ctx, task, w, b); err != nil {
			return err
		}
	}
	return nil
}

// write gives rows to a writer of t as the job would. task is that of the writer.
func (t *target) write(ctx context.Context, task plugin.Task, w plugin.Writer, b *record.Batch) error {
	if err := t.keepColumns(ctx, task, b); err != nil {
		return err
	}
	adjusted, err := t.adjuster.Apply(ctx, task, b)
	if err != nil {
		return err
	}
	defer adjusted.Release()
	return w.Write(ctx, 0, adjusted)
}

// keepColumns applies the rule for upserts that lack columns, as for a new run of the job. What that run would erase and report
// is kept here, or the rows are refused.
func (t *target) keepColumns(ctx context.Context, task plugin.Task, b *record.Batch) error {
	u := plan.Upsert{Input: t.input, Sparse: t.judged.Sparse || b.HasAbsent()}
	u.Unreported = t.judged.Unreported || t.table.mayOverwrite()
	if u == t.judged {
		return nil
	}
	if err := t.planned.KeepColumns(ctx, task, u); err != nil {
		return err
	}
	t.judged = u
	return nil
}

// mayOverwrite reports whether a correction may meet a row of the target.
func (t *Table) mayOverwrite() bool {
	for _, s := range t.suspects {
		if s.source > 0 && s.target > 0 {
			return true
		}
	}
	return t.result.TargetRejected.Rows > 0
}

// keepRows keeps the rows of b whose keys differ.
func (s *side) keepRows(t *Table, b *record.Batch) {
	keep := make([]bool, b.Rows())
	for i, key := range s.keys {
		_, keep[i] = t.found[key]
	}
	if !slices.Contains(keep, true) {
		return
	}
	if kept, err := record.Filter(b, keep); err == nil { // it fails only for types that no column has
		s.kept = append(s.kept, kept)
	}
}

func (t *Table) dropRows() {
	for _, s := range []*side{&t.source, &t.target} {
		for _, b := range s.kept {
			b.Release()
		}
		s.kept = nil
	}
}

// corrections returns the changes that make the kept rows of the target equal to those of the source, deletes first. It passes
// the rows to deleteApart that input cannot express the keys of.
func (t *Table) corrections(
	ctx context.Context, input *record.Schema, deleteApart func(b *record.Batch, keep []bool) error,
) (out []*record.Batch, err error) {
	defer t.dropRows()
	for _, b := range t.target.kept {
		t.target.hashBatch(t, b)
		keep := make([]bool, b.Rows())
		for i, key := range t.target.keys {
			s := t.suspects[key]
			keep[i] = s != nil && s.source == 0
		}
		deletes, err := t.deletes(input, b, keep)
		if err == nil {
			err = t.checkDeletes(ctx, deletes, keep)
			if err == nil {
				out = append(out, deletes)
				continue
			}
			deletes.Release()
		}
		if errors.Is(err, errUnwritableKey) {
			err = deleteApart(b, keep)
		}
		if err != nil {
			return out, err
		}
	}
	for _, b := range t.source.kept {
		if err := t.hashSource(ctx, &t.source, b); err != nil {
			return out, err
		}
		keep := make([]bool, b.Rows())
		for i, key := range t.source.keys {
			s := t.suspects[key]
			keep[i] = s != nil && s.source > 0 && b.Kind(i) != record.UpdateBefore
		}
		rows, err := record.Filter(b, keep)
		if err != nil {
			return out, err
		}
		out = append(out, rows)
	}
	return out, nil
}

// checkDeletes fails unless each delete would find its own row among those of the target that were last hashed. As a number, the
// text 07 would find the row 7.
func (t *Table) checkDeletes(ctx context.Context, deletes *record.Batch, keep []bool) error {
	if err := t.hashSource(ctx, &t.source, deletes); err != nil {
		return err
	}
	found := t.source.keys
	for i, key := range t.target.keys {
		if !keep[i] {
			continue
		}
		if key&nullKey == 0 && found[0] != key {
			return errUnwritableKey
		}
		found = found[1:]
	}
	return nil
}

// deletes returns rows of the target as deletes for the sink, which needs only their keys.
func (t *Table) deletes(input *record.Schema, b *record.Batch, keep []bool) (*record.Batch, error) {
	builder := array.NewRecordBuilder(memory.DefaultAllocator, input.Arrow())
	defer builder.Release()
	rows := 0
	for _, k := range keep {
		if k {
			rows++
		}
	}
	for at, c := range input.Columns {
		i := slices.IndexFunc(t.columns, func(o column) bool { return o.name == c.Name && o.key })
		if i < 0 {
			for range rows {
				builder.Field(at).AppendNull()
			}
			continue
		}
		if err := t.copyValues(builder.Field(at), c.Type, i, b, keep); err != nil {
			return nil, advice.Errorf("%w: key column %s: %w", errUnwritableKey, advice.Column(c.Name), err)
		}
	}
	out := record.NewBatch(input, builder.NewRecordBatch())
	out.Kinds = slices.Repeat([]record.RowKind{record.Delete}, rows)
	return out, nil
}

// copyValues appends values of a column of the target as the sink gets them.
func (t *Table) copyValues(to array.Builder, typ record.Type, column int, b *record.Batch, keep []bool) error {
	var from arrow.Array = b.Data.Column(t.target.index[column])
	print := textvalue.Printer(t.target.types[column], textvalue.Options{})
	if t.columns[column].binaryUUID {
		print = printHex
	}
	add := textvalue.Appender(typ, textvalue.Options{})
	text := []byte{}
	for i, k := range keep {
		switch {
		case !k:
		case !limit.Valid(from, i):
			to.AppendNull()
		default:
			text = print(text[:0], from, i)
			if losesDigits(string(text), typ) {
				return advice.Errorf("%s has more digits than a %s", advice.Value(text), advice.Plain(typ))
			}
			if err := add(to, text); err != nil {
				return advice.Errorf("%s is not a valid %s: %w", advice.Value(text), advice.Plain(typ), err)
			}
		}
	}
	return nil
}

// losesDigits reports whether a floating-point type would turn a number into its neighbor, which is the key of another row.
func losesDigits(number string, typ record.Type) bool {
	bits, isFloat := map[record.Kind]int{record.Float: 32, record.Double: 64}[typ.Kind]
	if !isFloat {
		return false
	}
	exact, isFinite := new(big.Rat).SetString(number)
	parsed, err := strconv.ParseFloat(number, bits)
	if !isFinite || err != nil {
		return false
	}
	printsAs := func(bits int) bool {
		printed, ok := new(big.Rat).SetString(strconv.FormatFloat(parsed, 'g', -1, bits))
		return ok && printed.Cmp(exact) == 0
	}
	return !printsAs(bits) && !printsAs(64)
}
