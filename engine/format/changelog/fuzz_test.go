package changelog

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// fuzz checks that no message makes a decoder panic, and that a message gives the same alone as with others.
func fuzz(f *testing.F, format plugin.MessageFormat, folder string) {
	names, err := filepath.Glob(filepath.Join("testdata", folder, "*.json"))
	if err != nil || len(names) == 0 {
		f.Fatal(err, "no samples")
	}
	var samples []string
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(text))
		samples = append(samples, string(text))
	}
	schema := formattest.Schema(f, "id int", "name string", "price decimal(10,2)", "amount decimal(38,18)", "made date", "opens time", "sold timestamp", "at timestamp_tz",
		"active boolean", "data bytes", "flags bigint", "days array<date>", "weight float", "_id string")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	f.Fuzz(func(t *testing.T, text string) {
		alone := decode(t, decoderOf(t, format, "", schema), schema, value(text))
		together := decode(t, decoderOf(t, format, "", schema), schema, value(text), value(samples[0]), value(text), value(samples[len(samples)-1]))
		for _, i := range []string{"0 ", "2 "} {
			var got []string
			for _, line := range together {
				if rest, ok := strings.CutPrefix(line, i); ok {
					got = append(got, "0 "+rest)
				}
			}
			if !slices.EqualFunc(got, alone, alike) {
				t.Fatalf("%q: got %q, alone %q", text, got, alone)
			}
		}
	})
}

// alike compares two results. Errors may have other words: a schema that is known from the message before is not parsed again.
func alike(a, b string) bool {
	return a == b || (strings.HasPrefix(a, "0 error: ") && strings.HasPrefix(b, "0 error: "))
}

func FuzzDebezium(f *testing.F) { fuzz(f, Debezium{}, "debezium") }

func FuzzCanal(f *testing.F) { fuzz(f, Canal{}, "canal") }

func FuzzMaxwell(f *testing.F) { fuzz(f, Maxwell{}, "maxwell") }

func FuzzGoldenGate(f *testing.F) { fuzz(f, OGG{}, "ogg") }

func FuzzKafkaConnect(f *testing.F) { fuzz(f, Connect{}, "connect") }
