package postgres

import (
	"bytes"
	"math/big"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// madeOfBytes matches the types whose binary format is what other systems store: the bytes of a UUID or MAC address, the WKB of
// PostGIS, and the byte strings of related products.
var madeOfBytes = lazyregexp.New(`(?i)(^|\.)"?(uuid|macaddr8?|geometry|geography|(tiny|medium|long)?blob|raw|varbyte|(var)?binary|binary varying)"?(\(.*\))?$`)

// takesBytes reports whether bytes may be sent to a column as they are. The server takes them for the binary format of the column's
// type, in which the text 1234 is the integer 825373492.
func takesBytes(c record.Column) bool {
	return c.Type.Kind == record.Bytes || madeOfBytes.MatchString(c.Source)
}

// bytesAsText returns the text form of bytes for a column that does not take them. A bit field of MySQL is a number, and never a text.
func bytesAsText(from, to record.Column) printer {
	isBitField := strings.HasPrefix(from.Source, "bit(")
	return func(dst []byte, col arrow.Array, row int) ([]byte, error) {
		v := fit.TextOfBytes(from, col.(*array.Binary).Value(row))
		if isBitField && to.Type.Kind.Numeric() {
			return new(big.Int).SetBytes(v).Append(dst, 10), nil
		}
		if isBitField || !utf8.Valid(v) || bytes.IndexByte(v, 0) >= 0 {
			return dst, advice.Errorf("the bytes are not the text of a value of type %s; "+
				"alter the target column to bytea, or convert the value in the source's query", advice.Plain(to.Source))
		}
		return append(dst, v...), nil
	}
}
