package sqlite

import "seikan/engine/record"

// Holds implements dialect.Native. The comparison converts the argument as the column would.
func (d files) Holds(c record.Column, n int) (condition string, uses int) {
	return d.Quote(c.Name) + " = " + d.Parameter(n) + " COLLATE BINARY", 1
}

// Stores implements dialect.Native. The affinities of columns are not those of casts.
func (files) Stores(record.Column, int) (expression string, uses int, inUTC bool) {
	return "", 0, false
}

// OneRow implements dialect.Native.
func (files) OneRow(table, condition string) string {
	return "_rowid_ = (SELECT _rowid_ FROM " + table + " WHERE " + condition + " LIMIT 1)"
}
