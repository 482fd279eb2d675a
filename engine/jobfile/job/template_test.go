package job

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

const templated = `env { }
source { FakeSource { } }
sink { Jdbc { url = "jdbc:mysql://h/${db}?password=${pw:hunter2}", a.path = "out/${day:1}/${run_date}"
  table = "${table_name}" } }`

func writtenSink(f *File) string { return string(conf.JSON(f.Sink[0].AsWritten())) }

func TestTemplatesDependOnTheFileAlone(t *testing.T) {
	t.Parallel()
	parse := func(text, value string) string {
		variables := map[string]string{"db": value, "day": value, "pw": value, RunDate: value}
		return writtenSink(mustParse(t, "j.conf", text, Options{Variables: variables}))
	}
	first := parse(templated, "a")
	for _, c := range []struct {
		old, edited string
		same        bool
	}{
		{"", "", true},
		{"hunter2", "hunter3", true},
		{"out/", "other/", false},
		{"${day:1}", "${day:2}", false},
		{"//h/", "//i/", false},
		{"${table_name}", "raw_${table_name}", false},
	} {
		if got := parse(strings.Replace(templated, c.old, c.edited, 1), "b"); (got == first) != c.same {
			t.Errorf("%q for %q: %s and %s", c.edited, c.old, first, got)
		}
	}
}

func TestTemplatesSurviveSendingSealingAndStarting(t *testing.T) {
	t.Parallel()
	client := mustParse(t, "j.conf", templated, Options{Variables: map[string]string{"db": "d", RunDate: "${run_date}"}})
	node := mustParse(t, "j.json", string(conf.JSON(client.Plain())), Options{Decoded: true})
	sealer, err := NewSealer([]byte("key"))
	if err != nil {
		t.Fatal(err)
	}
	root, err := sealer.Seal(node.Plain(), func(_, _ string) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	stored := strings.ReplaceAll(string(conf.JSON(root)), "${run_date}", "2026-01-02")
	started, err := Stored("j.json", []byte(stored), sealer.Open)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := writtenSink(started), writtenSink(client); got != want || strings.Contains(got, "2026") {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if shown := string(conf.JSON(Redact(started.Plain(), nil))); strings.Contains(shown, templates) {
		t.Errorf("the section is shown: %s", shown)
	}
}

func TestSavedJobOfAnEarlierReleaseGetsTemplates(t *testing.T) {
	t.Parallel()
	const old = `{"env":{},"source":[{"plugin_name":"F"}],"sink":[{"plugin_name":"L","path":"out/${run_date}"}]}`
	started := mustParse(t, "j.json", strings.ReplaceAll(WithStartTemplates(old), "${run_date}", "2026-01-02"), Options{})
	savedAgain := mustParse(t, "j.json", old, Options{Variables: map[string]string{RunDate: "${run_date}"}})
	if got, want := writtenSink(started), writtenSink(savedAgain); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestVariablesOfASavedJobCountByValue(t *testing.T) {
	t.Parallel()
	const text = `env { parameters { region = eu } }
source { F { } }
sink { L { table = "${table}", path = "${folder}/${run_date}", file = "${region}" } }`
	started := func(table, folder, start string) string {
		variables := map[string]string{"table": table, "folder": folder, RunDate: "${run_date}"}
		saved := mustParse(t, "j.conf", text, Options{Variables: variables, KeepParameters: true})
		stored := WithStartTemplates(WithStartTemplates(string(conf.JSON(saved.Plain()))))
		stored = strings.NewReplacer("${run_date}", start, "${region}", start).Replace(stored)
		return writtenSink(mustParse(t, "j.json", stored, Options{}))
	}
	first := started("staging", "a", "mon")
	if other := started("staging", "a", "tue"); other != first {
		t.Errorf("another start is a change: %s and %s", first, other)
	}
	if started("prod", "a", "mon") == first || started("staging", "b", "mon") == first {
		t.Errorf("another value does not count as a change: %s", first)
	}
}
