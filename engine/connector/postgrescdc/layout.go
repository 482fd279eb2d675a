package postgrescdc

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// layout says how the rows of a table come in the log.
type layout struct {
	table        string // with quotes
	columns      []column
	from         []int   // where the row in the log has each column of the table
	straight     bool    // at the same places
	foreign      []int   // columns whose binary format only the server knows
	key          []int   // columns that identify a row
	unidentified string  // the first of them that old rows do not have
	selects      string  // the query for current values, up to the keys
	joins        string  // the rest of it
	formats      []int16 // of its results
}

func layoutOf(t *record.Schema, rel *relation, sent []column) (*layout, error) {
	l := &layout{table: quoted(rel.schema, rel.name), straight: len(t.Columns) == len(sent), formats: []int16{1}}
	for i, c := range t.Columns {
		at := slices.IndexFunc(sent, func(s column) bool { return s.Name == c.Name })
		if at < 0 {
			return nil, fmt.Errorf("the log does not have column %s of table %s", c.Name, l.table)
		}
		l.from, l.columns, l.straight = append(l.from, at), append(l.columns, sent[at]), l.straight && at == i
		format := pgbinary.Formats([]pgbinary.Column{{OID: sent[at].oid}})[0]
		if l.formats = append(l.formats, format); format == 0 && !sent[at].text {
			l.foreign = append(l.foreign, i)
		}
	}
	if t.PrimaryKey != nil {
		for _, name := range t.PrimaryKey.Columns {
			i := t.Index(name)
			if l.key = append(l.key, i); !rel.full && !rel.columns[l.from[i]].identity && l.unidentified == "" {
				l.unidentified = name
			}
		}
	}
	l.query(t)
	return l, nil
}

// query prepares the statement for current values: a join of the table with a list of keys.
func (l *layout) query(t *record.Schema) {
	var columns, keys, equal []string
	for _, c := range t.Columns {
		columns = append(columns, "t."+quoted(c.Name))
	}
	for i, k := range l.key {
		keys, equal = append(keys, fmt.Sprint("k", i)), append(equal, fmt.Sprintf("t.%s = k.k%d", quoted(t.Columns[k].Name), i))
	}
	l.selects = "SELECT k.n, " + strings.Join(columns, ", ") + " FROM (VALUES "
	l.joins = ") k(n, " + strings.Join(keys, ", ") + ") JOIN " + l.table + " t ON " + strings.Join(equal, " AND ")
}

// quoted returns the parts of a name in quotes.
func quoted(parts ...string) string {
	out := make([]string, len(parts))
	for i, p := range parts {
		out[i] = `"` + strings.ReplaceAll(p, `"`, `""`) + `"`
	}
	return strings.Join(out, ".")
}
