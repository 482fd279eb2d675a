package dialect

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// Collations is the set of collations that a target server has. It is nil if the sink declares none in this kind of database.
type Collations map[string]bool

// unicodePrefix matches the character set in the name of a collation. MariaDB lists its UCA 14 collations without it.
var unicodePrefix = lazyregexp.New(`^(utf8mb[34]|ucs2|utf16|utf32)_`)

func (k Collations) has(name string) bool {
	return k[name] || k[unicodePrefix.ReplaceAllString(name, "")]
}

// Exact returns the collation in which the fewest texts are equal. utf8mb4_bin ignores trailing spaces, but older servers have no other.
func (k Collations) Exact() string {
	for _, name := range []string{"utf8mb4_nopad_bin", "utf8mb4_0900_bin"} {
		if k[name] {
			return name
		}
	}
	return "utf8mb4_bin"
}

// Choose returns the collation for a new column that gets the values of c, or "" for the default of the table. Values that differ in
// the source must differ in a key of the target, or an upsert would merge their rows.
func (k Collations) Choose(c record.Column, key bool) string {
	source := sourceCollation(c)
	switch nearest := k.Nearest(source); {
	case k == nil:
		return ""
	case nearest != "":
		return nearest
	case key, source != "" && !strings.HasSuffix(source, "_ci"):
		return k.Exact()
	}
	return ""
}

// Change is Choose for a column that exists with the collation old. The column must hold both its present values and those of c, so it
// never gets a character set with fewer characters, and it gets utf8mb4 if its own lacks characters of the source's.
func (k Collations) Change(old string, c record.Column, key bool) string {
	chosen := k.Choose(c, key)
	from := charsetOf(old)
	to := charsetOf(sourceCollation(c))
	bothIgnoreCase := strings.HasSuffix(old, "_ci") && strings.HasSuffix(chosen, "_ci")
	if !key && to == from && bothIgnoreCase && !k.has(c.Collation) { // another substitute could break the column's foreign keys
		return old
	}
	onlyCollationChanges := to == from && chosen != ""
	becomesUnicode := to != from && to == "utf8mb4"
	if k == nil || old == "" || onlyCollationChanges || becomesUnicode {
		return chosen
	}
	if to == "" || to == "binary" || includes(from, to) {
		return old
	}
	if !key && strings.HasSuffix(c.Collation, "_ci") {
		return "utf8mb4_general_ci"
	}
	return k.Exact()
}

// includes reports whether a character set is known to have all characters of another one.
func includes(charset, other string) bool {
	switch {
	case charset == other, other == "ascii", slices.Contains(fullUnicode, charset):
		return true
	case charset == "utf8mb3", charset == "utf8", charset == "ucs2":
		return !slices.Contains(fullUnicode, other)
	}
	return false
}

// fullUnicode lists the character sets that have characters beyond U+FFFF.
var fullUnicode = []string{"utf8mb4", "utf16", "utf16le", "utf32", "gb18030"}

// sourceCollation is empty once a transform has dropped the source's type: its values may have characters that the source could not store.
func sourceCollation(c record.Column) string {
	if c.Source == "" {
		return ""
	}
	return c.Collation
}

func charsetOf(collation string) string {
	charset, _, _ := strings.Cut(collation, "_")
	return charset
}

// collatable matches the types that have a collation.
var collatable = lazyregexp.New(`(?i)^((var)?char|(tiny|medium|long)?text|enum|set)\b`)

// Collate returns the clause that follows a type in the definition of a column, or "".
func Collate(typ, collation string) string {
	if collation == "" || !collatable.MatchString(typ) {
		return ""
	}
	return " CHARACTER SET " + charsetOf(collation) + " COLLATE " + collation
}
