package cdc

import (
	"context"
	"encoding/json"
	"slices"
	"sync/atomic"

	"seikan/engine/format/changelog"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/record"
)

// Config holds what a connector supplies to NewSource.
type Config struct {
	Database Database
	Capture  Capture
	// Start returns where the log begins; prepared is the result of Prepare. If it is nil, the tables are read first.
	Start func(ctx context.Context, prepared Offset) (Offset, error)
	// Skip returns how many rows are left out of the transaction at the result of Start. An update has two rows. Skip may be nil.
	Skip func(ctx context.Context, start Offset) (int64, error)
	// StartIsFixed indicates that Start fails rather than pass changes that the job has not read, even if it is called again later.
	StartIsFixed bool
	// StartIsEnd indicates that Start returns the end of the log.
	StartIsEnd bool
	// StartIsConfirmed indicates that Start returns the offset that the job has last confirmed, and that the log before it is gone.
	StartIsConfirmed bool
	// CancelDropsLog indicates that Release makes the server discard the log that the job has not read.
	CancelDropsLog bool
	// Handed is plugin.Job.HandedPosition. It takes precedence over Start.
	Handed json.RawMessage
	// Stop returns where the job ends; nil for never.
	Stop func(ctx context.Context) (Offset, error)
	// Changes says what happens when the columns of a table change. The default is Discard.
	Changes Policy
	// Approval is plugin.Job.SchemaChanges. It says which changes wait for approval if Changes is Evolve.
	Approval schemachange.Policy
	// Mirror is plugin.Job.Mirror.
	Mirror bool
	// FollowsKeyless is the result of the function with that name, for a database whose tables may lack a key.
	FollowsKeyless bool
	// Has is plugin.Job.Has. It may be nil without FollowsKeyless.
	Has func(release.Feature) bool
	// Options is the source's block, whose spec includes the package's Options. It may be nil.
	Options *option.Values
	// Pattern finds other tables while the job runs; nil if the job names its tables.
	Pattern *Pattern
	// Identify returns what a definition in the log has in common with that of the same table under a later name, or "" if
	// that is not known. It may be nil.
	Identify func(t *record.Schema) string
	// IdentifyColumns returns what each column of a definition has in common with the same column under a later name, or nil if
	// that is not known. The field may be nil.
	IdentifyColumns func(t *record.Schema) []string
	// Release implements plugin.Releaser; nil if the server keeps nothing for the job.
	Release func(ctx context.Context, saved bool) error
	// Retained is the result of plugin.Releaser.Retained.
	Retained string
	// Slot is feed.Witness.Slot.
	Slot string
	// Reads implements plugin.DataReader. It may be nil.
	Reads func(ctx context.Context) []plugin.Dataset
	// Rules is the result of plugin.UnloggedSource.UnloggedRules.
	Rules []plugin.UnloggedRule
	// Spelling is the result of NewSpelling. It may be nil.
	Spelling *Spelling
	// Earlier is plugin.Job.OldDefaults. Only a CascadingLog needs it.
	Earlier bool
}

type source struct {
	db              Database
	capture         Capture
	start           func(ctx context.Context, prepared Offset) (Offset, error)
	skip            func(ctx context.Context, start Offset) (int64, error)
	startIsFixed    bool
	startIsEnd      bool
	startsConfirmed bool
	cancelDropsLog  bool
	handed          json.RawMessage
	stop            func(ctx context.Context) (Offset, error)
	changes         Policy
	approval        schemachange.Policy
	pattern         *Pattern
	identify        func(t *record.Schema) string
	identifyColumns func(t *record.Schema) []string
	release         func(ctx context.Context, saved bool) error
	retained        string
	slot            string
	reads           func(ctx context.Context) []plugin.Dataset
	unlogged        []plugin.UnloggedRule
	cascades        cascadeTargets
	earlier         bool                      // see Config
	entries         map[string]*option.Values // see entriesByTable
	keeper          atomic.Pointer[logKeeper] // of the newest enumerator

	planned         map[string]*record.Schema // the tables of capture
	visible         []*record.Schema          // the same without excluded columns
	spelling        *Spelling
	records         *changelog.Records // nil if the rows stay as they are
	partial         []string           // the tables whose updates may leave out values
	mirror          bool
	followsKeyless  bool // see reload.go
	swaps           bool // see swap.go
	ignoresBulk     bool
	ignoresTruncate bool
	chosePolicy     bool // changes is not merely the default
}

