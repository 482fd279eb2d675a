package hosted

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// source is a hosted source. Its enumerator and its readers talk to each other, so they share one JVM and appear as one split.
type source struct {
	*block
	description
	options   *conf.Node
	plannedIn *child // has created the source already
}

// description is what a connector says about its source.
type description struct {
	unbounded    bool
	positionless bool // its state says nothing of what it has read
	tables       []*record.Schema
	differences  []report.Difference
}

func (c connector) newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	b, err := c.newBlock(job, opts)
	if err != nil {
		return nil, err
	}
	planning, err := b.open(ctx, plugin.Task{Log: job.Log})
	if err != nil {
		return nil, err
	}
	defer planning.suspend()
	s := &source{block: b, options: b.connectorOptions(opts), plannedIn: planning.child}
	s.askForSchemaChanges()
	if s.description, err = s.create(ctx, planning); err != nil {
		return nil, err
	}
	for _, d := range slices.Concat(s.differences, s.risks()) {
		job.Report(d)
	}
	return s, nil
}

func (s *source) isCDC() bool { return strings.HasSuffix(s.name, "-CDC") }

const schemaChangesKey = "schema-changes.enabled"

// announcesSchemaChanges reports whether the connector has an option for events that announce them.
func (s *source) announcesSchemaChanges() bool {
	return s.name == "MySQL-CDC" || s.name == "Oracle-CDC"
}

// risks returns what a CDC source may lose with its options.
func (s *source) risks() (found []report.Difference) {
	if !s.isCDC() {
		return nil
	}
	if !strings.EqualFold(textOf(s.options, "exactly_once"), "true") {
		found = append(found, report.Difference{Code: report.ChangesMissed, Origin: report.Predicted,
			Cause:  "SeaTunnel's CDC sources may lose the rest of a statement's changes at a restore",
			Remedy: "set exactly_once = true in the source"})
	}
	isMuted := !s.announcesSchemaChanges() || strings.EqualFold(textOf(s.options, schemaChangesKey), "false")
	if hasChosenColumns := s.options.Lookup("schema") != nil; !hasChosenColumns && isMuted {
		found = append(found, report.Difference{Code: report.SchemaDiffers, Strict: report.PassesStrict,
			Cause:  "the hosted source does not announce schema changes, so it leaves out the columns that are added while it runs",
			Remedy: "after adding a column, start the job anew into an empty target"})
	}
	return found
}

// askForSchemaChanges turns on the events at which the job stops, unless the job file decides. Without them, a source drops the values
// of a new column silently. The option has another name from SeaTunnel 2.3.9 on, and other sources lack it.
func (s *source) askForSchemaChanges() {
	const oldKey = "include.schema.changes"
	if !s.announcesSchemaChanges() || s.options.Lookup(schemaChangesKey) != nil || bytes.Contains(conf.JSON(s.options), []byte(oldKey)) {
		return
	}
	s.options.Put(schemaChangesKey, true)
	if s.options.Get("debezium") == nil {
		s.options.Put("debezium", conf.ObjectOf())
	}
	properties := s.options.Get("debezium")
	properties.Value = option.Inline(properties.Value, conf.Object)
	properties.Value.Put(oldKey, "true")
}

// create creates the source in the JVM of a session.
func (s *source) create(ctx context.Context, in *session) (d description, _ error) {
	unnamed := cmp.Or(textOf(s.options, "plugin_output"), textOf(s.options, "result_table_name"), plugin.UnnamedTable)
	values, err := in.call(ctx, appendAll(s.creation(opSource, s.options), unnamed))
	if err != nil {
		return d, err
	}
	d.unbounded = values.Number() != 0
	d.positionless = values.Number() != 0
	r := tableReader{values: values}
	for len(r.values) > 0 {
		table, asText := r.table()
		d.tables = append(d.tables, table)
		for _, column := range asText {
			d.differences = append(d.differences, report.Difference{Code: report.TypePoorer, Origin: report.Predicted,
				Table: table.Table(), Column: column,
				Cause: "no DECIMAL holds the numbers of the column, so they arrive as text", Remedy: "cast the column in a Sql transform"})
		}
	}
	if d.tables == nil {
		return d, retry.Permanent(advice.Errorf("the connector %s has found no table; check the names in its block", s.name))
	}
	return d, r.err
}

// tablesIn returns the planned tables in the order of a session's JVM.
func (s *source) tablesIn(ctx context.Context, in *session) ([]*record.Schema, error) {
	if in.child == s.plannedIn {
		return s.tables, nil
	}
	now, err := s.create(ctx, in)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(shapeOf(now.tables...), shapeOf(s.tables...)) {
		return nil, schemaChanged("its tables or columns are not those with which the job has started")
	}
	planned := map[string]*record.Schema{}
	for _, t := range s.tables {
		planned[t.Table()] = t
	}
	for i, t := range now.tables {
		now.tables[i] = planned[t.Table()]
	}
	return now.tables, nil
}

// Tables implements plugin.Source.
func (s *source) Tables() []*record.Schema { return s.tables }

// Traits implements plugin.Source.
func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: s.unbounded, Stored: true, Unordered: s.isCDC()}
}

// Enumerator implements plugin.Source.
func (*source) Enumerator(context.Context, plugin.Task, *plugin.State) (plugin.Enumerator, error) {
	return enumerator{}, nil
}

// Reader implements plugin.Source. Only the reader that gets the split starts a JVM.
func (s *source) Reader(_ context.Context, task plugin.Task) (plugin.Reader, error) {
	return &reader{source: s, task: task}, nil
}

const splitID = "hosted"

type enumerator struct{}

// Discover implements plugin.Enumerator.
func (enumerator) Discover(context.Context) (plugin.Discovery, error) {
	return plugin.Discovery{Splits: []plugin.Split{{ID: splitID, Owner: 1}}, Done: true}, nil
}

// Snapshot implements plugin.Enumerator.
func (enumerator) Snapshot() (plugin.State, error) { return plugin.State{Version: stateVersion}, nil }

// Close implements plugin.Enumerator.
func (enumerator) Close() error { return nil }
