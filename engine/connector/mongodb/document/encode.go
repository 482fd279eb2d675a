package document

import (
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Timestamps says how to write a timestamp. A BSON date has milliseconds.
type Timestamps string

// The ways to write a timestamp.
const (
	ExactDates     Timestamps = "date" // one with more digits is an error
	TruncatedDates Timestamps = "truncated_date"
	Strings        Timestamps = "string"
)

var errZeroInName = advice.Errorf("the name of a field cannot contain a zero byte")

var errDigits = advice.Errorf("a Decimal128 has at most 34 significant digits; round the column or cast it to a string %s",
	fit.InTransform)

// Encoder returns a function that appends a row of b as a document. Unless only is nil, it needs no other columns than these.
func Encoder(b *record.Batch, only []string, e Encoding) func(dst []byte, row int) ([]byte, error) {
	columns, data := b.Schema.Columns, b.Data.Columns()
	if raw := slices.IndexFunc(columns, isRaw); raw >= 0 {
		return func(dst []byte, row int) ([]byte, error) {
			doc := data[raw].(*array.Binary).Value(row)
			if n, _, _ := bsoncore.ReadLength(doc); int(n) != len(doc) || n < 5 || bsoncore.Document(doc).Validate() != nil {
				return dst, advice.Errorf("column " + Raw + " does not hold a BSON document")
			}
			return append(dst, doc...), nil
		}
	}
	extra := slices.IndexFunc(columns, isExtra)
	sources := make([]string, len(columns))
	writers := make([]writer, len(columns))
	for i, c := range columns {
		sources[i] = e.Source(b.Schema, c)
		writers[i] = writer{timestamps: e.timestampsOf(c), inKey: slices.Contains(e.Key, c.Name), days: e.Zone(),
			times: e.timeZone(c), shown: e.shownZone(c), instants: e.Native && c.TextZone() != nil}
	}
	return func(dst []byte, row int) (_ []byte, err error) {
		rest := bson.Raw{5, 0, 0, 0, 0}
		if extra >= 0 && data[extra].IsValid(row) {
			if rest, err = Parse([]byte(data[extra].ValueStr(row))); err != nil {
				return dst, advice.Errorf("column %s: %w", advice.Column(Extra), err)
			}
		}
		start, dst := bsoncore.AppendDocumentStart(dst)
		for i := range columns {
			c, source := &columns[i], sources[i]
			switch displaced := extra >= 0 && rest.Lookup(c.Name).Type != 0; {
			case i == extra, only != nil && !slices.Contains(only, c.Name), displaced && data[i].IsNull(row):
				continue
			case displaced:
				return dst, advice.Errorf("field %s is both a column and in %s", advice.Field(c.Name), advice.Plain(Extra))
			}
			if dst, err = writers[i].element(dst, c.Name, c.Type, source, data[i], row); err != nil {
				return dst, advice.Errorf("column %s: %w", advice.Column(c.Name), err)
			}
		}
		return bsoncore.AppendDocumentEnd(append(dst, rest[4:len(rest)-1]...), start)
	}
}

// writer appends the values of one column.
type writer struct {
	timestamps  Timestamps
	inKey       bool
	days, times *time.Location // the zones of dates and of local times
	shown       *time.Location // see Encoding.shownZone
	instants    bool           // local times stand for instants, and have their text
}

func (w *writer) element(dst []byte, name string, t record.Type, source string, column arrow.Array,
	row int) (_ []byte, err error) {
	if strings.IndexByte(name, 0) >= 0 {
		return dst, errZeroInName
	}
	if t.Kind == record.Null || column.IsNull(row) {
		return bsoncore.AppendNullElement(dst, name), nil
	}
	var start int32
	switch a := column.(type) {
	case *array.Map:
		start, dst = bsoncore.AppendDocumentElementStart(dst, name)
		for i, end := a.ValueOffsets(row); i < end && err == nil; i++ {
			dst, err = w.element(dst, a.Keys().ValueStr(int(i)), elementOf(t), source, a.Items(), int(i))
		}
	case *array.List:
		start, dst = bsoncore.AppendArrayElementStart(dst, name)
		first, end := a.ValueOffsets(row)
		for i := first; i < end && err == nil; i++ {
			dst, err = w.element(dst, strconv.Itoa(int(i-first)), elementOf(t), source, a.ListValues(), int(i))
		}
	case *array.Struct:
		before := len(dst)
		start, dst = bsoncore.AppendDocumentElementStart(dst, name)
		for i := 0; i < len(t.Fields) && err == nil; i++ {
			dst, err = w.element(dst, t.Fields[i].Name, t.Fields[i].Type, memberSource(source, t.Fields[i].Name), a.Field(i), row)
		}
		if err == nil && len(t.Fields) > 0 && slices.Contains(typeNames, t.Fields[0].Name) {
			return appendTyped(dst[:before], name, bsoncore.BuildDocument(nil, dst[start+4:]))
		}
	case *array.String:
		return appendText(dst, name, a.Value(row), textSource(source))
	default:
		return w.scalar(dst, name, t, column, row)
	}
	if err != nil {
		return dst, err
	}
	return bsoncore.AppendDocumentEnd(dst, start)
}

func (w *writer) scalar(dst []byte, name string, t record.Type, column arrow.Array, row int) ([]byte, error) {
	switch a := column.(type) {
	case *array.Boolean:
		return bsoncore.AppendBooleanElement(dst, name, a.Value(row)), nil
	case *array.Int8:
		return bsoncore.AppendInt32Element(dst, name, int32(a.Value(row))), nil
	case *array.Int16:
		return bsoncore.AppendInt32Element(dst, name, int32(a.Value(row))), nil
	case *array.Int32:
		return bsoncore.AppendInt32Element(dst, name, a.Value(row)), nil
	case *array.Int64:
		return bsoncore.AppendInt64Element(dst, name, a.Value(row)), nil
	case *array.Float32:
		return bsoncore.AppendDoubleElement(dst, name, widen(a.Value(row))), nil
	case *array.Float64:
		return bsoncore.AppendDoubleElement(dst, name, a.Value(row)), nil
	case *array.Binary:
		return bsoncore.AppendBinaryElement(dst, name, bson.TypeBinaryGeneric, a.Value(row)), nil
	case *array.Decimal128:
		d, ok := bson.ParseDecimal128FromBigInt(a.Value(row).BigInt(), -t.Scale)
		if !ok {
			return dst, errDigits
		}
		high, low := d.GetBytes()
		return bsoncore.AppendDecimal128Element(dst, name, high, low), nil
	case *array.Date32:
		day := a.Value(row).ToTime()
		if at, exists := local(day, w.days); exists {
			day = at
		}
		return bsoncore.AppendDateTimeElement(dst, name, day.UnixMilli()), nil
	case *array.Timestamp:
		if w.timestamps != Strings {
			return w.date(dst, name, t, timeOf(a, row))
		}
		if w.shown != nil || w.instants {
			return bsoncore.AppendStringElement(dst, name, w.rezonedText(t, a, row)), nil
		}
	}
	return bsoncore.AppendStringElement(dst, name, string(textvalue.Printer(t, textvalue.Options{})(nil, column, row))), nil
}

// rezonedText returns the text of an instant in the form that the collection has, whichever form the source delivers.
func (w *writer) rezonedText(t record.Type, a *array.Timestamp, row int) string {
	from, to := time.UTC, w.shown
	t.Kind = record.Timestamp
	if w.instants {
		from, to = w.times, time.UTC
		t.Kind = record.TimestampTZ
	}
	value := array.NewSlice(a, int64(row), int64(row+1))
	defer value.Release()
	moved := fit.Rezone(value, from, to)
	defer moved.Release()
	return string(textvalue.Printer(t, textvalue.Options{})(nil, moved, 0))
}

func timeOf(a *array.Timestamp, row int) time.Time {
	return a.Value(row).ToTime(a.DataType().(*arrow.TimestampType).Unit)
}

func (w *writer) date(dst []byte, name string, t record.Type, at time.Time) ([]byte, error) {
	exists := true
	if w.shown != nil {
		at = wallClock(at.In(w.shown)).UTC()
	}
	if t.Kind == record.Timestamp || w.shown != nil {
		at, exists = local(at, w.times)
	}
	switch inexact := w.timestamps == ExactDates && at.Nanosecond()%1e6 != 0; {
	case !exists && w.times == time.Local:
		return dst, advice.Errorf("the machine's time zone skips this time; set TZ=UTC, or %s",
			advice.Set("timestamp_as", "string").Worded("timestamp_as = string"))
	case !exists:
		return dst, advice.Errorf("the time zone %s skips this time; %s", advice.Plain(w.times), advice.Set("timestamp_as", "string"))
	case inexact && w.inKey:
		return dst, advice.Errorf(
			"a BSON date has only milliseconds, and a key must stay exact; %s, and replace the documents that the collection has, %s",
			advice.Set("timestamp_as", "string"),
			advice.New("with DROP_DATA").For(advice.Copy, "with --replace"))
	case inexact:
		return dst, advice.Errorf("a BSON date has only milliseconds; %s or string", advice.Set("timestamp_as", "truncated_date"))
	}
	return bsoncore.AppendDateTimeElement(dst, name, at.UnixMilli()), nil
}

// local is the inverse of wallClock for a zone.
func local(wall time.Time, zone *time.Location) (at time.Time, exists bool) {
	at = time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
	return at, wallClock(at).Equal(wall)
}

// parseUUID reads a UUID with hyphens.
func parseUUID(text string) ([]byte, bool) {
	if len(text) != 36 || text[8] != '-' || text[13] != '-' || text[18] != '-' || text[23] != '-' {
		return nil, false
	}
	id, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	return id, err == nil && len(id) == 16
}

func isObjectIDText(text string) bool {
	_, err := bson.ObjectIDFromHex(text)
	return err == nil
}

// resolve returns the source of one text of a column whose source stands for several types.
func resolve(source, text string) string {
	switch source {
	case orUUID:
		if _, ok := parseUUID(text); ok {
			return fromUUID
		}
	case orObjectID:
		if isObjectIDText(text) {
			return fromObjectID
		}
	case orDocument:
		if strings.HasPrefix(text, "{") && !wrapsValue(text) {
			return fromJSON
		}
	case fromAnyKey:
		return sourceOfAnyKey(text)
	default:
		return source
	}
	return ""
}

// appendText is the inverse of asText and asKey.
func appendText(dst []byte, name, text, source string) ([]byte, error) {
	wrapped := ""
	switch source = resolve(source, text); {
	case !utf8.ValidString(text):
		return dst, advice.Errorf("the text is not valid UTF-8")
	case source == fromPlainJSON:
		return appendPlainJSON(dst, name, text)
	case source == fromJSON:
		wrapped = `{"` + wrapper + `":` + text + "}"
	case strings.HasPrefix(source, fromNumeral):
		d, err := bson.ParseDecimal128(text)
		if err != nil {
			return dst, errDigits
		}
		high, low := d.GetBytes()
		return bsoncore.AppendDecimal128Element(dst, name, high, low), nil
	case source == "" && wrapsValue(text), name == ID && isWrapped([]byte(text)):
		wrapped = text
	case source == fromObjectID:
		if id, err := bson.ObjectIDFromHex(text); err == nil {
			return bsoncore.AppendObjectIDElement(dst, name, id), nil
		}
	case source == fromUUID:
		if id, err := hex.DecodeString(strings.ReplaceAll(text, "-", "")); err == nil && len(id) == 16 {
			return bsoncore.AppendBinaryElement(dst, name, bson.TypeBinaryUUID, id), nil
		}
	}
	if wrapped != "" {
		doc, err := Parse([]byte(wrapped))
		if values, _ := bsoncore.Document(doc).Values(); err == nil && len(values) == 1 {
			return bsoncore.AppendValueElement(dst, name, values[0]), nil
		}
	}
	return bsoncore.AppendStringElement(dst, name, text), nil
}
