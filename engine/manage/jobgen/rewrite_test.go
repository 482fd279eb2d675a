package jobgen_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	_ "seikan/engine/connector/clickhouse"
	_ "seikan/engine/connector/kafka"
	_ "seikan/engine/connector/mongodbcdc"
	_ "seikan/engine/connector/mysqlcdc"
	_ "seikan/engine/connector/postgrescdc"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
)

type choices = map[string]jobgen.TableChoice

// places has a connection of each kind. No test connects to them.
func places(name string) (jobgen.Endpoint, error) {
	if place, is := jobgen.Uploaded(name, plugin.Job{Services: plugin.Services{ReadUpload: noUpload}}); is {
		return place, nil
	}
	known := map[string][]any{
		"crm":       {"Jdbc", "url", "jdbc:postgresql://localhost/crm", "user", "reader", "password", "private"},
		"warehouse": {"Jdbc", "url", "jdbc:postgresql://localhost/warehouse", "user", "writer"},
		"shop":      {"Jdbc", "url", "jdbc:mysql://localhost/shop", "user", "reader"},
		"lite":      {"Jdbc", "url", "jdbc:sqlite:lite.db"},
		"lake":      {"S3File", "bucket", "s3a://lake"},
		"click":     {"Clickhouse", "host", "localhost:8123", "database", "d"},
		"mongo":     {"MongoDB", "uri", "mongodb://localhost/app"},
		"search":    {"Elasticsearch", "hosts", []string{"localhost:9200"}},
		"cache":     {"Redis", "host", "localhost"},
		"events":    {"Kafka", "bootstrap.servers", "localhost:9092"},
	}[name]
	if known == nil {
		return jobgen.Endpoint{}, errors.New("no such connection")
	}
	return jobgen.NamedEndpoint(name, plugin.FindSpec("source", known[0].(string)), conf.ObjectOf(known[1:]...), "")
}

func reopen(t testing.TB, text string) jobgen.Reopened {
	t.Helper()
	reopened, err := jobgen.Reopen(text, places)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return reopened
}

const handWritten = `# The sales team's copy.
env {
  job.mode = STREAMING   // never ends
  dirty { max-count = 5 }
}
source {
  Postgres-CDC {
    connection = crm, plugin_output = all
    table-names = [
      "crm.public.contacts", # people
      "crm.public.leads",
      "crm.sales.deals",
    ]
  }
}
transform {
  # Scores use the sales team's formula.
  Sql {
    plugin_input = all, plugin_output = scored
    table_match_regex = "crm.public.leads"
    query = "select id, visits * ${factor} as score from leads"
  }
}
sink {
  Jdbc {
    plugin_input = scored
    connection = warehouse
    generate_sink_sql = true
    table = "crm.${table_name}"
    batch_size = 5000
  }
  Kafka { plugin_input = scored, bootstrap.servers = "localhost:9092", topic = crm, kafka.config { sasl.jaas.config = "******" } }
}
`

func TestReopenAHandWrittenFile(t *testing.T) {
	t.Parallel()
	got := reopen(t, handWritten)
	want := jobgen.Guided{Source: "crm", Tables: []string{"contacts", "leads", "sales.deals"}, Target: "warehouse", Within: "crm",
		Existing: "keep", Follow: true, MaxRejected: 5, Columns: choices{}}
	if !reflect.DeepEqual(*got.Job, want) {
		t.Errorf("got %+v", *got.Job)
	}
	var parts []string
	for _, part := range got.Custom {
		parts = append(parts, fmt.Sprint(part.Section, " ", part.Plugin, part.Options, part.Lines, part.Tables, len(part.Locks)))
	}
	wantParts := []string{"transform Sql[] [{17 22}] [leads] 6", "sink Jdbc[batch_size] [{30 30}] [] 0", "sink Kafka[] [{32 32}] [] 0"}
	if !slices.Equal(parts, wantParts) {
		t.Errorf("got %q", parts)
	}
}

