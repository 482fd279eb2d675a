package mysqlcdc

import (
	"bytes"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// A table of the job may refer to one that the job does not have. The targets cannot follow the cascades from such a
// parent and from its own ancestors, so the log only reports when one may have happened.

// ancestor is a table whose changes may cascade through one outside the job.
type ancestor struct {
	watches []watch
	columns []string // as the catalog has them today; nil unless updates matter
}

// watch says which changes of an ancestor matter to a table of the job.
type watch struct {
	table   *table
	deletes bool
	columns []string // whose updates matter
}

// watchAncestors finds the ancestors of the job's tables. Keys beyond the job's own are taken from the catalog.
func (l *log) watchAncestors(ctx context.Context) error {
	l.ancestors = map[record.TablePath]*ancestor{}
	for _, t := range l.tables {
		known, _ := cdc.ForeignKeysOf(t.schema) // unknown ones are not followed
		for _, k := range known.Keys {
			if !k.Acts() || l.named[k.Parent] != nil {
				continue
			}
			err := l.db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
				w := watch{table: t, deletes: k.OnDelete != ""}
				if k.OnUpdate != "" {
					w.columns = k.ParentColumns
				}
				return l.watch(ctx, conn, k.Parent, w)
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// watch adds a watch to a table, and to those from which the watched changes may cascade.
func (l *log) watch(ctx context.Context, conn *sql.Conn, name record.TablePath, w watch) error {
	a := l.ancestors[name]
	same := func(other watch) bool {
		return other.table == w.table && other.deletes == w.deletes && slices.Equal(other.columns, w.columns)
	}
	if (!w.deletes && w.columns == nil) || (a != nil && slices.ContainsFunc(a.watches, same)) {
		return nil
	}
	if a == nil {
		a = &ancestor{}
		l.ancestors[name] = a
	}
	a.watches = append(a.watches, w)
	if w.columns != nil && a.columns == nil {
		const ask = "SELECT column_name FROM information_schema.columns WHERE table_schema = ? AND table_name = ? " +
			"ORDER BY ordinal_position"
		rows, err := query(ctx, conn, ask, name.Database, name.Table)
		if err != nil {
			return l.db.conn.Failed(err, ask)
		}
		a.columns = slices.Concat(rows...)
	}
	keys, err := l.db.foreignKeys(ctx, conn, name)
	if err != nil {
		return err
	}
	for _, k := range keys {
		updates := slices.ContainsFunc(k.Columns, func(column string) bool { return containsFold(w.columns, column) })
		above := watch{table: w.table}
		above.deletes = (k.OnDelete == record.CascadeRows && w.deletes) || (k.OnDelete == record.SetNull && updates)
		if k.OnUpdate != "" && updates {
			above.columns = k.ParentColumns
		}
		if err := l.watch(ctx, conn, k.Parent, above); err != nil {
			return err
		}
	}
	return nil
}

// mappedAncestor is an ancestor in a transaction.
type mappedAncestor struct {
	*ancestor
	layout *tableMap // nil if it cannot be read
}

// mapAncestor notes the map of a table if that is an ancestor.
func (l *log) mapAncestor(id uint64, path record.TablePath, description cursor) {
	a := l.ancestors[l.db.key(path)]
	if a == nil {
		return
	}
	layout, _ := parseTableMap(description, l.db.mariadb) // without it, every update matters
	l.mappedAncestors[id] = mappedAncestor{a, layout}
}

// checkAncestor reports the tables to which a row event of an ancestor may have cascaded. c is at its bitmaps.
func (l *log) checkAncestor(a mappedAncestor, e *event, how rowEvent, c cursor) {
	for _, w := range a.watches {
		deletes := how.kind == cdc.Delete && w.deletes
		updates := how.kind == cdc.Update && w.columns != nil
		isIncomplete := e.kind == partialUpdateEvent || e.cut
		if deletes || (updates && (isIncomplete || a.mayUpdate(w.columns, how, c))) {
			l.cascaded(w.table)
		}
	}
}

// mayUpdate reports whether an event with updates changes one of some columns, or cannot be read.
func (a mappedAncestor) mayUpdate(columns []string, how rowEvent, c cursor) bool {
	if a.layout == nil {
		return true
	}
	n := len(a.layout.columns)
	names := a.layout.names
	if names == nil {
		names = a.columns
	}
	var places []int
	for _, name := range columns {
		places = append(places, slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(name, other) }))
	}
	before, after := c.take((n+7)/8), c.take((n+7)/8)
	if len(names) != n || slices.Contains(places, -1) || !all(before, n) || !all(after, n) {
		return true
	}
	if how.compressed {
		var err error
		if c.b, err = inflate(c.b); err != nil {
			return true
		}
	}
	t := &table{schema: &record.Schema{}, wire: a.layout.columns, before: make([][]byte, n), after: make([][]byte, n)}
	for i := range n {
		t.place = append(t.place, i)
	}
	updates := rows{t: t, kind: cdc.Update, c: c}
	for {
		var e cdc.Event
		more, err := updates.next(&e)
		if !more {
			return err != nil
		}
		differs := func(i int) bool {
			return e.Before[i] != nil && (e.After[i] == nil || !bytes.Equal(e.Before[i], e.After[i]))
		}
		if slices.ContainsFunc(places, differs) {
			return true
		}
	}
}
