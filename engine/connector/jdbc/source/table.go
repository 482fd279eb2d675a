package source

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/spelling"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// orderColumn is one of the columns by which a split is sorted.
type orderColumn struct {
	name  string
	typ   record.Type
	index int // index in the schema, or -1 for a hidden column
}

// table is a table or query to read.
type table struct {
	schema  *record.Schema
	entry   *option.Values // of table_list, or the source's block
	logical *record.Schema // schema with its usual types if it has others, see readVerbatim; otherwise nil
	logged  *record.Schema // of a Capture: schema with the excluded columns
	from    string         // what follows FROM; its alias is tmp
	// command replaces from, see command.go; otherwise it is "". inexact names its columns that arrive with a loss.
	command string
	inexact []string
	// key has columns that are never null. If unique is set, they identify a row.
	key    []orderColumn
	unique bool
	// queryKey is the key of a query, see keyOfQuery. Sinks learn of it through the plan, and not from schema.
	queryKey []string
	// sorted replaces from for a query that is read in its own order, see keepOrder; otherwise it is "".
	sorted string
	// search, unless nil, selects the rows that are read.
	search *cdc.Search

	column       *orderColumn // the split column, or nil
	nullable     bool         // column may be null
	fixedParts   bool         // split into a fixed number of ranges
	parts        int
	lower, upper string // limits from the job file
	countsRows   bool   // count the rows instead of using statistics
	hasOwnQuery  bool
	path         record.TablePath
	storedAs     record.TablePath   // see Source.StoredAs
	info         *dialect.TableInfo // nil for a query
	matched      bool               // a pattern has found it
	checksummed  bool               // see storage_order.go
	unsortable   bool               // rows with equal order columns may differ in a column that ORDER BY does not take
	parent       bool               // other tables inherit from it
	generated    []string           // columns that the database computes
	// forms has the first keyForm of each key column by its index, or nil after a warning. Only a database without types has it.
	forms    *sync.Map
	times    dialect.IntegerTimes // nil unless the dialect is an IntegerTimer
	sinkKeys []string             // see source.UsedAsKey

	onlyNew      bool  // column is incremental_column
	overlap      int64 // incremental_overlap
	overlapGiven bool  // the job sets it, if only to 0
}

// splittable reports whether a column of type t can be split into ranges.
func splittable(t record.Type) bool {
	return t.Kind.Numeric() || t.Kind == record.String || t.Kind == record.Date
}

var tableList = tables.Syntax{
	Key: "table_list",
	Duplicate: func(at *option.Values, name string) error {
		return at.Problem("table_list", "each table_path once", "table %s is listed twice", name)
	},
}

// tablesOf returns the tables that a source block selects.
func tablesOf(ctx context.Context, conn *sql.Conn, d dialect.Dialect, c connection.Config, job plugin.Job, opts *option.Values) ([]*table, error) {
	condition := strings.TrimSpace(opts.String("where_condition"))
	if condition != "" && !strings.HasPrefix(strings.ToLower(condition), "where") {
		return nil, opts.Problem("where_condition", "where id > 100", "must start with where")
	}
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	single := opts.Given("table_path") || opts.Given("query")
	switch {
	case list.Explicit && single:
		return nil, opts.Problem("table_list", "", "Please configure either `table_list` or `table_path`/`query`, not both")
	case !list.Explicit && !single:
		return nil, opts.Problem("table_path", "", "one of query, table_path and table_list must be given")
	}
	var out []*table
	named, err := namedTables(ctx, conn, d, c, list.Entries)
	if err == nil {
		named, err = withoutExcluded(d, c, opts, named)
	}
	if err != nil {
		return nil, err
	}
	infos, err := describeNamed(ctx, conn, d, named)
	if err != nil {
		return nil, err
	}
	for _, n := range withoutListed(named) {
		block := n.block
		t, err := tableOf(ctx, conn, d, opts, n, infos, condition)
		if err != nil {
			return nil, err
		}
		if c.Elsewhere(d, t.path.Database) {
			return nil, block.Problem("table_path", "", "%s is in database %s, but the URL names %s", n.name, t.path.Database, c.Target.Database)
		}
		t.fixedParts = single && block.Given("query") && block.Given("partition_column")
		if !t.fixedParts {
			block.Ignore("partition_num", "it applies to a query with partition_column, outside table_list")
		}
		t.countsRows = opts.Bool("use_select_count") || t.hasOwnQuery
		_, ordered := t.order()
		t.entry = block
		t.matched = block.Bool("use_regex")
		t.checksummed = opts.Bool("resume_without_key") && !ordered && t.info != nil && !opts.Bool("consistent_snapshot")
		t.unsortable = !t.unique && !t.sortsByAll(ctx, conn, d)
		if err := t.completeName(ctx, c, job); err != nil {
			return nil, err
		}
		if err := list.Claim(opts, t.schema.Table()); err != nil {
			return nil, err
		}
		out = append(out, t)
	}
	return out, nil
}

