package hive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"net/url"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/lazytext"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// table is a table whose rows are exactly those in the files of its partitions.
type table struct {
	*metastore.Table
	cluster  *cluster
	path     record.TablePath
	location hadoop.Location
	encoding encoding
}

// encoding says how the files of a table or partition store rows.
type encoding struct {
	Format     string           `json:"format"`
	Text       lazytext.Dialect `json:"text,omitzero"`
	Positional bool             `json:"positional,omitempty"` // the column names in the files do not count
}

// written returns the part of an encoding that determines what the sink writes.
func (e encoding) written() encoding {
	e.Text.Literals = lazytext.Literals{}
	return e
}

var errView = errors.New("it is a view, which only a query engine can evaluate; use its tables")

func (c *cluster) newTable(stored *metastore.Table) (_ *table, err error) {
	t := &table{Table: stored, cluster: c, path: record.TablePath{Database: stored.Database, Table: stored.Name}, location: hadoop.ParseLocation(stored.Storage.Location)}
	switch p := stored.Parameters; {
	case strings.HasSuffix(stored.Type, "_VIEW"):
		err = errView
	case strings.EqualFold(p["transactional"], "true"):
		err = errors.New("it is transactional (ACID), which is not supported; go through an external table")
	case strings.EqualFold(p["table_type"], "iceberg"):
		err = errors.New("it is an Iceberg table; use the Iceberg connector")
	case p["storage_handler"] != "" || !slices.Contains([]string{"", "hive", ddl.Parquet, ddl.ORC}, strings.ToLower(p["spark.sql.sources.provider"])):
		err = fmt.Errorf("it is managed by %s, which is not supported", cmp.Or(p["storage_handler"], p["spark.sql.sources.provider"]))
	case len(stored.Storage.Columns) == 0:
		err = errors.New("it has no columns in the metastore")
	default:
		t.encoding, err = t.encodingOf(stored.Storage)
	}
	if err != nil {
		return nil, t.problem(err)
	}
	return t, nil
}

// checkUnbucketed fails if a hash says which file has a row. Queries would miss the rows that the sink puts into other files.
func (t *table) checkUnbucketed() error {
	if len(t.Storage.BucketColumns) == 0 && t.Parameters["spark.sql.sources.schema.numBuckets"] == "" {
		return nil
	}
	return t.problem(errors.New("it is bucketed, which the sink cannot write; write to a table without CLUSTERED BY, and insert from that in Hive"))
}

func (t *table) String() string { return "table " + t.path.String() }

// problem names the table in a permanent error.
func (t *table) problem(err error) error {
	return retry.Permanent(advice.Errorf("%s: %w", advice.Plain(t), err))
}

func (t *table) encodingOf(s metastore.Storage) (e encoding, err error) {
	properties := maps.Clone(s.SerDeParameters)
	maps.Copy(properties, t.Parameters)
	e.Format, err = ddl.FormatOf(s)
	switch e.Format {
	case ddl.Text:
		e.Text, err = lazytext.ParseDialect(properties)
		e.Text.Literals.Booleans = e.Text.Literals.Booleans || strings.EqualFold(t.cluster.settings.Site[lazytext.BooleansKey], "true")
	case ddl.Parquet:
		e.Positional = strings.EqualFold(properties["parquet.column.index.access"], "true")
	case ddl.ORC:
		e.Positional = strings.EqualFold(properties["orc.force.positional.evolution"], "true")
	}
	return e, err
}

// columns returns those of the files, and then the partition keys.
func (t *table) columns() []metastore.Column {
	return slices.Concat(t.Storage.Columns, t.PartitionKeys)
}

func namesOf(columns []metastore.Column) (names []string) {
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names
}

