package sqltext

import (
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

var (
	uuidCall = lazyregexp.New(`^(\w+\.)?(gen_random_uuid|uuid_generate_v[14]|uuid)\(\)$`)
	digits   = lazyregexp.New(`\(\d\)`)

	truths = map[string]string{
		"true": "TRUE", "t": "TRUE", "1": "TRUE", "b'1'": "TRUE",
		"false": "FALSE", "f": "FALSE", "0": "FALSE", "b'0'": "FALSE",
	}
	uuids = [...]string{PostgreSQL: "gen_random_uuid()", MySQL: "(UUID())", SQLite: "(lower(printf('%s-%s-4%s-%x%s-%s', hex(randomblob(4)), " +
		"hex(randomblob(2)), substr(hex(randomblob(2)), 2), 8 + (random() & 3), substr(hex(randomblob(2)), 2), hex(randomblob(6)))))"}
)

// TranslateDefault returns the default of a column in another flavor, or false if it has no equivalent. kind is that of the column's
// values, and typ its type in the target. The result is "" for null.
func TranslateDefault(expression string, from, to Flavor, kind record.Kind, typ string) (string, bool) {
	ts, ok := plain(Scan(expression, from), from)
	ts = unwrapped(ts)
	if !ok {
		return "", false
	}
	if c, isClock := parseClock(ts, from); isClock {
		return c.as(kind, typ, to)
	}
	text := ts.folded()
	value, isLiteral := ts.At(0).Value(from)
	if from == SQLite && strings.HasPrefix(text, `"`) { // a default cannot name a column
		value, isLiteral = ts[0].Name(), true
	}
	isLiteral = isLiteral && len(ts) == 1
	if !isLiteral {
		value = strings.TrimPrefix(text, "+")
		isLiteral = numeric.MatchString(strings.TrimPrefix(text, "+"))
	}
	isQuotedKind := kind == record.String || kind == record.Date || kind == record.Time || kind == record.Timestamp
	switch {
	case text == "null":
		return "", true
	case kind == record.Boolean:
		return truths[value], truths[value] != ""
	case kind.Numeric():
		if b, err := strconv.ParseBool(text); err == nil && len(text) > 1 && from == SQLite {
			if b {
				return "1", true
			}
			return "0", true
		}
		return value, isLiteral && numeric.MatchString(value)
	case kind == record.Bytes:
		return translateBytes(ts, from, to, typ)
	case kind == record.String && uuidCall.MatchString(text):
		return uuids[to], true
	case kind == record.Array && isLiteral && value == "{}":
		value = "[]"
	case !isLiteral || !isQuotedKind:
		return "", false
	}
	if upper := strings.ToUpper(typ); to == MySQL && (strings.HasSuffix(upper, "TEXT") || upper == "JSON") { // these take only expressions
		return "(" + String(value, to) + ")", true
	}
	return String(value, to), true
}

// translateBytes is TranslateDefault for a binary column.
func translateBytes(ts Tokens, from, to Flavor, typ string) (string, bool) {
	value, ok := parseBytes(ts, from)
	literal := hex.EncodeToString(value)
	switch {
	case !ok:
		return "", false
	case to == PostgreSQL:
		return `'\x` + literal + "'", true
	case to == MySQL && strings.HasSuffix(strings.ToUpper(typ), "BLOB"): // these take only expressions
		return "(x'" + literal + "')", true
	}
	return "x'" + literal + "'", true
}

// parseBytes returns the value of a binary literal, or false for another expression.
func parseBytes(ts Tokens, f Flavor) ([]byte, bool) {
	if ts.At(0).Is("_binary") {
		ts = ts[1:]
	}
	text, isString := ts.At(0).Value(f)
	var encoded string
	switch {
	case len(ts) == 2 && ts[0].Is("x"):
		encoded = ts[1].Name()
	case len(ts) != 1:
		return nil, false
	case f == MySQL && strings.HasPrefix(ts[0].Text, "0x"):
		encoded = ts[0].Text[2:]
	case f == PostgreSQL && strings.HasPrefix(text, `\x`):
		encoded = text[2:]
	case f == MySQL: // MariaDB prints a question mark for a byte that is no character
		return []byte(text), isString && !strings.Contains(text, "?") && utf8.ValidString(text)
	default:
		return []byte(text), isString && f == SQLite
	}
	value, err := hex.DecodeString(encoded)
	return value, err == nil
}
