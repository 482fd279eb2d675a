package record

import "time"

// Column describes one column of a table.
type Column struct {
	Name    string
	Type    Type
	NotNull bool
	Length  *int64 // declared length in characters or bytes, nil when unknown
	Default any    // nil, string, bool, int64 or float64, as written
	Comment string
	Sink    string // the type that a sink declares when it creates the table; "" for its own choice

	Meaning
	Origin
}

// Meaning is what the values of a column stand for in any system, beyond what their Type says. A source sets it from
// declarations, never from values. It is no part of a table's definition: two schemas that differ only in Content or
// Zone describe the same table.
type Meaning struct {
	// Content applies to a STRING, or to the strings in an ARRAY.
	Content Content `json:",omitempty"`
	// Objects indicates that a column with the Content JSON is one of objects. A source without declarations sets it if its
	// sample has no other values, so a later row may still have one.
	Objects bool `json:",omitempty"`
	// Zone is the time zone in which a source shows instants as a Timestamp, also within a nested type; nil for other
	// columns. It is not stored.
	Zone *time.Location `json:"-"`
	// LocalZone is the Zone that a TimestampTZ has without native types, when the source shows it as a Timestamp. A target
	// that was filled that way keeps getting such local times. It is nil for other columns, and is not stored.
	LocalZone *time.Location `json:"-"`
	// Unit is set if the values are integers that count a duration.
	Unit time.Duration `json:",omitempty"`
	// Numeral is set if the values are the texts of numbers that may exceed a DECIMAL.
	Numeral *Numeral `json:",omitempty"`
}

// PlainUTC is the Zone of instants that releases before 0.4.0 delivered without one, such as those of Avro messages. It
// converts like UTC, but the texts that are made of its times have no offset, because stored keys and hashes have none.
var PlainUTC = time.FixedZone("UTC", 0)

// TextZone returns the Zone by which local times are spelled as instants, or nil if they are spelled as they are.
func (m Meaning) TextZone() *time.Location {
	if m.Zone == PlainUTC {
		return nil
	}
	return m.Zone
}

// Content says what the texts of a column are. The zero value stands for any text.
type Content string

// The contents.
const (
	UUID     Content = "uuid"     // 36 characters, with hyphens
	JSON     Content = "json"     // one JSON value of any kind
	ObjectID Content = "objectid" // the 24 hexadecimal digits of MongoDB's ObjectId
)

// Numeral has the digits of a decimal column whose values are passed as text.
type Numeral struct {
	Precision, Scale int // as declared; Precision is 0 without a limit
	Places           int // the scale of the DECIMAL as which the column is read otherwise
	// OnlyText indicates that the source never reads the column as a DECIMAL, so existing targets have text. A sink whose
	// numbers have fewer digits, or that cannot tell the type of a stored column, keeps writing text.
	OnlyText bool `json:",omitempty"`
}

// Origin is how a column is declared in the system that it came from, in that system's terms.
type Origin struct {
	Source string // the name of the type
	// Collation is the name of the collation in MySQL or MariaDB; "" for other sources.
	Collation string `json:",omitempty"`
	// Verbatim indicates that the values go unchanged to a database of the source's kind, and that Source is their type
	// even if Type is another.
	Verbatim bool   `json:",omitempty"`
	Native   Native `json:",omitzero"`
}

// Native is what only a target of the source's kind needs to know about a column of PostgreSQL or SQLite.
type Native struct {
	Domain    string // the declared type if that is a domain; Source is then its base type
	Collation string // as in SQL; "" for the default
	// Typed indicates that a column of SQLite has only values of its Type: it is the row ID, or an expression whose
	// first rows had that type.
	Typed bool `json:",omitempty"`
	// OwnCollation indicates that a column of SQLite has a collation that only its application can compute.
	OwnCollation bool `json:",omitempty"`
}

// Rewritten returns the column for values that a transform has changed or cast in place, which have no Meaning. With
// native types, the declared type goes as well, and only the collation stays. Other jobs keep the declared type, from
// which they have always created their targets.
func (c Column) Rewritten(nativeTypes bool) Column {
	c.Meaning = Meaning{}
	if nativeTypes {
		c.Length = nil
		c.Origin = Origin{Collation: c.Collation, Native: Native{Collation: c.Native.Collation}}
	}
	return c
}

// Common returns what holds for values of both meanings.
func (m Meaning) Common(o Meaning) Meaning {
	if m.Content != o.Content {
		m.Content = ""
	}
	m.Objects = m.Objects && o.Objects
	if m.Unit != o.Unit {
		m.Unit = 0
	}
	if !sameZone(m.Zone, o.Zone) {
		m.Zone = nil
	} else if o.Zone == PlainUTC {
		m.Zone = PlainUTC
	}
	if !sameZone(m.LocalZone, o.LocalZone) {
		m.LocalZone = nil
	}
	if m.Numeral == nil || o.Numeral == nil || *m.Numeral != *o.Numeral {
		m.Numeral = nil
	}
	return m
}

// SameZone reports whether both columns have the same Zone, or neither has one.
func (c Column) SameZone(o Column) bool { return sameZone(c.Zone, o.Zone) }

func sameZone(a, b *time.Location) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.String() == b.String()
}
