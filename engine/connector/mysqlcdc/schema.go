package mysqlcdc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"

	"seikan/engine/connector/cdc"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// statement applies a statement of the log to the tables of the job. It reports whether out is the next event.
func (l *log) statement(ctx context.Context, st statement, sql string) (bool, error) {
	if l.observe != nil {
		l.observe(st)
	}
	var changed []cdc.Event
	for i, path := range st.tables {
		t := l.find(path.Database, path.Table)
		if t == nil {
			continue
		}
		switch {
		case slices.Contains(rowVerbs, st.verb):
			return false, plugin.Permanent(fmt.Errorf("the log has only a statement (%s) for changed rows of table %s, because a session used binlog_format = STATEMENT or MIXED; "+
				"run SET GLOBAL binlog_format = 'ROW' on the server, and submit the job again to copy the table anew", st.verb, t.schema.Table()))
		case st.verb == "TRUNCATE":
			l.out = cdc.Event{Kind: cdc.Cleared, Table: t.number}
			return true, nil
		case st.verb == "DROP":
			continue
		}
		var after *record.Schema
		var changes []record.ColumnChange
		var err error
		if i == 0 && st.verb == "ALTER" {
			after, changes, err = l.db.afterAlter(ctx, t.schema, st)
		} else {
			after, err = l.db.afterReplace(ctx, t.schema, st, l.at)
		}
		if err != nil {
			return false, err
		}
		if e := t.changeTo(after); !after.SameRow(t.schema) || len(e.Redefined) > 0 {
			e.Changes, e.Statement = changes, sql
			changed = append(changed, e)
		}
	}
	if len(changed) == 0 {
		return false, nil
	}
	l.out = changed[0]
	if len(changed) == 1 && !l.open { // otherwise, the statement is read again for the other tables, or with its transaction
		l.out.Offset = l.at.text()
	}
	return true, nil
}

// changeTo returns the event that gives the table other columns.
func (t *table) changeTo(after *record.Schema) cdc.Event {
	e := cdc.Event{Kind: cdc.Columns, Table: t.number, Schema: after}
	for _, c := range after.Columns {
		i := t.schema.Index(c.Name)
		if i < 0 || !t.schema.Columns[i].Type.Equal(c.Type) {
			continue
		}
		old := t.schema.Columns[i]
		if (enumerated(old) || enumerated(c)) && old.Source != c.Source || old.Collation != "" && c.Collation != "" && old.Collation != c.Collation {
			e.Redefined = append(e.Redefined, record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: c})
		}
	}
	return e
}

// afterAlter returns a table as it is after ALTER TABLE. The catalog knows the columns best, as long as no later statement has changed them.
func (db *database) afterAlter(ctx context.Context, t *record.Schema, st statement) (*record.Schema, []record.ColumnChange, error) {
	known, err := db.conn.Describe(ctx, t.Path)
	if err != nil {
		return nil, nil, err
	}
	after, changes := altered(t, st.changes)
	if known == nil || !slices.Equal(known.Names(), after.Names()) {
		return after, changes, nil
	}
	columns := slices.Clone(known.Columns)
	for i, logged := range after.Columns {
		columns[i] = asLogged(columns[i], logged)
	}
	for i, c := range changes {
		if at := known.Index(c.Column.Name); at >= 0 && c.Kind != record.DropColumn {
			changes[i].Column = columns[at]
		}
	}
	return after.WithColumns(columns), changes, nil
}

// afterReplace returns a table as it is at a place in the log where a statement has created it, or given its name to another table.
func (db *database) afterReplace(ctx context.Context, t *record.Schema, st statement, at offset) (*record.Schema, error) {
	known, err := db.conn.Describe(ctx, t.Path)
	if err != nil || known == nil {
		return t, err
	}
	columns := slices.Clone(known.Columns)
	var doubtful []columnName
	for i, c := range columns {
		defined := slices.IndexFunc(st.changes, func(d columnChange) bool { return strings.EqualFold(d.Column.Name, c.Name) })
		old := t.Index(c.Name)
		switch {
		case st.verb == "CREATE" && defined >= 0:
			columns[i] = asLogged(c, st.changes[defined].Column)
		case !enumerated(c):
		case old >= 0 && sameMembers(c, t.Columns[old]):
			columns[i] = asLogged(c, t.Columns[old])
		case old < 0 || !onlyAppends(c, t.Columns[old]):
			doubtful = append(doubtful, columnName{t.Path, c.Name})
		}
	}
	later, err := db.redefinedAfter(ctx, at, doubtful)
	for _, name := range later {
		c := &columns[known.Index(name.column)]
		c.Source, c.Length = typeName(c.Source), nil // with unknown members
	}
	return t.WithColumns(columns), err
}

