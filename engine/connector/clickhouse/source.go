package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/scan"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// splitsPerReader balances partitions of different sizes.
const splitsPerReader = 4

type source struct {
	scan.Source
	client  *client
	tables  []*sourceTable
	readers int
	// anyBytes indicates that the rows are for ClickHouse, see acceptBytes.
	anyBytes bool
}

var (
	_ plugin.DataReader       = (*source)(nil)
	_ plugin.ServerIdentifier = (*source)(nil)
	_ plugin.TableNamer       = (*source)(nil)
)

type sourceTable struct {
	schema  *record.Schema
	columns []fit.Column // convert the result to schema
	query   string       // ends in a condition
	stored  *storage     // nil for the option sql
	untyped []fit.Column // stored columns of unsupported types that the job has not declared
	// numerals are the nested columns with numbers that are read as text, if the sink reports what becomes of them.
	numerals []fit.Column
	whole    []string // the columns whose values a column of the same type takes back
	// settings follow the query, or are "".
	settings string
}

var tableList = tables.Syntax{Key: "table_list", Duplicate: tables.DuplicateAt("table_path", "")}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := newClient(job, opts)
	if err != nil {
		return nil, err
	}
	if opts.Given("database") {
		c.database = opts.String("database")
	}
	instants := opts.String(instantsKey)
	if instants == "auto" && job.NativeTypes {
		instants = "exact"
	}
	s := &source{client: c, readers: job.Parallelism, anyBytes: job.TargetSystem == pluginName}
	s.Rereads = true
	s.Splits = s.splits
	s.Read = s.read
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	for _, entry := range list.Entries {
		var t *sourceTable
		err := retry.Planning(job.Started, job.Log).Do(ctx, func() (err error) {
			if t, err = c.plan(ctx, job, entry.Own, instants); err != nil {
				return err
			}
			return c.keepJSONNumbers(ctx, job, t)
		})
		if err != nil {
			return nil, err
		}
		if err := list.Claim(entry.Own, t.schema.Table()); err != nil {
			return nil, err
		}
		t.reportDifferences(job, len(c.hosts))
		s.tables = append(s.tables, t)
		s.Readings = append(s.Readings, scan.Typed(t.schema))
	}
	return s, c.checkNoTruncation(ctx)
}

// checkNoTruncation fails if the user's settings make the server end a result early without an error.
func (c *client) checkNoTruncation(ctx context.Context) error {
	found, err := c.Query(ctx, "SELECT name FROM system.settings WHERE name LIKE '%overflow_mode%' AND value IN ('break', 'any')")
	if len(found) > 0 {
		return retry.Permanent(fmt.Errorf("the setting %s lets ClickHouse return a partial result; make it throw in %s or in the user's profile", found[0][0], configKey))
	}
	return err
}

// keepJSONNumbers prevents the server from printing the integers in JSON values as strings, as it does by default before
// version 25.8, or else reports that.
func (c *client) keepJSONNumbers(ctx context.Context, job plugin.Job, t *sourceTable) error {
	const setting = "output_format_json_quote_64bit_integers"
	i := slices.IndexFunc(t.schema.Columns, func(c record.Column) bool { return c.Content == record.JSON })
	if i < 0 {
		return nil
	}
	quoting, err := c.Query(ctx, "SELECT readonly FROM system.settings WHERE value = '1' AND name = "+literal(setting))
	if len(quoting) == 0 {
		return err
	}
	if changeable := quoting[0][0] == "0"; changeable && job.NativeTypes {
		t.settings = " SETTINGS " + setting + " = 0"
		return nil
	}
	job.Report(report.Difference{Code: report.ValuesChanged, Origin: report.Predicted, Table: t.schema.Table(), Column: t.schema.Columns[i].Name,
		Cause: "the server prints the integers in JSON values as strings"}.
		Advise("%s or, for a read-only user, in the user's profile", fit.SetIn(configKey, setting, "0")))
	return nil
}

