package mysql

import (
	"fmt"
	"strings"

	"seikan/engine/record"
)

// Holds implements dialect.Native.
func (d server) Holds(c record.Column, n int) (condition string, uses int) {
	column := d.Quote(c.Name)
	declared := parseType(c.Source)
	switch kind := declared.kind; {
	case kind == "json": // the server prints the decimals of its own documents in another way than those that it has parsed
		return d.Exact(column) + " IN (" + d.Exact("?") + ", " + d.Exact("CAST(? AS JSON)") + ")", 2
	case kind == "char": // which drops trailing spaces
		return d.Exact("RTRIM("+column+")") + " = " + d.Exact("RTRIM(?)"), 1
	case kind == "varchar", strings.HasSuffix(kind, "text"), enumerated(c):
		return d.Exact(column) + " = " + d.Exact("?"), 1
	case (kind == "float" || kind == "double") && strings.Contains(c.Source, ","): // the server stores -0.1 as -1 + 0.9
		return fmt.Sprintf("ABS(%s - ?) < 0.5e-%d", column, declared.scale), 1
	case kind == "float":
		return column + " = CAST(? AS FLOAT)", 1
	case kind == "decimal":
		return column + " = CAST(? AS " + strings.Fields(c.Source)[0] + ")", 1
	case kind == "bit" && c.Type.Kind == record.Bytes:
		return column + " = " + d.Compared(n, c), 1
	case c.Type.Kind == record.Bytes:
		return "CAST(" + column + " AS BINARY) = CAST(? AS BINARY)", 1
	}
	return column + " = ?", 1
}

// numberPattern matches the texts that a numeric column takes. A cast would make a number of any text.
const numberPattern = `'^ *[-+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][-+]?[0-9]+)? *$'`

// Stores implements dialect.Native.
func (d server) Stores(c record.Column, _ int) (expression string, uses int, inUTC bool) {
	declared := parseType(c.Source)
	number := func(value string) (string, int, bool) {
		return "IF(CAST(? AS CHAR) REGEXP " + numberPattern + ", CONCAT(" + value + "), NULL)", 2, false
	}
	var value string
	switch kind := declared.kind; {
	case strings.HasSuffix(kind, "int"):
		return number("CAST(? AS DECIMAL(65,0))")
	case kind == "decimal":
		return number(fmt.Sprintf("CAST(? AS DECIMAL(65,%d))", declared.scale))
	case kind == "float", kind == "double":
		return number("? + 0e0")
	case kind == "datetime", kind == "timestamp":
		value = fmt.Sprintf("CAST(? AS DATETIME(%d))", declared.scale)
	case kind == "time":
		value = fmt.Sprintf("CAST(? AS TIME(%d))", declared.scale)
	case kind == "date", kind == "uuid", kind == "inet4", kind == "inet6":
		value = "CAST(? AS " + kind + ")"
	case kind == "char":
		value = "RTRIM(CAST(? AS CHAR))"
	case kind == "varchar", kind == "json", strings.HasSuffix(kind, "text"):
		value = "CAST(? AS CHAR)"
	default:
		return "", 0, false
	}
	return "CONCAT(" + value + ")", 1, false
}

// OneRow implements dialect.Native.
func (server) OneRow(_, condition string) string { return condition + " LIMIT 1" }