// adapt returns the columns that the log has for a table if they are not those of t.
func (db *database) adapt(ctx context.Context, t *record.Schema, m *tableMap) (*record.Schema, error) {
	if m.names == nil {
		for i, f := range m.columns {
			if len(m.columns) != len(t.Columns) || !f.holds(t.Columns[i]) {
				return nil, plugin.Permanent(fmt.Errorf("the columns of table %s were changed, and the log does not say how: it has %d columns without names, and the job knows %s; "+
					"run SET GLOBAL binlog_row_metadata = 'FULL' on the server if it has this setting, and submit the job again to copy the table anew", t.Table(), len(m.columns), strings.Join(t.Names(), ", ")))
			}
		}
		return nil, nil
	}
	same := len(m.names) == len(t.Columns)
	for i, name := range m.names {
		at := t.Index(name)
		same = same && at >= 0 && m.columns[i].holds(t.Columns[at])
	}
	if same {
		return nil, nil
	}
	known, err := db.conn.Describe(ctx, t.Path)
	if err != nil {
		return nil, err
	}
	columns := make([]record.Column, len(m.names))
	for i, name := range m.names {
		for _, s := range []*record.Schema{t, known} {
			if s == nil || s.Index(name) < 0 || columns[i].Name != "" {
				continue
			}
			if c := s.Columns[s.Index(name)]; m.columns[i].holds(c) {
				columns[i] = c
			}
		}
		if columns[i].Name == "" {
			source := m.columns[i].source()
			columns[i] = record.Column{Name: name, Source: source}
			columns[i].Type, columns[i].Length = jdbcmysql.Type(db.conn.Target, source)
		}
	}
	return t.WithColumns(columns), nil
}

// families are types whose values the decoder can read for each other, by their names in the catalog.
var families = map[byte][]string{
	typeTiny: integers, typeShort: integers, typeInt24: integers, typeLong: integers, typeLongLong: integers,
	typeDecimal: {"decimal"}, typeFloat: floats, typeDouble: floats, typeBit: {"bit"}, typeYear: {"year"},
	typeDate: {"date"}, typeTime: {"time"}, typeTime2: {"time"}, typeDateTime: {"datetime"}, typeDateTime2: {"datetime"},
	typeTimestamp: {"timestamp"}, typeTimestamp2: {"timestamp"}, typeEnum: {"enum"}, typeSet: {"set"}, typeJSON: {"json"},
}

var (
	integers = []string{"tinyint", "smallint", "mediumint", "int", "bigint"}
	floats   = []string{"float", "double"}
)

// holds reports whether a column may have values in this format.
func (f format) holds(c record.Column) bool {
	name := strings.FieldsFunc(c.Source, func(r rune) bool { return r == '(' || r == ' ' })
	if len(name) == 0 {
		return true
	}
	if family := families[f.kind]; family != nil {
		return slices.Contains(family, name[0])
	}
	for _, family := range families { // texts and bytes
		if slices.Contains(family, name[0]) && name[0] != "json" { // that of MariaDB is a text
			return false
		}
	}
	return true
}

const binaryCollation = 63

// source returns a type whose columns have this format.
func (f format) source() string {
	names := map[byte]string{typeTiny: "tinyint", typeShort: "smallint", typeInt24: "mediumint", typeLong: "int", typeLongLong: "bigint", typeFloat: "float", typeDouble: "double",
		typeYear: "year", typeDate: "date", typeTime: "time", typeDateTime: "datetime", typeTimestamp: "timestamp", typeJSON: "json", typeGeometry: "geometry"}
	out := names[f.kind]
	switch f.kind {
	case typeDecimal:
		out = fmt.Sprintf("decimal(%d,%d)", f.a, f.b)
	case typeBit:
		out = fmt.Sprintf("bit(%d)", f.a)
	case typeTime2, typeDateTime2, typeTimestamp2:
		out = fmt.Sprintf("%s(%d)", map[byte]string{typeTime2: "time", typeDateTime2: "datetime", typeTimestamp2: "timestamp"}[f.kind], f.a)
	case typeVarchar, typeString, typeBlob:
		if out = "longtext"; f.collation == binaryCollation {
			out = "longblob"
		}
	}
	if f.unsigned {
		out += " unsigned"
	}
	return out
}