// describeNamed reads the definitions of the tables that are not queries. Invalid names are left out.
func describeNamed(ctx context.Context, conn *sql.Conn, d dialect.Dialect, named []namedTable) (map[record.TablePath]*dialect.TableInfo, error) {
	var paths []record.TablePath
	for _, n := range named {
		if path, err := record.ParseTablePath(n.name, d.Traits().SchemaFirst); err == nil && path.Table != "" && strings.TrimSpace(n.block.String("query")) == "" {
			paths = append(paths, path)
		}
	}
	infos, err := dialect.DescribeAll(ctx, conn, d, paths)
	if err != nil {
		return nil, connection.Blame(named[0].block, "table_path", err)
	}
	out := make(map[record.TablePath]*dialect.TableInfo, len(paths))
	for i, path := range paths {
		out[path] = infos[i]
	}
	return out, nil
}

func tableOf(ctx context.Context, conn *sql.Conn, d dialect.Dialect, opts *option.Values, n namedTable, infos map[record.TablePath]*dialect.TableInfo, condition string) (*table, error) {
	block := n.block
	path, err := record.ParseTablePath(n.name, d.Traits().SchemaFirst)
	if err != nil {
		return nil, block.Problem("table_path", "", "%v", err)
	}
	query := strings.TrimRight(strings.TrimSpace(block.String("query")), "; \t\r\n")
	t := &table{path: path, hasOwnQuery: query != "" || condition != "",
		parts: int(block.Int("partition_num")), lower: block.String("partition_lower_bound"), upper: block.String("partition_upper_bound")}
	if t.parts == 0 {
		t.parts = 10
	}
	if isCommand(d, query) {
		return t, t.fromCommand(ctx, conn, d, opts, block, query)
	}
	if query == "" {
		if path.Table == "" {
			return nil, block.Problem("table_path", "", "each table needs a table_path or a query")
		}
		err = connection.Blame(block, "table_path", t.fromCatalog(ctx, conn, d, infos[path]))
	} else {
		err = connection.Blame(block, "query", t.fromQuery(ctx, conn, d, query))
	}
	if err != nil {
		return nil, err
	}
	if condition != "" {
		t.from = filtered(t.from, condition)
		if t.hidden() { // the query does not return hidden columns
			t.key, t.unique = nil, false
		}
		if _, err := d.DescribeQuery(ctx, conn, "SELECT * FROM "+t.from+" tmp"); err != nil {
			return nil, connection.Blame(opts, "where_condition", advice.Errorf("table %s: %w", advice.Table(t.schema.Table()), err))
		}
	}
	t.from += " tmp"
	markContents(d, t.schema.Freeze())
	if err := t.splitOn(block); err != nil {
		return nil, err
	}
	if !t.onlyNew && block.String("partition_column") == "" {
		t.keepOrder(d, query, condition)
	}
	return t, t.chooseKey(block)
}

// filtered applies where_condition, which may be empty, to a table or a subquery.
func filtered(from, condition string) string {
	if condition == "" {
		return from
	}
	return "(SELECT * FROM " + from + " tmp " + condition + "\n)"
}