func TestRewriteKeepsOtherBytes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change       func(*jobgen.Guided)
		replacements []string
	}{
		"nothing": {func(g *jobgen.Guided) { slices.Reverse(g.Tables) }, nil},
		"limit":   {func(g *jobgen.Guided) { g.MaxRejected = 7 }, []string{"= 5 ", "= 7 "}},
		"policy":  {func(g *jobgen.Guided) { g.SchemaChanges = "ask" }, []string{"= 5 }\n", "= 5 }\n  schema-changes = \"ask\"\n"}},
		"pattern": {func(g *jobgen.Guided) { g.TableNames = "x_${table_name}" }, []string{`"crm.${`, `"crm.x_${`}},
		"tables": {
			func(g *jobgen.Guided) { g.Tables = []string{"notes", "contacts", "leads"} },
			[]string{"crm.sales.deals", "crm.public.notes"},
		},
		"own name": {
			func(g *jobgen.Guided) { g.Columns = choices{"leads": {Target: "scores"}} },
			[]string{"5000\n", "5000\n    table_targets {\n      crm.public.leads = \"crm.scores\"\n    }\n"},
		},
		"mask": {
			func(g *jobgen.Guided) { g.Columns = choices{"contacts": {Masks: map[string]string{"email": "hash"}}} },
			[]string{"plugin_input = all", "plugin_input = all_1", "transform {\n", `transform {
  Mask {
    table_transform = [
      {
        table_path = "crm.public.contacts"
        columns {
          email = "hash"
        }
      }
    ]
    plugin_input = "all"
    plugin_output = "all_1"
  }
`},
		},
	} {
		for _, newline := range []string{"\n", "\r\n"} {
			text := strings.ReplaceAll(handWritten, "\n", newline)
			want := strings.ReplaceAll(strings.NewReplacer(c.replacements...).Replace(handWritten), "\n", newline)
			g := reopen(t, text).Job
			c.change(g)
			if got, err := g.Rewrite(text, places); got != want {
				t.Errorf("%s, %q: %v\n%s", name, newline, err, got)
			}
		}
	}
}

