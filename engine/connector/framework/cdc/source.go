package cdc

import (
	"context"
	"slices"
	"time"

	"seikan/engine/format/changelog"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Config is what a connector makes a source from.
type Config struct {
	Database Database
	Capture  Capture
	// Start returns where the log begins; prepared is the result of Prepare. If it is nil, the tables are read first.
	Start func(ctx context.Context, prepared Offset) (Offset, error)
	// Stop returns where the job ends; nil for never.
	Stop func(ctx context.Context) (Offset, error)
	// Changes says what happens when the columns of a table change. The default is Discard.
	Changes Policy
	// Mirror is that of plugin.Job.
	Mirror bool
	// Options are those of the source's block, which include the common Options. They may be nil.
	Options *option.Values
	// Pattern finds other tables while the job runs; nil if the job names its tables.
	Pattern *Pattern
	// Release is that of plugin.Releaser; nil if the server keeps nothing for the job.
	Release func(ctx context.Context, saved bool) error
	// Retained is that of plugin.Releaser.
	Retained string
	// Reads is that of plugin.DataReader. It may be nil.
	Reads func(ctx context.Context) []plugin.Dataset
}

type source struct {
	db       Database
	capture  Capture
	start    func(ctx context.Context, prepared Offset) (Offset, error)
	stop     func(ctx context.Context) (Offset, error)
	changes  Policy
	pattern  *Pattern
	release  func(ctx context.Context, saved bool) error
	retained string
	reads    func(ctx context.Context) []plugin.Dataset

	planned         map[string]*record.Schema // the tables of capture
	visible         []*record.Schema          // the same without excluded columns
	records         *changelog.Records        // nil if the rows stay as they are
	mirror          bool
	ignoresBulk     bool
	ignoresTruncate bool
	chosePolicy     bool // changes is not merely the default
	finishing       bool // see Finish
}

// NewSource returns a source that reads the tables of c.Capture and then follows the log.
func NewSource(c Config) plugin.Source {
	if c.Changes == "" {
		c.Changes = Discard
	}
	s := &source{db: c.Database, capture: c.Capture, start: c.Start, stop: c.Stop, changes: c.Changes, pattern: c.Pattern, release: c.Release, retained: c.Retained,
		planned: byName(c.Capture.Tables()), mirror: c.Mirror, reads: c.Reads}
	for _, t := range c.Capture.Tables() {
		s.visible = append(s.visible, c.Capture.Visible(t))
	}
	if o := c.Options; o != nil {
		s.ignoresTruncate = slices.Contains(skippedOperations(o), "t") && !c.Mirror
		s.records = recordsOf(o, s.visible)
		if s.records != nil && !o.Given("schema-changes.policy") { // each record has its own columns
			s.changes = Evolve
		}
		s.chosePolicy = o.Given("schema-changes.policy")
		if c.Mirror {
			o.Ignore(bulkChanges, "with mirror = true, bulk changes are applied")
		} else {
			s.ignoresBulk = o.String(bulkChanges) == "ignore"
		}
	}
	return s
}

func (s *source) Tables() []*record.Schema {
	if s.records != nil {
		return []*record.Schema{changelog.RecordSchema}
	}
	return s.visible
}

func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: s.stop == nil, Replayable: s.db.Exact() && s.capture.Traits().Replayable, Live: true, Stored: true, Varies: true,
		FindsTables: s.pattern != nil, Evolves: s.evolves(), Resyncs: true}
}

// evolves reports whether the targets get the schema changes.
func (s *source) evolves() bool { return s.changes == Evolve && s.records == nil }

// Release implements plugin.Releaser.
func (s *source) Release(ctx context.Context, saved bool) error {
	if s.release == nil {
		return nil
	}
	return s.release(ctx, saved)
}

// Retained implements plugin.Releaser.
func (s *source) Retained() string { return s.retained }

// Reads implements plugin.DataReader.
func (s *source) Reads(ctx context.Context) []plugin.Dataset {
	if s.reads == nil {
		return nil
	}
	return s.reads(ctx)
}

// RetainedLog implements plugin.LogRetainer.
func (s *source) RetainedLog() plugin.RetainedLog {
	if db, ok := s.db.(plugin.LogRetainer); ok {
		return db.RetainedLog()
	}
	return plugin.RetainedLog{}
}

// reader reads splits of the snapshot, and sections of the log.
type reader struct {
	source   *source
	task     plugin.Task
	snapshot plugin.Reader             // of the Capture
	split    plugin.Split              // of a table, as far as it has been read
	tables   map[string]*record.Schema // as the writers know them
	follower *follower                 // nil while it reads the snapshot
	ended    []*record.Batch           // the ends of splits that are not read on

	change     *record.SchemaChange // comes before the next rows of a snapshot; nil if the writers know their columns
	projection *projection          // of these rows; nil if they have all columns
	pass       int                  // of these rows

	records   *changelog.Records // see source
	delivered []Transaction      // that a snapshot may not contain yet, see containsDelivered

	cascadesCopied bool // see finishAtEnd
}

func (s *source) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	snapshot, err := s.capture.Reader(ctx, task)
	if err != nil {
		return nil, err
	}
	r := &reader{source: s, task: task, snapshot: snapshot, tables: map[string]*record.Schema{}}
	for _, t := range s.visible {
		r.tables[t.Table()] = t
	}
	if s.records != nil {
		own := *s.records
		r.records = &own
	}
	return r, nil
}

func (r *reader) Add(ctx context.Context, split plugin.Split) error {
	switch {
	case split.Table != "" && r.source.planned[split.Table] == nil: // the job has it no more
		r.endSplit(split, []byte(omittedSplit))
		return r.source.pattern.checkNotLeftOut(split.Table)
	case split.Table != "":
		return tableError(split.Table, r.beginTableSplit(ctx, split))
	}
	sec, err := sectionOf(split)
	if err != nil {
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

// endSplit ends a split where it is.
func (r *reader) endSplit(s plugin.Split, token []byte) {
	r.ended = append(r.ended, &record.Batch{Split: s.ID, From: s.At, To: record.Position{Rows: s.At.Rows, Token: token, Done: true}})
}

func (r *reader) Poll(ctx context.Context) (record.Event, error) {
	e, err := r.poll(ctx)
	switch b := e.Batch; {
	case r.records == nil:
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
	if e.Batch != nil {
		e.Batch.FromLog = true
	}
	if e.Batch != nil && e.Batch.To.Done {
		err = r.follower.close()
		r.follower = nil
	}
	return e, err
}

// CheckpointComplete implements plugin.CheckpointListener. The database may forget what the checkpoint contains.
func (r *reader) CheckpointComplete(_ context.Context, _ int64, splits []plugin.Split) error {
	for _, s := range splits {
		if s.Table != "" || r.follower == nil || len(s.At.Token) == 0 {
			continue
		}
		var at positionToken
		if err := decode(s.At.Token, &at, "position", s.ID); err != nil {
			return err
		}
		r.follower.confirm(at.Offset)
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
