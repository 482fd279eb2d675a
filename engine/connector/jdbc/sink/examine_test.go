//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

func TestAJobSucceedsWithTheGrantsThatItsCheckAsksFor(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const table = "CREATE TABLE t (id int, name text)"
	for name, c := range map[string]struct {
		exists  bool
		options string
		want    string // TARGET and DEFAULT stand for the schemas
	}{
		"append":          {true, "", ""},
		"replace":         {true, "data_save_mode = DROP_DATA", "CREATE ON SCHEMA TARGET; TRUNCATE ON TARGET.t"},
		"recreate":        {true, "schema_save_mode = RECREATE_SCHEMA", "CREATE ON SCHEMA TARGET; ALTER TABLE TARGET.t OWNER"},
		"required ledger": {true, "is_exactly_once = true", "CREATE ON SCHEMA DEFAULT"},
		"new table":       {false, "", "CREATE ON SCHEMA TARGET"},
		"constraints":     {false, "", "CREATE ON SCHEMA TARGET; CREATE ON SCHEMA DEFAULT"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			schemaOf := func(url string) string { return url[strings.LastIndexByte(url, '=')+1:] }
			target := jdbctest.PostgresDB(t)
			home := jdbctest.PostgresDB(t)
			db := as(t, home, "writer")
			jdbctest.Exec(t, target, "GRANT USAGE ON SCHEMA "+schemaOf(target)+" TO "+userOf(db))
			if c.exists {
				jdbctest.Exec(t, target, table, "GRANT SELECT, INSERT ON t TO "+userOf(db))
			}
			in := jdbctest.SchemaOf("id int", "name string")
			options := "generate_sink_sql = true\ntable = \"" + schemaOf(target) + ".t\"\n" + c.options

			var asked []string
			for range 3 {
				s := defaultSink(t, db, in, options).(*sink)
				s.constraints = name == "constraints" // the option would need a Jdbc source
				found, err := s.Examine(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				jdbctest.Exec(t, target, found.Grants...)
				asked = append(asked, found.Grants...)
			}
			named := strings.NewReplacer("TARGET", schemaOf(target), "DEFAULT", schemaOf(home))
			want := strings.FieldsFunc(named.Replace(c.want), func(r rune) bool { return r == ';' })
			if len(asked) != len(want) {
				t.Fatalf("the check asks for %q, want %q", asked, want)
			}
			for i, part := range want {
				if !strings.Contains(asked[i], strings.TrimSpace(part)) {
					t.Errorf("the check asks for %q, want %q", asked[i], part)
				}
			}

			if err := write(t, defaultSink(t, db, in, options), plugintest.Task(t, 1), batch(t, in, "+I|1|a")); err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, target, "SELECT count(*) FROM t"), "1")
		})
	}
}
