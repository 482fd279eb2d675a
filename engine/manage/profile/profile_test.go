package profile_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	_ "seikan/engine/connector/localfile"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/profile"
	"seikan/engine/record/infer"
)

func TestProfile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.csv")
	if err := os.WriteFile(file, []byte("id,city,price\n3,Osaka,\n20,,120.50\n1,Nara,8.25\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := jobgen.Inspect(t.Context(), jobgen.Local(file), 1<<20, infer.Target{})
	if err != nil {
		t.Fatal(err)
	}
	tables, err := profile.Of(t.Context(), s.Source, 1<<20, slog.New(slog.DiscardHandler), nil)
	if err != nil || len(tables) != 1 {
		t.Fatalf("%v, %v", tables, err)
	}
	table := tables[0]
	if table.Rows != 3 || !table.All || len(table.First) != 3 || table.First[1][1] != nil || *table.First[1][2] != "120.50" {
		t.Errorf("%+v", table)
	}
	for i, want := range []struct {
		min, max string
		nulls    int64
	}{{"1", "20", 0}, {"Nara", "Osaka", 1}, {"8.25", "120.50", 1}} {
		if c := table.Columns[i]; *c.Min != want.min || *c.Max != want.max || c.Nulls != want.nulls {
			t.Errorf("%s: %s to %s, %d nulls", c.Name, *c.Min, *c.Max, c.Nulls)
		}
	}
}
