package protobuf

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
)

// foreign returns options with testdata/types.proto, and the messages and rows of testdata/types.txt, which Google's Python library wrote.
func foreign(t testing.TB) (options string, messages, rows []string) {
	t.Helper()
	schema, err := os.ReadFile("testdata/types.proto")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("testdata/types.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		content, row, _ := strings.Cut(line, " ")
		value, err := hex.DecodeString(content)
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, string(value))
		rows = append(rows, row)
	}
	return `protobuf_message_name = types, protobuf_schema = """` + string(schema) + `"""`, messages, rows
}

func TestEveryTypeOfAnotherWriter(t *testing.T) {
	t.Parallel()
	options, messages, rows := foreign(t)
	r := formattest.MessageReading(t, Messages{}, options, nil)
	for i, got := range formattest.Decode(t, r, messages...) {
		if got != rows[i] {
			t.Errorf("message %d\n got %s\nwant %s", i, got, rows[i])
		}
	}
	formattest.Together(t, r, append(messages, "x", "")...)
}

// TestWrittenMessagesAreRead writes the rows of the other writer's messages and reads them again.
func TestWrittenMessagesAreRead(t *testing.T) {
	t.Parallel()
	options, messages, rows := foreign(t)
	r := formattest.MessageReading(t, Messages{}, options, nil)
	written, rejected := formattest.Encode(t, Messages{}, options, formattest.Rows(t, r, messages...))
	if len(rejected) > 0 {
		t.Fatal(rejected)
	}
	for i, got := range formattest.Decode(t, r, written...) {
		if got != rows[i] {
			t.Errorf("message %d\n got %s\nwant %s", i, got, rows[i])
		}
	}
}

func TestNanosecondsAreADifference(t *testing.T) {
	t.Parallel()
	const options = `protobuf_schema = """syntax = "proto3"; import "google/protobuf/timestamp.proto";
		message X { google.protobuf.Timestamp at = 1; }"""`
	for message, differences := range map[string]int{
		"\x0a\x03\x10\xe8\x07": 0, // 1000 nanoseconds
		"\x0a\x03\x10\xe9\x07": 1, // 1001
	} {
		d, err := formattest.MessageReading(t, Messages{}, options, nil).Decoder()
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Decode(t.Context(), []plugin.Message{{Value: []byte(message)}})
		if err != nil || got.Data == nil || len(got.Differences) != differences {
			t.Fatalf("%x: %+v, %v", message, got, err)
		}
		got.Data.Release()
	}
}

func TestWrongSchemas(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]string{
		``:                              "set protobuf_schema or schema_registry_url",
		`protobuf_schema = "message X"`: "the Protobuf schema is invalid: protobuf_schema:1:",
		`protobuf_schema = """import "shop/order.proto"; message X {}"""`:                                        `the schema imports "shop/order.proto", but only google/protobuf/… can be imported`,
		`protobuf_schema = "message X { optional int32 a = 1; } message Y {}", protobuf_message_name = "shop.X"`: `no message "shop.X", only X, Y`,
	} {
		_, err := Messages{}.Reading(t.Context(), plugin.Job{}, formattest.Options(t, Messages{}.ReadOptions(), options), nil, "t")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n got %v\nwant %s", options, err, want)
		}
	}
}

func TestRejectedRows(t *testing.T) {
	t.Parallel()
	const options = `protobuf_schema = """syntax = "proto3"; message X { enum C { A = 0; B = 1; } uint32 ID = 1; C c = 2; repeated string s = 3; }"""`
	b := formattest.Batch(t, formattest.Schema(t, "id int", "c string", "s array<string>"), `1|b|["x"]`, `-1|A|[]`, `1|C|[]`, `1|A|["x",null]`, `∅|1|∅`)
	messages, rejected := formattest.Encode(t, Messages{}, options, b)
	for row, want := range map[int]string{1: "-1 is not a value of uint32", 2: `"C" is not a value of X.C: A, B`, 3: "an element is null"} {
		if err := rejected[row]; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("row %d: %v, want %s", row, err, want)
		}
	}
	got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, options, nil), messages[0], messages[4])
	if want := []string{`{"ID":1,"c":"B","s":["x"]}`, `{"ID":0,"c":"B","s":[]}`}; strings.Join(got, "") != strings.Join(want, "\n")+"\n" || len(rejected) != 3 {
		t.Errorf("%s, rejected %v", got, rejected)
	}
}

// FuzzMessages checks that no message breaks the decoder or changes what others give.
func FuzzMessages(f *testing.F) {
	options, messages, _ := foreign(f)
	for _, m := range messages {
		f.Add([]byte(m))
	}
	r := formattest.MessageReading(f, Messages{}, options, nil)
	f.Fuzz(func(t *testing.T, message []byte) {
		formattest.Together(t, r, messages[0], string(message), messages[1])
	})
}
