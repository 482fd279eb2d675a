package changelog

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Sinks write what sources with the same format read.
func TestWrittenChangesAreReadBack(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "nested {a = int, b = string}", "id bigint", "flag boolean", "small tinyint", "d double", "price decimal(20,4)", "raw bytes", "day date",
		"clock time", "at timestamp", "fine timestamp(9)", "zone timestamp_tz", "text string", "list array<timestamp>", "tags map<string,int>")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	values := [][]string{{`{"a":1,"b":"x"}`, `{"a":null,"b":"}"}`}, {"1", "2"}, {"true", "false"}, {"-128", "1"}, {"1.5", "-3.0E10"}, {"-1.5000", "1234"}, {"\x00\xff-_", ""},
		{"9999-12-31", "0001-01-01"}, {"00:00:00", "23:59:59.999999"}, {"9999-12-31 23:59:59", "1969-12-31 23:59:59.5"}, {"2024-01-01 10:00:00.123456789", "1970-01-01 00:00:00"},
		{"2024-01-01T10:00:00Z", "2024-01-01T10:00:00.5+02:00"}, {`"quoted" \ and {"scale":1}`, "1234"}, {`["2024-01-01T00:00:00",null]`, "[]"}, {`{"a":1}`, "{}"}}
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		pick := func(key string) string {
			row := make([]string, len(values))
			for i, v := range values {
				row[i] = v[r.IntN(2)]
				if r.IntN(4) == 0 {
					row[i] = "∅"
				}
			}
			row[1] = key
			return strings.Join(row, "|")
		}
		var rows []string
		var kinds []record.RowKind
		for i := range 20 {
			switch key := fmt.Sprint(i); r.IntN(3) {
			case 0:
				rows = append(rows, pick(key))
				kinds = append(kinds, record.Insert)
			case 1:
				rows = append(rows, pick(key))
				kinds = append(kinds, record.Delete)
			default:
				rows = append(rows, pick(key), pick(key))
				kinds = append(kinds, record.UpdateBefore, record.UpdateAfter)
			}
		}
		b := formattest.Batch(t, schema, rows...)
		b.Kinds = kinds
		for _, f := range []plugin.MessageFormat{Debezium{}, Canal{}, Maxwell{}, OGG{}} {
			for _, merge := range []bool{false, true} {
				got := decode(t, decoderOf(t, f, "", schema), schema, encode(t, f, fmt.Sprint("merge_update_event = ", merge), b)...)
				var want []string
				message := 0
				for i, kind := range kinds {
					if !merge && kind == record.UpdateBefore {
						kind = record.Delete
					} else if !merge && kind == record.UpdateAfter {
						kind = record.Insert
					}
					want = append(want, fmt.Sprintf("%d %s %s", message, kind.Short(), formattest.AppendRow(nil, b, i)))
					if kind != record.UpdateBefore {
						message++
					}
				}
				if strings.Join(got, "\n") != strings.Join(want, "\n") {
					t.Fatalf("seed %d, %s, merge_update_event = %v: got\n%s\nwant\n%s", seed, f.Name(), merge, strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
			}
		}
		b.Release()
	}
}

func TestAnUpdateWithoutItsOldRowStaysAnUpdate(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	b := formattest.Batch(t, schema, "1", "2", "2", "3")
	defer b.Release()
	b.Kinds = []record.RowKind{record.UpdateAfter, record.UpdateBefore, record.UpdateAfter, record.UpdateAfter}
	for _, f := range []plugin.MessageFormat{Debezium{}, Canal{}, Maxwell{}, OGG{}} {
		written := func(options string) []string {
			return decode(t, decoderOf(t, f, "", schema), schema, encode(t, f, options, b)...)
		}
		check(t, written("merge_update_event = true"), `0 +U {"id":1}`, `1 -U {"id":2}`, `1 +U {"id":2}`, `2 +U {"id":3}`)
		check(t, written(""), `0 +I {"id":1}`, `1 -D {"id":2}`, `2 +I {"id":2}`, `3 +I {"id":3}`)
	}
}

func TestAnEmbeddedSchemaKeepsTypesAndValues(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id bigint", "d double", "price decimal(30,4)", "raw bytes", "day date", "clock time(9)", "at timestamp",
		"fine timestamp(9)", "zone timestamp_tz", "list array<timestamp>")
	b := formattest.Batch(t, schema,
		"1|NaN|-12345678901234567890123456.7891|\x00\xff|0001-01-01|23:59:59.999999999|1969-12-31 23:59:59.5|"+
			`2024-01-01 10:00:00.123456789|2024-01-01T10:00:00.5Z|["2024-01-01T00:00:00",null]`,
		"2"+strings.Repeat("|∅", 9))
	defer b.Release()
	f := Debezium{}
	messages := encode(t, f, "debezium_embed_schema = true", b)
	inferred, err := f.Infer(t.Context(), plugin.Job{}, formattest.Options(t, f.ReadOptions(), ""), "topic", messages)
	if err != nil || !inferred.SameRow(schema) {
		t.Fatalf("inferred %v, error %v", inferred, err)
	}
	check(t, decode(t, decoderOf(t, f, "", inferred), inferred, messages...),
		fmt.Sprintf("0 +I %s", formattest.AppendRow(nil, b, 0)), fmt.Sprintf("1 +I %s", formattest.AppendRow(nil, b, 1)))
}
