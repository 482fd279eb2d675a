package mysql

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// maxJSONDepth is the nesting above which the server rejects a document.
const maxJSONDepth = 100

// keepAsText is the advice for a document that the type JSON cannot hold.
var keepAsText = advice.New("alter the column to longtext, or %s before the table is created", advice.ChangeType("string"))

// jsonLiteral returns the function that writes input column i to a column of MySQL's type JSON, or nil if it goes to another type.
// MariaDB's JSON is a text.
//
// MySQL parses every number with a fraction into a double, and not always into the nearest one. So a document with a number that might
// change is written as an expression, in which numbers are SQL literals: JSON_ARRAY(0.30000000000000004e0, 12345678901234567890.12).
func (d family) jsonLiteral(s *dialect.Target, i int, backslashes bool) Literal {
	in, stored := s.Input.Columns[i], s.Existing(i)
	if _, itself := s.Dialect.(server); !itself || stored == nil || stored.Source != "json" {
		return nil
	}
	var print textvalue.Print
	switch in.Type.Kind {
	case record.String:
		print = func(dst []byte, col arrow.Array, row int) []byte {
			return append(dst, col.(*array.String).Value(row)...)
		}
	case record.Array, record.Map, record.Row:
		print = d.printer(in.Type)
	default:
		return nil
	}
	var document []byte
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		document = print(document[:0], col, row)
		if parsesExactly(document, in.Verbatim) || !json.Valid(document) { // the server says what is invalid
			return quoted(dst, document, backslashes), nil
		}
		return appendJSONExpression(dst, document, in.Verbatim, backslashes)
	}
}

// withJSONColumns returns a target with its definition if the table is recreated, and may have the type JSON for the
// documents of another system.
func withJSONColumns(ctx context.Context, conn *sql.Conn, s *dialect.Target) (_ *dialect.Target, err error) {
	foreign := func(c record.Column) bool { return c.Content == record.JSON && s.Input.Catalog != s.Dialect.Name() }
	if s.Info != nil || !slices.ContainsFunc(s.Input.Columns, foreign) {
		return s, nil
	}
	described := *s
	described.Info, err = s.Dialect.Describe(ctx, conn, s.Path)
	return &described, err
}

// ExactParameter implements dialect.ExactAssigner.
func (d server) ExactParameter(s *dialect.Target, i int) fit.TextTest {
	if d.jsonLiteral(s, i, true) == nil {
		return nil
	}
	return func(document []byte) bool { return !json.Valid(document) || parsesExactly(document, false) }
}

// ExactAssignments implements dialect.ExactAssigner for the documents that jsonLiteral writes as expressions.
func (d server) ExactAssignments(ctx context.Context, conn *sql.Conn, s *dialect.Target, b *record.Batch, row int) (terms []string, invalid, err error) {
	for _, i := range s.Others() {
		literal, values := d.jsonLiteral(s, i, true), b.Data.Column(i)
		if literal == nil || values.IsNull(row) {
			continue
		}
		if text, invalid := literal(nil, values, row); invalid == nil && !bytes.HasPrefix(text, []byte("CAST(")) {
			continue
		}
		const ask = "SELECT @@sql_mode NOT LIKE '%NO_BACKSLASH_ESCAPES%'"
		var backslashes bool
		if err := conn.QueryRowContext(ctx, ask).Scan(&backslashes); err != nil {
			return nil, nil, dialect.Failed(d, err, ask)
		}
		text, invalid := d.jsonLiteral(s, i, backslashes)(nil, values, row)
		if invalid != nil {
			return nil, advice.Errorf("column %s: %w", advice.Column(s.Columns[i]), invalid), nil
		}
		terms = append(terms, d.Quote(s.Columns[i])+" = "+string(text))
	}
	return terms, nil, nil
}

// jsonToken splits a text after its first string, number, or other byte.
func jsonToken(text []byte) (token, rest []byte) {
	end := 1
	switch {
	case text[0] == '"':
		for end < len(text) && text[end] != '"' {
			if text[end] == '\\' {
				end++
			}
			end++
		}
		end = min(end+1, len(text))
	case startsNumber(text):
		for end < len(text) && strings.IndexByte("0123456789.eE+-", text[end]) >= 0 {
			end++
		}
	}
	return text[:end], text[end:]
}

func startsNumber(text []byte) bool { return text[0] == '-' || (text[0] >= '0' && text[0] <= '9') }

