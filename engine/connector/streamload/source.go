package streamload

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/framework/warehouse"
	_ "seikan/engine/connector/jdbc" // registers the source that does the reading
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// tableList leaves duplicates to the Jdbc source.
var tableList = tables.Syntax{Key: "table_list"}

// newSource translates the options to those of the Jdbc source.
func (p *product) newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := p.newConnection(job, opts)
	if err != nil {
		return nil, err
	}
	defer c.db.Close()
	p.warnUntested(job, opts)
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	jdbcList := &conf.Node{Kind: conf.List}
	stored := make([][]fit.Column, len(list.Entries))
	for i, entry := range list.Entries {
		if stored[i], err = c.storedColumns(ctx, job, entry); err != nil {
			return nil, err
		}
		item, err := c.jdbcTable(job, entry, stored[i])
		if err != nil {
			return nil, err
		}
		jdbcList.Items = append(jdbcList.Items, item)
	}
	block := conf.ObjectOf("url", conf.TextAt(opts.ValuePos(p.nodesKey), c.jdbcURL), "user", c.user, "password", c.password,
		"compatible_mode", string(p.name), "table_list", jdbcList)
	block.Pos = opts.Pos()
	jdbc, _ := plugin.FindSource("Jdbc")
	spec := *jdbc.Spec
	spec.Name = string(p.name)
	translated, problems := spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	source, err := jdbc.New(ctx, job, translated)
	if err != nil {
		return nil, err
	}
	for i, read := range source.Tables() { // in the order of the list
		if stored[i] == nil {
			job.Log.Warn("cannot check the table for BITMAP and HLL columns, which may be read as null", "table", read.Table())
		}
		reportFilterZone(job, list.Entries[i].Inherited(c.filterKey), read)
		c.reportTypes(job, stored[i], read)
	}
	return source, nil
}

func entryPath(entry tables.Entry) record.TablePath {
	return tablePath(entry.Inherited("database"), entry.Own.String("table"))
}

// storedColumns returns the names and declared types of a table's columns. It returns nil if the server refuses to list
// them: the Jdbc source may still read the table, or else explains why not.
func (c *connection) storedColumns(ctx context.Context, job plugin.Job, entry tables.Entry) (columns []fit.Column, _ error) {
	path := entryPath(entry)
	if path.Database == "" {
		return nil, entry.Own.Problem("table", "", "%s, or write database.table", advice.Set("database", ""))
	}
	var rows [][]string
	err := retry.Planning(job.Started, job.Log).Do(ctx, func() (err error) {
		rows, err = c.show(ctx, "DESC "+c.Quote(path.Database)+"."+c.Quote(path.Table), 2) // Field, Type
		return err
	})
	if err != nil && !retry.IsPermanent(err) {
		return nil, fmt.Errorf("describe table %s: %w", path, err)
	}
	for _, row := range rows {
		columns = append(columns, fit.Column{Name: row[0], Declared: row[1]})
	}
	return columns, nil
}

// jdbcTable returns an entry of table_list. The block supplies the database and the filter if the table has none.
func (c *connection) jdbcTable(job plugin.Job, from tables.Entry, stored []fit.Column) (*conf.Node, error) {
	names, err := c.fields(from.Own)
	if err != nil {
		return nil, err
	}
	items, err := c.selectList(job, from, names, stored)
	if err != nil {
		return nil, err
	}
	path := entryPath(from)
	at := from.Own.ValuePos("table")
	entry := conf.ObjectOf("table_path", conf.TextAt(at, path.Quoted()))
	query := "SELECT " + strings.Join(items, ", ") + " FROM " + c.Quote(path.Database) + "." + c.Quote(path.Table)
	filter := strings.TrimSpace(from.Inherited(c.filterKey))
	if filter != "" {
		query += " WHERE " + filter
	}
	if filter != "" || names != nil {
		entry.Put("query", conf.TextAt(at, query))
	}
	return entry, nil
}

// fields returns the columns that the options of a table name, or nil.
func (c *connection) fields(table *option.Values) ([]string, error) {
	if c.product == doris {
		return splitNames(table.String(c.fieldsKey)), nil
	}
	if !table.Given(c.fieldsKey) {
		return nil, nil
	}
	schema, err := schemaconf.ParseSchema(table.Tree(c.fieldsKey))
	if err != nil {
		return nil, err
	}
	return schema.Names(), nil
}

// putFields makes a source block read some columns.
func (c *connection) putFields(block *conf.Node, names []string) {
	if c.product == doris {
		block.Put(c.fieldsKey, strings.Join(names, ","))
		return
	}
	fields := conf.ObjectOf()
	for _, name := range names {
		fields.Put(name, "string") // the source ignores the type
	}
	block.Put(c.fieldsKey, conf.ObjectOf("fields", fields))
}

// unreadable reports whether no query delivers the values of a column.
func (c *connection) unreadable(column fit.Column) bool {
	function, isState := mysql.StateReader(c.name, column.Declared)
	return isState && function == ""
}

// selectList returns the expressions that read some columns, or all if names is nil. It converts the states of aggregate
// functions, because the result of a query does not tell the Jdbc source their types.
func (c *connection) selectList(job plugin.Job, from tables.Entry, names []string, stored []fit.Column) (items []string, _ error) {
	if names == nil {
		names = []string{"*"}
	}
	isState := func(column fit.Column) bool {
		_, isState := mysql.StateReader(c.name, column.Declared)
		return isState
	}
	if star := slices.Index(names, "*"); star >= 0 && slices.ContainsFunc(stored, isState) {
		var all []string
		for _, column := range stored {
			all = append(all, column.Name)
		}
		names = slices.Concat(names[:star], all, names[star+1:])
	}
	table := warehouse.Table{Columns: stored}
	for _, name := range names {
		column := cmp.Or(table.Find(name), &fit.Column{})
		switch function, _ := mysql.StateReader(c.name, column.Declared); {
		case name == "*":
			items = append(items, name)
		case function != "":
			items = append(items, fmt.Sprintf("%s(%s) AS %[2]s", function, c.Quote(name)))
		case c.unreadable(*column) && job.Has(release.OpaqueColumns):
			return nil, from.Own.Problem("table", "", "column %s has the type %s, whose values cannot be read; name the other columns in %s",
				name, column.Declared, c.fieldsKey)
		default:
			items = append(items, c.Quote(name))
		}
	}
	return items, nil
}

// splitNames returns the items of a list with commas, without backticks.
func splitNames(list string) (names []string) {
	_, items, _ := warehouse.SplitCall("(" + list + ")")
	for _, item := range items {
		if item != "" {
			names = append(names, strings.Trim(item, "`"))
		}
	}
	return names
}
