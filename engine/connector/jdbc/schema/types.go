package schema

import (
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// DeclaredType returns the type of the column that the sink creates for input column i, apart from the limits of keys and rows.
func (s *Table) DeclaredType(i int) (string, error) {
	c := s.Input.Columns[i]
	if c.Sink != "" {
		return c.Sink, nil
	}
	return s.newType(c, s.NativeTypes && (hasFixedText(c) || !s.isIndexed(i)))
}

// newType returns the type of a new column for the values of an input column.
func (s *Table) newType(in record.Column, native bool) (string, error) {
	c := s.WithoutForeignType(in)
	if c.Source == "" && s.IsParsedJSON(in) {
		c.Source = dialect.ParsedJSON
	}
	return s.Dialect.Declare(c, native)
}

// parsingCatalogs are the systems whose type for JSON stores a parsed document.
var parsingCatalogs = []string{"MySQL", "TiDB", "OceanBase", "CockroachDB", "MongoDB", "Clickhouse"}

// IsParsedJSON reports whether an input column has JSON values in which no object can repeat a key.
func (s *Table) IsParsedJSON(c record.Column) bool {
	checkedText := strings.HasPrefix(c.Source, "longtext") // MariaDB's JSON
	return c.Content == record.JSON && (c.Source == "jsonb" || (slices.Contains(parsingCatalogs, s.Input.Catalog) && !checkedText))
}

// fixedLengths has the contents whose texts all have one length.
var fixedLengths = map[record.Content]int64{record.UUID: 36, record.ObjectID: 24}

// hasFixedText reports whether a column has UUIDs or ObjectIds. Of the native types, only theirs are used in keys and indexes:
// a database cannot index JSON, and the sink does not correct the instants in a key.
func hasFixedText(c record.Column) bool {
	return c.Type.Kind == record.String && fixedLengths[c.Content] > 0
}

func (s *Table) isIndexed(i int) bool {
	name := s.Input.Columns[i].Name
	inIndex := func(k record.ConstraintKey) bool { return hasColumn(k, name) }
	return slices.Contains(s.Keys, i) || s.Input.IsUnique(s.Input.Columns[i].Name) || slices.ContainsFunc(s.Input.Constraints, inIndex)
}

// hasNativeType reports whether an existing column has a type that is made for the content of another system's column.
// It keeps that type through schema changes, with or without NativeTypes.
func (s *Table) hasNativeType(stored, c record.Column) bool {
	if c.Content == "" || c.Source != "" || c.Verbatim {
		return false
	}
	native, err := s.Dialect.Declare(c, true)
	if err != nil {
		return false
	}
	compatible, _ := s.Dialect.Declare(c, false) // it has a rule if the native one has
	typ, known := s.Dialect.TypeTable().Find(dialect.StoredType(stored))
	madeForContent := known && c.Type.Kind == record.String && typ.Holds[0] == typemap.ClassOf(c)
	return madeForContent || (native != compatible && strings.EqualFold(native, dialect.StoredType(stored)))
}

// fixedTextCollation returns the collation for a column of a type. The texts of a CHAR for UUIDs or ObjectIds have no spaces to
// tell apart, and MariaDB cannot read ranges of an index on a CHAR whose collation does not pad.
func fixedTextCollation(typ, collation string) string {
	if strings.HasPrefix(typ, "CHAR(") && collation == "utf8mb4_nopad_bin" {
		return "utf8mb4_bin"
	}
	return collation
}

// InstantsMark ends the comment of a column that was created for instants which are local times without native types.
// The type alone does not tell it from a column with those local times.
const InstantsMark = "[instants]"

// IsMarkedForInstants reports whether a job with native types has created a column for the instants of a LocalZone.
func IsMarkedForInstants(stored record.Column) bool {
	return strings.HasSuffix(stored.Comment, InstantsMark)
}

// hasOtherLocalForm reports whether the connection would store the instants of a column differently as the source's local times.
func (s *Table) hasOtherLocalForm(c record.Column) bool {
	return c.LocalZone != nil && c.Sink == "" && (!s.InUTC || fit.Shift{From: c.LocalZone, To: time.UTC}.Moves())
}

// MayComeAsLocalTimes reports whether another job could store the instants of an input column differently, as local times.
// A column of ClickHouse whose type the job declares does not tell its zone.
func (s *Table) MayComeAsLocalTimes(c record.Column) bool {
	declared := c.Type.Kind == record.TimestampTZ && c.LocalZone == nil && s.Input.Catalog == "Clickhouse"
	return declared || s.hasOtherLocalForm(c)
}

// commentOf returns the comment of a new column.
func (s *Table) commentOf(c record.Column) string {
	if !s.hasOtherLocalForm(c) {
		return c.Comment
	}
	const room = 1000 // MySQL keeps 1024 characters
	return strings.TrimSpace(dialect.Shortened(c.Comment, room) + " " + InstantsMark)
}
