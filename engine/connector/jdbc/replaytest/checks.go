package replaytest

import (
	"reflect"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
)

// CheckDeclared checks the types that dialects declare for each text that Column takes, and for the common types.
func (g *Golden) CheckDeclared(t *testing.T, dialects []dialect.Dialect, texts ...string) {
	t.Helper()
	common := []string{
		"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "decimal(38,30)", "date", "time", "time(1)", "timestamp", "timestamp(5)",
		"timestamp(9)", "timestamp_tz", "timestamp_tz(3)", "bytes", "null", "string", "array<int>", "array<array<int>>", "map<string,int>",
		`string//"Content":"uuid"`, `string//"Content":"json"`, `string//"Content":"objectid"`, `string//"Length":0`, `string//"Length":1`,
		`string//"Numeral":{}`, `string//"Numeral":{"Precision":65,"Scale":30}`,
	}
	for _, text := range append(common, texts...) {
		var types []string
		for _, d := range dialects {
			plain, err := d.Declare(Column(t, text), false)
			if err != nil {
				plain = "refused"
			}
			if native, err := d.Declare(Column(t, text), true); err == nil && native != plain {
				plain += ", native " + native
			}
			types = append(types, plain)
		}
		g.Check("%s", text)(types)
	}
}

// CheckSyntax checks the constant parts of a dialect's statements, and the traits in which it differs from a base.
func (g *Golden) CheckSyntax(t *testing.T, d dialect.Dialect, base dialect.Traits) {
	t.Helper()
	traits := map[string]any{}
	for field, value := range reflect.ValueOf(d.Traits()).Fields() {
		if !reflect.DeepEqual(value.Interface(), reflect.ValueOf(base).FieldByIndex(field.Index).Interface()) {
			traits[field.Name] = value.Interface()
		}
	}
	g.Check("%s", d.Name())(traits)
	g.Check("  names")(d.Table(Path("s.a\"b`c")), d.SameName("a", "A"))
	g.Check("  transactions")(d.Begin(), d.Guard("k", false) != "", d.LedgerDDL("l") != "")
	g.Check("  writing")(d.Overriding(), d.Upsert([]string{"a", "b"}, []string{"c", "d"}), d.Upsert([]string{"a"}, nil))
	g.Check("  reading")(d.Hash("c", 7), d.Compared(2, Column(t, "decimal(9,2)")), d.Ascending("c", Column(t, "string"), true))
	if shaper := d.Abilities().TableShaper; shaper != nil {
		for _, table := range []dialect.NewTable{{}, {Key: []int{2, 1}, Keys: []string{"c", "b"}, Comment: "it's"}} {
			table.Name, table.Columns = "t", []string{"a INT", "b INT", "c INT"}
			table.Usual = []string{"CREATE TABLE t", "CREATE UNIQUE INDEX i", "COMMENT ON t"}
			g.Check("  table with key %v", table.Keys)(shaper.Shape(table))
		}
	}
}

// Verdict says what a dialect makes of an error.
func Verdict(d dialect.Dialect, err error) string {
	verdict := []string{"transient", "permanent", "rejected row", "locked", "raced"}[d.Classify(err)]
	native := d.Abilities().Native
	add := func(applies bool, fact string) {
		if applies {
			verdict += ", " + fact
		}
	}
	add(d.Topic(err) == dialect.SetupTopic, "about the setup")
	add(d.Topic(err) == dialect.RowTopic, "about a row")
	add(d.Duplicate(err), "duplicate")
	add(d.Full(err), "full")
	add(d.OutOfRange(err), "out of range")
	add(native != nil && native.Orphan(err), "orphan")
	add(native != nil && native.HasChildren(err), "has children")
	if hint := d.Hint(err, ""); hint != nil {
		verdict += "; " + hint.Error()
	}
	return verdict
}
