package jdbc

import (
	"context"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// data identifies a table for the plan.
func (c connection) data(d dialect.Dialect, table record.TablePath) plugin.Data {
	within, schema := d.Place(c.Endpoint), d.DefaultSchema(c.Endpoint)
	id := record.TablePath{Schema: schema, Table: table.Table}
	if !d.SchemaFirst() && table.Database != "" {
		table.Schema = table.Database
	}
	if schema != "" && table.Schema != "" {
		id.Schema = table.Schema
	}
	shown := id
	if id.Schema == schema {
		shown.Schema = ""
	}
	return plugin.Data{Name: "table " + shown.String() + " of " + c.Shown(), Within: append(within, within[len(within)-1]+"#"+strings.ToLower(id.String()))}
}

// Reads implements plugin.DataReader. It names the stored tables behind the source's views and queries, as far as the database tells.
func (s *source) Reads(ctx context.Context) []plugin.Data {
	db, conn, err := connect(ctx, s.d, s.c)
	if err == nil {
		defer func() { _ = errors.Join(release(conn, !s.ownQuery()), db.Close()) }() // nothing was changed
	}
	var out []plugin.Data
	for _, t := range s.tables {
		var names []record.TablePath
		if conn != nil {
			names, _ = s.d.Used(ctx, conn, "SELECT * FROM "+t.from, false)
		}
		if len(names) == 0 && t.path.Table != "" {
			names = []record.TablePath{t.path}
		}
		for _, name := range names {
			out = append(out, s.c.data(s.d, name))
		}
	}
	return out
}

// Replaces implements plugin.DataReplacer.
func (s *sink) Replaces(context.Context) []plugin.Data {
	if s.own != nil || s.schemaMode != recreateSchema && s.dataMode != dropData {
		return nil
	}
	return []plugin.Data{s.c.data(s.Dialect, s.Path)}
}
