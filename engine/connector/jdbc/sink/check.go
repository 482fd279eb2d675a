package sink

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// CheckTarget implements plugin.TargetChecker. It connects to the database, if that exists.
func (j *joined) CheckTarget(ctx context.Context) error {
	s, c := j.first, j.first.c
	if s.checkLog == nil {
		return nil
	}
	c.Write = c.OnServer() // a file is not created
	c.Pool = nil
	if file := s.Dialect.File(c.Endpoint); file != "" {
		if _, err := os.Stat(file); err != nil {
			return nil
		}
	}
	db, conn, err := connection.Open(ctx, s.Dialect, c)
	if err != nil {
		if c.OnServer() && (s.needsTarget || retry.IsPermanent(err)) {
			return err
		}
		return nil // the job will say why
	}
	if err = checkZones(ctx, conn, j.tables); err == nil {
		err = reportAlteredText(ctx, conn, j.tables, s.planReport)
	}
	return errors.Join(err, connection.Release(conn, err == nil), db.Close())
}

// reportAlteredText names the columns that change values in the tables that sinks write.
func reportAlteredText(ctx context.Context, conn *sql.Conn, sinks []*sink, to report.Reporter) error {
	writers, infos, err := describeTargets(ctx, conn, sinks)
	for i, info := range infos {
		writers[i].reportAlteredText(info, to)
	}
	return err
}

// describeTargets returns the tables that sinks write, nil for those that do not exist, and the sink of each.
func describeTargets(ctx context.Context, conn *sql.Conn, sinks []*sink) (writers []*sink, infos []*dialect.TableInfo, err error) {
	var paths []record.TablePath
	for _, s := range sinks {
		targets := []record.TablePath{s.Path}
		if s.own != nil { // after an error, the first row will show what is wrong with the statement
			targets, _ = s.Dialect.Used(ctx, conn, strings.Join(s.own.pieces, "NULL"), true)
		}
		for _, path := range targets {
			paths = append(paths, path)
			writers = append(writers, s)
		}
	}
	infos, err = dialect.DescribeAll(ctx, conn, sinks[0].Dialect, paths)
	return writers, infos, err
}

// reportAlteredText names the columns of a table that change values. info is nil if the table does not exist.
func (s *sink) reportAlteredText(info *dialect.TableInfo, to report.Reporter) {
	s.reportShiftedTimes(info, to)
	if info == nil {
		return
	}
	for _, c := range info.Schema.Columns {
		if !s.Dialect.AltersText(c) {
			continue
		}
		i := s.inputOf(c)
		if i < 0 {
			continue
		}
		isText := s.Input.Columns[i].Type.Kind == record.String && s.Input.Columns[i].Numeral == nil
		if isText && !s.keepsType(i, c.Source) {
			to(report.Difference{
				Code:    report.ValuesChanged,
				Table:   s.Input.Table(),
				Column:  s.Input.Columns[i].Name,
				Cause:   s.Dialect.Name() + " converts numeric strings to numbers in this column, so that 007 becomes 7",
				Remedy:  "declare it as text to keep them",
				Example: columnExample(info.Schema.Path.Table, c.Name, c.Source),
			})
		}
	}
}
