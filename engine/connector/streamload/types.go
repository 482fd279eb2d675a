package streamload

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

const maxVarchar = 65533 // bytes

var (
	dorisTypes = loadTypes(mysql.DorisTypes, typemap.Rule{Kinds: typemap.Of(record.Map), Creates: "MAP<{key},{element}>",
		If: typemap.Condition{Text: "of single values", Holds: func(c record.Column) bool {
			t := fit.Plain(c.Type)
			return sortable(*t.Key) && t.Elem.Kind < record.Array
		}}})
	starRocksTypes = loadTypes(mysql.StarRocksTypes)
)

// loadTypes returns the types of a product with the rules for what a load can send and an INSERT cannot: nested values,
// and bytes as Base64.
func loadTypes(product *typemap.Table, own ...typemap.Rule) *typemap.Table {
	text, _ := product.Declare(record.Column{Type: record.Of(record.String)}, false) // both products have a rule
	flat := typemap.Condition{Text: "of single values",
		Holds: func(c record.Column) bool { return fit.Plain(c.Type).Elem.Kind < record.Array }}
	t := &typemap.Table{System: product.System, Types: slices.Clone(product.Types), PlainVectors: true}
	t.Rules = slices.Concat([]typemap.Rule{
		mysql.NativeJSON,
		{Kinds: typemap.Of(record.String, record.Bytes), If: dialect.UpTo(maxVarchar/utf8.UTFMax, "16,383"),
			Creates: "`VARCHAR` of four times that length",
			Spell:   func(c record.Column) string { return fmt.Sprintf("VARCHAR(%d)", *c.Length*utf8.UTFMax) }},
		{Kinds: typemap.Of(record.Bytes), Creates: text},
		{Kinds: typemap.Of(record.Array), If: flat, Creates: "ARRAY<{element}>"},
	}, own, []typemap.Rule{{Kinds: dialect.NestedKinds, Creates: "JSON"}})
	t.Rules = append(t.Rules, remainingRules(t.Rules, product.Rules)...)
	t.Part = func(_ record.Column, declared string) string {
		if declared == "JSON" { // it cannot be an element
			return text
		}
		return declared
	}
	for i, typ := range t.Types {
		if typ.Holds[0] == typemap.LocalTimes {
			t.Types[i].Holds = []typemap.Class{typemap.LocalTimes, typemap.Instants}
			t.Types[i].Note = "instants are in `" + zoneKey + "`"
		}
	}
	return t
}

// remainingRules returns the general rules of a product for the kinds that earlier rules do not always take.
func remainingRules(earlier, product []typemap.Rule) (out []typemap.Rule) {
	taken := func(kind record.Kind) bool {
		return slices.ContainsFunc(earlier, func(r typemap.Rule) bool {
			return !r.Native && r.If.Holds == nil && slices.Contains(r.Kinds, kind)
		})
	}
	for _, r := range product {
		r.Kinds = slices.DeleteFunc(slices.Clone(r.Kinds), taken)
		if len(r.Kinds) > 0 && !r.Native {
			out = append(out, r)
		}
	}
	return out
}

func sortable(t record.Type) bool {
	return t.Kind != record.Float && t.Kind != record.Double && fit.Plain(t).Kind < record.Array
}

func (s *server) Declare(c record.Column, key, native bool) (string, error) {
	declared, err := s.types.Declare(c, native)
	if key {
		declared, err = s.declareKey(c)
	}
	if c.NotNull {
		return declared + " NOT NULL", err
	}
	return declared + " NULL", err
}

// declareKey returns the type of a key column, which cannot be JSON or a text without a length.
func (s *server) declareKey(c record.Column) (string, error) {
	t := fit.Plain(c.Type)
	decimal := s.product == starRocks && t.Kind == record.Decimal
	text := t.Kind == record.String || t.Kind == record.Bytes
	short := c.Length != nil && *c.Length > 0 && *c.Length <= maxVarchar/utf8.UTFMax
	switch {
	case decimal && t.Scale == 0: // such as MySQL's BIGINT UNSIGNED
		return "LARGEINT", nil
	case decimal, !sortable(t):
		return "", advice.Errorf("column %s: %s has no keys of type %s; %s",
			advice.Column(c.Name), advice.Plain(s.name), advice.Plain(t),
			advice.Do(advice.ChooseKey, "name other columns in primary_keys"))
	case text && !short:
		return fmt.Sprintf("VARCHAR(%d)", maxVarchar), nil
	}
	return s.types.Declare(c, false)
}