// columnOf returns the column by which the table is ordered. Hidden columns are never null.
func (t *table) columnOf(o orderColumn) record.Column {
	if i := t.schema.Index(o.name); i >= 0 {
		return cmp.Or(t.logical, t.schema).Columns[i]
	}
	return record.Column{Name: o.name, Type: o.typ, NotNull: true}
}

func (t *table) hidden() bool { return len(t.key) == 1 && t.key[0].index < 0 }

// fromCatalog applies the definition of a stored table. info is nil if there is none.
func (t *table) fromCatalog(ctx context.Context, conn *sql.Conn, d dialect.Dialect, info *dialect.TableInfo) error {
	if info == nil {
		var names []string
		if err := dialect.Scan(ctx, conn, d, d.Tables(), func(row []any) { names = append(names, fmt.Sprint(row[0])) }); err == nil {
			if near := cmp.Or(spelling.Nearest(t.path.String(), names), spelling.Nearest(t.path.Table, names)); near == t.path.String() {
				const text = "table %s has no columns that the user may read; exclude it, and add --all-objects " +
					"if seikan copy should still create views and other objects"
				return retry.Permanent(fmt.Errorf(text, t.path))
			} else if near != "" {
				return tableNotFound(t.path.String(), advice.Errorf("table %s not found in the %s database; did you mean %s?",
					advice.Plain(t.path), advice.Plain(d.Name()), advice.Plain(near)))
			}
		}
		path, system := advice.Plain(t.path), advice.Plain(d.Name())
		return tableNotFound(t.path.String(), advice.New("table %s not found in the %s database; check table_path", path, system).
			For(advice.Copy, "table %s not found in the %s database; check the name of the table", path, system).
			For(advice.Console, "table %s not found in the %s database; check the name of the table", path, system))
	}
	t.info = info
	t.schema = info.Schema
	t.from = d.Table(t.path)
	t.generated = info.Generated
	t.parent = info.Parent
	t.key = notNullKey(info.Schema)
	if !d.Traits().Typed {
		t.forms = new(sync.Map)
	}
	t.unique = len(t.key) > 0
	if !t.unique && info.RowID != "" {
		t.key = []orderColumn{{name: info.RowID, typ: record.Of(record.BigInt), index: -1}}
		t.unique = true
	}
	return nil
}

// notNullKey returns the columns of the first key of s that is never null.
func notNullKey(s *record.Schema) []orderColumn {
next:
	for _, names := range dialect.KeysOf(s) {
		var out []orderColumn
		for _, n := range names {
			i := s.Index(n)
			if i < 0 || !s.Columns[i].NotNull {
				continue next
			}
			out = append(out, orderColumn{name: n, typ: s.Columns[i].Type, index: i})
		}
		return out
	}
	return nil
}

func (t *table) fromQuery(ctx context.Context, conn *sql.Conn, d dialect.Dialect, query string) error {
	t.from = "(" + query + "\n)" // the newline is for queries that end in a comment
	columns, err := d.DescribeQuery(ctx, conn, "SELECT * FROM "+t.from+" tmp")
	if err != nil {
		return err
	}
	if err := t.setColumns(d, columns, query); err != nil {
		return err
	}
	origin := map[record.TablePath]bool{}
	for _, c := range columns {
		origin[c.Table] = true
	}
	for path := range origin {
		if path.Table == "" {
			continue
		}
		info, err := d.Describe(ctx, conn, path)
		if err != nil {
			return err
		}
		if len(origin) == 1 && t.path.Table == "" {
			t.schema.Path.Table = path.Table
		}
		if info != nil && len(origin) == 1 {
			t.inheritKey(info.Schema, columns, outlineOf(d, query).readsOnly(path.Table))
		}
		if info != nil && t.path.Table != "" && strings.EqualFold(path.Table, t.path.Table) {
			t.queryKey = keyOfQuery(ctx, conn, d, query, columns, info)
		}
	}
	if t.path.Table == "" {
		t.storedAs = tableOfQuery(d, query, columns)
	}
	t.schema.Path.Table = cmp.Or(t.schema.Path.Table, plugin.UnnamedTable)
	return nil
}

