package mysqlcdc

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// describe reads the format of the rows that follow, and compares it with the definition of their table. They differ if a statement was not
// logged, or if the job has begun at an earlier place than its definitions.
func (l *log) describe(ctx context.Context, e *event) error {
	id, path, rest, err := tableOf(e.body)
	if err != nil {
		return err
	}
	t := l.named[l.db.key(path)]
	l.maps[id] = t
	l.mapAncestor(id, path, rest)
	if t == nil || (t.raw != nil && bytes.Equal(t.raw, rest.b)) {
		return nil
	}
	raw := bytes.Clone(rest.b)
	m, err := parseTableMap(rest, l.db.mariadb)
	if err == nil {
		err = l.db.readable(t.schema, m)
	}
	if err != nil {
		l.maps[id] = nil
		l.broken(t, advice.Errorf("table %s: %w", advice.Table(t.schema.Table()), err))
		return nil
	}
	if !m.fits(t.schema) {
		if err := l.adapt(ctx, t, m); err != nil {
			return err
		}
	}
	t.raw = raw
	return t.fit(ctx, l.db, m)
}

var hashColumn = lazyregexp.New(`^DB_ROW_HASH_\d+$`)

// readable returns why rows with this map cannot be read, or nil. It marks the hidden columns at their end, through which MariaDB keeps
// long values unique.
func (db *database) readable(s *record.Schema, m *tableMap) error {
	known := factsOf(s)
	if known.Versioned {
		return advice.Errorf("it is system-versioned, so the log mixes historical and current rows")
	}
	hashes := len(slices.DeleteFunc(known.Indexes, func(x index) bool { return !x.Hash }))
	for n := len(m.columns) - 1; db.mariadb && n >= 0 && m.columns[n].kind == typeLongLong; n-- {
		visibleByCount := m.names == nil && (n < len(s.Columns) || m.hidden == hashes)
		visibleByName := m.names != nil && (!hashColumn.MatchString(m.names[n]) || s.Index(m.names[n]) >= 0)
		if visibleByCount || visibleByName {
			break
		}
		m.hidden++
	}
	if m.names == nil && !m.fits(s) {
		return advice.AboutSetup(fmt.Errorf("its columns were changed, and the log does not say how: "+
			"it has %d columns without names, and the job knows %s; "+
			"run SET GLOBAL binlog_row_metadata = 'FULL' on the server if it has this setting",
			len(m.columns), strings.Join(s.Names(), ", ")))
	}
	for i, f := range m.visible() {
		at := m.place(s, i)
		if at < 0 {
			continue
		}
		switch c := s.Columns[at]; {
		case typeOf(c).characters() && c.Collation == "" && db.collations[f.collation] == "":
			return advice.AboutSetup(fmt.Errorf("the character set of column %s at this time is not known; "+
				"run SET GLOBAL binlog_row_metadata = 'FULL' on the server if it has this setting", c.Name))
		case typeOf(c).arg(0) > 0 && (f.kind == typeTime || f.kind == typeDateTime || f.kind == typeTimestamp):
			return advice.AboutSetup(fmt.Errorf("column %s has fractional seconds in the format of MariaDB 5.3; "+
				"ALTER TABLE %s FORCE converts it", c.Name, sqlName(s.Path)))
		}
	}
	return nil
}

func (m *tableMap) visible() []format { return m.columns[:len(m.columns)-m.hidden] }

// place returns where a schema has a column of the map, or -1.
func (m *tableMap) place(s *record.Schema, column int) int {
	if m.names == nil {
		return column
	}
	return s.Index(m.names[column])
}

// fits reports whether the map has the columns of a schema.
func (m *tableMap) fits(s *record.Schema) bool {
	same := len(m.visible()) == len(s.Columns)
	for i, f := range m.visible() {
		same = same && m.place(s, i) >= 0 && f.holds(s.Columns[m.place(s, i)])
	}
	return same
}

// adapt gives a table the columns that a map names.
func (l *log) adapt(ctx context.Context, t *table, m *tableMap) error {
	today, err := l.db.conn.Describe(ctx, t.schema.Path)
	if err != nil {
		return err
	}
	before, d := definitionOf(t.schema), definitionOf(t.schema)
	d.columns = nil
	renamed := map[string]string{}
	for i, f := range m.visible() {
		name := m.names[i]
		c := column{Column: record.Column{Name: name, Origin: record.Origin{Source: f.source()}}, was: name, changed: true}
		c.Type, c.Length = jdbcmysql.Type(l.db.conn.Target, c.Source)
		if at := t.schema.Index(name); at >= 0 && f.holds(t.schema.Columns[at]) {
			c = before.columns[at]
		} else if today != nil && today.Index(name) >= 0 && f.holds(today.Columns[today.Index(name)]) {
			c.Column = today.Columns[today.Index(name)]
		}
		d.columns = append(d.columns, c)
		renamed[name] = name
	}
	(&alteration{db: l.db}).applyToIndexes(d, renamed)
	l.define(t, d, "", 0, true)
	return nil
}

// fit takes over the format of the rows, which have the columns of the table.
func (t *table) fit(ctx context.Context, db *database, m *tableMap) error {
	n := len(t.schema.Columns)
	t.version++
	t.wire = m.columns
	t.place = slices.Repeat([]int{-1}, len(m.columns))
	t.formats = make([]format, n)
	t.texts = make([]textDecoder, n)
	t.unsigned = make([]bool, n)
	t.members = make([][]string, n)
	t.doubtful = nil
	t.before = make([][]byte, n)
	t.after = make([][]byte, n)
	for i, f := range m.visible() {
		at := m.place(t.schema, i)
		c := t.schema.Columns[at]
		typ := typeOf(c)
		t.place[i] = at
		t.formats[at] = f
		t.members[at] = typ.members
		if f.members == nil {
			t.doubtMembers(db, at)
		}
		t.unsigned[at] = f.unsigned
		if !m.signed {
			t.unsigned[at] = typ.unsigned
		}
		if c.Type.Kind != record.String || (!slices.Contains(textTypes, f.kind) && f.members == nil) {
			continue
		}
		var err error
		if t.texts[at], err = db.textDecoder(ctx, charsetOf(cmp.Or(db.collations[f.collation], c.Collation))); err != nil {
			return err
		}
		if f.members != nil {
			t.members[at] = f.members
			for j := 0; j < len(f.members) && t.texts[at] != nil; j++ {
				f.members[j] = string(t.texts[at](nil, []byte(f.members[j])))
			}
		}
	}
	return nil
}

// families are types whose values the decoder can read for each other, by their names in the catalog.
var families = map[byte][]string{
	typeTiny: integers, typeShort: integers, typeInt24: integers, typeLong: integers, typeLongLong: integers,
	typeDecimal: {"decimal"}, typeFloat: floats, typeDouble: floats, typeBit: {"bit"}, typeYear: {"year"},
	typeDate: {"date"}, typeTime: {"time"}, typeTime2: {"time"}, typeDateTime: {"datetime"}, typeDateTime2: {"datetime"},
	typeTimestamp: {"timestamp"}, typeTimestamp2: {"timestamp"}, typeEnum: {"enum"}, typeSet: {"set"}, typeJSON: {"json"},
}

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
		out = "longtext"
		if f.collation == binaryCollation {
			out = "longblob"
		}
	}
	if f.unsigned {
		out += " unsigned"
	}
	return out
}
