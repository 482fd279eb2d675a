package jdbc

import (
	"context"
	"database/sql"
	"regexp"
	"strings"

	"seikan/engine/record"
)

// collations is the set of collations that a target server has. It is nil if the sink declares none in this kind of database.
type collations map[string]bool

// collates reports whether the sink declares the collations of columns.
func (s *sink) collates() bool {
	_, mysql := s.d.(keyDeclarer)
	_, own := s.d.(shaper)
	return mysql && !own
}

func (s *sink) collations(ctx context.Context, conn *sql.Conn) (collations, error) {
	if !s.collates() {
		return nil, nil
	}
	const list = "SELECT collation_name FROM information_schema.collations"
	rows, err := conn.QueryContext(ctx, list)
	if err != nil {
		return nil, failed(s.d, err, list)
	}
	defer rows.Close()
	known := collations{}
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, failed(s.d, err, list)
		}
		known[name] = true
	}
	return known, failed(s.d, rows.Err(), list)
}

// unicodePrefix matches the character set in the name of a collation. MariaDB lists its UCA 14 collations without it.
var unicodePrefix = regexp.MustCompile(`^(utf8mb[34]|ucs2|utf16|utf32)_`)

func (k collations) has(name string) bool {
	return k[name] || k[unicodePrefix.ReplaceAllString(name, "")]
}

// exact returns the collation in which the fewest texts are equal. utf8mb4_bin ignores trailing spaces, but older servers have no other.
func (k collations) exact() string {
	for _, name := range []string{"utf8mb4_nopad_bin", "utf8mb4_0900_bin"} {
		if k[name] {
			return name
		}
	}
	return "utf8mb4_bin"
}

// choose returns the collation for a new column that gets the values of c, or "" for the default of the table. Values that differ in
// the source must differ in a key of the target, or an upsert would merge their rows.
func (k collations) choose(c record.Column, key bool) string {
	source := sourceCollation(c)
	switch {
	case k == nil:
		return ""
	case k.has(source):
		return source
	case key, source != "" && !strings.HasSuffix(source, "_ci"):
		return k.exact()
	}
	return ""
}

// change is choose for a column that exists with the collation old. The column never gets a character set with fewer characters.
func (k collations) change(old string, c record.Column, key bool) string {
	chosen, from, to := k.choose(c, key), charsetOf(old), charsetOf(sourceCollation(c))
	if k == nil || old == "" || to == from && chosen != "" || to != from && to == "utf8mb4" {
		return chosen
	}
	return old
}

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
var collatable = regexp.MustCompile(`(?i)^((var)?char|(tiny|medium|long)?text|enum|set)\b`)

// collate returns the clause that follows a type in the definition of a column, or "".
func collate(typ, collation string) string {
	if collation == "" || !collatable.MatchString(typ) {
		return ""
	}
	return " CHARACTER SET " + charsetOf(collation) + " COLLATE " + collation
}
