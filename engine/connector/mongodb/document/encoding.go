package document

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Encoding says which BSON values the rows of a table become in one collection. The zero value is that of release 0.2.0.
type Encoding struct {
	// Native indicates that the collection has the native types of Types, and its dates in UTC. Otherwise they are in the
	// zone of the process.
	Native bool
	// Stored has the forms that fields have in the collection. They take precedence, because a key finds only its own form.
	Stored     map[string]Forms
	Key        []string
	Timestamps Timestamps
	Truncates  bool // timestamps outside Key are TruncatedDates instead of ExactDates
}

// Forms is a set of the forms in which a collection has what rows have as text. The numbers are stored with a job.
type Forms uint8

// The forms. Each typed one is followed by that of its text.
const (
	uuids Forms = 1 << iota
	uuidTexts
	objectIDs
	objectIDTexts
	documents
	documentTexts
)

// only reports whether the set has a typed form, but not its text.
func (f Forms) only(typed Forms) bool { return f&(typed|typed<<1) == typed }

// TextPatterns returns regular expressions for the strings that would contradict the typed forms of a field.
func (f Forms) TextPatterns() (patterns []string) {
	if f.only(objectIDs) {
		patterns = append(patterns, "^[0-9a-fA-F]{24}$")
	}
	if f.only(uuids) {
		patterns = append(patterns, "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$")
	}
	if f.only(documents) {
		patterns = append(patterns, `^(\{\s*["}]|\[)`)
	}
	return patterns
}

// Observe adds the forms of a stored document's values in some columns to Stored, which must not be nil.
func (e Encoding) Observe(columns []record.Column, doc []byte) {
	for name, v := range fields(doc) {
		i := slices.IndexFunc(columns, func(c record.Column) bool { return c.Name == string(name) })
		if i < 0 {
			continue
		}
		if found := formsOf(v, columns[i].Type); found != 0 {
			e.Stored[columns[i].Name] |= found
		}
	}
}

func formsOf(v bsoncore.Value, t record.Type) (found Forms) {
	switch {
	case t.Kind == record.Array && v.Type == bsoncore.TypeArray:
		for _, element := range fields(v.Data) {
			found |= formsOf(element, elementOf(t))
		}
	case isUUID(v):
		return uuids
	case v.Type == bsoncore.TypeObjectID:
		return objectIDs
	case isNested(v):
		return documents
	case v.Type == bsoncore.TypeString:
		return formOfText(stringOf(v))
	}
	return found
}

func formOfText(text []byte) Forms {
	if _, ok := parseUUID(string(text)); ok {
		return uuidTexts
	}
	if isObjectIDText(string(text)) {
		return objectIDTexts
	}
	if len(text) > 0 && strings.IndexByte(`{["`, text[0]) >= 0 && json.Valid(text) {
		return documentTexts
	}
	return 0
}

// Undecided returns the columns whose BSON type depends on the collection: those of texts, unless their source says
// which BSON values these stand for.
func Undecided(table *record.Schema) (columns []record.Column) {
	if slices.ContainsFunc(table.Columns, isRaw) {
		return nil
	}
	for _, c := range table.Columns {
		if isUndecided(table, c) {
			columns = append(columns, c)
		}
	}
	return columns
}

func isUndecided(table *record.Schema, c record.Column) bool {
	if innermost(c).Type.Kind != record.String || isExtra(c) || c.Source == Whole || strings.EqualFold(c.Sink, typeString) {
		return false
	}
	source := sourceOf(table, c)
	return source == "" || (source == fromString && table.Catalog != Catalog)
}

// innermost returns a column with the type of the values in its arrays.
func innermost(c record.Column) record.Column {
	for c.Type.Kind == record.Array {
		c.Type = elementOf(c.Type)
	}
	return c
}

