package cdc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"time"

	"seikan/engine/connector/framework/rowname"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// window holds the rows of all tables between two positions.
type window struct {
	events   []record.Event
	rejected []plugin.DirtyRow
	err      error
}

func (w *window) release() {
	for _, e := range w.events {
		if e.Batch != nil {
			e.Batch.Release()
		}
	}
}

// collector turns events of the log into windows.
type collector struct {
	follower *follower
	tables   []*tableRows
	shards   shardSearch

	// The current window:
	from       record.Position
	rows       int
	bytes      int
	rejected   []plugin.DirtyRow
	changed    []*tableRows // the tables that have rows, in the order of their first rows
	mostRows   int          // the largest number of rows of one table
	continues  bool         // the previous window ended within a transaction
	consistent bool         // the window begins after the snapshots
}

// tableRows holds the rows of one table in the current window.
type tableRows struct {
	schema   *record.Schema
	visible  *record.Schema // schema without the excluded columns
	unread   []int          // the excluded columns, which are not decoded
	blanked  [][]byte       // see withoutUnread
	output   output
	owned    bool // see section.Owned
	key      []int
	spared   []int // the columns of the output that updates leave as they are in the target
	decoder  Decoder
	misfits  MisfitDecoder // nil if the decoder is no MisfitDecoder, or has reported a misfit
	kinds    []record.RowKind
	notes    []record.RowNote // up to the last row that has one
	ordinals []int64
	times    []int64 // of the transactions, in milliseconds since 1970
	places   []Place // of all rows, or nil
	rejected []int
	room     int // the number of rows in the table's last window, which the next one probably has, too
}

func newCollector(f *follower, log Log) (*collector, error) {
	c := &collector{follower: f, shards: newShardSearch(f), continues: f.at.Skip > 0}
	for i, t := range f.section.Tables {
		d, err := log.Decoder(i)
		if err != nil {
			c.release()
			return nil, tableError(t.Table(), retry.Permanent(advice.Errorf("table %s: %w", advice.Table(t.Table()), err)))
		}
		r := &tableRows{schema: f.reader.source.withMeanings(t), decoder: d, output: f.outputs[i]}
		r.exclude(f.reader.source.capture.Visible(t))
		r.misfits, _ = d.(MisfitDecoder)
		r.owned = f.section.owns(t.Table())
		r.spared = f.sparedColumns(i)
		if t.PrimaryKey != nil {
			for _, name := range t.PrimaryKey.Columns {
				r.key = append(r.key, t.Index(name))
			}
		}
		c.tables = append(c.tables, r)
	}
	c.consistent = c.pastSnapshots()
	var err error
	c.from, err = c.position(nil)
	return c, err
}

func (c *collector) release() {
	for _, r := range c.tables {
		r.decoder.Release()
	}
}

// pastSnapshots reports whether the log has been read beyond all snapshots of the tables, and to the end of a transaction.
func (c *collector) pastSnapshots() bool {
	f := c.follower
	for _, state := range f.section.States {
		if state.Pass != 0 || state.Reload != "" {
			return false
		}
	}
	if f.at.Skip > 0 || f.section.CopyAgain {
		return false
	}
	return f.reachedUntil()
}

// reachedUntil reports whether the log has been read as far as it went at the end of the snapshots.
func (f *follower) reachedUntil() bool {
	return f.section.Until == "" || f.reader.source.db.Reached(f.at.Offset, f.section.Until)
}

// position returns where the log has been read to.
func (c *collector) position(end *endReason) (record.Position, error) {
	at := c.follower.at
	at.Next = end
	token, err := json.Marshal(at)
	return record.Position{Rows: c.follower.rows, Token: token, Done: end != nil}, err
}

// A window grows with its tables, because batches and statements with few rows are expensive.
const (
	tableBytes   = 16 << 10
	windowBytes  = 8 * plugin.BatchBytes
	windowTables = 1024 // a target locks them all in one transaction
)

// full reports whether the window is large enough. The limits are higher within a transaction, so that most
// windows end between two transactions.
func (c *collector) full() bool {
	task := &c.follower.reader.task
	rows := c.mostRows
	maxRows := task.MaxRows()
	maxBytes := min(plugin.BatchBytes+len(c.changed)*tableBytes, windowBytes)
	if task.BatchRows > 0 { // barriers wait for the whole window
		rows = c.rows
	}
	if c.follower.at.Skip > 0 {
		return rows >= maxRows || c.bytes >= maxBytes+plugin.BatchBytes
	}
	return c.continues || rows >= maxRows/2 || c.bytes >= maxBytes || len(c.changed) >= windowTables
}