// indexOf prefers an exact match, and otherwise ignores case.
func indexOf(names []string, name string) int {
	if i := slices.Index(names, name); i >= 0 {
		return i
	}
	return slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// partitionSpec has values for some partition keys.
type partitionSpec struct{ keys, values []string }

// parseSpec reads "key=value/key=value". Values may be percent-encoded.
func parseSpec(text string) (spec partitionSpec, _ error) {
	for level := range strings.SplitSeq(strings.Trim(text, "/"), "/") {
		key, value, _ := strings.Cut(level, "=")
		key = strings.ToLower(unescape(strings.TrimSpace(key)))
		if key == "" || value == "" || slices.Contains(spec.keys, key) {
			return spec, fmt.Errorf("%q is not a partition of the form key=value/key=value", text)
		}
		spec.keys = append(spec.keys, key)
		spec.values = append(spec.values, unescape(value))
	}
	return spec, nil
}

func unescape(text string) string {
	if plain, err := url.PathUnescape(text); err == nil {
		return plain
	}
	return text
}

func (s partitionSpec) level(i int) string {
	return metastore.Escape(s.keys[i]) + "=" + metastore.Escape(s.values[i])
}

func (s partitionSpec) String() string {
	levels := make([]string, len(s.keys))
	for i := range levels {
		levels[i] = s.level(i)
	}
	return strings.Join(levels, "/")
}

func (s partitionSpec) check(t *table) error {
	for _, key := range s.keys {
		if keys := namesOf(t.PartitionKeys); indexOf(keys, key) < 0 {
			return fmt.Errorf("%s is not among the partition keys (%s) of %s", key, strings.Join(keys, ", "), t)
		}
	}
	return nil
}

// matches reports whether a partition has the values. The only partition of an unpartitioned table matches the empty spec.
func (s partitionSpec) matches(name string) bool {
	for i := range s.keys {
		if !strings.Contains("/"+name+"/", "/"+s.level(i)+"/") {
			return false
		}
	}
	return true
}

// partition is a directory with files of a table. An unpartitioned table has one, whose name is "".
type partition struct {
	metastore.Partition
	name     string
	location hadoop.Location
}

// partitionNames returns the sorted names of the partitions that match any of the specs, or all if there are none.
func (t *table) partitionNames(ctx context.Context, specs ...partitionSpec) ([]string, error) {
	if len(t.PartitionKeys) == 0 {
		return []string{""}, nil
	}
	names, err := t.cluster.PartitionNames(ctx, t.Table)
	selects := t.selector(specs...)
	return slices.DeleteFunc(names, func(name string) bool { return len(specs) > 0 && !selects(name) }), err
}

// eachPartition visits those of the named partitions that exist, up to the first error.
func (t *table) eachPartition(ctx context.Context, names []string, visit func(partition) error) error {
	if len(t.PartitionKeys) == 0 {
		return visit(partition{Partition: metastore.Partition{Storage: t.Storage}, location: t.location})
	}
	for some := range slices.Chunk(names, metastore.PartitionsPerCall) {
		found, err := t.cluster.Partitions(ctx, t.Table, some)
		for i := 0; err == nil && i < len(found); i++ {
			err = visit(partition{found[i], t.PartitionName(found[i].Values), hadoop.ParseLocation(found[i].Storage.Location)})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// files lists a partition. As in Hive, one without a directory is empty.
func (t *table) files(ctx context.Context, task plugin.Task, p partition) (iter.Seq[file.Info], error) {
	sys, err := t.cluster.system(ctx, p.location)
	if err != nil {
		return nil, err
	}
	skipped := func(d report.Difference) { task.ReportFor(t.path.String(), d) }
	files, err := file.DataFiles(ctx, skipped, sys, p.location.Path)
	if errors.Is(err, fs.ErrNotExist) {
		if exists, unknown := t.cluster.exists(ctx, p.location); !exists && unknown == nil {
			task.Log.Warn("a table or partition has no directory, and so no rows", "table", t.path.String(), "location", p.location.String())
			return files, nil
		}
	}
	return files, err
}

// checkLocal fails if the table is on the disk of another machine. The metastore has created its directory there.
func (t *table) checkLocal(ctx context.Context) error {
	if !t.location.IsLocal() {
		return nil
	}
	exists, err := t.cluster.exists(ctx, t.location)
	if !exists && err == nil {
		err = t.problem(fmt.Errorf("its directory %s does not exist on this node; mount it, or move the table to shared storage", t.location.Path))
	}
	return err
}
