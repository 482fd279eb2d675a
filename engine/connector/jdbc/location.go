package jdbc

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"slices"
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

// Reads implements plugin.DataReader.
func (s *source) Reads(context.Context) []plugin.Data {
	var out []plugin.Data
	for _, name := range s.used {
		out = append(out, s.c.data(s.d, name))
	}
	return out
}

// findUsed finds the stored tables behind the source's tables and queries, as far as the database tells.
func (s *source) findUsed(ctx context.Context, conn *sql.Conn) {
	for _, t := range s.tables {
		names, err := s.d.Used(ctx, conn, "SELECT * FROM "+t.from, false)
		if (err != nil || len(names) == 0) && t.path.Table != "" {
			names = []record.TablePath{t.path}
		}
		s.used = append(s.used, names...)
	}
}

// Replaces implements plugin.DataReplacer.
func (s *sink) Replaces(context.Context) []plugin.Data {
	if s.own != nil || s.schemaMode != recreateSchema && s.dataMode != dropData {
		return nil
	}
	return []plugin.Data{s.c.data(s.Dialect, s.Path)}
}

// warn names the columns that change texts. A job does so when it prepares its tables, a check at once.
func (s *sink) warn(ctx context.Context, conn *sql.Conn, log *slog.Logger) error {
	targets := []record.TablePath{s.Path}
	if s.own != nil {
		var err error
		if targets, err = s.Dialect.Used(ctx, conn, strings.Join(s.own.pieces, "NULL"), true); err != nil {
			return nil // the first row will show what is wrong with the statement
		}
	}
	for _, path := range targets {
		info, err := s.Dialect.Describe(ctx, conn, path)
		if err != nil || info == nil {
			return err
		}
		for _, c := range info.Schema.Columns {
			i := slices.IndexFunc(s.Columns, func(n string) bool { return strings.EqualFold(n, c.Name) })
			if i >= 0 && s.Input.Columns[i].Type.Kind == record.String && s.Dialect.AltersText(c) {
				log.Warn(s.Dialect.Name()+" turns texts that look like numbers into numbers in this column, so that 007 becomes 7; declare it as text to keep them",
					"table", path.Table, "column", c.Name, "declared", c.Source)
			}
		}
	}
	return nil
}

// check connects to the target of a job that is only checked, if it exists.
func (s *sink) check(ctx context.Context, log *slog.Logger) error {
	c := s.c
	c.Write, c.pool = false, nil
	if file := s.Dialect.File(c.Endpoint); file != "" {
		if _, err := os.Stat(file); err != nil {
			return nil
		}
	}
	db, conn, err := connect(ctx, s.Dialect, c)
	if err != nil {
		if c.Target != nil && plugin.IsPermanent(err) {
			return err
		}
		return nil // the job will say why
	}
	err = s.warn(ctx, conn, log)
	return errors.Join(err, release(conn, err == nil), db.Close())
}
