package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/task"
)

// Options choose how to compare.
type Options struct {
	Keys  []string // columns that identify a row; none: those that the sink or the target knows
	Limit int      // the most keys with differences to return
	// Wait is how long a running job may take to write a change. Rows that differ are looked at again for that long. 0 looks once.
	Wait time.Duration
	// Repair finds all rows that differ, for Comparison.Repair.
	Repair bool
	// Partial says that other runs write other rows to the same targets. The rows that only a target has are then counted as
	// Result.Outside, and a repair keeps them.
	Partial bool
	// KeepsExtra says that the rows that only a target has may or may not be those of other runs. A repair keeps them, and they
	// are a difference, see Result.Kept.
	KeepsExtra bool
	// CheckRepair returns why no target may be repaired, or nil. It is asked after the comparison and again before a repair, because
	// the job may change meanwhile. It may be nil.
	CheckRepair func(context.Context) error
	// SkipUnreadable compares the other targets if some cannot be opened. The caller must then report Comparison.Skipped.
	SkipUnreadable bool
	// Table, unless it is "", limits the comparison to the targets that get the rows of this table of the source, and no others.
	Table string
	// CatchUp returns when a running job has written the changes that preceded the call. It may be nil.
	CatchUp func(context.Context) error
	// RowsPerSecond limits how fast each side is read; 0 means no limit.
	RowsPerSecond int
	// Build plans the job again if the columns of a source follow its rows.
	Build Build

	// For tests:
	withoutChecksums bool
	partRows         int64 // 0 for the constant
}

// Compared is a target of a job with the result.
type Compared struct {
	Sink  string // name of the plugin
	Place string // what it has written to: "table orders"
	// Refusal is the error of Options.CheckRepair, or "".
	Refusal string `json:",omitempty"`
	// Omitted says what the source has, but does not deliver, so that it was not compared.
	Omitted []string `json:",omitempty"`
	*Result
}

// target is a table or a directory that a job writes.
type target struct {
	sink, place  string
	identity     string // the plugin and the options that read it
	input        *record.Schema
	names        []string // in the target, of the columns of input; nil: the same
	source       plugin.Source
	from         []sourceTable
	table        *Table
	adjuster     *task.Adjuster
	planned      plan.SinkTable
	judged       plan.Upsert // the last rows that keepColumns has accepted
	streams      int         // number of streams that it gets
	retrySink    plugin.Sink // nil if it cannot write single rows
	repairSink   plugin.Sink
	unrepairable error       // why repairSink is nil
	parts        *partReader // nil if it can only be read as a whole
	checksums    *checksums  // nil if all rows must be read
	active       bool

	deletingSink func(*record.Schema) (plugin.Sink, error) // see plugin.ReadBackConfig

	keepsLocalTimes bool // the sink writes some instants as local times, see plugin.ZoneKeeper
}

// stream is the rows that a sink gets from a pipeline for a table.
type stream struct {
	sink  *plan.SinkNode
	table string // "" for all
}

// Comparison compares all targets of a job.
type Comparison struct {
	wait      time.Duration
	perRow    time.Duration // see throttle
	partRows  int64
	onlyTable string // Options.Table
	plan      *plan.Plan
	common    plugin.Job
	sources   []plugin.Source // of the pipelines
	targets   []*target
	skipped   []error
	found     report.Set           // by the sources
	streams   []map[stream]*target // of the pipelines

	checkRepair func(context.Context) error // see Options
	refusal     string                      // of checkRepair
}

