package avro

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/format/typed"
	"seikan/engine/record"
)

// foreign returns the schema, the messages and the rows of testdata/types.txt, which fastavro wrote.
func foreign(t testing.TB) (schema string, messages, rows []string) {
	t.Helper()
	text, err := os.ReadFile("testdata/types.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, line := range lines[1:] {
		content, row, _ := strings.Cut(line, " ")
		value, err := hex.DecodeString(content)
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, string(value))
		rows = append(rows, row)
	}
	return lines[0], messages, rows
}

func TestEveryTypeOfAnotherWriter(t *testing.T) {
	t.Parallel()
	schema, messages, rows := foreign(t)
	got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, `avro_schema = """`+schema+`"""`, nil), messages...)
	for i, row := range rows {
		if got[i] != row+"\n" {
			t.Errorf("row %d\n got %s\nwant %s", i, got[i], row)
		}
	}
}

func TestWrittenMessagesAreRead(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "s string", "b boolean", "ti tinyint", "si smallint", "i int", "l bigint", "f float", "d double",
		"p decimal(38,10)", "by bytes", "da date", "t time", "ts timestamp", "a array<int>", "m map<string,string>", "r {x = int, y = string}")
	row := `x|true|-128|32767|-1|9223372036854775807|1.5|-0.1|-1234567890123456789012345678.0123456789|AP8=|2024-02-29|12:34:56.123456|2024-02-29 12:34:56.789|[1,2]|{"k":"v"}|{"x":1,"y":null}`
	small := strings.Replace(row, "-1234567890123456789012345678.0123456789", "-0.0000000128", 1)
	nulls := strings.Repeat("∅|", len(schema.Columns)-1) + "∅"
	for _, options := range []string{"", "avro_null_values = false"} {
		rows := []string{row, small, nulls}
		if options != "" {
			rows = []string{strings.Replace(row, "null", `"z"`, 1)}
		}
		b := formattest.Batch(t, schema, rows...)
		messages, rejected := formattest.Encode(t, Messages{}, options, b)
		if len(rejected) > 0 {
			t.Fatal(rejected)
		}
		for i, got := range formattest.Decode(t, formattest.MessageReading(t, Messages{}, options, schema), messages...) {
			if want := string(formattest.AppendRow(nil, b, i)) + "\n"; got != want {
				t.Errorf("%s\n got %s\nwant %s", options, got, want)
			}
		}
	}
}

func TestBytesOfMessagesLikeSeaTunnel(t *testing.T) {
	t.Parallel()
	b := formattest.Batch(t, formattest.Schema(t, "id int", "name string"), "1|a", "2|∅")
	for options, want := range map[string]string{"": "02020202 61, 02 04 00", "avro_null_values = false": "02 02 61"} {
		messages, rejected := formattest.Encode(t, Messages{}, options, b)
		var got []string
		for i, m := range messages {
			if rejected[i] == nil {
				got = append(got, hex.EncodeToString([]byte(m)))
			}
		}
		if strings.Join(got, ",") != strings.ReplaceAll(want, " ", "") {
			t.Errorf("%s: %s", options, got)
		}
		if options != "" && (len(rejected) != 1 || !strings.Contains(rejected[1].Error(), `field "name": the value is null`)) {
			t.Error(rejected)
		}
	}
}

func TestWrongMessagesAreRejectedAlone(t *testing.T) {
	t.Parallel()
	r := formattest.MessageReading(t, Messages{}, "", formattest.Schema(t, "id int", "name string", "tags array<string>"))
	good := "\x02\x02\x02\x02a\x02\x02\x02b\x00"
	got := formattest.Decode(t, r, good, good[:5], good+"\x00", "\x02\x02\x02\xfe\xff\xff\xff\x0fa", "\x02\x02\x00\x02\xfe\xff\xff\xff\xff\xff\x7f", "\x04", "", good)
	want := []string{
		`{"id":1,"name":"a","tags":["b"]}`,
		`error: field "tags": the message is truncated, at byte 5 of the message`,
		`error: 1 of 11 bytes are left over`,
		`error: field "name": a string of 2147483647 bytes is longer than the rest of the message, 1`,
		`error: field "tags": 281474976710655 elements do not fit into the rest of the message, 0 bytes`,
		`error: field "id": type 2 is not one of 2`,
		``,
		`{"id":1,"name":"a","tags":["b"]}`,
	}
	for i, line := range want {
		if !strings.HasPrefix(got[i], line) || (line == "" && got[i] != "") {
			t.Errorf("message %d\n got %s\nwant %s", i, got[i], line)
		}
	}
}

// FuzzMessages checks that no message breaks the decoder or changes what others give.
func FuzzMessages(f *testing.F) {
	schema, messages, _ := foreign(f)
	for _, m := range messages {
		f.Add([]byte(m))
	}
	r := formattest.MessageReading(f, Messages{}, `avro_schema = """`+schema+`"""`, nil)
	f.Fuzz(func(t *testing.T, message []byte) { formattest.Between(t, r, messages[0], string(message)) })
}

// FuzzNestedMessages has types that contain themselves, and unions.
func FuzzNestedMessages(f *testing.F) {
	const schema = `{"type":"record","name":"t","fields":[{"name":"a","type":["null","t",{"type":"array","items":"t"}]},
		{"name":"b","type":{"type":"array","items":"null"}},{"name":"c","type":{"type":"map","values":["int","t"]}}]}`
	f.Add([]byte{0, 0, 0})
	f.Add([]byte{2, 0, 0, 0, 8, 0, 2, 2, 'a', 0, 4, 0})
	r := formattest.MessageReading(f, Messages{}, `avro_schema = """`+schema+`"""`, nil)
	f.Fuzz(func(t *testing.T, message []byte) { formattest.Between(t, r, "\x00\x00\x00", string(message)) })
}

func TestDeclaredUUIDsAndJSONAreMarked(t *testing.T) {
	t.Parallel()
	n, err := parseSchema(`{"type": "record", "name": "r", "fields": [
		{"name": "a", "type": ["null", {"type": "string", "logicalType": "uuid"}]},
		{"name": "b", "type": {"type": "array", "items": {"type": "fixed", "name": "u", "size": 16, "logicalType": "uuid"}}},
		{"name": "c", "type": {"type": "string", "connect.name": "io.debezium.data.Json"}},
		{"name": "d", "type": "string"}]}`)
	if err != nil {
		t.Fatal(err)
	}
	columns, err := typed.Columns(fieldsOf(n))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []record.Content{record.UUID, record.UUID, record.JSON, ""} {
		if got := columns[i].Content; got != want {
			t.Errorf("column %s: %q, want %q", columns[i].Name, got, want)
		}
	}
}

func TestDebeziumWritesLocalTimesAsTimestampsOfConnect(t *testing.T) {
	t.Parallel()
	n, err := parseSchema(`{"type": "record", "name": "r", "fields": [{"name": "at", "type":
		{"type": "long", "logicalType": "timestamp-millis", "connect.name": "org.apache.kafka.connect.data.Timestamp"}}]}`)
	if err != nil {
		t.Fatal(err)
	}
	if plain, inEvent := fieldsOf(n)[0], (&changes{value: n}).Fields()[0]; !plain.Instants || inEvent.Instants {
		t.Errorf("instants in a record: %t, in a change event: %t", plain.Instants, inEvent.Instants)
	}
}
