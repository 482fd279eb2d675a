package verify

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// An application may keep a value as text or bytes in one engine, and in a type of its own in another.

// compareParsedTexts compares the texts and bytes of a database by the values that the columns of another engine make of them.
// source and target have the usual types. zone is that of the sink, or nil for UTC.
func (t *Table) compareParsedTexts(source, target *record.Schema, zone *time.Location) {
	if source.Catalog == "" || source.Catalog == target.Catalog {
		return
	}
	for i, c := range t.columns {
		own, other := source.Columns[t.source.index[i]], target.Columns[t.target.index[i]]
		inKey := slices.Contains(t.result.Keys, c.name)
		if !inKey && onlyTargetConverts(own, other) {
			t.skipValues(i)
			continue
		}
		if t.source.types[i].Kind != own.Type.Kind || t.target.types[i].Kind != other.Type.Kind {
			continue
		}
		t.hashConverted(i, own, other)
		if isParsed(own, other, inKey) && t.hashParsed(i, own, other, zone) && inKey {
			t.respelledKey = true
			t.refuseKey(i, fmt.Errorf("source and target spell the key column %s differently; copy the table again", c.name))
		}
	}
}

// isParsed reports whether a column is compared by the meaning of its texts. Those of a key stay distinct, because the target may
// have merged them, unless the column has room for only the digits of a UUID.
func isParsed(own, other record.Column, inKey bool) bool {
	if own.Type.Kind == record.Bytes {
		return !isBitField(own) || other.Type.Kind.Numeric()
	}
	if own.Type.Kind.Integer() {
		return hasDates(other)
	}
	onlyDigits := other.Content == record.UUID && strings.HasSuffix(own.Source, "char(32)")
	return own.Type.Kind == record.String && own.Content == "" && own.Numeral == nil && (!inKey || onlyDigits)
}

// hashParsed sets the hashing of column i, and reports whether its target has a type for which that is needed.
func (t *Table) hashParsed(i int, own, other record.Column, zone *time.Location) bool {
	source, target := &t.source, &t.target
	switch kind := other.Type.Kind; {
	case hasDates(other):
		if kind != record.TimestampTZ {
			zone = nil
		}
		exact := record.Of(kind)
		if other.Type.Nanos() {
			exact = other.Type
		}
		source.hash[i] = eachText(own, func(text []byte) uint64 { return hashTime(string(text), cmp.Or(zone, time.UTC)) })
		target.hash[i] = instants(exact, record.Of(kind))
		target.hash[i] = target.withInfinities(i)
	case kind == record.Boolean:
		source.hash[i] = eachText(own, hashBoolean)
		target.hash[i] = integers(other.Type)
	case kind.Numeric():
		t.hashNumbers(i, own, other)
	case kind != record.String:
		return false
	case other.Content == record.UUID:
		source.hash[i] = parsedUUIDs
		if own.Type.Kind == record.Bytes {
			source.hash[i] = binaryUUIDs
		}
		target.hash[i] = parsedUUIDs
	case other.Content == record.JSON:
		source.hash[i] = eachText(own, hashJSON)
		target.hash[i] = eachText(own, hashJSON)
	case fit.PadsBytes(own) && !paddedType.MatchString(other.Source):
		source.hash[i] = eachText(own, func(text []byte) uint64 { return maphash.Bytes(seed, text) })
		target.hash[i] = source.hash[i]
	default:
		return false
	}
	return true
}

func hasDates(c record.Column) bool { return c.Type.Kind.Temporal() && c.Type.Kind != record.Time }

// bytesBecomeDates reports whether a target parses dates from bytes. These may say infinity, which only a verbatim source can read.
func bytesBecomeDates(input, target *record.Schema) bool {
	return slices.ContainsFunc(input.Columns, func(c record.Column) bool {
		at := target.Index(c.Name)
		return c.Type.Kind == record.Bytes && at >= 0 && hasDates(target.Columns[at])
	})
}

// binaryUUIDs is parsedUUIDs for their 16 bytes.
var binaryUUIDs = eachValue(func(col *array.Binary, row int) uint64 {
	return maphash.String(seed, hex.EncodeToString(col.Value(row)))
})

var timeLayouts = []string{
	fit.CompactTimestamp, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07", time.DateOnly,
	"2006-01-02 15:04", "2006-01-02 15:04Z07:00", "20060102",
}

// hashTime agrees with instants and withInfinities. A text in no known layout equals no time.
func hashTime(text string, zone *time.Location) uint64 {
	for _, layout := range timeLayouts {
		if at, err := time.ParseInLocation(layout, strings.Replace(text, "T", " ", 1), zone); err == nil {
			return uint64(at.UnixMicro())
		}
	}
	return maphash.String(seed, text)
}

// hashBoolean agrees with integers.
func hashBoolean(text []byte) uint64 {
	switch strings.ToLower(string(text)) {
	case "1", "t", "true", "y", "yes", "on":
		return 1
	case "0", "f", "false", "n", "no", "off":
		return 0
	}
	return maphash.Bytes(seed, text)
}
