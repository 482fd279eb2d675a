package job

import (
	"strings"
	"testing"
)

func TestATestNeedsABlockForEachSourceAndSink(t *testing.T) {
	t.Parallel()
	const text = `env { parallelism = 4, shade { identifier = default } }
source { A { plugin_output = a, schema { fields { id = int } } }, B { plugin_output = b, path = "${nowhere}" } }
sink { C { plugin_input = [a, b], password = x } }`
	const rules = "sink { Assert { rules { } } }"
	parse := func(test string) (*File, error) {
		return Parse("job.conf", []byte(text), Options{Variables: map[string]string{}, Test: &TestFile{Name: "job.test.conf", Text: []byte(test)}})
	}
	f, err := parse("source { FakeSource { plugin_output = x }, FakeSource { schema { fields { n = string } }, parallelism = 3 } }\n" + rules)
	if err != nil {
		t.Fatal(err)
	}
	if a := f.Source[0]; a.Get("plugin_output").Value.Text != "a" || a.Get("schema").Value.Lookup("fields.id") == nil {
		t.Errorf("%+v", a)
	}
	if b := f.Source[1]; b.Get("plugin_output").Value.Text != "b" || b.Get("schema").Value.Lookup("fields.n") == nil || b.Get("parallelism") != nil || b.Get("path") != nil {
		t.Errorf("%+v", b)
	}
	if f.Sink[0].Get("password") != nil || len(f.Sink[0].Get("plugin_input").Value.Items) != 2 {
		t.Errorf("%+v", f.Sink[0])
	}
	if f.Env.Get("parallelism") != nil || f.Env.Lookup("shade.identifier") == nil {
		t.Errorf("%+v", f.Env)
	}
	for test, want := range map[string]string{
		"source { FakeSource { } }\n" + rules:                "rows for 1 of the job's 2 sources",
		"source { FakeSource { }, FakeSource { } }":          "rules for 0 of the job's 1 sink",
		"source { FakeSource { }, LocalFile { } }\n" + rules: "a test has FakeSource, not LocalFile",
		"source { FakeSource { }, FakeSource { }\n" + rules:  "job.test.conf",
		"variables = 3\nsource { FakeSource { } }\n" + rules: "variables",
	} {
		if _, err := parse(test); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", test, err, want)
		}
	}
}
