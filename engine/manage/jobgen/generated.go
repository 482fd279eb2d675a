package jobgen

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/jdbcurl"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// The options by which Postgres-CDC copies generated columns, and skips those of some tables.
const (
	GeneratedKey       = "generated-columns"
	GeneratedExceptKey = "generated-columns-except"
)

const copyGenerated = "copy"

// KeepGenerated takes the choice of generated columns from the job file of an earlier run.
func (d *Database) KeepGenerated(root *conf.Node) {
	source := root.Get("source").Value.Items[0]
	d.Generated = strings.EqualFold(textOf(source, GeneratedKey), copyGenerated)
	d.GeneratedExcept = nil
	for _, table := range itemsOf(source, GeneratedExceptKey) {
		d.GeneratedExcept = append(d.GeneratedExcept, table.Text)
	}
}

// copiesGenerated reports whether the job gets GeneratedKey. A PostgreSQL target generates the values itself.
func (d Database) copiesGenerated() bool {
	return d.Follow && d.Generated && d.From.isPostgreSQL() && !d.To.isPostgreSQL()
}

func (p Endpoint) isPostgreSQL() bool {
	server := p.server()
	return server != nil && server.Product == jdbcurl.PostgreSQL
}

// omitGenerated sets GeneratedExcept to the existing tables that lack a generated column, as those of release 0.3.0 do.
func (d *Database) omitGenerated(ctx context.Context) {
	if !d.copiesGenerated() || !d.To.StoresTables() || d.Evolve || d.From.sets(GeneratedKey) {
		return
	}
	plain := *d
	plain.From.Settings = nil // they are options of Postgres-CDC
	opened, err := newSource(ctx, "Jdbc", plain.source())
	source, ok := opened.(*jdbcsource.Source)
	if err != nil || !ok { // the job reports a source that it cannot read
		return
	}
	for i, t := range source.Tables() {
		if generated := source.GeneratedColumns(i); len(generated) > 0 && d.targetLacks(ctx, t.Path, generated) {
			d.GeneratedExcept = append(d.GeneratedExcept, d.pathInJob(t.Path).String())
		}
	}
}

// targetLacks reports whether the target of a followed table exists without one of some columns.
func (d Database) targetLacks(ctx context.Context, path record.TablePath, columns []string) bool {
	name := conf.ObjectOf("table", d.followedName(defaultSchema(d.From.server())))
	name = schemaconf.ResolvePlaceholders(name, &record.Schema{Path: d.pathInJob(path)}, nil)
	info, err := d.To.inspect(ctx, textOf(name, "table"))
	if err != nil { // the job reports a target that it cannot reach
		return false
	}
	stored := table{stored: info}.storedColumns()
	return len(stored) > 0 && slices.ContainsFunc(columns, func(c string) bool { return !containsName(stored, c) })
}
