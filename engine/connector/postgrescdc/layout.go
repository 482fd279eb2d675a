package postgrescdc

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/foundation/advice"
)

// layout says how the rows of a table come in the log.
type layout struct {
	table        string // with quotes
	columns      []column
	from         []int   // where the row in the log has each column of the table; -1 for a generated one
	straight     bool    // at the same places
	foreign      []int   // columns that the server must convert
	arrays       []int   // columns for arrayText
	enums        []int   // columns whose values are labels of an enum
	key          []int   // columns that identify a row
	unidentified string  // the first of them that old rows do not have
	formats      []int16 // in which a query returns each column
	definition   definition

	computed []computedColumn
	fetched  []int // the other generated columns, which are read from the table
}

// column is a column of the log.
type column struct {
	oid  uint32 // of the base type, if it is a domain
	sent uint32 // the type in which the server takes its values back; not the domain, whose constraints they may violate by now
}

func layoutOf(d definition, rel *relation, asText bool) (*layout, error) {
	t := d.schema
	l := &layout{table: quoted(rel.schema, rel.name), straight: len(t.Columns) == len(rel.columns), definition: d}
	for i, c := range t.Columns {
		f := d.Columns[i]
		at := slices.IndexFunc(rel.columns, func(s relationColumn) bool { return s.name == c.Name && s.oid == f.Type })
		if f.Generated {
			at = -1
		} else if at < 0 {
			return nil, advice.Errorf("the log does not have column %s", advice.Column(c.Name))
		}
		l.from = append(l.from, at)
		l.columns = append(l.columns, column{oid: f.Base, sent: f.Base})
		l.straight = l.straight && at == i
		format := pgbinary.Formats([]pgbinary.Column{{OID: f.Base, Type: c.Type, Verbatim: c.Verbatim}})[0]
		l.formats = append(l.formats, format)
		switch {
		case f.Generated:
			l.addGenerated(i)
		case f.Text && len(f.Members) > 0:
			l.enums = append(l.enums, i)
		case f.Text, asText == (format == 0):
		case f.Texts && !asText:
			l.arrays = append(l.arrays, i)
		default:
			l.foreign = append(l.foreign, i)
		}
	}
	if t.PrimaryKey != nil {
		for _, name := range t.PrimaryKey.Columns {
			i := t.Index(name)
			l.key = append(l.key, i)
			if !rel.full && l.from[i] >= 0 && !rel.columns[l.from[i]].identity && l.unidentified == "" {
				l.unidentified = name
			}
		}
	}
	return l, nil
}

// quoted returns the parts of a name in quotes.
func quoted(parts ...string) string {
	out := make([]string, len(parts))
	for i, p := range parts {
		out[i] = `"` + strings.ReplaceAll(p, `"`, `""`) + `"`
	}
	return strings.Join(out, ".")
}