// change adds the rows of an event, unless an earlier session has read them.
func (c *collector) change(e *Event) {
	f := c.follower
	r := c.tables[e.Table]
	if n := e.rows(); f.seen+n <= f.skip { // do not inspect the rows: they may have other columns
		f.seen += n
		return
	}
	if e.Gone {
		f.at.AbsentUntil = e.Offset
	}
	if e.Superseded != nil {
		f.reportSuperseded(e)
	}
	before, after := record.UpdateBefore, record.UpdateAfter
	switch {
	case e.Kind == Insert:
		after = record.Insert
	case e.Kind == Delete:
		before = record.Delete
	case e.Before != nil && r.keyChanged(e): // a row with another key is another row
		before, after = record.Delete, record.Insert
	}
	first, rejected := len(r.kinds), len(r.rejected)
	if e.Before != nil {
		c.take(e, before, e.Before)
	}
	if e.After != nil {
		c.take(e, after, e.After)
	}
	added := len(r.kinds) - first
	if keys := f.cascadesOf(e, int64(added) == e.rows() && len(r.rejected) == rejected); keys != nil {
		r.note(first + added - 1).Cascades = keys
	}
	switch {
	case added == 2 && before == record.Delete && e.Survivor == nil:
		r.note(first).Moved = true
	case added > 0 && len(r.spared) > 0 && r.kinds[first+added-1] == record.UpdateAfter && f.reachedUntil():
		c.noteUnchanged(r, append(r.output.projection.Places(e.Unchanged), r.spared...))
	case added > 0 && len(e.Unchanged) > 0:
		c.noteUnchanged(r, r.output.projection.Places(e.Unchanged))
	}
}

// noteUnchanged notes the columns that the last row of a table leaves as they are in the target.
func (c *collector) noteUnchanged(r *tableRows, columns []int) {
	note := r.note(len(r.kinds) - 1)
	note.Unchanged = columns
	note.MayBeAbsent = c.follower.at.AbsentUntil != ""
}

// take counts one row of an event, and adds the row unless it is skipped, muted or contained in a snapshot.
func (c *collector) take(e *Event, kind record.RowKind, row [][]byte) {
	f := c.follower
	f.seen++
	if f.seen <= f.skip {
		return
	}
	f.rows++
	f.at.Skip = f.seen
	if f.muted[e.Table] || (e.Gone && kind != record.Delete) {
		return
	}
	r := c.tables[e.Table]
	if filter := f.filters[e.Table]; filter != nil && filter.hasChange(&f.current, r.decoder, row) {
		return
	}
	c.add(r, kind, row, e.Place)
	if r.owned {
		f.countSent(r.schema.Table())
	}
	if kind == record.Delete && e.Survivor != nil && f.deletesByKey(e.Table) { // the delete removes the survivor too
		c.add(r, record.Insert, e.Survivor, e.Place)
	}
}

// deletesByKey reports whether the targets of a table with a key have one row for each of its values. Task.Overwrites is false
// as soon as any other table lacks a key.
func (f *follower) deletesByKey(table int) bool {
	task := f.reader.task
	return task.Overwrites || (!f.matched[table] && len(task.Targets().Prunes(f.section.Tables[table].Table())) > 0)
}

// note returns the note of a row of the window.
func (r *tableRows) note(row int) *record.RowNote {
	if row >= len(r.notes) {
		r.notes = append(r.notes, make([]record.RowNote, row+1-len(r.notes))...)
	}
	return &r.notes[row]
}

// rows returns the number of rows that an event has.
func (e *Event) rows() (n int64) {
	if e.Before != nil {
		n++
	}
	if e.After != nil {
		n++
	}
	return n
}

// keyChanged reports whether an update changes the primary key.
func (r *tableRows) keyChanged(e *Event) bool {
	for _, k := range r.key {
		if !bytes.Equal(e.Before[k], e.After[k]) {
			return true
		}
	}
	return false
}

func (c *collector) add(r *tableRows, kind record.RowKind, row [][]byte, place *Place) {
	for _, v := range row {
		c.bytes += len(v) + 8
	}
	if len(r.kinds) == 0 {
		c.changed = append(c.changed, r)
		r.kinds = make([]record.RowKind, 0, r.room)
		r.ordinals = make([]int64, 0, r.room)
		r.times = make([]int64, 0, r.room)
	}
	c.rows++
	c.mostRows = max(c.mostRows, len(r.kinds)+1)
	r.kinds = append(r.kinds, kind)
	r.ordinals = append(r.ordinals, c.follower.rows)
	r.times = append(r.times, c.follower.current.Time.UnixMilli())
	if place != nil {
		r.places = append(r.places, *place)
	}
	if err := r.decoder.Add(r.withoutUnread(row)); err != nil {
		r.rejected = append(r.rejected, len(r.kinds)-1)
		text, cells := r.describe(row)
		if len(cells) == len(r.visible.Columns) {
			named := rowname.Row{Schema: r.visible, Key: schemadiff.Key(r.visible), Text: func(i int) string { return cells[i].Text }}
			err = named.Name(err)
		}
		c.rejected = append(c.rejected, plugin.DirtyRow{
			Raw:   text,
			Cells: cells,
			Err:   retry.Permanent(advice.Errorf("table %s, %w", advice.Table(r.schema.Table()), err)),
			Table: r.schema.Table(),
			Split: c.follower.split.ID,
			At:    record.Position{Rows: c.follower.rows},
		})
	}
	if r.misfits != nil && r.misfits.Misfit() != "" {
		c.follower.noteMisfit(r.schema.Table(), r.misfits.Misfit())
		r.misfits = nil
	}
}

