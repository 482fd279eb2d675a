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
func (c connection) data(d dialect.Dialect, table record.TablePath) plugin.Dataset {
	within, id := d.Location(c.Endpoint), c.qualified(d, table)
	shown := id
	if id.Schema == d.DefaultSchema(c.Endpoint) {
		shown.Schema = ""
	}
	return plugin.Dataset{Name: "table " + shown.String() + " of " + c.Shown(), Within: append(within, within[len(within)-1]+"#"+strings.ToLower(id.String()))}
}

// qualified returns a table with its schema, or with its database if there are no schemas.
func (c connection) qualified(d dialect.Dialect, table record.TablePath) record.TablePath {
	id := record.TablePath{Schema: d.DefaultSchema(c.Endpoint), Table: table.Table}
	if !d.SchemaFirst() && table.Database != "" {
		table.Schema = table.Database
	}
	if (id.Schema != "" || c.Target != nil) && table.Schema != "" {
		id.Schema = table.Schema
	}
	return id
}

func (c connection) nameOf(d dialect.Dialect, table record.TablePath) (system, name string) {
	system = strings.TrimPrefix(c.Shown(), "jdbc:")
	if c.onServer() {
		within := d.Location(c.Endpoint)
		system = within[len(within)-1]
	}
	if table.Table == "" {
		return system, "(query)"
	}
	return system, c.qualified(d, table).String()
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) {
	var path record.TablePath
	if t, err := s.find(table); err == nil {
		path = t.path
	}
	return s.c.nameOf(s.d, path)
}

// NameOf implements plugin.TableNamer.
func (s *sink) NameOf(string) (system, name string) {
	path := s.Path
	if s.own != nil {
		path, _, _, _ = s.own.inserts(s.Dialect, len(s.Input.Columns))
	}
	return s.c.nameOf(s.Dialect, path)
}

// Reads implements plugin.DataReader. It names the stored tables behind the source's views and queries, as far as the database tells.
func (s *source) Reads(ctx context.Context) []plugin.Dataset {
	db, conn, err := connect(ctx, s.d, s.c)
	if err == nil {
		defer func() { _ = errors.Join(release(conn, !s.ownQuery()), db.Close()) }() // nothing was changed
	}
	var out []plugin.Dataset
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
func (s *sink) Replaces(context.Context) []plugin.Dataset {
	if s.own != nil || s.schemaMode != recreateSchema && s.dataMode != dropData {
		return nil
	}
	return []plugin.Dataset{s.c.data(s.Dialect, s.Path)}
}