func (s *source) find(table string) *sourceTable {
	if i := slices.IndexFunc(s.tables, func(t *sourceTable) bool { return t.schema.Table() == table }); i >= 0 {
		return s.tables[i]
	}
	return nil
}

func (s *source) NameOf(table string) (system, name string) { return s.client.Address(), table }

func (s *source) ServerID(ctx context.Context) string { return s.client.ServerID(ctx) }

func (s *source) Reads(ctx context.Context) (out []plugin.Dataset) {
	for _, t := range s.tables {
		found, _ := s.client.Query(ctx, "EXPLAIN ESTIMATE "+t.query) // it sees through views, but only to MergeTree tables
		for _, path := range sqltext.Tables(strings.ReplaceAll(t.query, `"`, "`"), sqltext.MySQL) {
			found = append(found, []string{cmp.Or(path.Schema, s.client.database, "default"), path.Table})
		}
		for _, row := range found {
			out = append(out, warehouse.Dataset(s.client.Address(), record.TablePath{Database: row[0], Table: row[1]}))
		}
	}
	return out
}

func (c *client) plan(ctx context.Context, job plugin.Job, opts *option.Values, instants string) (*sourceTable, error) {
	path, err := record.ParseTablePath(cmp.Or(opts.String("table_path"), "default"), false)
	path.Database = cmp.Or(path.Database, c.database, "default")
	if err != nil || path.Schema != "" || opts.String("table_path")+opts.String("sql") == "" {
		return nil, opts.Problem("table_path", "", "expected database.table")
	}
	t := &sourceTable{schema: &record.Schema{Catalog: pluginName, Path: path}}
	from, columns, err := c.relation(ctx, opts, t)
	if err != nil {
		return nil, err
	}
	declared, err := scan.Declared(opts)
	if err != nil {
		return nil, err
	}
	var expressions []string
	for _, stored := range columns {
		column := readable(stored, instants == "exact" || (instants == "scalar" && stored.Children == nil))
		meaning := record.Meaning{Content: contentOf(stored)}
		if job.NativeTypes {
			meaning.Numeral = numeralOf(stored)
		}
		if column.Type.Kind == record.TimestampTZ {
			meaning.LocalZone = stored.Zone
		}
		expression := cast(c.Quote(stored.Name), stored.Type)
		if job.TargetSystem == pluginName && hasFixedString(stored) {
			expression = cast(withAllBytes(c.Quote(stored.Name), stored, 0), stored.Type)
		}
		usual := column.Type
		if declared != nil && declared.Index(stored.Name) >= 0 {
			column = retyped(stored, declared.Columns[declared.Index(stored.Name)].Type)
			meaning.LocalZone = nil
			if !column.Type.Equal(stored.Type) {
				meaning = record.Meaning{}
			}
			if column.Type.Kind == record.Bytes && stored.Binary { // a cast drops the trailing NULs of a FixedString
				expression = "substring(" + c.Quote(stored.Name) + ", 1)"
			}
			if isEnumNumber(stored, column.Type) {
				expression = cast(c.Quote(stored.Name), record.Of(record.BigInt))
			}
		} else if job.NativeTypes && nestsNumerals(stored) && job.TargetSystem == pluginName {
			t.numerals = append(t.numerals, stored)
		} else if stored.Type.Kind == record.Null || (job.NativeTypes && nestsNumerals(stored)) {
			t.untyped = append(t.untyped, stored)
		}
		if job.TargetSystem == pluginName {
			acceptBytes(&column, stored)
		}
		hasOwnValues := column.Type.Equal(usual) || (column.Type.Kind == record.Bytes && stored.Binary)
		if hasOwnValues && stored.Type.Kind != record.Null {
			t.whole = append(t.whole, stored.Name)
		}
		meaning.Zone = localZone(column)
		t.columns = append(t.columns, column)
		expressions = append(expressions, expression)
		t.schema.Columns = append(t.schema.Columns, record.Column{
			Name:    column.Name,
			Type:    column.Type,
			NotNull: stored.NotNull && stored.Type.Kind != record.Null,
			Meaning: meaning,
		})
	}
	if declared != nil {
		if i := slices.IndexFunc(declared.Columns, func(c record.Column) bool { return t.schema.Index(c.Name) < 0 }); i >= 0 {
			return nil, opts.Problem("schema", "", "the table has no column %q", declared.Columns[i].Name)
		}
	}
	t.schema = t.schema.WithColumns(t.schema.Columns) // drops a key of expressions
	t.query = "SELECT " + strings.Join(expressions, ", ") + " FROM " + from + " WHERE (" + cmp.Or(opts.String("filter_query"), "1") + "\n)"
	return t, c.choosePartitions(ctx, opts, t)
}

