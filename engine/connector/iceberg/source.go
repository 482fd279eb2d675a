package iceberg

import (
	"context"
	"errors"
	"slices"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
)

type source struct {
	*connection
	tables    []*sourceTable
	streaming bool
	readers   int
	interval  time.Duration
}

var (
	_ plugin.DataReader = (*source)(nil)
	_ plugin.TableNamer = (*source)(nil)
)

// sourceTable says what to read of a table.
type sourceTable struct {
	snapshotRange
	name     catalog.Name
	uuid     string
	dataset  plugin.Dataset
	schemaID int

	fields    []ice.NestedField // those of schema, then others that the condition needs
	stored    *record.Schema    // of fields, as files have them
	columns   []fit.Column      // convert stored to read
	read      *record.Schema
	schema    *record.Schema
	condition *expr.Condition // over read; nil for all rows
	pruner    pruner
}

var tableList = tables.Syntax{Key: "table_list", Duplicate: tables.DuplicateAt("table", "")}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := newConnection(job, opts, false)
	if err != nil {
		return nil, err
	}
	s := &source{connection: c, streaming: job.Streaming, readers: job.Parallelism, interval: time.Duration(opts.Int("increment.scan-interval")) * time.Millisecond}
	_ = opts.Bool("case_sensitive")
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	for _, entry := range list.Entries {
		block := entry.Own
		t := &sourceTable{name: nameOf(entry)}
		if err := t.name.Check(); err != nil {
			return nil, block.Problem("table", "", "%v", err)
		}
		if err := list.Claim(block, t.name.String()); err != nil {
			return nil, err
		}
		if t.snapshotRange, err = parseRange(block, job.Streaming); err != nil {
			return nil, err
		}
		stored, err := s.load(ctx, retry.Planning(job.Started, job.Log), t)
		if errors.Is(err, catalog.ErrNotFound) {
			return nil, block.Problem("table", "", "table %s does not exist", t.name)
		} else if err != nil {
			return nil, err
		}
		schema, err := t.schemaOf(stored.Metadata)
		if err != nil {
			return nil, block.Problem("table", "", "%v", err)
		}
		t.uuid = stored.UUID
		t.dataset = dataset(stored)
		t.schemaID = schema.ID
		if err := t.project(job, opts, block, schema); err != nil {
			return nil, err
		}
		s.tables = append(s.tables, t)
	}
	return s, nil
}

func (s *source) load(ctx context.Context, policy retry.Policy, t *sourceTable) (stored *catalog.Table, err error) {
	err = policy.Do(ctx, func() error {
		if stored, err = s.catalog.Load(ctx, t.name); err == nil && t.uuid != "" && stored.UUID != t.uuid {
			return retry.Permanent(advice.Errorf("the table was dropped and created again while the job ran; start a new job"))
		}
		return err
	})
	return stored, t.fail(err)
}

func (t *sourceTable) fail(err error) error {
	if err == nil {
		return nil
	}
	return advice.Errorf("read %s: %w", advice.Plain(t.name), err)
}

func (s *source) find(name string) *sourceTable {
	if i := slices.IndexFunc(s.tables, func(t *sourceTable) bool { return t.name.String() == name }); i >= 0 {
		return s.tables[i]
	}
	return nil
}

func (s *source) Tables() (out []*record.Schema) {
	for _, t := range s.tables {
		out = append(out, t.schema)
	}
	return out
}

func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: s.streaming, Replayable: true, Stored: true, Varies: true, NodeBound: s.affinity}
}

func (s *source) NameOf(table string) (system, name string) { return s.address, table }

func (s *source) Reads(context.Context) (out []plugin.Dataset) {
	for _, t := range s.tables {
		out = append(out, t.dataset)
	}
	return out
}
