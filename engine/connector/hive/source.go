package hive

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/lazytext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

type source struct {
	scans  []*scan
	byName map[string]*scan
	warned plugin.WarnOnce
}

var (
	_ plugin.DataReader = (*source)(nil)
	_ plugin.TableNamer = (*source)(nil)
)

// scan is what a job reads of a table.
type scan struct {
	*table
	specs  []partitionSpec
	schema *record.Schema
	stored []record.Type // of the columns of schema, in the table
	// rejectsInvalid is set while the cluster has a node of 0.2.0, which rejects a row with a text that Hive reads as null.
	rejectsInvalid bool
}

var tableList = tables.Syntax{
	Key:        "tables_configs",
	EmptyLabel: "at least one block",
	Duplicate:  tables.DuplicateAt(tableKey, ""),
}

// entry is an element of tables_configs. It inherits the options for reading from the block.
type entry struct{ tables.Entry }

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	s := &source{byName: map[string]*scan{}}
	known := clusters{}
	for _, listed := range list.Entries {
		c, err := known.get(job, connectionOf(listed))
		if err != nil {
			return nil, err
		}
		var matched []*table
		e := entry{listed}
		if err := retry.Planning(job.Started, job.Log).Do(ctx, func() (err error) {
			matched, err = e.tables(ctx, job, c)
			return err
		}); err != nil {
			return nil, err
		}
		for _, t := range matched {
			if err := list.Claim(e.Own, t.path.String()); err != nil {
				return nil, err
			}
			scan, err := e.newScan(t)
			if err != nil {
				return nil, err
			}
			scan.rejectsInvalid = !job.Has(release.HiveNulls)
			s.scans = append(s.scans, scan)
			s.byName[t.path.String()] = scan
		}
	}
	return s, nil
}

func (e entry) tables(ctx context.Context, job plugin.Job, c *cluster) (tables []*table, _ error) {
	if !e.From("use_regex").Bool("use_regex") {
		path, err := c.tablePath(e.Own)
		if err != nil {
			return nil, err
		}
		t, err := c.describe(ctx, path)
		return []*table{t}, err
	}
	database, name, err := parsePatterns(e.Own.String(tableKey))
	if err != nil {
		return nil, e.Own.Problem(tableKey, "a regular expression", "%v", err)
	}
	paths, err := c.tables(ctx, database.MatchString)
	for _, path := range paths {
		if !name.MatchString(path.Table) {
			continue
		}
		switch t, err := c.describe(ctx, path); {
		case errors.Is(err, errView):
			e.Own.Warn(e.Own.Problem(tableKey, "", "the view %s is not read", path))
			job.Differences.Add(report.Difference{Code: report.InputSkipped, Table: path.String(), Cause: "a view is not read",
				Remedy: "read it through HiveServer2 with the Jdbc source, and leave it out of the pattern"})
		case err != nil:
			return nil, err
		default:
			tables = append(tables, t)
		}
	}
	if err == nil && len(tables) == 0 {
		err = e.Own.Problem(tableKey, "", "no Hive table matches the pattern")
	}
	return tables, err
}

func parsePatterns(text string) (database, table *regexp.Regexp, _ error) {
	const wildcard = `[^\n]`
	first, second, _ := strings.Cut(strings.ReplaceAll(text, `\.`, wildcard), ".")
	database, invalid := regexp.Compile("(?i)^(?:" + first + ")$")
	table, err := regexp.Compile("(?i)^(?:" + second + ")$")
	return database, table, cmp.Or(invalid, err)
}

func (e entry) newScan(t *table) (*scan, error) {
	s := &scan{table: t, schema: &record.Schema{Path: t.path, Comment: t.Parameters["comment"]}}
	if opts := e.From("null_format"); opts.Given("null_format") {
		t.Parameters[lazytext.NullKey] = opts.String("null_format")
	}
	for _, text := range e.From("read_partitions").List("read_partitions") {
		spec, err := parseSpec(text)
		if err = cmp.Or(err, spec.check(t)); err != nil {
			return nil, e.From("read_partitions").Problem("read_partitions", "", "%v", err)
		}
		s.specs = append(s.specs, spec)
	}
	all := t.columns()
	names := namesOf(all)
	for _, name := range e.columnNames(t) {
		i := indexOf(names, name)
		if i < 0 {
			return nil, e.From("read_columns").Problem("read_columns", "", "the table has no column %q", name)
		} else if s.schema.Index(names[i]) >= 0 {
			return nil, e.From("read_columns").Problem("read_columns", "name it once", "column %q appears twice", name)
		}
		c, err := ddl.ParseColumn(all[i])
		if err != nil {
			return nil, t.problem(advice.Errorf("%w; leave it out %s", err,
				fit.WithReadColumns))
		}
		s.schema.Columns = append(s.schema.Columns, record.Column{Name: c.Name, Type: c.Type, Comment: all[i].Comment})
		s.stored = append(s.stored, c.Type)
		if i >= len(t.Storage.Columns) {
			s.schema.PartitionKeys = append(s.schema.PartitionKeys, c.Name)
		}
	}
	err := s.overrideTypes(e.From("schema"))
	s.schema.Freeze()
	return s, err
}

func (e entry) columnNames(t *table) []string {
	names := slices.Clone(e.From("read_columns").List("read_columns"))
	if len(names) == 0 {
		names = namesOf(t.Storage.Columns)
	}
	if e.From("parse_partition_from_path").Bool("parse_partition_from_path") {
		names = append(names, slices.DeleteFunc(namesOf(t.PartitionKeys), func(key string) bool { return indexOf(names, key) >= 0 })...)
	}
	return names
}

func (s *scan) overrideTypes(opts *option.Values) error {
	if !opts.Given("schema") {
		return nil
	}
	declared, err := schemaconf.ParseSchema(opts.Tree("schema"))
	if err != nil {
		return err
	}
	for _, c := range declared.Columns {
		i := indexOf(s.schema.Names(), c.Name)
		if i < 0 {
			return opts.Problem("schema", "", "the table has no column %q", c.Name)
		}
		s.schema.Columns[i].Type = c.Type
		s.stored[i] = adapted(fit.Of("", s.stored[i]), fit.Of("", c.Type)).Type
	}
	return nil
}

func (s *source) Tables() (schemas []*record.Schema) {
	for _, t := range s.scans {
		schemas = append(schemas, t.schema)
	}
	return schemas
}

func (s *source) Traits() plugin.SourceTraits {
	var locations []hadoop.Location
	for _, t := range s.scans {
		locations = append(locations, t.location)
	}
	return plugin.SourceTraits{Replayable: true, Stored: true, NodeBound: affinity(locations...)}
}

func (*source) NameOf(table string) (system, name string) { return "", table }

// Reads names each partition, so that a job may overwrite one partition with the rows of another.
func (s *source) Reads(ctx context.Context) (read []plugin.Dataset) {
	for _, t := range s.scans {
		read = append(read, t.cluster.dataset(ctx, t.String(), t.location))
		names, _ := t.partitionNames(ctx, t.specs...) // the enumerator reports errors
		_ = t.eachPartition(ctx, names, func(p partition) error {
			read = append(read, t.cluster.dataset(ctx, t.String(), p.location))
			return nil
		})
	}
	return read
}
