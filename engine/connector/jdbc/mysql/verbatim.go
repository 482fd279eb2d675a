package mysql

import (
	"bytes"
	"cmp"
	"database/sql/driver"
	"fmt"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// Verbatim implements dialect.ExactTyper. Dates stay typed if the URL says what becomes of zero dates. A TIMESTAMP is an instant,
// because its text depends on the time zone of the session.
func (d server) Verbatim(c record.Column) record.Column {
	c.Verbatim = true
	c.Source, _, _ = strings.Cut(c.Source, " /*") // MariaDB's note on the storage format
	switch kind := c.Type.Kind; {
	case kind == record.Boolean && strings.HasPrefix(c.Source, "tinyint"):
		c.Type = record.Of(record.TinyInt)
	case mysqlStamp.MatchString(c.Source):
		c.Type.Kind, c.Zone = record.TimestampTZ, nil
	case kind == record.Decimal && parseType(c.Source).exceedsDecimal():
		c.Type = record.Of(record.String)
	case kind == record.Time, (kind == record.Date || kind == record.Timestamp) && d.target.ZeroDates == jdbcurl.ZeroIsUnset:
		if c.Source == "" { // an expression
			c.Source = "date"
			if kind != record.Date {
				c.Source = fmt.Sprintf("%s(%d)", map[record.Kind]string{record.Time: "time", record.Timestamp: "datetime"}[kind], cmp.Or(c.Type.Scale, 6))
			}
		}
		c.Type = record.Of(record.String)
	}
	return c
}

// exceedsDecimal reports whether a column is a decimal that does not fit a DECIMAL which every server can store.
func (c mysqlColumn) exceedsDecimal() bool {
	return c.kind == "decimal" && (c.precision > 38 || c.scale > maxScale)
}

// ReadsNull implements dialect.Types.
func (d family) ReadsNull(c record.Column) bool {
	return d.target.ZeroDates == jdbcurl.ZeroIsNull && c.Type.Kind.Temporal() && c.Type.Kind != record.Time
}

// textForm reports whether Verbatim has turned a date, time or number into a STRING.
func textForm(c record.Column) bool {
	if !c.Verbatim || c.Type.Kind != record.String {
		return false
	}
	kind := parseType(c.Source).kind
	return kind == "decimal" || mysqlTypes[kind].Temporal()
}

// dropsZeros reports whether the texts of a STRING column are read without the trailing zeros of their fractions.
func dropsZeros(c record.Column) bool { return textForm(c) || parseType(c.Source).kind == "time" }

// withoutTrailingZeros gives equal values equal texts in columns of different scales.
func withoutTrailingZeros(text []byte) []byte {
	if bytes.IndexByte(text, '.') < 0 {
		return text
	}
	return bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
}

func textFormAppender(b *array.StringBuilder, other func(driver.Value) error) func(driver.Value) error {
	return func(v driver.Value) error {
		text, ok := v.([]byte)
		if !ok {
			return other(v)
		}
		b.BinaryBuilder.Append(withoutTrailingZeros(text))
		return nil
	}
}

// zeroTimestamp stands for the TIMESTAMP 0000-00-00 00:00:00 on its way from a verbatim source to the sink. It is outside the range
// of every type of MySQL.
var zeroTimestamp = arrow.Timestamp(time.Date(0, 0, 0, 0, 0, 0, 1000, time.UTC).UnixMicro())

// allowInvalidDates lets a session store every date that another server may have stored. TRADITIONAL implies the other two modes.
const allowInvalidDates = "SET sql_mode = TRIM(BOTH ',' FROM REPLACE(REPLACE(REPLACE(CONCAT(',', @@sql_mode, ',ALLOW_INVALID_DATES,'), " +
	"',NO_ZERO_DATE,', ','), ',NO_ZERO_IN_DATE,', ','), ',TRADITIONAL,', ','))"