// relation returns what to select from, and its columns.
func (c *client) relation(ctx context.Context, opts *option.Values, t *sourceTable) (from string, columns []fit.Column, _ error) {
	if sql := strings.TrimRight(opts.String("sql"), "; \t\r\n"); sql != "" {
		zone, err := c.Query(ctx, "SELECT timezone()")
		if err != nil {
			return "", nil, err
		}
		from = "(" + sql + "\n)"
		rows, err := c.Query(ctx, "DESCRIBE "+from)
		for _, row := range rows {
			columns = append(columns, parseColumn(row[0], row[1], cmp.Or(c.zone, zone[0][0])))
		}
		return from, columns, err
	}
	table, err := c.describe(ctx, t.schema.Path, "default_kind != 'EPHEMERAL'")
	if table == nil {
		return "", nil, cmp.Or(err, error(opts.Problem("table_path", "", "table %s does not exist", t.schema.Path)))
	}
	from, t.stored = c.table(table.Path), storageOf(table)
	if t.stored.replaces() || strings.Contains(t.stored.engine, "Collapsing") {
		from += " FINAL"
	}
	if t.stored.replaces() && table.Key != nil && shardsBy(t.stored.shardingKey, table.Key) {
		t.schema.PrimaryKey = &record.PrimaryKey{Columns: table.Key}
	}
	return from, table.Columns, nil
}

// readable returns the column as which the source delivers a stored one: unsupported types as text, and DateTime as
// its local time unless exact.
func readable(stored fit.Column, exact bool) fit.Column {
	c := fit.Column{Type: stored.Type, Zone: stored.Zone}
	switch {
	case stored.Children != nil:
		for _, child := range stored.Children {
			c.Children = append(c.Children, readable(child, exact))
		}
		c = fit.Nested(stored.Type.Kind, c.Children...)
	case c.Type.Kind == record.TimestampTZ && !exact:
		c.Type.Kind = record.Timestamp
	case c.Type.Kind == record.Null || c.Type.Kind == record.String:
		c.Type = record.Of(record.String)
		c.Accepts = func(a arrow.Array, row int) bool { return utf8.ValidString(a.(*array.String).Value(row)) }
	}
	c.Name = stored.Name
	c.Declared = c.Type.String() + "; declare binary strings as bytes in schema"
	if strings.Contains(stored.Declared, "AggregateFunction(") && stored.Type.Kind == record.Null {
		c.Declared = c.Type.String() + "; convert the states of an AggregateFunction in sql, as finalizeAggregation does"
	}
	return c
}

// contentOf returns what the texts of a stored column, or of its elements, are.
func contentOf(stored fit.Column) record.Content {
	if stored.Type.Kind == record.Array {
		return contentOf(stored.Children[0])
	}
	name, _, _ := warehouse.SplitCall(unwrap(stored.Declared))
	return map[string]record.Content{"UUID": record.UUID, "JSON": record.JSON}[name]
}

// wideIntegers has the digits of the integer types that exceed a DECIMAL.
var wideIntegers = map[string]int{"Int128": 39, "UInt128": 39, "Int256": 77, "UInt256": 78}

