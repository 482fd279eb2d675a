package changelog

import (
	"encoding/base64"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Debezium spells a value by its type in the database. Release 0.4.0 spelled it by the type that the job had converted it to.

// FormerTypes are the conversions of MySQL's types in release 0.4.0.
type FormerTypes struct {
	Booleans bool           // of TINYINT(1)
	Zone     *time.Location // in which a TIMESTAMP was a local time; may be nil
}

// firstSourceField matches in a record, also if a file has quoted it. Debezium's source begins with the version.
var firstSourceField = lazyregexp.New(`source[\\"]+:\{[\\"]+(version|connector)[\\"]`)

// HasFormerSpelling reports whether the last record in a text is of release 0.4.0. known is false for a text that has something
// other than records.
func HasFormerSpelling(text []byte) (former, known bool) {
	found := firstSourceField.FindAllStringSubmatch(string(text), -1)
	if len(found) == 0 {
		return false, len(text) == 0
	}
	return found[len(found)-1][1] == "connector", true
}

// formerEncoding returns how release 0.4.0 described and wrote a column.
func (r *Records) formerEncoding(c record.Column) (connectType, valueAppender) {
	switch {
	case r.Former.Booleans && c.Type.Kind == record.TinyInt && c.Source == "tinyint(1)":
		return connectType{Type: "boolean"}, func(dst []byte, column arrow.Array, row int) []byte {
			return strconv.AppendBool(dst, column.(*array.Int8).Value(row) != 0)
		}
	case r.Former.Zone != nil && c.Type.Kind == record.TimestampTZ:
		field, _ := r.encoding(record.Of(record.Timestamp), c.Source)
		micros := int64(1)
		if inMilliseconds.MatchString(c.Source) {
			micros = 1000
		}
		return field, func(dst []byte, column arrow.Array, row int) []byte {
			at := column.(*array.Timestamp).Value(row).ToTime(arrow.Microsecond)
			_, offset := at.In(r.Former.Zone).Zone()
			return textvalue.AppendInt(dst, at.Add(time.Duration(offset)*time.Second).UnixMicro()/micros)
		}
	}
	return r.encoding(c.Type, c.Source)
}

// debeziumEncoding returns how Debezium 1.9, which SeaTunnel contains, describes and writes a column.
func (r *Records) debeziumEncoding(c record.Column) (connectType, valueAppender) {
	field, appender := r.encoding(c.Type, c.Source)
	field.nameContent(c.Content)
	if r.Connector != "mysql" {
		return field, appender
	}
	name, arguments, _ := strings.Cut(strings.TrimSuffix(c.Source, ")"), "(")
	switch {
	case c.Type.Kind == record.Float:
		return connectType{Type: "double"}, appendWidened
	case name == "bit" && c.Type.Kind == record.Bytes:
		return connectType{Type: "bytes", Name: "io.debezium.data.Bits", Parameters: map[string]string{"length": arguments}}, appendReversed
	case name == "year" && c.Type.Kind.Integer():
		field.Name = "io.debezium.time.Year"
	case name == "enum", name == "set":
		field.Name = map[string]string{"enum": "io.debezium.data.Enum", "set": "io.debezium.data.EnumSet"}[name]
		field.Parameters = map[string]string{"allowed": strings.Trim(strings.ReplaceAll(arguments, "','", ","), "'")}
	case strings.HasPrefix(name, "bigint"):
		delete(field.Parameters, "connect.decimal.precision")
	}
	return field, appender
}

func appendWidened(dst []byte, column arrow.Array, row int) []byte {
	return textvalue.AppendDouble(dst, float64(column.(*array.Float32).Value(row)))
}

// appendReversed appends bits with the least significant byte first.
func appendReversed(dst []byte, column arrow.Array, row int) []byte {
	bits := slices.Clone(column.(*array.Binary).Value(row))
	slices.Reverse(bits)
	return append(base64.StdEncoding.AppendEncode(append(dst, '"'), bits), '"')
}

// connectPrefix is schemaPrefix with the members in the order of Kafka Connect, because the bytes of a key choose its partition.
func connectPrefix(t connectType) string { return `{"schema":` + t.connectJSON() + `,"payload":` }

func (t *connectType) connectJSON() string {
	text := `{"type":` + quoted(t.Type)
	if t.Type == "struct" {
		var fields []string
		for _, f := range t.Fields {
			fields = append(fields, f.connectJSON())
		}
		text += `,"fields":[` + strings.Join(fields, ",") + "]"
	}
	if t.Items != nil {
		text += `,"items":` + t.Items.connectJSON()
	}
	text += `,"optional":` + strconv.FormatBool(t.Optional)
	if t.Name != "" {
		text += `,"name":` + quoted(t.Name)
	}
	if t.Name != "" && t.Type != "struct" {
		text += `,"version":1`
	}
	var parameters []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(t.Parameters))) { // the scale precedes the precision
		parameters = append(parameters, quoted(name)+":"+quoted(t.Parameters[name]))
	}
	if parameters != nil {
		text += `,"parameters":{` + strings.Join(parameters, ",") + "}"
	}
	if t.Field != "" {
		text += `,"field":` + quoted(t.Field)
	}
	return text + "}"
}
