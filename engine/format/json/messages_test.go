package json

import (
	stdjson "encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func TestMessages(t *testing.T) {
	t.Parallel()
	many := "[" + strings.Repeat(`{"a":1},`, 999) + `{"a":1}]`
	one := `{"a":1,"b":null,"c":null}` + "\n"
	r := formattest.MessageReading(t, Messages{}, "", abc)
	for _, c := range []struct{ in, want string }{
		{"{\n\"a\":\n1}", one}, {"", ""}, {" \n", ""}, {"[]", ""}, {`[1,"x"]`, `{"a":1,"b":"x","c":null}` + "\n"},
		{"[ {\"a\":1} , {\"a\":1} ]\n", one + one}, {many, strings.Repeat(one, 1000)}, {"\ufeff{\"a\":1}", one},
		{"\x00\x00\x00\x01\xff{\"a\":1}", one}, {"\x00\x00\x00\x01\xff", ""},
		{many[:len(many)-1], "error: the text ends inside"}, {`{"a":"x"}`, `error: column "a": "x" is not a valid INT`},
		{`[{"a":1},{"a":"x"}]`, `error: row 2: column "a": "x" is not a valid INT`}, {`{} {}`, "error: JSON has \"{}\" after its end"},
		{`[{}] x`, "error: JSON has \"x\" after its end"}, {`[{},]`, "error: JSON has ']'; expected another object after the comma"},
		{`null`, "error: \"null\" is not a row: expected a JSON object"}, {"{\"b\":\"\xff\"}", `error: column "b": byte 1`}, {many, strings.Repeat(one, 1000)},
	} {
		got := formattest.Decode(t, r, c.in)[0]
		if got != c.want && (!strings.HasPrefix(c.want, "error: ") || !strings.HasPrefix(got, c.want)) {
			t.Errorf("%.40q: got %.200q, want %.200q", c.in, got, c.want)
		}
		if len(c.in) < 100 {
			formattest.Together(t, r, c.in, `{"a":1}`, many[:100])
		}
	}
}

func TestMessagesWithoutASchemaAreOneText(t *testing.T) {
	t.Parallel()
	in := []string{" {\"a\":\n1}\n", "", " ", "no JSON"}
	got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, "", nil), in...)
	for i, text := range in {
		want := ""
		if text != "" {
			quoted, _ := stdjson.Marshal(text)
			want = fmt.Sprintf("{\"content\":%s}\n", quoted)
		}
		if got[i] != want {
			t.Errorf("%q: got %q, want %q", text, got[i], want)
		}
	}
}

// The messages of a topic may come from several programs.
func TestNamesInAnotherCase(t *testing.T) {
	t.Parallel()
	in := []string{`{"a":1}`, `{"A":1}`, `{"a":1,"A":2}`, `{"A":2,"a":1}`}
	for i, got := range formattest.Decode(t, formattest.MessageReading(t, Messages{}, "", abc), in...) {
		if want := `{"a":1,"b":null,"c":null}` + "\n"; got != want {
			t.Errorf("%s: got %s", in[i], got)
		}
	}
}

func TestMessagesInOtherCharacterSets(t *testing.T) {
	t.Parallel()
	const encoding = "encoding = GBK"
	b := formattest.Batch(t, abc, "1|中文|∅", "2|é|∅", "3|ü|1")
	values, rejected := formattest.Encode(t, Messages{}, encoding, b)
	if want := "{\"a\":1,\"b\":\"\xd6\xd0\xce\xc4\",\"c\":null}"; values[0] != want || len(rejected) != 0 {
		t.Errorf("got %q, %v, want %q", values, rejected, want)
	}
	got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, encoding, abc), append(values, "{\"b\":\"\xff\"}")...)
	if want := `{"a":1,"b":"中文","c":null}` + "\n"; got[0] != want || !strings.Contains(got[3], "GBK") {
		t.Errorf("got %q", got)
	}
	if _, rejected = formattest.Encode(t, Messages{}, encoding, formattest.Batch(t, abc, "1|a|1", "2|😀|1")); rejected[1] == nil && len(rejected) != 1 {
		t.Errorf("got %v", rejected)
	}
}

func TestMessagesAreReadBack(t *testing.T) {
	t.Parallel()
	s := schema(col("a", num), col("b", str), col("at", record.Of(record.Timestamp)), col("l", record.ArrayOf(str)))
	b := formattest.Batch(t, s, `1|"|2024-03-31T02:30:00.123456|["x",null]`, "∅|∅|∅|∅", "3||0001-01-01T00:00:00|[]")
	values, _ := formattest.Encode(t, Messages{}, "", b)
	got := formattest.Decode(t, formattest.MessageReading(t, Messages{}, "", s), values...)
	var want []string
	for i := range values {
		want = append(want, string(formattest.AppendRow(nil, b, i))+"\n")
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzMessages checks that reading never panics, and that messages give the same alone and in any batch.
func FuzzMessages(f *testing.F) {
	for _, s := range []string{`{"a":1,"b":"x","c":1.5}`, "[1,\"x\"]", `[{},{"a":2}]`, "[{", `{"b":"` + "\xd6", "\x00\x00\x00\x01\xff{}", `[{"a":"x"},{}]`, "\ufeff"} {
		f.Add(s, `{"a":1}`)
	}
	f.Fuzz(func(t *testing.T, one, two string) {
		formattest.Together(t, formattest.MessageReading(t, Messages{}, "", abc), one, two)
		formattest.Together(t, formattest.MessageReading(t, Messages{}, "", nil), one, two)
	})
}

func TestMessagesWithNoneOfTheColumnsAreRejected(t *testing.T) {
	t.Parallel()
	r := formattest.MessageReading(t, Messages{}, "", abc)
	for message, advice := range map[string]string{
		`{"schema":{},"payload":{"a":1}}`: "compatible_kafka_connect_json",
		`{"op":"c","after":{"a":1}}`:      "debezium_json",
		`[{"a":1},{"x":1}]`:               `only ["x"]`,
	} {
		if got := formattest.Decode(t, r, message)[0]; !strings.HasPrefix(got, "error: the message has none") || !strings.Contains(got, advice) {
			t.Errorf("%s: got %q, want %q", message, got, advice)
		}
	}
	sparse := formattest.MessageReading(t, Messages{Sparse: true}, "", abc)
	for _, got := range append(formattest.Decode(t, r, `{}`, `{"a":null,"x":1}`), formattest.Decode(t, sparse, `{"x":1}`)...) {
		if got != `{"a":null,"b":null,"c":null}`+"\n" {
			t.Errorf("got %q", got)
		}
	}
}

// The fast path reads past a message, where the buffer still has an earlier one.
func TestACutMessageIsNotCompletedByAnEarlierOne(t *testing.T) {
	t.Parallel()
	const whole = `{"a":123,"b":"some long text","c":1.5  }`
	d, err := NewTexts(abc, textvalue.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for n := 1; n < len(whole); n++ {
		for rejected, text := range []string{whole, whole[:n]} {
			if got, err := d.DecodeTexts(t.Context(), [][]byte{[]byte(text)}); err != nil || len(got.Rejected) != rejected {
				t.Errorf("%s: rejected %v, error %v", text, got.Rejected, err)
			}
		}
	}
}
