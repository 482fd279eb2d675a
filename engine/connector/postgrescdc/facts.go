package postgrescdc

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// The log has no DDL. So each table carries facts from the catalog in the options of its schema, which checkpoints keep, and what a
// statement has done is derived from how they have changed.
const (
	factsKey = "pg_catalog"
	// numbersKey has the numbers of the columns. It is all that format 2 has.
	numbersKey = "pg_attribute.attnum"
)

// facts are those of a table at a place in the log.
type facts struct {
	OID     uint32        `json:"oid"`
	Gone    bool          `json:"gone,omitempty"` // no table has its name
	Last    int           `json:"last"`           // columns with higher numbers are new
	Columns []columnFacts `json:"columns"`        // one for each of the schema
	Parts   []storage     `json:"parts"`          // ordered by OID
	// Member is that of the entry: "" if it is not known yet, unpublished if the publication has lacked the table.
	Member   string `json:"member,omitempty"`
	Revision string `json:"revision,omitempty"`
	Settings string `json:"settings,omitempty"` // of the publication, as far as they do not decide which changes it has

	// Unidentified indicates that the log lacks the changes of the table, or which rows they concern. See entry.unidentified.
	Unidentified bool `json:"unidentified,omitempty"`
	// Obstacle says why the table is Unidentified. Release 0.3.0 stored none, and had only noIdentity.
	Obstacle obstacle `json:"obstacle,omitempty"`
	// Assumed indicates that the facts are newer than the columns, because an earlier release stored none.
	Assumed bool `json:"assumed,omitempty"`
	// Doubt says why rows that the log has given may be wrong by the time it reaches the catalog, which will not show that.
	Doubt string `json:"doubt,omitempty"`
	// Since is where the definition begins, if that is within a transaction.
	Since position `json:"since,omitzero"`
}

const unpublished = "none"

// position is a place within a transaction.
type position struct {
	Commit  lsn `json:"commit"`  // of the transaction
	Changes int `json:"changes"` // the number of its messages with changes before the place
}

type columnFacts struct {
	Number    int      `json:"n"` // in pg_attribute; 0 if it is not known
	Type      uint32   `json:"t"` // 0 if it is not known
	Modifier  int32    `json:"m"`
	Base      uint32   `json:"b"`
	Text      bool     `json:"x,omitempty"`
	Texts     bool     `json:"a,omitempty"`
	Collation string   `json:"c,omitempty"`
	Stamp     string   `json:"s,omitempty"`
	Members   []uint32 `json:"e,omitempty"` // checksums
	Generated bool     `json:"g,omitempty"`
	Formula   *formula `json:"f,omitempty"`
}

// dataType returns the type of the column c that has these facts.
func (f columnFacts) dataType(c record.Column) *dataType {
	return &dataType{Base: f.Base, Text: f.Text, Texts: f.Texts, Source: c.Source, Checksums: f.Members}
}

// storage says where a table or a partition has its rows.
type storage struct {
	OID   uint32 `json:"oid"`
	File  uint32 `json:"file,omitempty"` // 0 for a partitioned table. It is the OID until the first TRUNCATE or rewrite.
	Toast uint32 `json:"toast,omitempty"`
	// Link is the transaction that made it a partition: "" for the table itself, and unlinked for a partition that only the log has named.
	Link string `json:"link,omitempty"`
}

const unlinked = "?"

// definition is a table at a place in the log.
type definition struct {
	schema *record.Schema
	facts
	reading reading
}

// definitionOf reads the facts of a table. If it has none, they are taken from its entry, which may be nil.
func (db *database) definitionOf(t *record.Schema, e *entry) definition {
	d := definition{schema: t, reading: db.reading}
	if json.Unmarshal([]byte(t.Options[factsKey]), &d.facts) == nil && len(d.Columns) == len(t.Columns) {
		return d
	}
	d.facts = factsOf(t, e)
	d.Assumed = true
	return d
}

// identify implements cdc.Config.Identify.
func identify(t *record.Schema) string {
	var f struct {
		OID uint32 `json:"oid"`
	}
	if json.Unmarshal([]byte(t.Options[factsKey]), &f) != nil || f.OID == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(f.OID), 10)
}

