package hosted

import (
	"bytes"
	"context"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reader turns the pages of a JVM into batches. The token of a position has the shape of the tables and the values of an entryPosition.
type reader struct {
	*source
	task     plugin.Task
	session  *session         // nil without the split
	numbered []*record.Schema // the tables as the JVM numbers them
	shape    []byte
	page     jvm.Values
	at       record.Position

	requested bool          // a barrier waits for a position
	asked     bool          // the JVM knows that
	paused    bool          // nothing was fetched since the newest position
	waited    time.Duration // for the connector, without progress

	newest   record.Position // the newest certain one
	snapshot int64           // its number, or 0 once it is confirmed
}

var (
	_ plugin.BarrierReader      = (*reader)(nil)
	_ plugin.CheckpointListener = (*reader)(nil)
	_ plugin.Interrupter        = (*reader)(nil)
)

// Add implements plugin.Reader.
func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	r.at = record.Position{Rows: split.At.Rows}
	r.shape = shapeOf(r.tables...)
	state, err := r.stateOf(ctx, split)
	if err != nil {
		return err
	}
	r.reportRestart(split)
	if r.session, err = r.open(ctx, r.task); err != nil {
		return err
	}
	if r.numbered, err = r.tablesIn(ctx, r.session); err != nil {
		return err
	}
	_, err = r.session.call(ctx, append(request(opRead, max(r.task.Parallelism, 1), r.job.Rounds, r.task.MaxRows()), state...))
	return err
}

// stateOf returns the last arguments of opRead.
func (r *reader) stateOf(ctx context.Context, split plugin.Split) ([]byte, error) {
	if split.ID != splitID {
		return nil, errNotSealed
	}
	if len(split.At.Token) == 0 {
		return appendAll(nil, 0), nil
	}
	token, err := r.unseal(ctx, split.At.Token)
	if err != nil {
		return nil, err
	}
	state, isSame := bytes.CutPrefix(token, r.shape)
	if !isSame {
		return nil, schemaChanged("its tables or columns are not those of the checkpoint")
	}
	return state, nil
}

// reportRestart reports a restart that has no position to continue from, or one that the connector may pass.
func (r *reader) reportRestart(split plugin.Split) {
	isRestored := r.positionless && split.At.Rows > 0
	startsOver := r.unbounded && len(split.At.Token) == 0 && r.task.Attempt > 1
	if isRestored || startsOver {
		r.task.Report(report.Difference{Code: report.ReadIncomplete,
			Cause:  "the hosted source has restarted without a position, so it may have repeated or missed rows",
			Remedy: "compare the target with the source, or start the job anew into an empty target"})
	}
	if r.isCDC() && len(split.At.Token) > 0 { // the position does not tell whether it lies within a statement
		r.task.Report(report.Difference{Code: report.ChangesMissed, Strict: report.PassesStrict,
			Cause:  "the hosted CDC source was restored, and may have skipped the rest of a statement that changes several rows",
			Remedy: "compare the target with the source, or start the job anew into an empty target"})
	}
}

// RequestPosition implements plugin.BarrierReader.
func (r *reader) RequestPosition() { r.requested = true }

// Poll implements plugin.Reader.
func (r *reader) Poll(ctx context.Context) (e record.Event, err error) {
	if len(r.page) == 0 {
		if err := r.fetch(ctx); err != nil && ctx.Err() == nil { // a preview ends by its context
			return e, err
		}
	}
	if err := r.takeNotes(ctx); err != nil || len(r.page) == 0 {
		return e, err
	}
	if entry := r.nextEntry(); entry >= 0 {
		e.Batch, err = r.takeRows(ctx, entry/4)
	} else {
		e.Batch, err = r.takePosition(ctx)
	}
	return e, err
}

// fetch gets the next page. Only a stream may be silent, and only while no barrier waits.
func (r *reader) fetch(ctx context.Context) (err error) {
	began := r.task.Now()
	r.paused = false
	if r.page, err = r.session.call(ctx, request(opFetch, r.requested && !r.asked)); err != nil {
		return err
	}
	r.asked = r.requested
	r.waited += r.task.Now().Sub(began)
	isOwing := r.requested
	if !r.unbounded {
		isOwing = len(r.page) == 0
	}
	switch {
	case !isOwing:
		r.waited = 0
	case r.waited > r.timeout && r.unbounded:
		return advice.Errorf("the connector has not paused for a checkpoint within %s; check its server, or raise hosted.timeout_seconds "+
			"in its block; a source whose poll never returns cannot run as a stream", advice.Plain(r.timeout))
	case r.waited > r.timeout:
		return r.hung()
	}
	return nil
}

