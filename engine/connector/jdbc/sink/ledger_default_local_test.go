package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// defaultSink returns the sink of a job whose source can continue from a position, and which does not ask for a guarantee.
func defaultSink(t testing.TB, path string, input *record.Schema, text string) plugin.Sink {
	t.Helper()
	j := jdbctest.Job(t)
	j.Replayable = true
	s, err := factory.New(t.Context(), j, input, jdbctest.Options(t, Spec(), path, text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestOnlyASourceWithPositionsNeedsALedger(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id int", "name string")
	in.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	for name, s := range map[string]plugin.Sink{
		"source without positions": mustSink(t, t.TempDir()+"/out.db", in, generated),
		"turned off":               defaultSink(t, t.TempDir()+"/out.db", in, generated+"is_exactly_once = false"),
	} {
		if got, err := s.(plugin.GuaranteeReporter).Guarantee(t.Context()); got != plugin.Idempotent || err != nil {
			t.Errorf("%s: %s", name, got)
		}
		w, err := plugin.OpenWriter(t.Context(), s, plugintest.Task(t, 1), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := w.(plugin.Resumer); ok {
			t.Errorf("%s: the sink keeps a ledger", name)
		}
		w.Close()
	}
}
