//go:build connectors

package streamload_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

var simple = schemaOf("fields { id = bigint, name = string }")

// load writes rows, and returns the differences that this finds.
func (c cluster) load(t *testing.T, b *record.Batch, options string) []report.Difference {
	task := plugintest.Task(t, 1)
	task.Differences = new(report.Set)
	w := c.writerOf(t, task, b.Schema, options)
	c.Must(w.Write(t.Context(), 0, b))
	must(w.Prepare(t.Context(), record.Barrier{}))
	return task.Differences.List()
}

func (c cluster) sink(t *testing.T, options string) *warehouse.Sink {
	factory, _ := plugin.FindSink(c.product)
	opts, problems := factory.Spec.Parse(parse(c.block(options)).Fields[0].Value)
	return must(factory.New(t.Context(), plugin.Job{ID: "1"}, simple, must(opts, problems.Err()))).(*warehouse.Sink)
}

// changes returns a batch of rows such as "-D 1 null", with a kind, an ID and a name.
func changes(rows ...string) *record.Batch {
	kinds := map[string]record.RowKind{"+I": record.Insert, "-U": record.UpdateBefore, "+U": record.UpdateAfter, "-D": record.Delete}
	var text string
	var all []record.RowKind
	for _, row := range rows {
		fields := strings.Fields(row)
		all = append(all, kinds[fields[0]])
		text += strings.Replace(fmt.Sprintf(`{"id":%s,"name":%q}`, fields[1], fields[2]), `"null"`, "null", 1)
	}
	b := batchOf(simple, text)
	b.Kinds = all
	return b
}

func wantNone(t *testing.T, found []report.Difference) {
	t.Helper()
	if len(found) > 0 {
		t.Errorf("unexpected differences: %+v", found)
	}
}

func TestTypesThatSayLessAreReported(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		column := func(table, kind, value, options string) []report.Difference {
			schema := schemaOf("fields { id = int, v = " + kind + " }")
			return c.load(t, batchOf(schema, `{"id":1,"v":`+value+"}"), "table = "+table+options)
		}
		const instant = `"2024-01-01T20:00:00Z"`
		asText := func(report.Difference) []report.Difference { return column("text", "string", `"ff"`, "") }
		inUTC := func(report.Difference) []report.Difference {
			return column("utc", "timestamp_tz", instant, ", sink.datetime-timezone = UTC")
		}
		reporttest.Remedy(t, report.ValuesChanged, column("raw", "bytes", `"/w=="`, ""), asText)
		c.Must(c.create("spelled", "v VARCHAR(9)", ""))
		reporttest.Remedy(t, report.TypePoorer, column("spelled", "int", "10", ""), asText)
		reporttest.Remedy(t, report.TypePoorer, column("nested", "{ a = int }", `{"a":1}`, ""), asText)
		reporttest.Remedy(t, report.TypePoorer, column("instant", "timestamp_tz", instant, ""), inUTC)
		inBerlin := column("berlin", "timestamp_tz", instant, `, sink.datetime-timezone = "Europe/Berlin"`)
		reporttest.Remedy(t, report.TimesShifted, inBerlin, inUTC)
		found := append(column("list", `"array<int>"`, "[1]", ""), column("clock", "time", `"10:00:00"`, "")...)
		if len(found) > 0 {
			t.Errorf("a faithful copy has the differences %+v", found)
		}
	})
}

func TestDeletesThatAreTurnedOffAreReported(t *testing.T) {
	c := standIn(t, "Doris")
	c.load(t, batchOf(simple, contract.Numbered(1, 2)), "table = t, primary_keys = [id]")
	dropped := c.load(t, changes("-D 2 2"), "table = t, sink.enable-delete = false")
	reporttest.Remedy(t, report.ChangesMissed, dropped, func(report.Difference) []report.Difference {
		c.has("t", contract.Numbered(1, 2))
		return c.load(t, changes("-D 2 2"), "table = t")
	})
	c.has("t", contract.Numbered(1, 1))
}

func TestEscapesInNestedValuesAreReported(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		schema := schemaOf(`fields { id = bigint, a = "array<string>", m = "map<string,string>" }`)
		const plain = `{"id":1,"a":["x"],"m":[{"key":"k","value":"v"}]}`
		const odd = `{"id":2,"a":["x\ny"],"m":[{"key":"k","value":"\"a:b\""}]}`
		const exact = `{"id":1,"a":["x"],"m":{"k":"v"}} {"id":2,"a":["x\ny"],"m":{"k":"\"a:b\""}}`
		changed := func(table string) []report.Difference {
			found := c.load(t, batchOf(schema, plain+odd), "table = "+table)
			return slices.DeleteFunc(found, func(d report.Difference) bool { return d.Code != report.ValuesChanged })
		}
		found := changed("t")
		if c.product == "StarRocks" {
			c.has("t", exact)
			wantNone(t, found)
			return
		}
		c.has("t", `{"id":1,"a":["x"],"m":{"k":"v"}} {"id":2,"a":["xny"]}`)
		if len(found) != 2 || found[0].Count != 1 || found[1].Count != 1 {
			t.Errorf("want one value in each column, got %+v", found)
		}
		c.Must(c.create("documents", "a JSON, m JSON", ""))
		wantNone(t, changed("documents"))
		c.has("documents", exact)
	})
}

func TestCountAndRepair(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		job := c.Job("", c.Input(contract.SimpleSchema, contract.Numbered(1, 3)), c.block("table = t, primary_keys = [id]"))
		c.Must(cmp.Or(c.Run("run", job), c.exec("INSERT INTO db.t VALUES (2, 'tampered'), (8, 'extra'), (9, 'extra')")))
		task := plugintest.Task(t, 1)
		for limit, want := range map[int64]int64{0: 5, 2: 2} {
			if got := must(c.sink(t, "table = t").CountTarget(t.Context(), task, limit)); got != want {
				t.Errorf("up to %d, the count is %d", limit, got)
			}
		}
		filtered := c.sink(t, "table = t, "+c.either("doris", "starrocks")+`.config { where = "id > 1" }`)
		if _, err := filtered.CountTarget(t.Context(), task, 0); !plugin.IsUncountable(err) {
			t.Errorf("the count of filtered loads has the error %v", err)
		}
		c.Must(c.Run("verify", job, "--repair", "--yes"))
		c.has("t", contract.Numbered(1, 3))

		c.Must(c.refusing("parts"))
		job = c.Job("dirty.max-count = 1", c.Input(contract.SimpleSchema, contract.Numbered(1, 2)),
			c.block("table = parts"+twoPhase))
		c.Must(cmp.Or(c.Run("run", job), c.exec("DROP TABLE db.parts"), c.create("parts", "name STRING", "DUPLICATE KEY (id)")))
		c.Must(c.Run("job", "rejected", "-m", "local", "test", "--retry", "--file", job))
		c.has("parts", contract.Numbered(2, 2))
	})
}

func TestEscapesThatAnInsertSendsToNestedColumnsAreReported(t *testing.T) {
	c := standIn(t, "Doris")
	c.Must(c.create("t", "a ARRAY<STRING>, b STRING", ""))
	rows := c.Input(`schema { fields { id = bigint, a = "array<string>", b = "array<string>" } }`,
		`{"id":1,"a":["x"],"b":["x\ny"]}`+"\n"+`{"id":2,"a":["x\ny"],"b":["x\ny"]}`)
	c.Must(c.Run("run", c.Job("", rows, c.jdbc("database = db, table = t, generate_sink_sql = true")), "-o", "json"))
	c.Says(`"code": *"values_changed"[^}]*"column": *"a"[^}]*"count": *1\b`)
}