// Job compares what a job would write now with what its targets have. Nothing is written.
func Job(ctx context.Context, p *plan.Plan, common plugin.Job, o Options) (*Comparison, error) {
	common.SeaTunnelZone = p.SeaTunnelZone // the targets are read as they were written
	c := &Comparison{plan: p, common: common, wait: o.Wait, partRows: cmp.Or(o.partRows, partRows), onlyTable: o.Table}
	if o.RowsPerSecond > 0 {
		c.perRow = time.Second / time.Duration(o.RowsPerSecond)
	}
	if err := c.open(ctx, o); err != nil {
		return nil, err
	}
	for _, t := range c.targets {
		if err := t.checkAllRowsVisible(ctx); err != nil {
			return nil, err
		}
		if err := t.findUndecodable(ctx); err != nil {
			return nil, err
		}
		if !o.withoutChecksums {
			t.checksums = newChecksums(t)
		}
	}
	if err := c.compare(ctx, c.targets); err != nil {
		return nil, err
	}
	if o.CatchUp != nil && slices.ContainsFunc(c.targets, func(t *target) bool { return len(t.table.suspects) > 0 }) {
		if err := o.CatchUp(ctx); err != nil {
			return nil, err
		}
	}
	if err := c.lookAgain(ctx, o.Wait); err != nil {
		return c, err
	}
	c.checkRepair = o.CheckRepair
	c.noteRefusal(ctx)
	return c, nil
}

// Results returns how the targets differ.
func (c *Comparison) Results() []Compared {
	out := make([]Compared, len(c.targets))
	for i, t := range c.targets {
		out[i] = Compared{Sink: t.sink, Place: t.place, Refusal: c.refusal, Omitted: c.omitted(t), Result: t.table.Result()}
	}
	return out
}

// omitted returns Compared.Omitted.
func (c *Comparison) omitted(t *target) (causes []string) {
	for _, d := range c.found.List() {
		isOfTarget := slices.ContainsFunc(t.from, func(from sourceTable) bool { return from.name == d.Table })
		if isOfTarget && (d.Code == report.InputSkipped || d.Code == report.ColumnOmitted) {
			causes = append(causes, strings.TrimPrefix(d.Column+": "+d.Cause, ": "))
		}
	}
	return causes
}

// Skipped returns the error of each target that Options.SkipUnreadable has left out.
func (c *Comparison) Skipped() []error { return c.skipped }

// openPlanned finds the targets of the job and how to read them.
func (c *Comparison) openPlanned(ctx context.Context, o Options) error {
	c.streams = make([]map[stream]*target, len(c.plan.Pipelines))
	var unreadable []string
	for i, pipeline := range c.plan.Pipelines {
		source, err := boundedSource(ctx, pipeline.Source)
		if err != nil {
			return err
		}
		c.sources = append(c.sources, source)
		c.streams[i] = map[stream]*target{}
		origins := originsByTarget(pipeline)
		for sinkAt, sink := range pipeline.Sinks {
			for tableAt, st := range sink.Tables {
				if o.Table != "" && !slices.Equal(origins[plan.Target{Sink: sinkAt, Table: tableAt}], []string{o.Table}) {
					continue
				}
				readable := st.ReadableSink
				if readable == nil {
					unreadable = append(unreadable, sink.Factory.Spec.Name)
					continue
				}
				t, err := c.findOrOpen(ctx, source, sink, st, readable, o)
				if o.SkipUnreadable && retry.IsPermanent(err) {
					c.skipped = append(c.skipped, err)
					continue
				}
				if err != nil {
					return err
				}
				if t.streams == 0 || st.Values.Sentinels { // no stream of a shared target may bring sentinels to its writer
					t.adjuster = task.NewAdjuster(st)
					t.planned = st
				}
				t.table.withholdMasked(pipeline.MaskedColumns(sink, st.Table))
				onlyTable := len(sink.Tables) == 1
				key := stream{sink, st.Table}
				if onlyTable {
					key.table = ""
				}
				c.streams[i][key] = t
				t.streams++
				for _, name := range origins[plan.Target{Sink: sinkAt, Table: tableAt}] {
					t.from = append(t.from, sourceTable{source, name})
				}
				t.parts = newPartReader(pipeline, source, sink, st, t)
			}
		}
	}
	if len(c.targets) == 0 && len(c.skipped) > 0 {
		return c.skipped[0]
	}
	if len(c.targets) == 0 && len(unreadable) > 0 {
		return retry.Permanent(fmt.Errorf("nothing can be compared: the output of %s cannot be read back", unreadable[0]))
	}
	return nil
}

