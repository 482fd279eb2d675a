package schema

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
)

func TestALabelIsRenamedOnlyIfNoOtherMoves(t *testing.T) {
	for labels, want := range map[string]string{"x b y": "[[a x] [c y]]", "a b": "[]", "a b x y": "[]", "b x c": "[]", "x a c": "[]", "a c b": "[]"} {
		expect(t, "the renames from a b c to "+labels, fmt.Sprint(renamedLabels(strings.Fields(labels), []string{"a", "b", "c"})), want)
	}
}

func TestDefaultsOfAnotherEngineAreComparedByMeaning(t *testing.T) {
	comparison := &tableComparison{design: &design{flavor: inPostgres.Traits().Flavor}}
	for _, c := range []struct {
		column, want, has string
		equal             bool
	}{
		{"string/character(3)", "'a'", "'a  '::bpchar", true},
		{"string/text", "'a'", "' a'", false},
		{"int/integer", "1", "unknown()", true},
		{"int/integer", "unknown()", "1", true},
		{`string/jsonb/"Content":"json"`, "'[1,2]'", "'[1, 2]'", true},
		{"time/time", "'01:02'", "'01:02:00'", true},
		{"timestamp/timestamp", "'2020-01-02'", "'2020-01-02 00:00:00'", true},
	} {
		p := &columnPair{
			stored: replaytest.Column(t, c.column),
			wanted: map[dialect.ClauseKind]string{dialect.Default: "DEFAULT " + c.want},
			has:    map[dialect.ClauseKind]string{dialect.Default: "DEFAULT " + c.has},
		}
		expect(t, fmt.Sprint("between engines, the defaults may be equal: ", c), comparison.mayBeEqual(p, dialect.Default), c.equal)
		p.exact = true
		expect(t, fmt.Sprint("within an engine, the defaults may be equal: ", c), comparison.mayBeEqual(p, dialect.Default), false)
	}
}

func TestMembersOfATableInASchema(t *testing.T) {
	s := oneColumn(t, inPostgres, "int", 0)
	s.Path.Schema = "Sales"
	info := &dialect.TableInfo{Schema: s.Input}
	c := &tableComparison{design: &design{table: s, flavor: inPostgres.Traits().Flavor, native: true}, d: inPostgres, info: info, source: info}
	m := c.parseMember("i", `CREATE UNIQUE INDEX i ON "Sales"."t" (c)`)
	expect(t, "the index equals one without the schema", c.equal(m, c.parseMember("j", "CREATE UNIQUE INDEX j ON t (c)")), true)
	expect(t, "the statement that drops it", actions(inPostgres, c.dropMember(m)), `DROP INDEX "Sales"."i"`)
	expect(t, "the key of the rows may be relaxed", c.refusesRows(m), false)
	expect(t, "an exclusion is unique", c.parseMember("", "CONSTRAINT e EXCLUDE USING gist (c WITH =)").unique, true)
	c.native = false
	for _, other := range []string{"(c) WHERE c > 0", "(abs(c))"} {
		expect(t, "between engines, the index equals "+other, c.equal(m, c.parseMember("i", "CREATE UNIQUE INDEX i ON t "+other)), false)
	}
}

func TestAPartialCopyListsOnlyTheExtraTablesThatItHasCreated(t *testing.T) {
	s := oneColumn(t, inPostgres, "int")
	s.Path.Schema = "sales"
	gone := Creation{Kind: CreatedTable, Table: inPostgres.Table(record.TablePath{Schema: "sales", Table: "gone"})}
	c := &catalogs{
		designs:   []*design{{table: s}},
		source:    &dialect.Inventory{Stored: []string{"t", "uncopied"}},
		inventory: &dialect.Inventory{Stored: []string{"t", "gone", "other.gone", "own"}},
		created:   &Created{d: inPostgres, entries: map[Creation]bool{gone: true}},
	}
	causes := ""
	for _, f := range c.extraTables() {
		causes += f.Cause
	}
	expect(t, "the extra tables", causes, "only the target has table gone")
}

func TestWhichRefusedPartsACutoverTriesAgain(t *testing.T) {
	for note, want := range map[string]bool{"default of column a: no": true, "options of key k: no": true, "check c: no": true, "STRICT: column a": false} {
		expect(t, "a cutover compares "+note, isCompared(note), want)
	}
}

func TestANameIsKeptOnlyIfItFitsAndIsUnique(t *testing.T) {
	limit := strings.Repeat("n", 63)
	defined := &Definitions{names: map[string]int{limit: 1, limit + "n": 1, "once": 1, "twice": 2}, follows: true}
	g := &design{table: oneColumn(t, inPostgres, "int"), defined: defined}
	for name, want := range map[string]bool{limit: true, limit + "n": false, "Once": true, "twice": false} {
		expect(t, "the target keeps the name "+name, g.name("", name, "") == name, want)
	}
	g.native = true
	expect(t, "a repeated name within PostgreSQL", g.name("", "twice", ""), "twice")
	g.source.Indexes = []dialect.Index{{Name: "t_i"}}
	_, possible := g.substitute(addition{name: "i", index: true})
	expect(t, "a substitute may take the name of another index", possible, false)
	g.table.Dialect = inMySQL
	expect(t, "a repeated name within MySQL", g.name("", "twice", ""), "t_twice")
}