// numeralOf returns the digits of a number that is read as text, or nil for other columns.
func numeralOf(stored fit.Column) *record.Numeral {
	name, args, _ := warehouse.SplitCall(unwrap(stored.Declared))
	if digits := wideIntegers[name]; digits > 0 {
		return &record.Numeral{Precision: digits, OnlyText: true}
	}
	if name != "Decimal" || stored.Type.Kind != record.String {
		return nil
	}
	precision, _ := strconv.Atoi(args[0]) // the server has written both
	scale, _ := strconv.Atoi(args[1])
	return &record.Numeral{Precision: precision, Scale: scale, Places: min(scale, 38), OnlyText: true}
}

// nestsNumerals reports whether a nested column has numbers that are read as text. Only a whole column can say so to a sink.
func nestsNumerals(stored fit.Column) bool {
	return slices.ContainsFunc(stored.Children, func(part fit.Column) bool { return numeralOf(part) != nil || nestsNumerals(part) })
}

// localZone returns the zone in which a column shows instants as local times, or nil unless all of its timestamps have the same.
func localZone(c fit.Column) *time.Location {
	var zone *time.Location
	for _, t := range timestamps(c) {
		if t.Type.Kind != record.Timestamp || t.Zone == nil || (zone != nil && zone.String() != t.Zone.String()) {
			return nil
		}
		zone = t.Zone
	}
	return zone
}

// timestamps returns a column or its parts, as far as they are timestamps.
func timestamps(c fit.Column) (out []fit.Column) {
	if c.Type.Kind == record.Timestamp || c.Type.Kind == record.TimestampTZ {
		return []fit.Column{c}
	}
	for _, child := range c.Children {
		out = append(out, timestamps(child)...)
	}
	return out
}

// retyped returns a column of another type, with the time zones of a stored one.
func retyped(stored fit.Column, t record.Type) fit.Column {
	if usual := readable(stored, false); usual.Type.Equal(t) {
		return usual
	}
	c := fit.Of(stored.Name, t)
	c.Zone = stored.Zone
	if len(c.Children) == len(stored.Children) {
		for i, child := range stored.Children {
			child.Name = c.Children[i].Name
			c.Children[i] = retyped(child, c.Children[i].Type)
		}
	}
	return c
}

func (c *client) partitions(ctx context.Context, t *sourceTable) ([][]string, error) {
	return c.Query(ctx, "SELECT DISTINCT partition_id, partition FROM system.parts WHERE active AND database = "+literal(t.schema.Path.Database)+" AND table = "+literal(t.schema.Path.Table))
}

func (c *client) choosePartitions(ctx context.Context, opts *option.Values, t *sourceTable) error {
	wanted := opts.List("partition_list")
	if len(wanted) == 0 {
		return nil
	}
	if t.stored == nil || t.stored.distributed {
		return opts.Problem("partition_list", "filter_query", "partitions cannot be selected from a query or a Distributed table")
	}
	all, err := c.partitions(ctx, t)
	ids := []string{"''"}
	for _, name := range wanted {
		if i := slices.IndexFunc(all, func(row []string) bool { return slices.Contains(row, name) }); i >= 0 {
			ids = append(ids, literal(all[i][0]))
		} else if err == nil {
			opts.Warn(opts.Problem("partition_list", "", "the table has no partition %q", name))
		}
	}
	t.query += " AND _partition_id IN (" + strings.Join(ids, ", ") + ")"
	return err
}

// splits divides plain tables by the hash of the partition. FINAL must see all partitions together.
func (s *source) splits(context.Context) (out []plugin.Split, _ error) {
	for _, t := range s.tables {
		name, n := t.schema.Table(), s.readers*splitsPerReader
		if s.readers < 2 || t.stored == nil || t.stored.distributed || !t.stored.plain() {
			out = append(out, plugin.Split{ID: name, Table: name})
			continue
		}
		for i := range n {
			out = append(out, plugin.Split{ID: fmt.Sprintf("%s %d/%d", name, i, n), Table: name, Data: fmt.Appendf(nil, " AND cityHash64(_partition_id) %% %d = %d", n, i)})
		}
	}
	return out, nil
}
