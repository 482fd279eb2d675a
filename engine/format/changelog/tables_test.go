package changelog

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"seikan/appliance/testbed/testlog"
	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// loggedReading returns the reading of a source that has on_tombstone, and its log.
func loggedReading(t *testing.T, f plugin.MessageFormat, options string, schema *record.Schema) (plugin.MessageReading, *testlog.Log, error) {
	t.Helper()
	log := testlog.New()
	job := plugin.Job{Log: slog.New(slog.NewTextHandler(log, nil))}
	opts := formattest.Options(t, append(f.ReadOptions(), OnTombstone), options)
	r, err := f.Reading(t.Context(), job, opts, schema, "topic")
	if err == nil {
		r, err = WithTombstones(opts, f, r)
	}
	return reporting{r, plugin.Task{Log: job.Log, Differences: new(report.Set)}}, log, err
}

// reporting is a reading whose decoders report their differences, as a connector does.
type reporting struct {
	plugin.MessageReading
	task plugin.Task
}

func (r reporting) Decoder() (plugin.MessageDecoder, error) {
	d, err := r.MessageReading.Decoder()
	return reportingDecoder{d, r.task}, err
}

type reportingDecoder struct {
	plugin.MessageDecoder
	task plugin.Task
}

func (d reportingDecoder) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	out, err := d.MessageDecoder.Decode(ctx, messages)
	d.task.ReportFor("", out.Differences...)
	return out, err
}

func TestRemediesOfChangeLogs(t *testing.T) {
	t.Parallel()
	schema := keyedSchema(t)
	change := func(table, after string) plugin.Message {
		return value(`{"source":{"table":"` + table + `"},"op":"c","after":` + after + `}`)
	}
	ann := change("a", `{"id":1,"name":"ann"}`)
	type job struct {
		options  string
		messages []plugin.Message
	}
	const annRow = `0 +I {"id":1,"name":"ann"}`
	shards := []plugin.Message{ann, change("b", `{"id":1,"name":"bo"}`)}
	deleted := []plugin.Message{ann, tombstone(`{"id":1}`)}
	altered := []plugin.Message{value(`{"source":{"table":"a"},"databaseName":"d","ddl":"ALTER TABLE a ADD name text"}`), ann}
	for code, c := range map[report.Code]struct {
		before, after job
		rows          []string
	}{
		report.KeysMayMerge:  {job{"", shards}, job{"table_filter { table_name = a }", shards}, []string{annRow}},
		report.ChangesMissed: {job{"", deleted}, job{"on_tombstone = delete", deleted}, []string{annRow, `1 -D {"id":1,"name":null}`}},
		report.SchemaDiffers: {job{"", altered}, job{"", altered[1:]}, []string{annRow}},
		report.ValuesNulled:  {job{"", []plugin.Message{change("a", `{"id":1}`)}}, job{"", []plugin.Message{ann}}, []string{annRow}},
	} {
		run := func(j job) ([]string, []report.Difference) {
			d, _ := loggedDecoder(t, Debezium{}, j.options, schema)
			rows := decode(t, d, schema, j.messages...)
			return rows, d.(reportingDecoder).task.Differences.List()
		}
		_, before := run(c.before)
		reporttest.Remedy(t, code, before, func(report.Difference) []report.Difference {
			rows, after := run(c.after)
			check(t, rows, c.rows...)
			return after
		})
	}
}

func loggedDecoder(t *testing.T, f plugin.MessageFormat, options string, schema *record.Schema) (plugin.MessageDecoder, *testlog.Log) {
	t.Helper()
	r, log, err := loggedReading(t, f, options, schema)
	if err != nil {
		t.Fatal(err)
	}
	d, err := r.Decoder()
	if err != nil {
		t.Fatal(err)
	}
	return d, log
}

func TestSeveralTablesInOneTopic(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	for f, insert := range map[plugin.MessageFormat]string{
		Canal{}:    `{"database":"shop","table":"%s","type":"INSERT","data":[{"id":"1"}]}`,
		Maxwell{}:  `{"database":"shop","table":"%s","type":"insert","data":{"id":1}}`,
		OGG{}:      `{"table":"shop.%s","op_type":"I","after":{"id":1}}`,
		Debezium{}: `{"source":{"db":"shop","table":"%s"},"op":"r","after":{"id":1}}`,
	} {
		for options, want := range map[string][]int{
			``:                                       {0, 1, 2},
			`table_filter { table_name = orders_2 }`: {1},
			`table_filter { table_name = "客户" }`:     {2},
			`table_filter { pattern = "shop.orders_[0-9]+" }`: {0, 1},
			`table_filter { pattern = "shop.orders" }`:        {},
		} {
			r, log, err := loggedReading(t, f, options, schema)
			if err != nil {
				t.Fatal(err)
			}
			var got []int
			for i, table := range []string{"orders_1", "orders_2", `\u5ba2\u6237`} { // each with its own decoder, as in different partitions
				if row := formattest.Decode(t, r, fmt.Sprintf(insert, table))[0]; row != "" {
					check(t, []string{row}, "{\"id\":1}\n")
					got = append(got, i)
				}
			}
			if !slices.Equal(got, want) || log.Has("WARN", "table_filter", "shop.orders_1", "shop.orders_2") != (options == "") {
				t.Errorf("%s with %q: messages %v, want %v; the log is %q", f.Name(), options, got, want, log)
			}
		}
	}
}

