package cdc

import (
	"context"
	"time"

	"seikan/engine/format/changelog"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
)

// reader reads splits of the snapshot, and sections of the log.
type reader struct {
	source   *source
	task     plugin.Task
	snapshot plugin.Reader             // of the Capture
	split    plugin.Split              // of a table, as far as it has been read
	tables   map[string]*record.Schema // as the writers know them
	follower *follower                 // nil while a table is read
	ended    []*record.Batch           // final batches of splits that were abandoned

	change     *record.SchemaChange    // comes before the next rows of a snapshot; nil if the writers know their columns
	projection *schemadrift.Projection // of these rows; nil if they have all columns
	pass       int                     // of these rows
	swapping   bool                    // that pass is a swap

	records   *changelog.Records // see source
	delivered []Transaction      // transactions that a snapshot may not contain yet, see containsDelivered

	deferredCopied []string // see copyDeferred
	resumed        bool     // the split of a table continues from a position

	repeated Offset // see cascadeGraph
	repairs  repairs
	doubt    doubt
}

func (s *source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	var records *changelog.Records
	if s.records != nil {
		records = new(*s.records)
	}
	if s.spelling != nil {
		if err := s.spelling.applyTo(ctx, task, records); err != nil {
			return nil, err
		}
	}
	snapshot, err := s.capture.Reader(ctx, task)
	if err != nil {
		return nil, err
	}
	r := &reader{source: s, task: task, snapshot: snapshot, records: records, tables: map[string]*record.Schema{}}
	for _, t := range s.visible {
		r.tables[t.Table()] = t
	}
	return r, nil
}

func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	switch {
	case split.Table != "" && r.source.planned[split.Table] == nil: // the table was removed from the job
		r.endSplit(split, []byte(omittedSplit))
		return r.source.pattern.checkNotLeftOut(split.Table)
	case split.Table != "":
		return tableError(split.Table, r.beginTableSplit(ctx, split))
	}
	sec, err := sectionOf(split)
	if err != nil {
		return err
	}
	if err := r.findDoubt(ctx, sec); err != nil {
		return err
	}
	r.follower, err = r.follow(ctx, split, sec)
	return err
}

func (r *reader) warn(message string, attributes ...any) {
	if r.task.Log != nil {
		r.task.Log.Warn(message, attributes...)
	}
}

// endSplit abandons a split at its current position, with a token that says why.
func (r *reader) endSplit(s plugin.Split, token []byte) {
	r.ended = append(r.ended, &record.Batch{Split: s.ID, From: s.At, To: record.Position{Rows: s.At.Rows, Token: token, Done: true}})
}

func (r *reader) Poll(ctx context.Context) (record.Event, error) {
	e, err := r.poll(ctx)
	if r.records == nil {
		return e, err
	}
	switch b := e.Batch; {
	case e.Change != nil:
		e.Change = nil
	case b != nil && b.Data != nil:
		e.Batch = r.records.Of(b, time.Now())
		b.Release()
	case b != nil:
		b.Schema = nil
	}
	return e, err
}

// poll returns the next event with the rows of the tables.
func (r *reader) poll(ctx context.Context) (record.Event, error) {
	if len(r.ended) > 0 {
		b := r.ended[0]
		r.ended = r.ended[1:]
		return record.Event{Batch: b}, nil
	}
	if r.change != nil {
		e := record.Event{Change: r.change}
		r.change = nil
		return e, nil
	}
	if r.follower == nil {
		return r.pollTable(ctx)
	}
	e, err := r.follower.poll(ctx)
	if e.Batch == nil {
		return e, err
	}
	e.Batch.FromLog = true
	if e.Batch.To.Done {
		err = r.follower.close()
		r.follower = nil
	}
	return e, err
}

// CheckpointComplete implements plugin.CheckpointListener. The database may forget what the checkpoint contains.
func (r *reader) CheckpointComplete(ctx context.Context, _ int64, splits []plugin.Split) error {
	for _, s := range splits {
		if s.Table != "" || len(s.At.Token) == 0 {
			continue
		}
		var at positionToken
		if err := decode(s.At.Token, &at, "position", s.ID); err != nil {
			return err
		}
		r.doubt.reach(r.source.db, at.Offset)
		if r.follower != nil && r.follower.noteRows(ctx, s, at) {
			r.follower.confirm(at.Offset)
		}
	}
	return nil
}

func (r *reader) Close() error {
	err := r.snapshot.Close()
	if r.follower != nil {
		err = r.follower.close()
	}
	return err
}