// originsByTarget returns the tables of the source whose rows reach each target.
func originsByTarget(p *plan.Pipeline) map[plan.Target][]string {
	out := map[plan.Target][]string{}
	for _, t := range p.Source.Tables {
		for _, target := range p.Targets(t.Table()) {
			out[target] = append(out[target], t.Table())
		}
	}
	return out
}

// findOrOpen returns the target of a table of a sink. Tables that are written to the same place share one.
func (c *Comparison) findOrOpen(
	ctx context.Context, source plugin.Source, sink *plan.SinkNode, st plan.SinkTable, readable plugin.ReadableSink, o Options,
) (*target, error) {
	written, err := readable.ReadBack(st.Options)
	if err != nil {
		return nil, err
	}
	identity := written.Plugin + " " + string(conf.JSON(written.Block))
	for _, t := range c.targets {
		if t.identity != identity {
			continue
		}
		if !t.input.SameRow(st.Schema) {
			return nil, advice.Errorf("%s: several inputs with different columns are in %s", advice.Vertex(sink.Action), written.Name)
		}
		return t, nil
	}
	zones, err := zonesOf(ctx, st.ResolvedSink, st.Schema, written)
	if err != nil {
		return nil, advice.Errorf("%s: %w", advice.Vertex(sink.Action), err)
	}
	t, err := openTarget(ctx, c.common, source, st, written, zones, o)
	if problem, ok := errors.AsType[conf.Diagnostic](err); ok { // a source reads the target, but the user has set options of the sink
		problem.Plugin = "sink/" + sink.Factory.Spec.Name
		err = problem
	}
	if err != nil {
		return nil, advice.Errorf("%s: %w", advice.Vertex(sink.Action), err)
	}
	t.identity = identity
	t.deletingSink = written.DeletingSink
	t.table.lacking.merges = sink.Factory.Upserts == plugin.MergesDocuments && written.OtherFields == ""
	t.keepsLocalTimes = len(zones.kept) > 0
	t.chooseSinks(st.ResolvedSink, len(o.Keys) > 0)
	c.targets = append(c.targets, t)
	return t, nil
}

// chooseSinks determines whether the target can be repaired.
func (t *target) chooseSinks(sink plugin.ResolvedSink, ownKeys bool) {
	r := sink.RepairableSink
	switch {
	case r == nil:
		t.unrepairable = fmt.Errorf("%s cannot change single rows", t.sink)
	case ownKeys:
		t.unrepairable = errors.New("rows are replaced by the key of the job; omit --key")
	case t.table.shiftedKey != nil:
		t.retrySink = r.RetrySink()
		t.unrepairable = t.table.shiftedKey
	default:
		t.retrySink = r.RetrySink()
		t.repairSink, t.unrepairable = r.RepairSink()
	}
}

// boundedSource returns a source that reads the tables of n as they are now.
func boundedSource(ctx context.Context, n *plan.SourceNode) (plugin.Source, error) {
	if current := n.SnapshotSource; current != nil {
		source, err := current.Snapshot(ctx)
		if err != nil {
			return nil, advice.Errorf("%s: %w", advice.Vertex(n.Action), err)
		}
		return source, nil
	}
	if n.Source.Traits().Unbounded {
		return nil, advice.Errorf("%s is unbounded, so its rows cannot be compared", advice.Vertex(n.Action))
	}
	return n.Source, nil
}

