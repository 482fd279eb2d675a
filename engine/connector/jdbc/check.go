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

// CheckTarget implements plugin.TargetChecker. It connects to the database, if that exists.
func (j *joined) CheckTarget(ctx context.Context) error {
	s, c := j.first, j.first.c
	if s.log == nil {
		return nil
	}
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
	err = warnOfAlteredText(ctx, conn, j.tables, s.log)
	return errors.Join(err, release(conn, err == nil), db.Close())
}

// warnOfAlteredText names the columns that change texts in the tables that sinks write.
func warnOfAlteredText(ctx context.Context, conn *sql.Conn, sinks []*sink, log *slog.Logger) error {
	var paths []record.TablePath
	var writers []*sink
	for _, s := range sinks {
		targets := []record.TablePath{s.Path}
		if s.own != nil { // after an error, the first row will show what is wrong with the statement
			targets, _ = s.Dialect.Used(ctx, conn, strings.Join(s.own.pieces, "NULL"), true)
		}
		for _, path := range targets {
			paths, writers = append(paths, path), append(writers, s)
		}
	}
	infos, err := dialect.DescribeAll(ctx, conn, sinks[0].Dialect, paths)
	for i, info := range infos {
		writers[i].warnOfAlteredText(info, log)
	}
	return err
}

// warnOfAlteredText names the columns of a table that change texts. info is nil if the table does not exist.
func (s *sink) warnOfAlteredText(info *dialect.TableInfo, log *slog.Logger) {
	if info == nil {
		return
	}
	for _, c := range info.Schema.Columns {
		if !s.Dialect.AltersText(c) {
			continue
		}
		if i := slices.IndexFunc(s.Columns, func(n string) bool { return strings.EqualFold(n, c.Name) }); i >= 0 && s.Input.Columns[i].Type.Kind == record.String {
			log.Warn(s.Dialect.Name()+" turns texts that look like numbers into numbers in this column, so that 007 becomes 7; declare it as text to keep them",
				"table", info.Schema.Path.Table, "column", c.Name, "declared", c.Source)
		}
	}
}
