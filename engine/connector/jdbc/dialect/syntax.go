package dialect

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode/utf8"

	"seikan/engine/record"
)

// DefaultValue returns what a new column has in old rows. MySQL fills a column that is NOT NULL and has no default with zeros or empty
// texts; other databases have such a column only in an empty table.
func DefaultValue(c record.Column, typ string) (value string, ok bool) {
	typ = strings.ToUpper(typ)
	switch kind := c.Type.Kind; {
	case kind == record.Bytes:
		return "", false
	case c.Default == true:
		return "1", true
	case c.Default == false:
		return "0", true
	case c.Default != nil:
		return fmt.Sprint(c.Default), true
	case !c.NotNull:
		return "", false
	case kind.Numeric(), kind == record.Boolean:
		return "0", true
	}
	return "", strings.Contains(typ, "CHAR") || strings.HasSuffix(typ, "TEXT") || typ == "STRING"
}

// QuoteAll quotes each name.
func QuoteAll(d Dialect, names []string) []string {
	out := make([]string, len(names))
	for i, n := range names {
		out[i] = d.Quote(n)
	}
	return out
}

// Shortened cuts a name to a number of bytes, unless that is negative. A server would cut the end of a staging table's name,
// which tells it from the table itself.
func Shortened(name string, size int) string {
	if size < 0 || len(name) <= size {
		return name
	}
	for size > 0 && !utf8.RuneStart(name[size]) {
		size--
	}
	return name[:size]
}

// IndexName returns a name for an index that a server does not have to cut.
func IndexName(d Dialect, table, name string) string {
	full := table + "_" + name
	if limit := d.Traits().MaxName; limit > 0 && len(full) > limit {
		hash := sha256.Sum256([]byte(full))
		return fmt.Sprintf("%s_%x", Shortened(full, limit-9), hash[:4])
	}
	return full
}

// OnConflict is the Upsert of databases with ON CONFLICT.
func OnConflict(d Dialect, keys, others []string) string {
	if len(others) == 0 {
		return " ON CONFLICT (" + strings.Join(QuoteAll(d, keys), ", ") + ") DO NOTHING"
	}
	sets := make([]string, len(others))
	for i, c := range others {
		sets[i] = d.Quote(c) + " = excluded." + d.Quote(c)
	}
	return " ON CONFLICT (" + strings.Join(QuoteAll(d, keys), ", ") + ") DO UPDATE SET " + strings.Join(sets, ", ")
}