// identifyColumns implements cdc.Config.IdentifyColumns.
func identifyColumns(t *record.Schema) (ids []string) {
	table, numbers := identify(t), strings.Fields(t.Options[numbersKey])
	if table == "" || len(numbers) != len(t.Columns) || slices.Contains(numbers, "0") {
		return nil
	}
	for _, number := range numbers {
		ids = append(ids, table+"."+number)
	}
	return ids
}

// factsOf returns the facts of the columns of t. They may be older than those of e, which may be nil.
func factsOf(t *record.Schema, e *entry) facts {
	f := facts{Columns: make([]columnFacts, len(t.Columns))}
	numbers := strings.Fields(t.Options[numbersKey])
	for i, c := range t.Columns {
		if len(numbers) == len(t.Columns) {
			f.Columns[i].Number, _ = strconv.Atoi(numbers[i])
		}
		if a := e.named(c.Name); a != nil && f.Columns[i].Number == 0 {
			f.Columns[i].Number = a.Number
		}
		if a := e.attribute(f.Columns[i].Number); a != nil && a.typ.declares(c) {
			f.Columns[i] = a.facts()
		}
		f.Last = max(f.Last, f.Columns[i].Number)
	}
	if e == nil {
		return f
	}
	for f.Last < e.Last && (e.attribute(f.Last+1) == nil || e.attribute(f.Last+1).Generated) {
		f.Last++
	}
	f.adopt(e)
	return f
}

// declares reports whether a column has the type.
func (t *dataType) declares(c record.Column) bool {
	return c.Source == t.Source || (t.Domain != "" && c.Source == t.Domain)
}

func (a *attribute) facts() columnFacts {
	return columnFacts{Number: a.Number, Type: a.Type, Modifier: a.Modifier, Base: a.typ.Base, Text: a.typ.Text, Texts: a.typ.Texts,
		Collation: a.Collation, Stamp: a.Stamp, Members: a.typ.Checksums, Generated: a.Generated, Formula: a.formula}
}

// adopt takes the facts of an entry that are not about columns.
func (f *facts) adopt(e *entry) {
	f.OID = e.OID
	f.Gone = false
	f.Parts = make([]storage, len(e.Parts))
	for i, p := range e.Parts {
		f.Parts[i] = p.storage
	}
	if e.Publication.Member != "" {
		f.join(e)
	}
	lacksTable := e.Publication.Member == ""
	f.Unidentified = e.unidentified() || (f.Unidentified && lacksTable)
	if why := e.obstacle(); why != "" || !f.Unidentified {
		f.Obstacle = why
	}
	if f.Unidentified && lacksTable {
		f.Member = unpublished
	}
}

// join takes the facts of the publication.
func (f *facts) join(e *entry) {
	p := e.Publication
	f.Member = p.Member
	f.Revision = p.Revision
	f.Settings = strconv.FormatUint(uint64(p.Owner), 10) + " " + strconv.FormatBool(p.ViaRoot)
}

// part returns the index of a part, or where it belongs.
func (f *facts) part(oid uint32) (int, bool) {
	return slices.BinarySearchFunc(f.Parts, oid, func(s storage, oid uint32) int { return int(int64(s.OID) - int64(oid)) })
}

// stored returns the schema with the facts in its options.
func (d definition) stored() *record.Schema {
	text, _ := json.Marshal(d.facts) // it has only numbers and texts
	numbers := make([]string, len(d.Columns))
	for i, c := range d.Columns {
		numbers[i] = strconv.Itoa(c.Number)
	}
	out := *d.schema
	out.Options = map[string]string{}
	maps.Copy(out.Options, d.schema.Options)
	out.Options[factsKey] = string(text)
	out.Options[numbersKey] = strings.Join(numbers, " ")
	delete(out.Options, unidentifiedKey)
	if d.Unidentified {
		out.Options[unidentifiedKey] = string(cmp.Or(d.Obstacle, noIdentity))
	}
	if d.reading.whole {
		out.Options[wholeKey] = "true"
	}
	return out.Freeze()
}

// change leads from one definition of a table to the next.
type change struct {
	definition // the new one
	steps      []record.ColumnChange
	effect     cdc.Effect
	reasons    []string // for the effect

	renamed map[string]string // see cdc.Event; it has only the renames that steps hide
}

func (c *change) note(effect cdc.Effect, reason string) {
	c.effect |= effect
	if !slices.Contains(c.reasons, reason) {
		c.reasons = append(c.reasons, reason)
	}
}
