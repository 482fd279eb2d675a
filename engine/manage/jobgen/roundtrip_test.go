package jobgen_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/engine/manage/jobgen"
)

func noUpload(context.Context, string) ([]byte, error) { return nil, errors.New("no upload") }

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// randomEdit changes some of the choices that are not locked.
func randomEdit(r *rand.Rand, job jobgen.Reopened) jobgen.Guided {
	g := *job.Job
	g.Tables = slices.Clone(g.Tables)
	g.Columns = maps.Clone(g.Columns)
	changes := func(field string) bool { return r.IntN(3) == 0 && !slices.Contains(job.Locked, field) }
	if changes("max_rejected") {
		g.MaxRejected = r.IntN(3)
	}
	if changes("schema_changes") {
		g.SchemaChanges = pick(r, "", "apply", "ask", "ignore")
	}
	if changes("table_names") {
		g.TableNames = pick(r, "", "x_${table_name}", "${table_name}_y")
	}
	if changes("within") && g.Target == "warehouse" {
		g.Within = pick(r, "", "one", "two")
	}
	if changes("format") {
		g.Format = pick(r, "csv", "parquet", "json")
	}
	if name := pick(r, "a", "b", "c", "d", "é f"); changes("tables") && !slices.Contains(g.Tables, name) {
		g.Tables = append(g.Tables, name)
	} else if at := slices.Index(g.Tables, name); at >= 0 && len(g.Tables) > 1 {
		g.Tables = slices.Delete(g.Tables, at, at+1)
		delete(g.Columns, name)
	}
	table := pick(r, g.Tables...)
	choice := g.Columns[table]
	type byColumn = map[string]string
	if changes("exclude") {
		choice.Exclude = pick(r, nil, []string{"x"}, []string{"y", "x"})
	}
	if changes("rename") {
		choice.Rename = pick(r, nil, byColumn{"n": "a$1"}, byColumn{"n": "m", "a.b": "c"})
	}
	if changes("types") {
		choice.Types = pick(r, nil, byColumn{"n": "string"}, byColumn{"n": "int", "t": "date"})
	}
	if changes("masks") {
		choice.Masks = pick(r, nil, byColumn{"e": "null"}, byColumn{"e": "hash", "p q": "keep_last:4"})
	}
	if changes("where") {
		choice.Where = pick(r, "", "n > 1", "e <> '\"#'\n and n < 3")
	}
	if changes("key") {
		choice.Key = pick(r, nil, []string{"k"}, []string{"l", "k"}, []string{"k", "l"})
	}
	if changes("target") {
		choice.Target = pick(r, "", "own_"+table, "other_"+table)
	}
	g.Columns[table] = choice
	if reflect.ValueOf(choice).IsZero() {
		delete(g.Columns, table)
	}
	if changes("existing") && g.Target != "cache" {
		g.Existing = pick(r, "keep", "replace", "stop")
	}
	return g
}

const (
	listedTables = "Jdbc {\n    connection = %s\n    table_list = [\n      { table_path = a }\n    ]\n  }"
	followed     = "Postgres-CDC {\n    connection = crm\n    table-names = [\"crm.public.a\"]\n  }"
	toWarehouse  = "Jdbc {\n    connection = warehouse\n    table = \"one.${table_name}\"\n  }"
)

func jobText(source, sink string) string {
	return fmt.Sprintf("env {\n  job.name = j\n}\n\nsource {\n  %s\n}\n\nsink {\n  %s\n}\n", source, sink)
}

var startingPoints = []string{
	jobText(fmt.Sprintf(listedTables, "crm"), toWarehouse),
	jobText(followed, toWarehouse),
	jobText(followed, `Clickhouse { connection = click, table = "${table_short_flat_name:public}" }`),
	jobText(fmt.Sprintf(listedTables, "shop"), `S3File { connection = lake, path = "/out/${table_name}", file_format_type = csv }`),
	jobText(fmt.Sprintf(listedTables, "lite"), `Redis { connection = cache, key = "${table_flat_name}:{${primary_key:primary key}}" }`),
	jobText(`MongoDB { connection = mongo, collection-pattern = a }`, `Elasticsearch { connection = search, index = "${table_name}" }`),
}