func (r *reader) nextEntry() int {
	unread := r.page
	return unread.Number()
}

// takeRows returns the next rows of a table. It does not separate the two rows of an update.
func (r *reader) takeRows(ctx context.Context, table int) (*record.Batch, error) {
	schema := r.numbered[table]
	builder := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	defer builder.Release()
	var kinds []record.RowKind
	hasChanges := false
	for len(r.page) > 0 && r.nextEntry()/4 == table {
		kind := record.RowKind(r.page.Number() % 4)
		kinds = append(kinds, kind)
		hasChanges = hasChanges || kind != record.Insert
		for _, column := range builder.Fields() {
			readValue(&r.page, column)
		}
		if err := r.takeNotes(ctx); err != nil {
			return nil, err
		}
		if len(kinds) >= r.task.MaxRows() && kind != record.UpdateBefore {
			break
		}
	}
	b := record.NewBatch(schema, builder.NewRecordBatch())
	if hasChanges {
		b.Kinds = kinds
	}
	b.Split = splitID
	b.From = r.at
	r.at = record.Position{Rows: r.at.Rows + int64(len(kinds)), Uncertain: true}
	b.To = r.at
	return b, nil
}

// takeNotes handles the rejected rows and rounded values at the start of the page.
func (r *reader) takeNotes(ctx context.Context) error {
	for len(r.page) > 0 {
		entry := r.nextEntry()
		if entry != entryRejected && entry != entryRounded {
			return nil
		}
		r.page.Next()
		table := r.numbered[r.page.Number()]
		column := r.page.Number()
		if entry == entryRounded {
			r.task.Report(report.Difference{Code: report.ValuesRounded, Table: table.Table(), Column: table.Columns[column].Name, Count: 1,
				Cause: "the hosted source delivers more digits than its type declares", Remedy: "declare another type in the source's options"})
			continue
		}
		if err := r.reject(ctx, table, column); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) reject(ctx context.Context, table *record.Schema, column int) error {
	isTooPrecise := r.page.Number() != 0
	class := r.page.Text()
	cells := plugin.CellsOf(table, func(int) string { return r.page.Text() })
	c := table.Columns[column]
	err := advice.Errorf("column %s: the %s %.60q does not fit the type %s that the connector declares",
		advice.Column(c.Name), advice.Plain(class), advice.Value(cells[column].Text), advice.Plain(c.Type))
	if isTooPrecise {
		err = advice.Add(err, "to round it, %s", advice.Set("rounding", "ALLOW").InSink())
	}
	return r.task.Dirty(ctx, plugin.DirtyRow{Raw: cells.Text(), Cells: cells, Err: retry.Permanent(err), Table: table.Table(), Split: splitID, At: r.at})
}

// takePosition returns the batch without rows that has the position of a snapshot.
func (r *reader) takePosition(ctx context.Context) (_ *record.Batch, err error) {
	r.newest = record.Position{Rows: r.at.Rows, Done: r.page.Number() == entryEnd}
	if !r.newest.Done {
		if r.newest.Token, err = r.seal(ctx, r.shape, r.page); err != nil {
			return nil, err
		}
	}
	r.snapshot = r.page.Next().Number
	r.page = nil
	r.paused = true
	r.requested, r.asked = false, false
	r.waited = 0
	return &record.Batch{Split: splitID, From: r.at, To: r.newest}, nil
}

// CheckpointComplete implements plugin.CheckpointListener.
func (r *reader) CheckpointComplete(ctx context.Context, _ int64, splits []plugin.Split) error {
	if len(splits) == 0 || r.snapshot == 0 || r.session.failed {
		return nil
	}
	if at := splits[0].At; at.Done != r.newest.Done || !bytes.Equal(at.Token, r.newest.Token) {
		return nil
	}
	confirming, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime) // the job ends right after its last checkpoint
	defer cancel()
	_, err := r.session.call(confirming, request(opComplete, r.snapshot))
	r.snapshot = 0
	return err
}

// Close implements plugin.Reader.
func (r *reader) Close() error {
	isConfirmed := r.paused && r.snapshot == 0
	switch {
	case r.session == nil:
	case isConfirmed:
		r.session.close()
	default:
		r.session.abort()
	}
	return nil
}