// parsesExactly reports whether the server's parser keeps all numbers of a document. It does so if their digits and their power of ten
// both fit a double. verbatim says that trailing zeros count: they mark a decimal in a document from MySQL.
func parsesExactly(document []byte, verbatim bool) bool {
	for len(document) > 0 {
		var token []byte
		token, document = jsonToken(document)
		if !startsNumber(token) || isInteger(token) {
			continue
		}
		if len(token) > 15 || bytes.ContainsAny(token, "eE") || (verbatim && hasTrailingZero(token)) {
			return false
		}
	}
	return true
}

func isInteger(number []byte) bool {
	if _, ok := textvalue.ParseInt(number); ok || bytes.ContainsAny(number, ".eE") {
		return ok
	}
	_, err := strconv.ParseUint(string(number), 10, 64)
	return err == nil
}

// hasTrailingZero reports whether a number without an exponent has more zeros at its end than the text of a double.
func hasTrailingZero(number []byte) bool {
	return bytes.HasSuffix(number, []byte("0")) && !bytes.HasSuffix(number, []byte(".0"))
}

// jsonSyntax has the SQL for the bytes of JSON outside strings and numbers. The remaining letters of the keywords have none.
var jsonSyntax = [256]string{'[': "JSON_ARRAY(", '{': "JSON_OBJECT(", ']': ")", '}': ")", ',': ",", ':': ",", 't': "TRUE", 'f': "FALSE", 'n': "NULL"}

// appendJSONExpression appends the expression that builds a valid document.
func appendJSONExpression(dst, document []byte, verbatim, backslashes bool) (_ []byte, err error) {
	dst = append(dst, "CAST("...)
	for depth := 0; len(document) > 0; {
		var token []byte
		token, document = jsonToken(document)
		switch first := token[0]; {
		case startsNumber(token):
			if dst, err = appendJSONNumber(dst, token, verbatim); err != nil {
				return dst, err
			}
		case first == '"' && bytes.IndexByte(token, '\\') >= 0:
			dst = append(quoted(append(dst, "JSON_UNQUOTE("...), token, backslashes), ')')
		case first == '"':
			dst = quoted(dst, token[1:len(token)-1], backslashes)
		case first == '[' || first == '{':
			depth++
			if depth > maxJSONDepth {
				return dst, advice.Errorf("the document has more than %d levels; %s", maxJSONDepth, keepAsText)
			}
		case first == ']' || first == '}':
			depth--
		}
		dst = append(dst, jsonSyntax[token[0]]...)
	}
	return append(dst, " AS JSON)"...), nil
}

// appendJSONNumber appends a number as an integer, a double or a decimal, whichever keeps it.
func appendJSONNumber(dst, number []byte, verbatim bool) ([]byte, error) {
	if isInteger(number) {
		return append(dst, number...), nil
	}
	text := string(number)
	if point := strings.IndexByte(text, '.'); point >= 0 && !strings.ContainsAny(text, "eE") { // zeros beyond the scale of a decimal can go
		text = text[:max(min(len(text), point+1+maxScale), len(strings.TrimRight(text, "0")))]
	}
	f, err := strconv.ParseFloat(text, 64)
	digits := significantDigits(text)
	printsAs := func(places int) bool {
		return err == nil && significantDigits(strconv.FormatFloat(f, 'e', places, 64)) == digits
	}
	shortest := printsAs(-1)
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(text, "-"), ".")
	decimal := !strings.ContainsAny(text, "eE") && len(whole)+len(fraction) <= maxPrecision && len(fraction) <= maxScale
	// MySQL prints no double with trailing zeros, nor a huge or tiny one without an exponent.
	huge := math.Abs(f) >= 1e15 && fraction == "0"
	tiny := f != 0 && math.Abs(f) < 1e-15
	wasDecimal := verbatim && (hasTrailingZero(number) || huge || tiny)
	switch {
	case decimal && (!shortest || wasDecimal):
		return append(dst, text...), nil
	case shortest || (len(digits) <= 17 && printsAs(len(digits)-1)):
		return strconv.AppendFloat(dst, f, 'e', -1, 64), nil
	}
	return dst, advice.Errorf("MySQL's JSON type would round the number %.80s; %s", advice.Value(text), keepAsText)
}

// significantDigits returns the digits of a number before its exponent, without zeros at either end.
func significantDigits(number string) string {
	if e := strings.IndexAny(number, "eE"); e >= 0 {
		number = number[:e]
	}
	return strings.Trim(strings.Replace(number, ".", "", 1), "-0")
}
