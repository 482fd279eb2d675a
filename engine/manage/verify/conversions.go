package verify

import (
	"bytes"
	"hash/maphash"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var (
	paddedType = lazyregexp.New(`^(char|character)\(\d+\)$`)
	// respellingType matches the types that are read as text, but print a value in their own way.
	respellingType = lazyregexp.New(`(^|\.)(inet[46]?|cidr|macaddr8?|interval|money|point|line|lseg|box|path|polygon|circle|` +
		`tsvector|tsquery|hstore|geometry|geography|(int[48]|num|ts|tstz|date)(multi)?range)($|[ (])|\[\]$`)
	plainTextType = lazyregexp.New(`(?i)^(\w*text|\w*char|character|\w*binary|\w*blob|bytea)($|[ (])`)
	plainNumber   = lazyregexp.New(`^-?\d+(\.\d+)?([eE][-+]?\d{1,4})?$`)
)

func isText(c record.Column) bool { return c.Type.Kind == record.String || c.Type.Kind == record.Bytes }

// onlyTargetConverts reports whether the comparison cannot tell which value a column of the target makes of one of the source.
func onlyTargetConverts(own, other record.Column) bool {
	isUntyped := own.Type.Kind.Numeric() || (isText(own) && plainTextType.MatchString(own.Source))
	return isUntyped && (other.Type.Kind == record.Time || respellingType.MatchString(other.Source))
}

// skipValues compares only whether column i is null, and says so in the result.
func (t *Table) skipValues(i int) {
	t.source.hash[i] = eachValue(func(arrow.Array, int) uint64 { return 0 })
	t.target.hash[i] = t.source.hash[i]
	t.result.Converted = append(t.result.Converted, t.columns[i].name)
}

// hashConverted sets the hashing of column i where the target stores a value in another form without parsing a text.
func (t *Table) hashConverted(i int, own, other record.Column) {
	source, target := &t.source, &t.target
	switch kind := own.Type.Kind; {
	case kind == record.Boolean && other.Type.Kind == record.String:
		source.hash[i] = integers(own.Type)
		target.hash[i] = eachText(other, func(text []byte) uint64 { return hashBoolean(bytes.TrimRight(text, " ")) })
	case kind == record.Timestamp && !own.Type.Nanos() && other.Type.Kind == record.String:
		hash := func(text []byte) uint64 { return hashTime(string(bytes.TrimRight(text, " ")), time.UTC) }
		print := source.printer(i)
		source.hash[i] = eachValue(func(col arrow.Array, row int) uint64 { return hash(print(nil, col, row)) })
		target.hash[i] = eachText(other, hash)
	case paddedType.MatchString(other.Source) && isText(other) && own.Content == "" && !nested(own.Type):
		target.hash[i] = eachText(other, hashUnpadded)
		if isText(own) {
			source.hash[i] = eachText(own, hashUnpadded)
		}
	case kind == record.Time && strings.HasPrefix(other.Source, "interval"): // they differ in the zeros that end a fraction
		source.hash[i] = source.numerals(i, 0)
		target.hash[i] = target.numerals(i, 0)
	}
}

func hashUnpadded(text []byte) uint64 { return maphash.Bytes(seed, bytes.TrimRight(text, " ")) }

func isBitField(c record.Column) bool {
	return c.Type.Kind == record.Bytes && strings.HasPrefix(c.Source, "bit(")
}

// hashNumbers sets the hashing of column i, whose target has a numeric type, and whose source has texts, bytes or bit fields.
func (t *Table) hashNumbers(i int, own, other record.Column) {
	bits := floatBits(other.Type, other.Type)
	print := t.target.printer(i)
	t.target.hash[i] = eachValue(func(col arrow.Array, row int) uint64 { return hashNumeral(print(nil, col, row), bits) })
	t.source.hash[i] = eachText(own, func(text []byte) uint64 {
		if isBitField(own) {
			text = new(big.Int).SetBytes(text).Append(nil, 10)
		}
		return hashNumeral(text, bits)
	})
}

// hashNumeral hashes the text of a number by its value, as a floating-point number if bits is not 0.
func hashNumeral(text []byte, bits int) uint64 {
	text = bytes.TrimPrefix(bytes.TrimSpace(text), []byte("+"))
	if bits > 0 {
		if v, err := strconv.ParseFloat(string(text), bits); err == nil {
			text = strconv.AppendFloat(nil, v, 'f', -1, bits)
		}
	}
	if plainNumber.MatchString(string(text)) {
		return hashNumber(text)
	}
	return maphash.Bytes(seed, text)
}

// eachText returns the hashing of the strings, bytes or integers of a column by their text.
func eachText(c record.Column, hash func(text []byte) uint64) hashing {
	integer := integerValue(c.Type)
	return eachValue(func(col arrow.Array, row int) uint64 {
		switch col := col.(type) {
		case *array.String:
			return hash(fit.TextOfBytes(c, []byte(col.Value(row))))
		case *array.Binary:
			return hash(fit.TextOfBytes(c, col.Value(row)))
		}
		return hash(strconv.AppendInt(nil, integer(col, row), 10))
	})
}
