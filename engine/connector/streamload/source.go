package streamload

import (
	"cmp"
	"context"
	"strings"

	"seikan/engine/connector/framework/warehouse"
	_ "seikan/engine/connector/jdbc" // registers the source that does the reading
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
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
	for _, entry := range list.Entries {
		item, err := c.jdbcTable(entry)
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
		err := retry.Planning(job.Started, job.Log).Do(ctx, func() error {
			if err := c.reportFilterZone(ctx, job, list.Entries[i].Inherited(c.filterKey), read); err != nil {
				return err
			}
			return c.reportUnreadable(ctx, job, entryPath(list.Entries[i]), read)
		})
		if err != nil {
			return nil, err
		}
	}
	return source, nil
}

func entryPath(entry tables.Entry) record.TablePath {
	return tablePath(entry.Inherited("database"), entry.Own.String("table"))
}

// jdbcTable returns an entry of table_list. The block supplies the database and the filter if the table has none.
func (c *connection) jdbcTable(from tables.Entry) (*conf.Node, error) {
	table := from.Own
	path := entryPath(from)
	at := table.ValuePos("table")
	if path.Database == "" {
		return nil, table.Problem("table", "", "set database, or write database.table")
	}
	var names []string
	if c.product == doris {
		names = splitNames(table.String("doris.read.field"))
	} else if table.Given("schema") {
		schema, err := schemaconf.ParseSchema(table.Tree("schema"))
		if err != nil {
			return nil, err
		}
		names = schema.Names()
	}
	for i, name := range names {
		if name != "*" {
			names[i] = c.Quote(name)
		}
	}
	entry := conf.ObjectOf("table_path", conf.TextAt(at, path.Quoted()))
	query := "SELECT " + cmp.Or(strings.Join(names, ", "), "*") + " FROM " + c.Quote(path.Database) + "." + c.Quote(path.Table)
	filter := strings.TrimSpace(from.Inherited(c.filterKey))
	if filter != "" {
		query += " WHERE " + filter
	}
	if filter != "" || names != nil {
		entry.Put("query", conf.TextAt(at, query))
	}
	return entry, nil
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