func TestRewriteRefuses(t *testing.T) {
	t.Parallel()
	choose := func(table string, choice jobgen.TableChoice) func(*jobgen.Guided) {
		return func(g *jobgen.Guided) { g.Columns = choices{table: choice} }
	}
	for want, change := range map[string]func(*jobgen.Guided){
		"editor can change whether the job runs":   func(g *jobgen.Guided) { g.Follow = false },
		"editor can change the source":             func(g *jobgen.Guided) { g.Source = "shop" },
		"editor can change the target to another":  func(g *jobgen.Guided) { g.Target = "click" },
		"leads, only the editor can change the ro": choose("leads", jobgen.TableChoice{Where: "id > 1"}),
		"table contacts: row filter":               choose("contacts", jobgen.TableChoice{Where: "id >"}),
		"table contacts: mask of column a":         choose("contacts", jobgen.TableChoice{Masks: map[string]string{"a": "x"}}),
		"both be written to crm.leads":             choose("contacts", jobgen.TableChoice{Target: "leads"}),
		"cannot contain a schema":                  choose("contacts", jobgen.TableChoice{Target: "other.leads"}),
		"table none is not among":                  choose("none", jobgen.TableChoice{Target: "a"}),
		"must contain ${table_name}":               func(g *jobgen.Guided) { g.TableNames = "one" },
		"at least one table":                       func(g *jobgen.Guided) { g.Tables = nil },
	} {
		g := reopen(t, handWritten).Job
		change(g)
		_, err := g.Rewrite(handWritten, places)
		_, isEditorOnly := errors.AsType[jobgen.EditorOnly](err)
		if err == nil || !strings.Contains(err.Error(), want) || isEditorOnly != strings.Contains(want, "editor") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestANewTableCannotEscapeACustomMask(t *testing.T) {
	t.Parallel()
	text := jobText(followed, toWarehouse) + `transform { Mask { table_match_regex = ".*", columns { "*mail" = hash } } }`
	g := reopen(t, text).Job
	g.Tables = append(g.Tables, "b")
	if _, err := g.Rewrite(text, places); err != nil {
		t.Fatal(err)
	}
	g.Columns["b"] = jobgen.TableChoice{Rename: map[string]string{"email": "address"}}
	if _, err := g.Rewrite(text, places); err == nil || !strings.Contains(err.Error(), "can change the column names") {
		t.Errorf("got %v", err)
	}
}

func TestReopenRefuses(t *testing.T) {
	t.Parallel()
	for want, replacement := range map[string][2]string{
		"with a pattern":         {"table-names =", "table-pattern = a, other ="},
		"each name a connection": {"connection = crm", `connection = "${source}"`},
		"several sources":        {"source {", "source { Fake {}\n"},
		"exactly one input":      {"plugin_input = scored\n", "plugin_input = [all, scored]\n"},
		"line 31 repeats a key":  {"5000\n", "5000\nbatch_size = 1\n"},
		"table leads twice":      {"crm.sales.deals", "leads"},
	} {
		_, err := jobgen.Reopen(strings.Replace(handWritten, replacement[0], replacement[1], 1), places)
		if _, ok := errors.AsType[jobgen.EditorOnly](err); !ok || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The files are as New job of release 0.2.0 writes them, on fewer lines.
func TestReopenFilesOfEachKind(t *testing.T) {
	t.Parallel()
	const (
		list   = `Jdbc { connection = crm, table_list = [{ table_path = a }, { table_path = "s.b" }], resume_without_key = true }`
		upsert = `data_save_mode = UPSERT_DATA`
		jdbc   = `Jdbc { connection = warehouse, generate_sink_sql = true, create_constraints = true, ` + upsert
		csv    = `file_format_type = csv, tmp_path = "/out/.seikan-tmp", enable_header_write = true`
	)
	for _, c := range []struct{ source, sink, want string }{
		{list, jdbc + `, table = "${schema_name}.${table_name}" }`, "[a s.b]  keep"},
		{list, `Clickhouse { connection = click, table = "${table_flat_name}", support_upsert = true, ` + upsert + ` }`, "[a s.b]  keep"},
		{list, `S3File { connection = lake, path = "/out/${table_full_name}/", data_save_mode = DROP_DATA, ` + csv + ` }`,
			"[a s.b] /out replace"},
		{`MySQL-CDC { connection = shop, schema-changes.enabled = true, table-names = [a] }`, jdbc + `, table = "${table_short_name:}" }`,
			"[a]  keep"},
		{`MongoDB { connection = mongo, collection-pattern = "a|fs\\.files" }`, jdbc + `, table = "w.${table_name}" }`,
			"[a fs.files] w keep"},
		{`MongoDB-CDC { connection = mongo, collection = [a] }`, jdbc + `, table = "${table_name}" }`, "[a]  keep"},
		{`Jdbc { connection = crm, table_path = a }`, `Kafka { connection = events, topic = t, format = json }`, "[a] t keep"},
		{`Jdbc { connection = crm, table_path = a }`, `Redis { connection = cache, key = "a:{id}", data_type = string }`, "[a] a:{id} keep"},
		{`Jdbc { connection = crm, table_path = a }`,
			`Elasticsearch { connection = search, index = i, primary_keys = ["${primary_key:_id}"] }`, "[a] i keep"},
		{`Kafka { connection = events, topic = t, schema { table = t, fields { id = int } } }`,
			`Jdbc { connection = warehouse, generate_sink_sql = true, table = t }`, "[t] t keep"},
		{`S3File { connection = lake, path = "/in/a.csv", schema { table = a } }`,
			`S3File { connection = lake, path = "/out/", data_save_mode = ERROR_WHEN_DATA_EXISTS, ` + csv + ` }`, "[/in/a.csv] /out stop"},
		{`LocalFile { path = "` + plugin.UploadPrefix + `1/a.csv", schema { table = a } }`,
			`Jdbc { connection = warehouse, table = a, primary_keys = [id] }`, "[] a keep"},
	} {
		text := fmt.Sprintf("env {\n  job.name = j\n}\nsource {\n  %s\n}\nsink {\n  %s\n}\n", c.source, c.sink)
		g := reopen(t, text).Job
		if got := fmt.Sprint(g.Tables, " ", g.Within, " ", g.Existing); got != c.want {
			t.Errorf("got %s from\n%s", got, text)
		}
		if same, err := g.Rewrite(text, places); same != text {
			t.Errorf("%v: without a change, got\n%s", err, same)
		}
		table := append(g.Tables, g.Source)[0]
		choice := g.Columns[table]
		choice.Masks = map[string]string{"email": "null"}
		choice.Rename = map[string]string{"id": "number"}
		g.Columns[table] = choice
		g.MaxRejected = 3
		changed, err := g.Rewrite(text, places)
		if err != nil {
			t.Errorf("%v in\n%s", err, text)
		} else if got := reopen(t, changed).Job; !reflect.DeepEqual(got, g) {
			t.Errorf("got %+v from\n%s", got, changed)
		}
	}
}