var withinOption = regexp.MustCompile(`own_|other_|primary_keys|primaryKeys|table_path|table =`)

// decorate adds comments to lines that are not within an option, so that no edit removes them.
func decorate(r *rand.Rand, text string) (_ string, comments []string) {
	lines := strings.Split(text, "\n")
	inTransforms := false
	for i, line := range lines {
		inTransforms = line == "transform {" || (inTransforms && line != "}")
		opensOption := strings.HasPrefix(line, "  ") && (strings.HasSuffix(line, "{") || strings.HasSuffix(line, "["))
		isOuter := !inTransforms && !opensOption && !strings.HasPrefix(line, "     ") && !withinOption.MatchString(line)
		if isOuter && r.IntN(3) == 0 {
			comments = append(comments, fmt.Sprintf("%s note %d, \"{[", pick(r, "#", "//"), i))
			lines[i] += "  " + comments[len(comments)-1]
		}
	}
	return strings.Join(lines, "\n"), comments
}

func TestEditsReadBack(t *testing.T) {
	t.Parallel()
	for seed := range uint64(36) {
		r := rand.New(rand.NewPCG(seed, 1))
		text := startingPoints[int(seed)%len(startingPoints)]
		var comments []string
		for round := range 8 {
			if round == 3 {
				text, comments = decorate(r, text)
			}
			before := reopen(t, text)
			if same, err := before.Job.Rewrite(text, places); same != text {
				t.Fatalf("seed %d: %v: without a change, got\n%s", seed, err, same)
			}
			g := randomEdit(r, before)
			changed, err := g.Rewrite(text, places)
			if err != nil {
				t.Fatalf("seed %d: %v for %+v in\n%s", seed, err, g, text)
			}
			if after := reopen(t, changed); !reflect.DeepEqual(*after.Job, g) {
				t.Fatalf("seed %d:\n got %+v\nwant %+v in\n%s", seed, *after.Job, g, changed)
			}
			for _, comment := range comments {
				if !strings.Contains(changed, comment) {
					t.Fatalf("seed %d: %s is lost:\n%s\n%s", seed, comment, text, changed)
				}
			}
			limited := g
			limited.MaxRejected++
			other, err := limited.Rewrite(changed, places)
			if _, rest, _ := strings.Cut(changed, "\nsource {"); err != nil || !strings.HasSuffix(other, rest) {
				t.Fatalf("seed %d: %v: a change of env reaches other sections:\n%s", seed, err, other)
			}
			text = changed
		}
	}
}

func FuzzRewrite(f *testing.F) {
	for i, text := range append(startingPoints, handWritten) {
		f.Add(text, uint64(i))
	}
	f.Fuzz(func(t *testing.T, text string, seed uint64) {
		before, err := jobgen.Reopen(text, places)
		if err != nil {
			return
		}
		if same, err := before.Job.Rewrite(text, places); same != text {
			t.Fatalf("%v: without a change, got\n%s", err, same)
		}
		if len(before.Job.Tables) == 0 {
			return
		}
		if changed, err := randomEdit(rand.New(rand.NewPCG(seed, 1)), before).Rewrite(text, places); err == nil {
			reopen(t, changed)
		}
	})
}

// BenchmarkRewrite changes one of 1,000 tables, each of which has a mask.
func BenchmarkRewrite(b *testing.B) {
	text := jobText(followed, toWarehouse)
	g := reopen(b, text).Job
	for i := range 999 {
		g.Tables = append(g.Tables, fmt.Sprint("table_", i))
		g.Columns[g.Tables[i]] = jobgen.TableChoice{Masks: map[string]string{"email": "hash"}}
	}
	text, err := g.Rewrite(text, places)
	if err != nil {
		b.Fatal(err)
	}
	g.Columns["table_500"] = jobgen.TableChoice{Where: "id > 1"}
	for b.Loop() {
		if _, err := g.Rewrite(text, places); err != nil {
			b.Fatal(err)
		}
	}
}