// describe returns the text and the cells of a rejected row. A document has no cells.
func (r *tableRows) describe(row [][]byte) ([]byte, plugin.Cells) {
	if p, ok := r.decoder.(RowPrinter); ok {
		return p.RowText(row), nil
	}
	cells := plugin.CellsOf(r.visible, func(i int) string {
		at := r.schema.Index(r.visible.Columns[i].Name)
		return r.decoder.Text(at, row[at])
	})
	return cells.Text(), cells
}

// flush passes on the window. end is why the section ends, or nil.
func (c *collector) flush(ctx context.Context, end *endReason) error {
	w := &window{rejected: c.rejected}
	for _, r := range c.changed {
		b, err := r.batch()
		if errors.Is(err, schemadrift.ErrMisfit) {
			c.follower.stopHeld(r.schema.Table(), err)
			continue
		}
		if err != nil {
			w.release()
			return err
		}
		b.Split = c.follower.split.ID
		b.From = c.from
		b.To = c.from
		b.Continues = true
		w.events = append(w.events, record.Event{Batch: b})
	}
	if err := c.shards.complete(ctx, w, c.from); err != nil {
		w.release()
		c.follower.send(ctx, &window{err: err}) // another session would continue after the rows of the window
		return err
	}
	stops := end != nil && (end.Stopped || end.CaughtUp != 0)
	if stops && len(c.follower.at.Incidents) > 0 { // the enumerator must handle them before the source stops
		end = &endReason{Fixed: end.Fixed}
	}
	to, err := c.position(end)
	if err != nil {
		w.release()
		return err
	}
	if len(w.events) == 1 {
		w.events[0].Batch.To = to
	} else { // the position moves when the rows of all tables are there
		w.events = append(w.events, record.Event{Batch: &record.Batch{Split: c.follower.split.ID, From: c.from, To: to}})
	}
	c.continues = c.follower.at.Skip > 0 && end == nil
	w.events[len(w.events)-1].Batch.Continues = c.continues
	for _, e := range w.events {
		e.Batch.Consistent = c.consistent
	}
	c.consistent = c.consistent || c.pastSnapshots()
	c.from = to
	c.rows = 0
	c.bytes = 0
	c.rejected = nil
	c.changed = c.changed[:0]
	c.mostRows = 0
	c.follower.send(ctx, w)
	return ctx.Err()
}

// batch returns the rows of a table.
func (r *tableRows) batch() (*record.Batch, error) {
	defer r.reset()
	schema, data := r.schema, r.decoder.Build()
	if p := r.output.projection; p != nil {
		projected, err := p.Apply(data)
		if err != nil {
			return nil, err
		}
		schema, data = p.To, projected
	}
	b := record.NewBatch(schema, data)
	if r.notes != nil {
		r.note(len(r.kinds) - 1)
	}
	b.Kinds = r.kinds
	b.Notes = r.notes
	b.Ordinals = r.ordinals
	b.SetTimes(r.times, time.Now())
	if r.places != nil {
		addPlaces(b, r.places)
	}
	if len(r.rejected) == 0 {
		return b, nil
	}
	keep := make([]bool, b.Rows())
	for i := range keep {
		keep[i] = true
	}
	for _, i := range r.rejected {
		keep[i] = false
	}
	defer b.Release()
	return record.Filter(b, keep)
}

// reset forgets the rows of the window.
func (r *tableRows) reset() {
	r.room = len(r.kinds)
	r.kinds = nil
	r.notes = nil
	r.ordinals = nil
	r.times = nil
	r.places = nil
	r.rejected = nil
}

// reportSuperseded reports Event.Superseded if a target may keep those values. A transform may drop the changes that replace them.
func (f *follower) reportSuperseded(e *Event) {
	source, task := f.reader.source, f.reader.task
	t := f.section.Tables[e.Table]
	getsAllChanges := source.mirror || !task.Transformed
	if getsAllChanges && source.overwrites(task, t) {
		return
	}
	for _, d := range e.Superseded {
		if source.capture.Visible(t).Index(d.Column) >= 0 {
			task.Report(d)
		}
	}
}