func TestAFilterAppliesBeforeAMessageIsChecked(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	check(t, decode(t, decoderOf(t, OGG{}, "table_filter { database_name = PDB, schema_name = S, table_name = T }", schema), schema,
		value(`{"table":"PDB.S.OTHER","op_type":"T"}`), value(`{"table":"PDB.OTHER.T","op_type":"U","after":{"x":1}}`),
		value(`{"table":"PDB.S.T","op_type":"T"}`), value(`{"op_type":"I","after":{"id":1}}`), value(`{"table":"PDB.S.T","op_type":"I","after":{"x":1}}`)),
		"2 error: the table was truncated…", "3 error: the message does not name its database…", "4 error: the message has none of the schema's columns…")
}

func TestSchemaChangesOfTheTableWarn(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	for message, f := range map[string]plugin.MessageFormat{
		`{"database":"shop","table":"t","type":"ALTER","isDdl":true,"data":null}`:         Canal{},
		`{"database":"shop","table":"t","type":"DDL","isDdl":true}`:                       Canal{},
		`{"database":"shop","table":"t","type":"table-drop"}`:                             Maxwell{},
		`{"source":{"db":"shop","table":"t"},"ddl":null,"tableChanges":[]}`:               Debezium{},
		`{"source":{"db":"shop","table":"t"},"databaseName":"shop","ddl":"DROP TABLE t"}`: Debezium{},
	} {
		for options, warns := range map[string]bool{"": true, "table_filter { table_name = t }": true, "table_filter { table_name = other }": false} {
			d, log := loggedDecoder(t, f, options, schema)
			check(t, decode(t, d, schema, value(message)))
			if log.Has("WARN", "schema change", "shop.t") != warns {
				t.Errorf("%s with %q: the log is %q", message, options, log)
			}
		}
	}
}

func TestCanalSnapshots(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	check(t, decode(t, decoderOf(t, Canal{}, "", schema), schema, value(`{"type":"INIT_DDL"}`), value(`{"type":"INIT","data":[{"id":"1"}]}`), value(`{"type":"MHEARTBEAT"}`)),
		`1 +I {"id":1}`)
}

func TestCanalWritesListsOnlyWithMergedUpdates(t *testing.T) {
	t.Parallel()
	b := formattest.Batch(t, formattest.Schema(t, "n int"), "1", "1", "2", "2")
	defer b.Release()
	b.Kinds = []record.RowKind{record.Insert, record.UpdateBefore, record.UpdateAfter, record.Delete}
	written := func(f plugin.MessageFormat, options string) (out []string) {
		for _, m := range encode(t, f, options, b) {
			var change struct{ Data, Old json.RawMessage }
			if err := json.Unmarshal(m.Value, &change); err != nil {
				t.Fatal(err)
			}
			out = append(out, string(change.Data)+string(change.Old))
		}
		return out
	}
	check(t, written(Canal{}, "merge_update_event = true"), `[{"n":1}]`, `[{"n":2}][{"n":1}]`, `[{"n":2}]`)
	check(t, written(Canal{}, ""), `{"n":1}`, `{"n":1}`, `{"n":2}`, `{"n":2}`)
	check(t, written(Maxwell{}, "merge_update_event = true"), `{"n":1}`, `{"n":2}{"n":1}`, `{"n":2}`)
}

func TestAFilterWithoutAMatchWarns(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	for name, warns := range map[string]bool{"b": false, "B": true} {
		d, log := loggedDecoder(t, Maxwell{}, "table_filter { table_name = "+name+" }", schema)
		decode(t, d, schema, value(`{"table":"a","type":"insert","data":{"id":1}}`), value(`{"table":"b","type":"insert","data":{"id":1}}`))
		if log.Has("WARN") != warns || log.Has("matched no message", "a, b") != warns {
			t.Errorf("%s: the log is %q", name, log)
		}
	}
}
