package sink

import (
	"context"
	"database/sql"
	"time"

	"seikan/engine/connector/jdbc/dialect"
)

// ownRows is dialect.Target.Rows for a sink that has not read the definition of its table.
func (s *sink) ownRows(ctx context.Context, conn *sql.Conn) (string, error) {
	if s.Dialect.Abilities().ObjectRelational == nil {
		return s.Rows(), nil
	}
	info, err := s.Dialect.Describe(ctx, conn, s.Path)
	target := s.Target
	target.Info = info
	return target.Rows(), err
}

// only is dialect.Only with the present definition of the table.
func (w *tableWriter) only(ctx context.Context, s *sink) (string, error) {
	info, err := w.d.Describe(ctx, w.conn, s.Path)
	return dialect.Only(w.d, s.Path, info), err
}

// getsInheritedRows reports whether the source reads its table together with the tables that inherit from it.
func (s *sink) getsInheritedRows() bool {
	return s.block.defining != nil && s.block.defining.ReadsInherited(s.Input.Table())
}

// refreshRouting notices the waiting tables that have begun or ceased to route their rows to inheriting tables.
func (w *writer) refreshRouting(ctx context.Context) error {
	if w.d.Abilities().ObjectRelational == nil || w.first.own != nil {
		return nil
	}
	var due []*tableWriter
	var sinks []*sink
	for _, t := range w.waiting {
		if t.changes && time.Since(t.routingRead) >= catalogKnownFor {
			due = append(due, t)
			sinks = append(sinks, t.target())
		}
	}
	if due == nil {
		return nil
	}
	infos, err := dialect.DescribeExpected(ctx, w.conn, w.d, pathsOf(sinks))
	if err != nil {
		return err
	}
	for i, t := range due {
		t.routingRead = time.Now()
		if infos[i] == nil || sinks[i].withInfo(infos[i]).Rows() == sinks[i].Rows() {
			continue
		}
		if sinks[i].Info == nil && !infos[i].Parent { // the job recreates the table, and this may be the old one
			continue
		}
		if err := t.setInfo(infos[i]); err != nil {
			return err
		}
	}
	return nil
}

// countOwnRows leaves the inheriting tables out of the counts, unless they get rows of the job.
func (s *sink) countOwnRows(ctx context.Context, conn *sql.Conn, tables []*countedTable) error {
	d := s.Dialect.Abilities().ObjectRelational
	if d == nil {
		return nil
	}
	parents, err := d.Parents(ctx, conn, pathsOf(sinksOf(tables)))
	if err != nil {
		return err
	}
	for _, i := range parents {
		if t := tables[i]; !t.getsInheritedRows() {
			if t.from, err = t.ownRows(ctx, conn); err != nil {
				return err
			}
		}
	}
	return nil
}
