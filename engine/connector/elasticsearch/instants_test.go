package elasticsearch

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/transformtest"
)

func TestAnIndexKeepsInstantsOrLocalTimes(t *testing.T) {
	zone := time.FixedZone("+09:00", 9*3600)
	local := record.Column{Name: "at", Type: record.Of(record.Timestamp), Meaning: record.Meaning{Zone: zone}}
	exact := record.Column{Name: "at", Type: record.Of(record.TimestampTZ), Meaning: record.Meaning{LocalZone: zone}}
	rows := map[string]record.Column{`[{"at": "2024-03-01T09:00:00"}]`: local, `[{"at": "2024-03-01T00:00:00Z"}]`: exact}
	for name, c := range map[string]struct {
		meta meta
		want string
	}{
		"native":     {meta{Types: nativeTypes, Columns: [][2]string{{"at", exact.Type.Text()}}}, `"2024-03-01T00:00`},
		"compatible": {meta{Columns: [][2]string{{"at", local.Type.Text()}}}, `"2024-03-01T09:00`},
		"template":   {meta{}, `"2024-03-01T09:00`},
	} {
		texts := map[string]bool{}
		for row, column := range rows {
			table := (&record.Schema{}).WithColumns([]record.Column{column})
			l := (&target{table: table, idColumns: []string{"at"}}).newLayout(table, mapping{Meta: c.meta})
			b := l.converted(transformtest.Batch(t, table, row))
			text := string(textvalue.AppendJSON(nil, b.Schema.Columns[0].Type, b.Data.Column(0), 0))
			texts[text] = true
			if !strings.HasPrefix(text, c.want) || len(texts) > 1 {
				t.Errorf("%s: %s is written as %v", name, row, texts)
			}
		}
	}
}

func TestIndexesWithDifferentFormsOfAnIDAreRecognized(t *testing.T) {
	at := record.Column{Name: "at", Type: record.Of(record.TimestampTZ), Meaning: record.Meaning{LocalZone: time.UTC}}
	native := definition{Mappings: json.RawMessage(`{"_meta":{"seikan_types":"native","seikan_columns":[["at","timestamp_tz"]]}}`)}
	fromTemplate := definition{Mappings: json.RawMessage(`{}`)}
	if !hasSeveralForms(at, []definition{native, fromTemplate}) {
		t.Error("an index from a template has local times in its IDs, and a native one has instants")
	}
	if hasSeveralForms(at, []definition{native, native}) || hasSeveralForms(at, []definition{fromTemplate, fromTemplate}) {
		t.Error("equal indexes have the same IDs")
	}
}

func TestDatesAreInstantsUnlessTheSinkWroteLocalTimes(t *testing.T) {
	const dates, local = `"properties":{"at":{"type":"date"}}`, `,"_meta":{"seikan_columns":[["at","timestamp"]]`
	for text, want := range map[string]bool{
		dates:                                    true,
		`"properties":{"at":{"type":"keyword"}}`: false,
		dates + local + `}`:                      false,
		dates + local + `,"seikan_instants":["at"]}`:                true,
		dates + local + `,"seikan_copy":true}`:                      true, // as release 0.3.0 has stored it
		dates + local + `,"seikan_copy":true,"seikan_instants":[]}`: false,
	} {
		var m mapping
		if err := json.Unmarshal([]byte("{"+text+"}"), &m); err != nil {
			t.Fatal(err)
		}
		indexes := table{indexes: map[string]mapping{"a": m, "empty": {}}}
		if got := indexes.showsInstants(record.Field{Name: "at", Type: record.ArrayOf(record.Of(record.Timestamp))}); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}

func TestIDsInPlainUTCKeepTheirText(t *testing.T) {
	c := record.Column{Name: "at", Type: record.Of(record.Timestamp), Meaning: record.Meaning{Zone: record.PlainUTC}}
	m := mapping{Meta: meta{Types: nativeTypes, Columns: [][2]string{{"at", "timestamp_tz"}}}}
	if got := m.keptForm(c, true).Type; got.Kind != record.Timestamp {
		t.Errorf("got %s", got)
	}
}
