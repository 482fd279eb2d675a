package postgres

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// Type returns the type and the declared length of a column.
func Type(oid uint32, modifier int32) (record.Type, *int64) {
	t, _ := pgbinary.TypeOf(oid, modifier)
	switch {
	case t.Kind.Temporal() && t.Kind != record.Date && modifier > 0 && modifier < 6:
		t.Scale = int(modifier)
	case (oid == pgVarchar || oid == pgChar) && modifier > 4:
		n := int64(modifier - 4)
		return t, &n
	}
	return t, nil
}

// pgLiteral matches the literal defaults of pg_get_expr, such as 'new'::character varying.
var pgLiteral = regexp.MustCompile(`^'((?:[^']|'')*)'::[a-z ]+(?:\(\d+\))?$`)

// pgDefault returns the default value of a column if it is a literal.
func pgDefault(text string) any {
	if m := pgLiteral.FindStringSubmatch(text); m != nil {
		return strings.ReplaceAll(m[1], "''", "'")
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	switch text {
	case "true":
		return true
	case "false":
		return false
	}
	return nil
}

// pgTexts are types that are a STRING here, and that a created table keeps if the rows come from PostgreSQL.
var pgTexts = []string{"uuid", "json", "jsonb", "xml", "inet", "cidr", "macaddr", "interval", "tsvector", "bit", "bit varying", "character", "point", "numrange",
	"int4range", "int8range", "tsrange", "tstzrange", "daterange"}

// Compared gives the parameter the type of the column. The server would infer that of the operator, which for a composite type or a
// regclass does not take their texts. The planner removes COALESCE, so an index still applies.
func (d server) Compared(n int, c record.Column) string {
	base, _, _ := strings.Cut(c.Source, "(")
	if c.Name == "" || c.Type.Kind != record.String || base == "" || textual.MatchString(base) || slices.Contains(pgTexts, base) {
		return d.Parameter(n)
	}
	return "COALESCE(" + d.Parameter(n) + ", " + d.Quote(c.Name) + ")"
}

func (d family) Comments(table, about string, columns [][2]string) []string {
	text := func(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }
	var out []string
	if about != "" {
		out = append(out, "COMMENT ON TABLE "+table+" IS "+text(about))
	}
	for _, c := range columns {
		out = append(out, "COMMENT ON COLUMN "+table+"."+d.Quote(c[0])+" IS "+text(c[1]))
	}
	return out
}

// maxVarchar is the maximum length of character varying.
const maxVarchar = 10485760

func (d family) Declare(c record.Column) (string, error) {
	t := c.Type
	switch t.Kind {
	case record.String, record.Null:
		if n := c.Numeral; n != nil {
			return fmt.Sprintf("NUMERIC(%d,%d)", n.Precision, n.Scale), nil
		}
		if base, _, _ := strings.Cut(c.Source, "("); slices.Contains(pgTexts, base) {
			return c.Source, nil
		}
		if c.Length != nil && *c.Length > 0 && *c.Length <= maxVarchar {
			return fmt.Sprintf("VARCHAR(%d)", *c.Length), nil
		}
		return "TEXT", nil
	case record.Boolean:
		return "BOOLEAN", nil
	case record.TinyInt, record.SmallInt:
		return "SMALLINT", nil
	case record.Int:
		return "INTEGER", nil
	case record.BigInt:
		return "BIGINT", nil
	case record.Float:
		return "REAL", nil
	case record.Double:
		return "DOUBLE PRECISION", nil
	case record.Decimal:
		return fmt.Sprintf("NUMERIC(%d,%d)", t.Precision, t.Scale), nil
	case record.Bytes:
		return "BYTEA", nil
	case record.Date:
		return "DATE", nil
	case record.Time, record.Timestamp, record.TimestampTZ:
		name := map[record.Kind]string{record.Time: "TIME", record.Timestamp: "TIMESTAMP", record.TimestampTZ: "TIMESTAMPTZ"}[t.Kind]
		if t.Scale > 0 && t.Scale < 6 {
			return fmt.Sprintf("%s(%d)", name, t.Scale), nil
		}
		return name, nil
	case record.Map, record.Row:
		return "JSONB", nil
	case record.Array:
		if !slices.Contains([]record.Kind{record.Array, record.Map, record.Row, record.Null}, t.Elem.Kind) {
			element, err := d.Declare(record.Column{Name: c.Name, Type: *t.Elem})
			return element + "[]", err
		}
		return "JSONB", nil
	}
	return "", fmt.Errorf("column %s: PostgreSQL has no type for %s; exclude the column or convert it to text in a transform", c.Name, t)
}
