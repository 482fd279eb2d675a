package postgrescdc

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/record"
)

// attributesOf parses columns that are named by a letter. One with a prime is a text, "-" was dropped, and one with "*" is generated.
func attributesOf(text string) *entry {
	e := &entry{OID: 1, Kind: "r", Parts: []part{{storage: storage{OID: 1, File: 1}}}}
	for field := range strings.FieldsSeq(text) {
		e.Last++
		a := attribute{Number: e.Last, Name: field[:1], Type: 23, Generated: strings.HasSuffix(field, "*")}
		if strings.HasSuffix(field, "'") {
			a.Type = textOID
		}
		a.typ = &dataType{Base: a.Type}
		if field != "-" {
			e.Attributes = append(e.Attributes, a)
		}
	}
	return e
}

func definitionFrom(text string) definition {
	return definition{schema: &record.Schema{}}.atCatalog(attributesOf(text), nil).definition
}

func relationOf(text string) *relation {
	rel := &relation{}
	for _, a := range attributesOf(text).Attributes {
		rel.columns = append(rel.columns, relationColumn{name: a.Name, oid: a.Type})
	}
	return rel
}

func TestColumnsOfTheLogGetTheirNumbers(t *testing.T) {
	for _, c := range []struct{ known, logged, catalog, want string }{
		{"a - c", "x y", "a - c", "[1 3] false"},
		{"a b c", "a x", "a - c", "[1 3] false"},
		{"a b c", "a x c", "a - c", "[1 2 3] false"},
		{"a b c", "a b c", "a - c d", "[1 2 3] false"},
		{"a b c", "a c", "a - -", "[1 3] false"},
		{"a b", "a c", "a - c", "[1 3] false"},
		{"a b", "a b", "a - c'", "[1 2] false"},
		{"a b", "a x", "a - c", "[1 2] true"},
		{"a b", "a x'", "a - c'", "[1 3] true"},
		{"a b", "a x'", "a -", "[1 2] false"},
		{"a b", "a b'", "a - c", "[1 2] false"},
		{"a", "a", "a b", "[1] false"},
		{"a", "a x", "a b c", "[1 2] false"},
		{"a", "a c", "a - c", "[1 3] true"},
		{"a -", "a x", "a - c", "[1 3] false"},
		{"a", "a x", "a g* c", "[1 3] false"},
		{"a g* c", "a c", "a g c", "[1 3] false"},
		{"a g* c", "a g c", "a g c", "[1 2 3] false"},
		// The log is not between the two.
		{"a b c", "a c", "a b c", "[1 3] false"},
		{"a b c", "a d", "a b c d", "[1 4] true"},
		{"a b c", "a x", "a b x", "[1 2] true"},
		{"a b c", "a x'", "a b c", "[1 0] true"},
		{"a b c", "b x", "a b c", "[2 0] true"},
		{"a", "a x", "a", "[1 0] true"},
	} {
		got := fmt.Sprint(definitionFrom(c.known).number(relationOf(c.logged).columns, attributesOf(c.catalog)))
		equal(t, fmt.Sprintf("numbers and doubt of (%s) between (%s) and (%s)", c.logged, c.known, c.catalog), got, c.want)
	}
}

func TestALayoutFindsColumnsByNameAndType(t *testing.T) {
	d := definitionFrom("a b")
	for logged, want := range map[string]string{"a b": "[0 1] true", "b a": "[1 0] false", "a g b": "[0 2] false", "a b g": "[0 1] false"} {
		l, err := layoutOf(d, relationOf(logged), false)
		must(t, "lay out "+logged, err)
		equal(t, "the places in "+logged+", and whether they are straight", fmt.Sprint(l.from, l.straight), want)
	}
	_, err := layoutOf(d, relationOf("a b'"), false)
	equal(t, "the error for another type", err, "the log does not have column b")
	equal(t, "the columns without published generated ones", d.copied(relationOf("a b g"), attributesOf("a b* g*")), relationOf("a b").columns)
}

func TestAKeyIsAlteredWithAnyOfItsOldOrNewColumns(t *testing.T) {
	d := definitionFrom("a b c")
	d.schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"a"}}
	for column, want := range []bool{true, true, false} {
		e := attributesOf("a b c")
		e.Indexes = []index{{Primary: true, Columns: []int{2}}, {Unique: true, Columns: []int{3}}}
		e.Attributes[column].Stamp = "new"
		equal(t, "the key is altered with "+e.Attributes[column].Name, d.keyAltered(e), want)
	}
	equal(t, "the key is altered by a drop", d.keyAltered(attributesOf("- b c")), true)
	equal(t, "the key of an index on a later column", d.indexKey(&index{Columns: []int{1, 4}}), nil)
}

