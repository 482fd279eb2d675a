package mysqlcdc

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/cdc"
	"seikan/engine/record"
)

// columnName names a column of a table.
type columnName struct {
	table  record.TablePath
	column string
}

// correctMembers returns the event that gives a table the members of the catalog, or nil. That is due if the job has other ones and the log
// from this place on does not explain the difference: the change was not logged, or it is before a position that was saved without it.
func (db *database) correctMembers(ctx context.Context, at offset, tables []*record.Schema) (*cdc.Event, error) {
	var differing []columnName
	current := map[columnName]record.Column{}
	for _, t := range tables {
		if !slices.ContainsFunc(t.Columns, enumerated) {
			continue
		}
		known, err := db.conn.Describe(ctx, t.Path)
		if err != nil {
			return nil, err
		}
		if known == nil {
			continue
		}
		for _, c := range known.Columns {
			if i := t.Index(c.Name); i >= 0 && enumerated(c) && enumerated(t.Columns[i]) && !sameMembers(c, t.Columns[i]) {
				name := columnName{t.Path, c.Name}
				differing, current[name] = append(differing, name), c
			}
		}
	}
	later, err := db.redefinedAfter(ctx, at, differing)
	if err != nil {
		return nil, err
	}
	for number, t := range tables {
		columns := slices.Clone(t.Columns)
		corrected := false
		for _, name := range differing {
			if name.table == t.Path && !slices.Contains(later, name) {
				columns[t.Index(name.column)], corrected = current[name], true
			}
		}
		if corrected { // the log is opened again after this event, which finds the next table
			e := (&table{number: number, schema: t}).changeTo(t.WithColumns(columns))
			return &e, nil
		}
	}
	return nil, nil
}

// redefinedAfter returns those of some columns that a statement between a place and the end of the log may define anew.
func (db *database) redefinedAfter(ctx context.Context, at offset, columns []columnName) (found []columnName, err error) {
	if len(columns) == 0 {
		return nil, nil
	}
	text, err := db.End(ctx)
	if err != nil {
		return nil, err
	}
	last, err := parseOffset(text)
	if err != nil {
		return nil, err
	}
	// With the job's replica ID, the server would close the job's own connection.
	scout := &database{conn: db.conn, timeout: db.timeout, heartbeat: 100 * time.Millisecond, mariadb: db.mariadb, variables: db.variables, collations: db.collations}
	l, err := scout.openAt(ctx, at, nil)
	if err != nil {
		return nil, err
	}
	defer l.Close()
	l.observe = func(st statement) {
		for _, c := range columns {
			if db.redefines(st, c) && !slices.Contains(found, c) {
				found = append(found, c)
			}
		}
	}
	for len(found) < len(columns) {
		e, err := l.in.next(silence)
		if err != nil {
			return nil, db.explain(err)
		}
		if e == nil {
			return nil, errors.New("the server has stopped sending its binary log")
		}
		if _, err := l.read(ctx, e); err != nil {
			return nil, err
		}
		if l.at.compareFiles(last) >= 0 {
			break
		}
	}
	return found, nil
}

// redefines reports whether a statement may give a column another definition.
func (db *database) redefines(st statement, c columnName) bool {
	i := slices.IndexFunc(st.tables, func(p record.TablePath) bool {
		return db.sameName(p.Database, c.table.Database) && db.sameName(p.Table, c.table.Table)
	})
	if i == 0 && st.verb == "ALTER" {
		return slices.ContainsFunc(st.changes, func(change columnChange) bool {
			return strings.EqualFold(change.OldName, c.column) || strings.EqualFold(change.Column.Name, c.column)
		})
	}
	return i >= 0 && slices.Contains([]string{"ALTER", "RENAME", "CREATE", "DROP"}, st.verb)
}
