package generic

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// Types returns the tables of the databases whose types do not come from their driver.
func Types() (tables []*typemap.Table) {
	for _, p := range []*product{oracle, sqlServer, dameng, db2} {
		tables = append(tables, p.typeTable(p.types))
	}
	return tables
}

// TypeTable implements dialect.Types.
func (d *database) TypeTable() *typemap.Table { return d.product.typeTable(d.typeNames()) }

// Declare implements dialect.Types.
func (d *database) Declare(c record.Column, native bool) (string, error) {
	if r, found := d.TypeTable().Rule(c, native); found {
		return r.Spell(c), nil
	}
	return d.typeNames().clob, nil
}

// typeTable uses text for the values that no other type of the database holds. Each rule has a Spell.
func (p *product) typeTable(t typeNames) *typemap.Table {
	return &typemap.Table{
		System: p.name,
		Rules:  slices.Concat(p.textRules(t), p.otherRules(t)),
		Types:  p.storedTypes(t),
		Unwrap: withoutBitData,
	}
}

// withoutBitData keeps the VARCHAR FOR BIT DATA of Db2 and Derby from being taken for a text.
func withoutBitData(declared string) string {
	if strings.Contains(strings.ToUpper(declared), "FOR BIT DATA") {
		return "VARBINARY"
	}
	return declared
}

// fixed returns the rule for kinds that always get one type.
func fixed(name string, kinds ...record.Kind) typemap.Rule {
	return typemap.Rule{Kinds: kinds, Creates: "`" + name + "`", Spell: func(record.Column) string { return name }}
}

func (p *product) textRules(t typeNames) []typemap.Rule {
	native := func(content record.Content, name string) typemap.Rule {
		r := fixed(name, record.String)
		r.Content = content
		r.Native = true
		return r
	}
	longest := t.maxVarchar / t.unitsPerChar
	rules := []typemap.Rule{
		{
			Kinds:   dialect.TextKinds,
			If:      dialect.IsNumeral,
			Creates: "a decimal with the source's digits, otherwise `" + cmp.Or(t.numeral, t.clob) + "`",
			Spell: func(c record.Column) string {
				return cmp.Or(p.decimalType(t, c.Numeral.Precision, c.Numeral.Scale), t.numeral, t.clob)
			},
		},
		native(record.UUID, cmp.Or(p.uuid, sized(t.varchar, 36))),
		native(record.ObjectID, sized(t.varchar, 24)),
		{
			Kinds:   typemap.Of(record.String),
			If:      dialect.UpTo(int64(longest), fmt.Sprint(longest)),
			Creates: "`" + sized(t.varchar, "n") + "` for that many characters",
			Spell:   func(c record.Column) string { return sized(t.varchar, int(*c.Length)*t.unitsPerChar) },
		},
	}
	if p == oracle { // as in SeaTunnel: a CLOB cannot be compared
		unlimited := fixed(sized(t.varchar, t.maxVarchar), record.String)
		unlimited.If = typemap.Condition{Text: "without a length", Holds: func(c record.Column) bool { return c.Length == nil }}
		rules = append(rules, unlimited)
	}
	return append(rules, fixed(t.clob, slices.Concat(dialect.TextKinds, dialect.NestedKinds)...))
}

func (p *product) otherRules(t typeNames) []typemap.Rule {
	temporal := func(name string, kind record.Kind) typemap.Rule {
		spell := func(c record.Column) string {
			if c.Type.Nanos() {
				return sized(name, min(9, t.maxFraction))
			}
			return sized(name, min(6, t.maxFraction))
		}
		return typemap.Rule{Kinds: typemap.Of(kind), Creates: "`" + sized(name, "digits") + "`", Spell: spell}
	}
	return []typemap.Rule{
		fixed(t.boolean, record.Boolean),
		fixed(t.smallint, record.TinyInt, record.SmallInt),
		fixed(t.integer, record.Int),
		fixed(t.bigint, record.BigInt),
		fixed(t.real, record.Float),
		fixed(t.double, record.Double),
		{
			Kinds:   typemap.Of(record.Decimal),
			Creates: fmt.Sprintf("`%s` up to %d digits, otherwise text", sized(t.decimal, "p,s"), t.maxDigits),
			Spell: func(c record.Column) string {
				return cmp.Or(p.decimalType(t, c.Type.Precision, c.Type.Scale), sized(t.varchar, c.Type.Precision+len("-0.")))
			},
		},
		fixed(t.blob, record.Bytes),
		fixed(t.date, record.Date),
		temporal(cmp.Or(t.time, sized(t.varchar, len("23:59:59.999999999"))), record.Time),
		temporal(t.timestamp, record.Timestamp),
		temporal(cmp.Or(t.instant, t.timestamp), record.TimestampTZ),
	}
}

// decimalType returns "" if the database has no decimal with these digits.
func (p *product) decimalType(t typeNames, precision, scale int) string {
	exceedsMySQL := scale > 30 && p == mysql
	if precision <= 0 || precision > t.maxDigits || scale < 0 || scale > precision || exceedsMySQL {
		return ""
	}
	return sized(t.decimal, fmt.Sprint(precision, ",", scale))
}

// storedTypes has the types that can lose a meaning or have a known range. A driver's metadata does not tell the others.
func (p *product) storedTypes(t typeNames) []typemap.Type {
	inText := []typemap.Class{typemap.Texts, typemap.ObjectIDs, typemap.Arrays, typemap.Maps, typemap.Rows}
	if p.uuid == "" && p != sqlServer {
		inText = append(inText, typemap.UUIDs)
	}
	if p != postgres && p != mysql {
		inText = append(inText, typemap.JSONValues)
	}
	if t.time == "" {
		inText = append(inText, typemap.Times)
	}
	types := []typemap.Type{
		dialect.Holding(slices.Compact([]string{bareName(t.varchar), bareName(t.clob)}), inText...),
		dialect.Holding([]string{bareName(t.decimal)}, typemap.Decimals, typemap.Integers),
		{Names: []string{bareName(t.timestamp)}, Holds: []typemap.Class{typemap.LocalTimes},
			Digits: min(6, t.maxFraction), Sized: true},
	}
	if t.instant != "" {
		names := []string{strings.Replace(t.instant, "(#)", "", 1)}
		if p == oracle || p == dameng {
			names = append(names, "TIMESTAMP WITH LOCAL TIME ZONE")
		}
		types = append(types, typemap.Type{Names: names, Holds: []typemap.Class{typemap.Instants}, Digits: 6, Sized: true})
	}
	return types
}

// bareName returns a type up to its size or its character set.
func bareName(declared string) string {
	name, _, _ := strings.Cut(declared, "(")
	return strings.TrimSuffix(name, " CHARSET utf8mb4")
}