func TestAKeyStaysUnlessTheIdentityNamesAnother(t *testing.T) {
	old := &record.PrimaryKey{Name: "old", Columns: []string{"a"}}
	next := &record.PrimaryKey{Name: "next", Columns: []string{"b"}}
	equal(t, "the key without an identity", keyAt(nil, true, old, next), old)
	equal(t, "the first key", keyAt(nil, true, nil, next), next)
	equal(t, "the key beside another index", keyAt([]relationColumn{{name: "c", identity: true}}, false, old, next), old)
}

func TestOnlyAnotherFileMeansARewrite(t *testing.T) {
	d := definitionFrom("a")
	for s, want := range map[storage]bool{
		{OID: 1, File: 1}: false, {OID: 1, File: 3}: true, {OID: 2}: false, {OID: 2, File: 2}: false, {OID: 2, File: 3}: true,
	} {
		equal(t, fmt.Sprintf("rewritten with %+v", s), d.rewritten(&entry{Parts: []part{{storage: s}}}), want)
	}
	equal(t, "rewritten without an entry", d.rewritten(nil), true)
}

func TestAFormulaNeedsOperandsOfItsTypes(t *testing.T) {
	for o, fetched := range map[operand]string{{Number: 1, Type: 23}: "[]", {Number: 1, Type: textOID}: "[1]", {Number: 3, Type: 23}: "[1]"} {
		l := &layout{definition: definitionFrom("a g")}
		l.definition.Columns[1].Formula = &formula{Operands: []operand{o}}
		l.addGenerated(1)
		equal(t, fmt.Sprint("the columns that are read from the table with the operand ", o), l.fetched, fetched)
	}
}

func TestOnlyUnambiguousValuesBecomeDefaults(t *testing.T) {
	for _, c := range []struct {
		kind record.Kind
		text string
		want any
	}{
		{record.Boolean, "f", false}, {record.BigInt, "-1", "-1"}, {record.String, "NaN", "NaN"}, {record.Double, "-0.5", "-0.5"},
		{record.Date, "2024-02-29", "2024-02-29"}, {record.Timestamp, "1987-06-05 04:03:02.1", "1987-06-05 04:03:02.1"},
		{record.Bytes, `\x00`, nil}, {record.Double, "NaN", nil}, {record.Decimal, "$1.00", nil}, {record.Date, "0001-01-01 BC", nil},
		{record.TimestampTZ, "2024-01-01 00:00:00-05", nil}, {record.Time, "24:00:00", nil},
	} {
		column := record.Column{Type: record.Type{Kind: c.kind}}
		column.Verbatim = c.kind == record.Bytes
		got, exact := defaultOf(column, c.text)
		equal(t, "the default for "+c.text+", and whether it is exact", []any{got, exact}, []any{c.want, c.want != nil})
	}
}

func TestStoredFactsKeepTheirFormat(t *testing.T) {
	const stored = `{"oid":4000000000,"gone":true,"last":3,"columns":[{"n":2,"t":7,"m":-1,"b":25,"x":true,"a":true,"c":"C","s":"d9","e":[5],"g":true,` +
		`"f":{"expression":"a","operands":[{"number":1,"name":"a","type":23,"collation":"C"}]}}],` +
		`"parts":[{"oid":1,"file":2,"toast":3,"link":"?"},{"oid":4000000000}],"member":"none","revision":"8","settings":"10 true",` +
		`"unidentified":true,"obstacle":"unlogged","assumed":true,"doubt":"why","since":{"commit":9,"changes":4}}`
	table := &record.Schema{Columns: []record.Column{{Name: "g"}}, Options: map[string]string{"pg_catalog": stored, "other": "kept"}}
	d := (&database{reading: reading{whole: true}}).definitionOf(table, nil)
	equal(t, "the options", d.stored().Options, map[string]string{"pg_catalog": stored, "other": "kept", "pg_attribute.attnum": "2",
		"pg_catalog.whole": "true", "pg_catalog.unidentified": "unlogged"})
	equal(t, "the number of the original's options", len(table.Options), 2)
	equal(t, "the stored constants", []any{unlinked, unpublished, notLogged, noGenerated}, "[? none unlogged generated]")
	equal(t, "the place of a part with a large OID", fmt.Sprint(d.part(4000000000)), "1 true")
	config := plainScene(t).config
	equal(t, "the identity of the table", config.Identify(table), "4000000000")
	equal(t, "the identities of the columns", config.IdentifyColumns(d.stored()), "[4000000000.2]")
	equal(t, "the identities of columns without numbers", identifyColumns(table), "[]")
	d.Columns[0].Number = 0
	equal(t, "the identities with an unknown number", identifyColumns(d.stored()), "[]")
	d.OID, d.Columns[0].Number = 0, 2
	equal(t, "the identities in an unknown table", fmt.Sprint(identify(d.stored()), identifyColumns(d.stored())), "[]")
	d.Obstacle = ""
	equal(t, "the obstacle of release 0.3.0", d.stored().Options[unidentifiedKey], "true")
	table.Columns = nil
	equal(t, "the OID in facts about other columns", new(database).definitionOf(table, nil).OID, 0)
}

