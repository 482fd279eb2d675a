package wording

import (
	"errors"
	"fmt"
	"testing"

	"seikan/engine/foundation/advice"
)

func TestAConciseErrorKeepsWhatOnlyAContextSays(t *testing.T) {
	locked := advice.Errorf("writing table %s: %w", advice.Table("t"), advice.Server("a: locked"))
	for want, err := range map[string]error{
		"cannot write table t: a: locked":                  advice.Errorf("%s: %w", advice.Vertex("Sink[0]-Jdbc-t"), locked),
		"target 2 (Jdbc), cannot write table t: a: locked": advice.Errorf("%s: %w", advice.Vertex("Sink[1]-Jdbc-t"), locked),
		"rows are lost: cannot write table t: a: locked":   fmt.Errorf("rows are lost: %w", locked),
	} {
		r := Reader{Front: advice.Local, Names: &Names{}}
		if got := r.Render(r.Concise(advice.Pack(err).In(err.Error()))); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEachFrontEndHasItsOwnTerms(t *testing.T) {
	wrong := advice.Errorf("column %q: %q is wrong", advice.Column("a b"), advice.Value("use --replace"))
	stale := advice.Errorf("%s is stale; %s", advice.Table("db.t"), advice.Do(advice.Resync, "resync it"))
	err := fmt.Errorf("read: %w", errors.Join(advice.Add(wrong, "%s", advice.ChangeType("string")), stale))
	for front, remedies := range map[advice.Front][]any{
		advice.JobFile: {"declare the column as string", "resync it"},
		advice.Copy:    {"use --type 'a b=string'", "copy the table again with seikan jobs resync 7 db.t"},
		advice.Cluster: {"declare the column as string", "copy the table again with seikan jobs resync 7 db.t -m cluster"},
		advice.Console: {"change the column's type to string", "copy the table again"},
	} {
		r := Reader{Front: front, Job: "7", Tables: map[string]string{"db.t": "t"}}
		want := fmt.Sprintf("read: column \"a b\": \"use --replace\" is wrong; %s\nt is stale; %s", remedies...)
		if got := r.Render(advice.Pack(err).In(err.Error())); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
