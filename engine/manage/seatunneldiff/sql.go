package seatunneldiff

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// Expression is a kind of expression of the Sql transform that has another result than in SeaTunnel.
type Expression struct {
	Example, SeaTunnel, Seikan string

	pattern *lazyregexp.Regexp // of the parsed text in upper case; nil if ordinary values give the same result
	reads   []record.Kind      // one of which a column in the expression must have; nil for any
}

// IsDetected reports whether a Finding names the columns that have the expression.
func (e Expression) IsDetected() bool { return e.pattern != nil }

// Expressions are the details of the entries about the Sql transform. In the examples, price is a DECIMAL(10,2) with the value 12.34,
// count is an INT, and day is a DATE.
var Expressions = []Expression{
	{Example: "`3 * 0.1`", SeaTunnel: "`0.30000000000000004`", Seikan: "`0.3`",
		pattern: lazyregexp.New(`[-+*/] \d*\.\d|\.\d+ [-+*/]`)},
	{Example: "`price / 3`", SeaTunnel: "`4.12`", Seikan: "`4.11`",
		pattern: lazyregexp.New(`/`), reads: []record.Kind{record.Decimal}},
	{Example: "`price * 0.19`", SeaTunnel: "`2.3446`, but declared with the scale 2, so a typed target rounds it", Seikan: "`2.3446`",
		pattern: lazyregexp.New(`\*`), reads: []record.Kind{record.Decimal}},
	{Example: "Numbers with more than 15 digits", SeaTunnel: "approximate", Seikan: "exact"},
	{Example: "DECIMAL combined with DOUBLE", SeaTunnel: "DECIMAL", Seikan: "DOUBLE"},
	{Example: "Negated TINYINT, SMALLINT, FLOAT or DECIMAL", SeaTunnel: "DOUBLE", Seikan: "original type"},
	{Example: "Integer overflow", SeaTunnel: "wraps around", Seikan: "rejected row"},
	{Example: "`CEIL(price)`, `FLOOR(price)`", SeaTunnel: "INT", Seikan: "BIGINT or DECIMAL",
		pattern: lazyregexp.New(`\b(CEIL|CEILING|FLOOR)\(`)},
	{Example: "`ROUND(price, 1)`", SeaTunnel: "`12.30`", Seikan: "`12.3`",
		pattern: lazyregexp.New(`\bROUND\(`), reads: []record.Kind{record.Decimal}},
	{Example: "`TRUNC(price, 1)`", SeaTunnel: "DOUBLE", Seikan: "DECIMAL",
		pattern: lazyregexp.New(`\bTRUNC(ATE)?\(`), reads: []record.Kind{record.Decimal}},
	{Example: "`MOD(price, 5)`", SeaTunnel: "`2`", Seikan: "`2.34`",
		pattern: lazyregexp.New(`\bMOD\(| % `), reads: []record.Kind{record.Decimal}},
	{Example: "`SIGN`, `LOCATE`, `INSTR`, `POSITION` of null", SeaTunnel: "`0`", Seikan: "null"},
	{Example: "`day = '2024-02-29'`, `count = '42'`, FLOAT `= 1.1`", SeaTunnel: "false", Seikan: "compared by value",
		pattern: lazyregexp.New(`(=|<>) '\d`), reads: []record.Kind{record.Date, record.Timestamp, record.Int, record.BigInt}},
	{Example: "Text column `=` numeric column", SeaTunnel: "false", Seikan: "error"},
	{Example: "`NOT`, `IN`, `NOT IN` with null", SeaTunnel: "true or false", Seikan: "three-valued logic"},
	{Example: "`LIKE 'a_c%d'`", SeaTunnel: "regular expression", Seikan: "standard wildcards",
		pattern: lazyregexp.New(`LIKE '%?[^']*([_.*+?(\[]|[^']%[^'])`)},
	{Example: "HAVING", SeaTunnel: "ignored", Seikan: "applied",
		pattern: lazyregexp.New(`^HAVING`)},
	{Example: "`a.b`, given a ROW `a` and a column `b`", SeaTunnel: "the column", Seikan: "the member"},
	{Example: "Type of `COALESCE`, `IFNULL`", SeaTunnel: "first argument's", Seikan: "common type"},
	{Example: "`NULLIF` of equal INT and BIGINT", SeaTunnel: "not null", Seikan: "null"},
	{Example: "`CAST('12.341' AS DECIMAL(10,2))`", SeaTunnel: "`12.35`", Seikan: "`12.34`",
		pattern: lazyregexp.New(`AS DECIMAL`)},
	{Example: "`CAST('INT' AS INT)`", SeaTunnel: "null", Seikan: "rejected row"},
	{Example: "Values cast to text", SeaTunnel: "`2024-03-31T02:30`, `1.0E-7`, `{DE=49}`", Seikan: "`2024-03-31 02:30:00`, `0.00000010`, `{\"DE\":49}`",
		pattern: lazyregexp.New(`AS (VARCHAR|STRING)|\bCONCAT|\|\|`), reads: []record.Kind{record.Timestamp, record.TimestampTZ, record.Time, record.Map, record.Decimal}},
	{Example: "String lengths, positions and order", SeaTunnel: "UTF-16 units", Seikan: "characters"},
	{Example: "`SUBSTRING('abc', 4)`", SeaTunnel: "null", Seikan: "empty string"},
	{Example: "Null argument to `INSERT`, `REPLACE`", SeaTunnel: "treated as empty", Seikan: "null"},
	{Example: "`INSERT('abc', 1, 0, 'x')`", SeaTunnel: "`abc`", Seikan: "`xabc`"},
	{Example: "`LPAD('ab', 5, '*-')`", SeaTunnel: "`***ab`", Seikan: "`*-*ab`",
		pattern: lazyregexp.New(`\b[LR]PAD\(.*, '[^']{2,}'\)`)},
	{Example: "`LTRIM('xyxa', 'xy')`", SeaTunnel: "`yxa`", Seikan: "`a`",
		pattern: lazyregexp.New(`TRIM\([^()]*, '[^']{2,}'\)`)},
	{Example: "`TRANSLATE('a-b', '-', '')`", SeaTunnel: "`a-b`", Seikan: "`ab`",
		pattern: lazyregexp.New(`\bTRANSLATE\(`)},
	{Example: "`DATEDIFF(…, 'MONTH')`", SeaTunnel: "ignores years", Seikan: "total months",
		pattern: lazyregexp.New(`\bDATEDIFF\(.*'MONTH'`)},
	{Example: "`WEEK(DATE '2024-01-01')`", SeaTunnel: "`2`", Seikan: "`1` (ISO)",
		pattern: lazyregexp.New(`\bWEEK\(`)},
	{Example: "`DATEADD(day, 5, 'HOUR')`", SeaTunnel: "unchanged", Seikan: "TIMESTAMP at 5:00",
		pattern: lazyregexp.New(`\bDATEADD\(.*'(HOUR|MINUTE|SECOND)'`), reads: []record.Kind{record.Date}},
	{Example: "`EXTRACT(HOUR FROM day)`", SeaTunnel: "null", Seikan: "`0`"},
	{Example: "`TO_DATE('2024-02-30', 'yyyy-MM-dd')`", SeaTunnel: "`2024-02-29`", Seikan: "rejected row"},
	{Example: "`IS_DATE` of null, of `2024-02-30`", SeaTunnel: "true, true", Seikan: "null, false"},
}