// Varies reports whether Encoding.Native changes the documents of a table.
func Varies(table *record.Schema) bool {
	hasContent := func(c record.Column) bool { return c.Content != "" }
	hasLocalTimes := func(c record.Column) bool {
		return c.LocalZone != nil || contains(c.Type, record.Date, record.Timestamp)
	}
	return slices.ContainsFunc(Undecided(table), hasContent) || slices.ContainsFunc(table.Columns, hasLocalTimes)
}

// contains reports whether a type or one of its parts has one of some kinds.
func contains(t record.Type, kinds ...record.Kind) bool {
	inField := func(f record.Field) bool { return contains(f.Type, kinds...) }
	return slices.Contains(kinds, t.Kind) || (t.Elem != nil && contains(*t.Elem, kinds...)) || slices.ContainsFunc(t.Fields, inField)
}

// textType returns the name in Types of the type that the texts of an undecided column get.
func (e Encoding) textType(table *record.Schema, c record.Column) string {
	created, _ := Types.Declare(innermost(c), e.Native) // a STRING always has a type
	stored := e.Stored[c.Name]
	declaredForMongoDB := table.Catalog == Catalog && c.Content == "" // its other BSON types are wrapped, see asText
	switch {
	case stored.only(documents) && (c.Content == record.JSON || declaredForMongoDB):
		return typeJSON
	case c.Content == record.JSON && slices.Contains(e.Key, c.Name): // a unique index would compare the elements of arrays
		return typeString
	case c.Content == record.JSON:
		return created
	case stored.only(objectIDs) && c.Content != record.UUID:
		return typeObjectID
	case stored.only(uuids) && c.Content != record.ObjectID && !declaredForMongoDB:
		return typeUUID
	case created == typeUUID && stored&(uuids|uuidTexts) == uuidTexts:
		return typeString
	case created == typeObjectID && stored&(objectIDs|objectIDTexts) == objectIDTexts:
		return typeString
	}
	return created
}

// Source returns which BSON values the strings of a column stand for, as a record.Column.Source for a Decoder.
func (e Encoding) Source(table *record.Schema, c record.Column) string {
	if !isUndecided(table, c) {
		return sourceOf(table, c)
	}
	switch typ := e.textType(table, c); {
	case typ == typeUUID:
		return orUUID
	case typ == typeObjectID:
		return orObjectID
	case typ == typeJSON && c.Content == "":
		return orDocument
	case typ == typeJSON && isOwn(table):
		return fromJSON
	case typ == typeJSON:
		return fromPlainJSON
	}
	return sourceOf(table, c)
}

// Zone returns the time zone of the collection's dates and local times.
func (e Encoding) Zone() *time.Location {
	if e.Native {
		return time.UTC
	}
	return time.Local
}

// timeZone returns the time zone in which the local times of a column become instants.
func (e Encoding) timeZone(c record.Column) *time.Location {
	if e.Native {
		return cmp.Or(c.Zone, time.UTC)
	}
	return time.Local
}

// shownZone returns the zone of the local times as which the collection has always got the instants of a column, or nil.
func (e Encoding) shownZone(c record.Column) *time.Location {
	if e.Native {
		return nil
	}
	return c.LocalZone
}

func (e Encoding) timestampsOf(c record.Column) Timestamps {
	timestamps := cmp.Or(e.Timestamps, ExactDates)
	if timestamps == ExactDates && e.Truncates && !slices.Contains(e.Key, c.Name) {
		return TruncatedDates
	}
	return timestamps
}

// Limits returns what the field of a column keeps. Only timestamps can have more digits, and Timestamps may decide about these.
func (e Encoding) Limits(c record.Column) fit.Limits {
	declared, err := Types.Declare(innermost(c), e.Native)
	if err != nil {
		return fit.Limits{}
	}
	limits := Types.Limits(declared)
	limits.Precision.Array = c.Type.Kind == record.Array
	if cmp.Or(e.Timestamps, ExactDates) != ExactDates || slices.Contains(e.Key, c.Name) {
		limits.Precision = fit.Precision{}
	}
	return limits
}