// NewSource returns a source that reads the tables of c.Capture and then follows the log.
func NewSource(c Config) plugin.Source {
	if c.Changes == "" {
		c.Changes = Discard
	}
	s := &source{
		db:              c.Database,
		capture:         c.Capture,
		start:           c.Start,
		skip:            c.Skip,
		startIsFixed:    c.StartIsFixed,
		startIsEnd:      c.StartIsEnd,
		startsConfirmed: c.StartIsConfirmed,
		cancelDropsLog:  c.CancelDropsLog,
		handed:          c.Handed,
		stop:            c.Stop,
		changes:         c.Changes,
		approval:        c.Approval,
		pattern:         c.Pattern,
		identify:        c.Identify,
		identifyColumns: c.IdentifyColumns,
		release:         c.Release,
		retained:        c.Retained,
		slot:            c.Slot,
		reads:           c.Reads,
		entries:         entriesByTable(c.Options),
		unlogged:        c.Rules,
		spelling:        c.Spelling,
		earlier:         c.Earlier,
		planned:         byName(c.Capture.Tables()),
		mirror:          c.Mirror,
	}
	s.followsKeyless = c.FollowsKeyless
	s.swaps = c.Mirror && c.FollowsKeyless && c.Has(release.Swaps)
	for _, t := range c.Capture.Tables() {
		s.visible = append(s.visible, c.Capture.Visible(t))
	}
	if c.Options != nil {
		s.readOptions(c.Options)
	}
	return s
}

func (s *source) readOptions(opts *option.Values) {
	s.ignoresTruncate = slices.Contains(skippedOperations(opts), "t") && !s.mirror
	s.records = recordsOf(opts, s.visible)
	s.chosePolicy = opts.Given("schema-changes.policy")
	if s.records != nil && !s.chosePolicy { // each record has its own columns
		s.changes = Evolve
	}
	if s.mirror {
		opts.Ignore(bulkChanges, "with mirror = true, bulk changes are applied")
	} else {
		s.ignoresBulk = opts.String(bulkChanges) == "ignore"
	}
}

func (s *source) Tables() []*record.Schema {
	if s.records != nil {
		return []*record.Schema{changelog.RecordSchema}
	}
	return s.visible
}

// ExcludedColumns implements plugin.ChangeSource.
func (s *source) ExcludedColumns(table string) []record.Column {
	t := s.planned[table]
	if t == nil {
		return nil
	}
	visible := s.capture.Visible(t)
	if visible == t {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(t.Columns), func(c record.Column) bool { return visible.Index(c.Name) >= 0 })
}

func (s *source) UnloggedRules() []plugin.UnloggedRule { return s.unlogged }

func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{
		Unbounded:   s.stop == nil,
		Replayable:  s.db.Exact() && s.capture.Traits().Replayable,
		Live:        true,
		Stored:      true,
		Varies:      true,
		FindsTables: s.pattern != nil,
		Evolves:     s.evolves(),
		StartsAtEnd: s.startIsEnd && s.handed == nil,
		Resyncs:     true,

		IgnoresBulkChanges: s.ignoresBulk,
	}
}

// evolves reports whether the targets get the schema changes.
func (s *source) evolves() bool { return s.changes == Evolve && s.records == nil }

// Release implements plugin.Releaser.
func (s *source) Release(ctx context.Context, saved bool) error {
	if s.release == nil {
		return nil
	}
	s.keeper.Load().drop()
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

// RetainedLog implements plugin.ChangeSource.
func (s *source) RetainedLog() plugin.RetainedLog {
	if db, ok := s.db.(LogRetainer); ok {
		return db.RetainedLog()
	}
	return plugin.RetainedLog{}
}

var _ plugin.WitnessSource = (*source)(nil)

// Witness implements plugin.WitnessSource.
func (s *source) Witness(ctx context.Context) (w feed.Witness, err error) {
	if server := plugin.ResolveSource(s.capture).WitnessSource; server != nil {
		w, err = server.Witness(ctx)
	}
	w.Slot = s.slot
	w.Account = "" // the log is the same for all
	return w, err
}

// Recognize implements plugin.WitnessSource. A stream has no delivered items.
func (*source) Recognize(string, string, func(string) (string, bool)) feed.Likeness { return feed.None }
