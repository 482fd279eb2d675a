package savedjob

import (
	"strings"
	"testing"

	_ "seikan/engine/connector/postgrescdc"
	"seikan/engine/jobfile/job"
)

func TestAnEditMustNotMoveACapturingJob(t *testing.T) {
	const text = `env {}
source { Postgres-CDC { base-url = "jdbc:postgresql://a/shop", slot.name = one, table-names = [orders] } }
sink { Jdbc { url = "jdbc:postgresql://etl:old@b/copy", table = t } }`
	parse := func(text string) *job.File {
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	for _, c := range []struct{ old, new, want string }{
		{"[orders]", "[orders, items]", ""},
		{"old@b/copy", "new@b/copy?ssl=true", ""},
		{"b/copy", "b/other", "the address of sink 1 has changed"},
		{"a/shop", "c/shop", "the address of source 1 has changed"},
		{"= one", "= two", "the slot.name of source 1 has changed"},
		{"= t }", "= u }", "the table of sink 1 has changed"},
		{"= t }", "= t }\nJdbc {}", "a new sink would lack the rows that were copied so far"},
	} {
		if got, err := new(Service).changedPlaces(t.Context(), parse(text), parse(strings.Replace(text, c.old, c.new, 1))); err != nil || strings.Join(got, "; ") != c.want {
			t.Errorf("%s: %q, %v", c.new, got, err)
		}
	}
}