// openTarget opens what a sink has written. It is read verbatim if the rows of from are.
func openTarget(
	ctx context.Context, common plugin.Job, from plugin.Source, st plan.SinkTable,
	w plugin.ReadBackConfig, zones sinkZones, o Options,
) (*target, error) {
	factory, ok := plugin.FindSource(w.Plugin)
	if !ok {
		return nil, fmt.Errorf("there is no source %s", w.Plugin)
	}
	opts, problems := factory.Spec.Parse(w.Block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	input := st.Schema
	logical, system := logicalOf(from, input, st.Derivation)
	common.Parallelism = 1
	common.TargetSystem = system
	common.Inherited = w.Inherited
	if slices.ContainsFunc(input.Columns, isTextNumeral) {
		common.ReadsNumeral = func(record.TablePath, string) bool { return true }
	}
	source, err := factory.New(ctx, common, opts)
	if err != nil {
		return nil, err
	}
	usual, _ := logicalOf(source, source.Tables()[0], nil)
	mixed := numbersOfTexts(logical, usual, w.Columns)
	switch {
	case w.System != "" && parsesSpecialValues(input, source.Tables()[0], w.Columns):
		common.TargetSystem = w.System
		source, err = factory.New(ctx, common, opts)
	case len(mixed) > 0:
		common.ReadsText = func(column string) bool { return numeric(mixed[column]) }
		source, err = factory.New(ctx, common, opts)
	}
	if err != nil {
		return nil, err
	}
	if s := plugin.ResolveSource(source).DocumentSource; s != nil {
		if err := s.ReadAs(ctx, input, w.Key); err != nil {
			return nil, err
		}
	}
	columns := source.Tables()[0]
	if len(columns.Columns) == 0 { // there are no files yet
		columns, w.Columns = input, nil
	}
	keys := o.Keys
	if len(keys) == 0 {
		keys = knownKey(input, columns, w)
	}
	table, err := New(input, columns, w.Columns, keys, w.Updates, o.Limit)
	if err != nil {
		return nil, err
	}
	theirs, _ := logicalOf(source, columns, nil)
	if common.TargetSystem != "" {
		table.source.readVerbatim(from, input)
		table.target.readVerbatim(source, columns)
	}
	table.compareByMeaning(logical, theirs)
	table.compareAsNumbersOrTexts(mixed, columns)
	if st.ConvertingSink != nil {
		conversion, err := st.ConvertingSink.Conversion(ctx)
		if err != nil {
			return nil, err
		}
		if conversion != nil {
			table.compareConverted(conversion, logical, theirs)
		}
	}
	table.compareInZones(zones, input, logical, theirs)
	if w.OtherFields != "" {
		table.expectNoOtherFields(columns.Index(w.OtherFields))
	}
	table.partial = o.Partial || o.KeepsExtra
	table.keepsExtra = o.KeepsExtra
	if o.Wait > 0 || o.Repair {
		table.maxKeys = max(table.maxKeys, heldKeys)
	}
	return &target{sink: w.Plugin, place: w.Name, input: input, names: w.Columns, source: source, table: table, active: true}, nil
}

// knownKey returns the columns of the input that identify a row, as the sink, the target or the input declares them.
func knownKey(input, stored *record.Schema, w plugin.ReadBackConfig) []string {
	if len(w.Key) > 0 {
		return w.Key
	}
	if stored.PrimaryKey != nil {
		if keys := inputNames(input, w.Columns, stored.PrimaryKey.Columns); len(keys) > 0 {
			return keys
		}
	}
	notStored := func(name string) bool { return stored.Index(name) < 0 }
	if key := input.PrimaryKey; key != nil && !slices.ContainsFunc(key.Columns, notStored) {
		return key.Columns
	}
	return nil
}

// inputNames returns the names in the input of columns of the target, or nothing if it does not have all of them.
func inputNames(input *record.Schema, names, columns []string) []string {
	if names == nil {
		names = input.Names()
	}
	var out []string
	for _, c := range columns {
		i := slices.Index(names, c)
		if i < 0 {
			return nil
		}
		out = append(out, input.Columns[i].Name)
	}
	return out
}
