package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"seikan/engine/manage/jobgen"
)

func TestAPrintedJobPlansLikeItsExplicitForm(t *testing.T) {
	w := wizard{newBench(t)}
	w.wantSQLite(clients, "2")
	place := func(address string) jobgen.Endpoint {
		p, err := jobgen.ParseEndpoint(address)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	check := func(explicit string) {
		short := jobgen.Abbreviate(explicit)
		same := reflect.DeepEqual(w.version(short), w.version(explicit))
		if short == explicit || !same {
			t.Errorf("%s\nis no abbreviation of\n%s", short, explicit)
		}
	}
	shop, other := "sqlite:"+w.dir+"/shop.db", "sqlite:"+w.dir+"/new.db"
	for _, types := range []string{jobgen.NativeTypes, jobgen.CompatibleTypes} {
		c := jobgen.Copy{Name: "j", Snapshot: true}
		w.must("", c.ChooseTypes(types))
		for _, from := range []string{w.file("in.csv", "id,zip\n1,01067\n"), shop + "/users"} {
			for _, to := range []string{other + "/t", w.dir + "/a.csv", w.dir + "/a.txt", w.dir + "/a.xml", w.dir + "/a.parquet", w.dir + "/a.xlsx"} {
				c.From, c.To = place(from), place(to)
				j, err := c.Print(t.Context())
				w.must("", err)
				check(string(j.Text))
			}
		}
		for _, to := range []string{other, w.dir + "/out/"} {
			text, err := jobgen.Database{Name: "j", From: place(shop), To: place(to), Env: c.Env, Snapshot: true}.Text()
			check(w.must(string(text), err))
		}
	}
}

func TestAJobWithTheDefaultsLineReadsAndWritesLikeACopy(t *testing.T) {
	w := wizard{newBench(t)}
	const (
		line = `defaults = "copy"`
		rows = "zip,at\n01067,2024-01-31 10:00:00.25\n"
	)
	in := w.file("in.csv", rows)
	jobOf := func(env, zipType, sink string) string {
		return fmt.Sprintf(`env { job.retry.times = 0, %s }
source { LocalFile { path = %q, file_format_type = csv, csv_use_header_line = true, schema { fields { zip = %s, at = timestamp } } } }
sink { %s }`, env, in, zipType, sink)
	}
	folder := fmt.Sprintf(`LocalFile { path = "%s/out", tmp_path = "%[1]s/tmp" }`, w.dir)
	w.runJob(jobOf(line, "string", folder))
	files, _ := filepath.Glob(w.dir + "/out/*.csv") // the pattern is valid
	if got, err := os.ReadFile(strings.Join(files, "")); string(got) != rows {
		t.Errorf("got %q, want %q: %v", got, rows, err)
	}
	if reflect.DeepEqual(w.version(jobOf("", "string", folder)), w.version(jobOf(line, "string", folder))) {
		t.Error("the change rules do not see that the line changes the files")
	}

	table := fmt.Sprintf(`Jdbc { url = %q, table = t, generate_sink_sql = true }`, w.url("shop"))
	w.run("run", w.file("exact.conf", jobOf(line, "int", table))).check(t, 1, nil, []string{"01067"})
	w.runJob(jobOf("", "int", table))
	w.wantSQLite("SELECT group_concat(zip) FROM t", "1067")
}

func TestAnImpliedOptionCausesNoWarning(t *testing.T) {
	w := wizard{newBench(t)}
	w.wantSQLite(clients, "2")
	text := `env { defaults = copy }
source { Jdbc { connection = "shop", table_list = [{ table_path = users, query = "select id from users" }] } }
sink { Console {} }`
	if r := w.run("check", w.file("job.conf", w.standalone(text))); r.code != 0 || strings.Contains(r.out+r.err, "no effect") {
		t.Errorf("%+v", r)
	}
}