// deviatingColumns returns the columns and the clauses of a Sql transform that have one of the Expressions.
func deviatingColumns(s step) (names []string) {
	query, err := syntax.ParseSelect(s.text("query"))
	if err != nil { // the plan reports it
		return nil
	}
	examine := func(name, text string, reads []syntax.Reference) {
		if slices.ContainsFunc(Expressions, func(e Expression) bool { return e.occursIn(text, reads, s.table) }) {
			names = append(names, name)
		}
	}
	for _, item := range query.Items {
		if !item.Star {
			examine(item.Name(), item.Expr.String(), item.Reads)
		}
	}
	if query.Where != nil {
		examine("WHERE", query.Where.String(), query.FilterReads)
	}
	if query.Having != nil {
		examine("HAVING", "HAVING", nil)
	}
	return names
}

func (e Expression) occursIn(text string, reads []syntax.Reference, table *record.Schema) bool {
	if !e.IsDetected() || !e.pattern.MatchString(strings.ToUpper(text)) {
		return false
	}
	return e.reads == nil || slices.ContainsFunc(table.Columns, func(c record.Column) bool {
		isRead := func(r syntax.Reference) bool { return strings.EqualFold(r.Parts[len(r.Parts)-1].Text, c.Name) }
		return slices.Contains(e.reads, c.Type.Kind) && slices.ContainsFunc(reads, isRead)
	})
}
