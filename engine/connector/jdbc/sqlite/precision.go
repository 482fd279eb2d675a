package sqlite

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Precision implements dialect.Rounder. SQLite ignores declared sizes, so only the affinity counts (https://sqlite.org/datatype3.html, 3.1).
func (files) Precision(declared string) dialect.Precision {
	declared = strings.ToUpper(declared)
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(declared, part) })
	}
	if !has("INT") && (declared == "" || declared == "ANY" || has("CHAR", "CLOB", "TEXT", "BLOB")) {
		return dialect.Precision{}
	}
	return dialect.Precision{Kind: record.Decimal, Bits: 64, Integers: has("INT") || !has("REAL", "FLOA", "DOUB")}
}
