package mysql

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/record"
)

// displayWidth matches the width of an integer or a year, which MariaDB names and MySQL does not.
var displayWidth = regexp.MustCompile(`^([a-z]*int|year)\(\d+\)`)

// ChecksumForm implements dialect.Server.
func (d server) ChecksumForm(c record.Column) string {
	if c.Source == "" {
		return ""
	}
	form := d.Traits().System + " " + displayWidth.ReplaceAllString(c.Source, "$1")
	if mysqlTypes[parseType(c.Source).kind].Temporal() { // the URL says how a zero date is read
		form += fmt.Sprint(" ", d.target.ZeroDates)
	}
	return form
}

// Checksum implements dialect.Server. It uses SHA2, because MD5 returns zeros in FIPS mode. CONCAT returns null if its result
// exceeds max_allowed_packet. SUM would skip such a row, so the row adds a negative number that outweighs all hashes.
func (d server) Checksum(alias string, columns []record.Column, salt uint32) string {
	pieces := []string{fmt.Sprintf("'%d,'", salt)}
	for _, c := range columns {
		pieces = append(pieces, checksumPieces(alias+"."+d.Quote(c.Name), c))
	}
	hash := "CAST(CONV(LEFT(SHA2(CONCAT(" + strings.Join(pieces, ", ") + "), 256), 16), 16, 10) AS UNSIGNED)"
	outweighing := "-1" + strings.Repeat("0", 40)
	return "NULLIF(GREATEST(SUM(IFNULL(" + hash + ", " + outweighing + ")), -1), -1)"
}

// checksumPieces returns the arguments of CONCAT for a column. Their text shows where the value ends and whether it is null.
func checksumPieces(column string, c record.Column) string {
	delimited := func(text string) string { return "IF(" + column + " IS NULL, 'null', " + text + "), ','" }
	name := parseType(c.Source).kind
	value := column
	switch kind := mysqlTypes[name]; {
	case kind == record.Float, kind == record.Double: // the server may round the text of a number, but a point has its bits
		return delimited("HEX(ST_AsBinary(POINT(" + column + ", 0)))")
	case kind == record.TimestampTZ: // its text depends on the time zone of the session
		return delimited("UNIX_TIMESTAMP(" + column + ")")
	case name == "bit":
		return delimited("HEX(" + column + ")")
	case kind.Numeric(), kind.Temporal(), name == "decimal":
		return delimited(column)
	case kind != record.Bytes: // the same bytes are other characters in another character set
		value = "CONVERT(" + column + " USING utf8mb4)"
	}
	if short := strings.HasSuffix(name, "char") || strings.HasSuffix(name, "binary") || enumerated(c); !short {
		return delimited("SHA2(" + value + ", 256)")
	}
	return delimited("OCTET_LENGTH("+value+")") + ", IF(" + column + " IS NULL, '', " + value + ")"
}

// Undecodable implements dialect.Server. MySQL's latin1 has a character for each byte.
func (server) Undecodable(value string, c record.Column) string {
	charset, _, _ := strings.Cut(c.Collation, "_")
	isComplete := strings.HasPrefix(charset, "utf") || slices.Contains([]string{"", "ucs2", "latin1", "binary"}, charset)
	if isComplete || c.Type.Kind != record.String || enumerated(c) {
		return ""
	}
	marks := func(text string) string { return "LENGTH(" + text + ") - LENGTH(REPLACE(" + text + ", '?', ''))" }
	return "NOT (" + marks("CONVERT("+value+" USING utf8mb4)") + " <=> " + marks("CAST("+value+" AS BINARY)") + ")"
}
