package typemap

import (
	"time"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Class is what the values of a column are to their user. Its text is a plural, for messages and the manual.
type Class string

// The classes.
const (
	Booleans   Class = "booleans"
	Integers   Class = "integers"
	Floats     Class = "floating-point numbers"
	Decimals   Class = "decimals"
	Texts      Class = "texts"
	Bytes      Class = "bytes"
	Dates      Class = "dates"
	Times      Class = "times of day"
	LocalTimes Class = "local times"
	Instants   Class = "instants"
	UUIDs      Class = "UUIDs"
	ObjectIDs  Class = "ObjectIds"
	JSONValues Class = "JSON values"
	Arrays     Class = "arrays"
	Maps       Class = "maps"
	Rows       Class = "nested rows"
)

var (
	classOfKind = map[record.Kind]Class{
		record.Boolean: Booleans, record.TinyInt: Integers, record.SmallInt: Integers, record.Int: Integers,
		record.BigInt: Integers, record.Float: Floats, record.Double: Floats, record.Decimal: Decimals, record.Bytes: Bytes,
		record.Date: Dates, record.Time: Times, record.Timestamp: LocalTimes, record.TimestampTZ: Instants,
		record.Array: Arrays, record.Map: Maps, record.Row: Rows, record.String: Texts, record.Null: Texts,
	}
	classOfContent = map[record.Content]Class{record.UUID: UUIDs, record.JSON: JSONValues, record.ObjectID: ObjectIDs}
)

// ClassOf returns the class of a column's values. Instants that are shown in UTC count as local times, because a
// local time without a zone is commonly read as UTC.
func ClassOf(c record.Column) Class {
	kind := fit.Plain(c.Type).Kind
	switch {
	case c.Numeral != nil:
		return Decimals
	case kind == record.String && classOfContent[c.Content] != "":
		return classOfContent[c.Content]
	case kind == record.Timestamp && c.Zone != nil && !isUTC(c.Zone):
		return Instants
	}
	return classOfKind[kind]
}

// WantsInstants reports whether a new target with native types should get its type for instants for a column. That
// includes record.PlainUTC, although a type for local times is no loss for it.
func WantsInstants(c record.Column) bool {
	return ClassOf(c) == Instants || (c.Type.Kind == record.Timestamp && c.Zone == record.PlainUTC)
}

func isUTC(zone *time.Location) bool {
	return !fit.Shift{From: zone, To: time.UTC}.Moves()
}