// inheritKey sorts a query by the key of its only table. The key is unique if once is set, which says that the query reads no row
// twice, and if no column is computed: a function may return a set.
func (t *table) inheritKey(of *record.Schema, columns []dialect.QueryColumn, once bool) {
	wanted := notNullKey(of)
	var key []orderColumn
	for _, k := range wanted {
		for i, c := range columns {
			if c.Stored == k.name {
				key = append(key, orderColumn{name: c.Name, typ: c.Type, index: i})
				break
			}
		}
	}
	if len(key) > 0 && len(key) == len(wanted) {
		t.key = key
		t.unique = once && !slices.ContainsFunc(columns, func(c dialect.QueryColumn) bool { return c.Stored == "" })
	}
}

// splitOn determines the split column.
func (t *table) splitOn(block *option.Values) error {
	if name := block.String("incremental_column"); name != "" {
		return t.incrementalOn(block, name)
	}
	block.Ignore("incremental_overlap", "it applies only to incremental_column")
	if name := block.String("partition_column"); name != "" {
		i := t.schema.Index(name)
		if upper := strings.ToUpper(name); i < 0 && t.schema.Index(upper) >= 0 { // as Oracle reads a name without quotes
			i, name = t.schema.Index(upper), upper
		}
		if i < 0 {
			return block.Problem("partition_column", "", "%s has no column %q", t.schema.Table(), name).
				Labeled("one of %s", strings.Join(t.schema.Names(), ", "))
		}
		c := t.schema.Columns[i]
		if !splittable(c.Type) {
			return block.Problem("partition_column", "a number, text or date", "column %q is a %s, which cannot be split into ranges", name, c.Type)
		}
		t.column = &orderColumn{name: name, typ: c.Type, index: i}
		t.nullable = !c.NotNull
		return t.checkBounds(block)
	}
	if t.lower != "" || t.upper != "" {
		key := "partition_lower_bound"
		if t.lower == "" {
			key = "partition_upper_bound"
		}
		return block.Problem(key, "", "needs partition_column")
	}
	t.chooseColumn()
	return nil
}

// chooseColumn splits the table by the first column of its keys that can be split.
func (t *table) chooseColumn() {
	candidates := t.key
	for _, names := range dialect.KeysOf(t.schema) {
		for _, n := range names {
			if i := t.schema.Index(n); i >= 0 {
				candidates = append(candidates, orderColumn{name: n, typ: t.schema.Columns[i].Type, index: i})
			}
		}
	}
	for i := range candidates {
		if c := candidates[i]; splittable(c.typ) {
			t.column = &c
			t.nullable = c.index >= 0 && !t.schema.Columns[c.index].NotNull
			return
		}
	}
}

// checkBounds reports bounds that are not valid values of the split column.
func (t *table) checkBounds(block *option.Values) error {
	for _, key := range []string{"partition_lower_bound", "partition_upper_bound"} {
		if text := block.String(key); text != "" {
			if _, err := t.column.bound(text); err != nil {
				return block.Problem(key, "", "column %q: %v", t.column.name, err)
			}
		}
	}
	return nil
}

// bound parses a bound from the job file as a value of the column.
func (c *orderColumn) bound(text string) (driver.Value, error) {
	switch {
	case c.typ.Kind == record.Date:
		if _, err := time.Parse(time.DateOnly, text[:min(len(text), len(time.DateOnly))]); err != nil { // it may include a time
			return nil, fmt.Errorf("%q is not a date, as in 2024-12-31", text)
		}
		return text, nil
	case !c.typ.Kind.Numeric():
		return text, nil
	}
	return parseNumber(text)
}

// parseNumber returns an int64 or a finite float64.
func parseNumber(text string) (driver.Value, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return nil, fmt.Errorf("%q is not a number", text)
	}
	return f, nil
}

// order returns the columns by which the table is sorted, and whether the order is total: the same rows are always
// read in the same order, except for identical ones.
func (t *table) order() (columns []orderColumn, total bool) {
	if t.column != nil {
		columns = append(columns, *t.column)
	}
	for _, k := range t.key {
		if t.column == nil || k.name != t.column.name {
			columns = append(columns, k)
		}
	}
	return columns, (len(columns) > 0 && !t.unsortable) || t.checksummed
}