func TestGeneratedColumnsMayMakeAnIdentityUnusable(t *testing.T) {
	for id, want := range map[identity]string{
		{full: true, generated: "g"}:                "contains the generated column g",
		{index: true, generated: "g", inIndex: "h"}: "contains the generated column h",
		{generated: "g"}:                            "has no replica identity",
	} {
		h := hazardOf([]identity{{index: true, generated: "x"}, id, {}})
		if !strings.Contains(h.reason, want) || !strings.HasPrefix(h.help, "give it a primary key") || h.statement != "" {
			t.Errorf("the hazard of %+v is %+v, want one that %s, without a statement", id, h, want)
		}
	}
	s := plainScene(t)
	i := &inspection{db: s.db, Findings: cdc.FindingsOf(s.job, s.opts)}
	i.table(s.tables[0], s.receiver.tables[0].entry, tableFacts{readable: true, identities: []identity{{index: true, generated: "g"}}})
	cdctest.WantError(t, i.Errors.Err(), "REPLICA IDENTITY USING INDEX")
	equal(t, "the statement, which must not set a full identity", i.Errors[0].Statement, "")
	ten := strings.Repeat("; ALTER TABLE p REPLICA IDENTITY FULL", 10)[2:]
	equal(t, "the help for ten partitions", hazardOf(slices.Repeat([]identity{{table: "p"}}, 10)).help, ten)
	equal(t, "the help for twelve", hazardOf(slices.Repeat([]identity{{table: "p"}}, 12)).help, ten+"; likewise for 2 more partitions")
}

func TestASlotIsRefusedContinuedOrReplaced(t *testing.T) {
	other := claim{job: "2", identity: "other"}
	for _, c := range []struct {
		slot slotState
		want string
	}{
		{slotState{confirmed: "0/1", markable: true, owner: other}, "refused"},
		{slotState{confirmed: "0/1", markable: true, owner: other, lost: true}, "replaced"},
		{slotState{markable: true, owner: other}, "replaced"},
		{slotState{markable: true, owner: claim{job: "1"}}, "replaced"},
		{slotState{markable: true, foreign: true}, "replaced"},
		{slotState{confirmed: "0/1", markable: true, owner: claim{job: "2"}}, "replaced"},
		{slotState{confirmed: "0/1", markable: true, owner: claim{job: "1", identity: anonymous}}, "continued"},
		{slotState{confirmed: "0/1", foreign: true}, "continued"},
		{slotState{confirmed: "0/1", foreign: true, lost: true}, "refused"},
		{slotState{confirmed: "0/1", lost: true}, "replaced"},
	} {
		db := &database{job: "1", identity: "own", publication: publication{own: true}}
		c.slot.exists, c.slot.usable = true, true
		got := "replaced"
		if why, _ := db.refusal(c.slot); why != "" {
			got = "refused"
		} else if db.continues(c.slot) {
			got = "continued"
		}
		equal(t, fmt.Sprintf("the slot %#v", c.slot), got, c.want)
	}
	equal(t, "a claim without an identity", claim{job: "1", slot: "s"}, "Seikan job 1")
}

func TestNamesAreQuoted(t *testing.T) {
	equal(t, "a name", quoted(`a"b"`, "c.d"), `"a""b"""."c.d"`)
	equal(t, "a literal", literal(`'a'`), `'''a'''`)
	equal(t, "an array", textArray([]string{`a"\`, ""}), `{"a\"\\",""}`)
	db := &database{slot: "s", publication: publication{name: `it's`}}
	equal(t, "the start of replication", db.startReplicationStatement(10, false),
		`START_REPLICATION SLOT "s" LOGICAL 0/A (proto_version '1', publication_names '"it''s"', binary 'true')`)
}

func TestAnotherDatabaseKeepsHostsAndParameters(t *testing.T) {
	for url, want := range map[string]string{"//h": "//h/new", "//h:1,i:2/old": "//h:1,i:2/new", "//h?cert=/a": "//h/new?cert=/a", "old?a=b:c": "new?a=b:c"} {
		equal(t, "the URL for "+url, otherDatabase("jdbc:postgresql:"+url, "new"), "jdbc:postgresql:"+want)
	}
}

func TestConvertingAKeyRemovesRowsUnderAnyName(t *testing.T) {
	for after, want := range map[string]bool{"a' b": true, "x' b": true, "x b": false, "a b'": false, "b a'": false} {
		d := definitionFrom("a b")
		d.schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"a"}}
		e := attributesOf(after)
		var c change
		for i := range e.Attributes {
			d.kept(&c, i, &e.Attributes[i], e)
		}
		if got := c.effect&cdc.Removes != 0; got != want {
			t.Errorf("changing the columns a b to %s removes rows: %t, want %t", after, got, want)
		}
	}
}
