package cdc

import (
	"context"
	"encoding/json"
	"errors"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// tableSplit is the Data of a split of a table. All splits of a table are read with the columns that it had at first, also if the job restarts
// after they have changed: the target gets the change from the log.
type tableSplit struct {
	Columns []string `json:"columns"`
	Data    []byte   `json:"data"`            // of the Capture
	Again   bool     `json:"again,omitempty"` // format 2 only: the split repeats a stale table
	Pass    int      `json:"pass,omitempty"`  // see record.Batch.Pass

	// These are set only for a table without a key, see swap.go.
	Attempt int64 `json:"attempt,omitempty"` // that has found the split
	Reloads bool  `json:"reloads,omitempty"` // the table is reloaded if the split is given up
	Swap    bool  `json:"swap,omitempty"`    // its rows go to a staging target
}

// givenUp is the token at the end of a split that was not read completely. Its table is stale, and is copied again by a pass.
const givenUp = `{"given_up":true}`

// wrapSplit replaces the Data of a split by a tableSplit.
func (e *enumerator) wrapSplit(split *plugin.Split, t *record.Schema) (err error) {
	p := tableSplit{Columns: t.Names(), Data: split.Data, Pass: e.States[split.Table].pruningPass()}
	p.Swap = e.States[split.Table].Swap != ""
	p.Reloads = e.owns(split.Table)
	repeatsRows := e.source.appends(e.task, t) && !e.task.ExactlyOnce
	if p.Swap || p.Reloads || repeatsRows {
		p.Attempt = e.task.Attempt
	}
	split.Data, err = json.Marshal(p)
	return err
}

// unwrapSplit restores the Data that the Capture gave a split.
func unwrapSplit(split *plugin.Split) (p tableSplit, err error) {
	err = decode(split.Data, &p, "data", split.ID)
	split.Data = p.Data
	return p, err
}

// beginTableSplit starts to read a split of a table.
func (r *reader) beginTableSplit(ctx context.Context, split plugin.Split) error {
	p, err := unwrapSplit(&split)
	if err != nil {
		return err
	}
	r.split = split
	r.projection = nil
	r.pass = p.Pass
	r.resumed = split.At.Rows > 0
	r.swapping = p.Swap
	mayReload := p.Reloads && r.source.swaps
	reloads := p.interrupted(r.task) && (p.Swap || mayReload)
	if p.Again || reloads || r.stopped(split.Table) {
		r.endSplit(split, []byte(givenUp))
		return nil
	}
	if p.interrupted(r.task) && !r.task.ExactlyOnce {
		r.task.Report(repeatedRows(split.Table))
	}
	if r.fixedColumns() {
		return r.snapshot.Add(ctx, split)
	}
	all := r.source.capture.Visible(r.source.planned[split.Table])
	var columns []record.Column
	for _, name := range p.Columns {
		switch i := all.Index(name); {
		case i >= 0:
			columns = append(columns, all.Columns[i])
		case r.source.planned[split.Table].Index(name) < 0: // else the job was restored without it
			return r.giveUp(name)
		}
	}
	to := all.WithColumns(columns)
	if r.projection, err = project(all, to); err != nil {
		return retry.Permanent(err)
	}
	if known := r.tables[split.Table]; !sameShape(known, to) {
		r.change = &record.SchemaChange{Before: known, After: to}
		r.tables[split.Table] = to
	}
	return r.snapshot.Add(ctx, split)
}

// reopen replaces the reader of tables after an error.
func (r *reader) reopen(ctx context.Context) error {
	next, err := r.source.capture.Reader(ctx, r.task)
	if err != nil {
		return err
	}
	old := r.snapshot
	r.snapshot = next
	return old.Close()
}

// pollTable returns the next rows of the current split.
func (r *reader) pollTable(ctx context.Context) (record.Event, error) {
	e, err := r.snapshot.Poll(ctx)
	if retry.IsPermanent(err) && r.resumed && r.canReload(r.split.Table) { // the rows before the position may have changed
		r.endSplit(r.split, []byte(givenUp))
		return record.Event{}, r.reopen(ctx)
	}
	if retry.IsPermanent(err) {
		if !r.fixedColumns() {
			err = r.giveUpIfColumnIsGone(ctx, err)
		}
		return e, tableError(r.split.Table, err)
	}
	if e.Batch == nil {
		return e, err
	}
	r.split.At = e.Batch.To
	e.Batch.Pass = r.pass
	if r.swapping {
		failpoint.Point("swap.read")
	}
	if err == nil && r.projection != nil && e.Batch.Data != nil {
		e.Batch, err = r.projection.Batch(e.Batch)
	}
	return e, err
}

// canReload reports whether a table has no key, and is read again into an empty target if its split is given up.
func (r *reader) canReload(table string) bool {
	return r.source.planned[table].PrimaryKey == nil && r.source.matchesRows(r.task, table)
}

// giveUpIfColumnIsGone returns the cause of a failed read if the table still has all its columns.
func (r *reader) giveUpIfColumnIsGone(ctx context.Context, cause error) error {
	now, err := r.source.capture.Current(ctx, r.split.Table)
	if errors.Is(err, ErrGone) && r.source.pattern != nil && r.source.mirror { // the log says whether it was renamed
		r.endSplit(r.split, []byte(givenUp))
		return r.reopen(ctx)
	}
	if retry.IsPermanent(err) {
		return cause
	}
	if err != nil {
		return err
	}
	for _, name := range r.source.capture.Visible(r.source.planned[r.split.Table]).Names() {
		if now.Index(name) < 0 {
			return errors.Join(r.giveUp(name), r.reopen(ctx))
		}
	}
	return cause
}

// giveUp ends the current split, whose table has lost a column. The rest of its rows cannot be read with the columns that the target has, and
// only the log knows whether the column was dropped or renamed.
func (r *reader) giveUp(column string) error {
	rules := r.rules(r.split.Table)
	if repeatable := rules.overwrites || r.swapping; !rules.evolves || !repeatable || r.task.First > 0 {
		return retry.Permanent(advice.Errorf("column %s of table %s was dropped or renamed while the table was copied: "+
			"submit the job again", advice.Column(column), advice.Table(r.split.Table)))
	}
	r.warn("a column was dropped or renamed while its table was copied; the table will be copied again", "table", r.split.Table)
	r.endSplit(r.split, []byte(givenUp))
	return nil
}

// tableError attributes an error to a single table. It returns nil for nil.
func tableError(table string, err error) error {
	if err == nil {
		return nil
	}
	return &plugin.TableError{Table: table, Err: err}
}
