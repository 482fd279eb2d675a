//go:build databases

package verify_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
	_ "seikan/engine/connector/jdbc"
	_ "seikan/engine/connector/postgrescdc"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func TestRowsHiddenByRowLevelSecurityAreNotDeleted(t *testing.T) {
	t.Parallel()
	pg := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	conn, err := pgx.Connect(t.Context(), pg["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	// NAME is the schema, the user and the publication.
	fill := strings.NewReplacer("NAME", fmt.Sprint("hidden", os.Getpid()), "URL", pg["POSTGRES_JDBC_URL"], "OWNER", pg["POSTGRES_USER"], "SECRET", pg["POSTGRES_PASSWORD"]).Replace
	exec := func(t *testing.T, statements string) {
		t.Helper()
		if _, err := conn.Exec(context.Background(), fill(statements)); err != nil {
			t.Fatal(err)
		}
	}
	exec(t, `CREATE SCHEMA NAME; SET search_path = NAME; CREATE TABLE notes (id int PRIMARY KEY); CREATE TABLE copied (id int PRIMARY KEY);
INSERT INTO notes VALUES (1), (2); CREATE VIEW shown WITH (security_invoker) AS SELECT * FROM notes; CREATE PUBLICATION NAME FOR TABLE notes;
CREATE ROLE NAME LOGIN REPLICATION PASSWORD 'x'; GRANT USAGE ON SCHEMA NAME TO NAME; GRANT SELECT ON notes, shown TO NAME`)
	t.Cleanup(func() {
		exec(t, "DROP PUBLICATION NAME; DROP SCHEMA NAME CASCADE; DROP ROLE NAME")
		_ = conn.Close(context.Background())
	})
	for name, source := range map[string]string{
		"cdc":   `Postgres-CDC { base-url = "URL", username = NAME, password = x, table-names = ["NAME.notes"], slot.name = NAME }`,
		"table": `Jdbc { url = "URL", user = NAME, password = x, table_path = "NAME.notes" }`,
		"view":  `Jdbc { url = "URL", user = NAME, password = x, table_path = "NAME.shown" }`,
		"query": `Jdbc { url = "URL", user = NAME, password = x, query = "SELECT id FROM NAME.notes" }`,
	} {
		t.Run(name, func(t *testing.T) {
			exec(t, "ALTER TABLE notes DISABLE ROW LEVEL SECURITY; ALTER ROLE NAME NOBYPASSRLS; TRUNCATE copied; INSERT INTO copied VALUES (1), (3)")
			file, err := job.Parse("job.conf", []byte(fill(`env { job.mode = STREAMING }, source { `+source+` }
sink { Jdbc { url = "URL", user = OWNER, password = "SECRET", generate_sink_sql = true, table = "NAME.copied", primary_keys = [id] } }`)), job.Options{})
			if err != nil {
				t.Fatal(err)
			}
			common := plugin.Job{Log: slog.New(slog.DiscardHandler)}
			p, err := plan.Build(t.Context(), file, common)
			if err != nil {
				t.Fatal(err)
			}
			o := verify.Options{Limit: 10, Repair: true}
			c, err := verify.Job(t.Context(), p, common, o)
			if err != nil {
				t.Fatal(err)
			}
			wantTarget := func(want string) {
				t.Helper()
				var got string
				if err := conn.QueryRow(t.Context(), "SELECT array(SELECT id FROM copied ORDER BY id)::text").Scan(&got); err != nil || got != want {
					t.Errorf("the target has %s, not %s (%v)", got, want, err)
				}
			}

			exec(t, "ALTER TABLE notes ENABLE ROW LEVEL SECURITY")
			var log strings.Builder
			if _, err := plan.Build(t.Context(), file, plugin.Job{Log: slog.New(slog.NewTextHandler(&log, nil))}); err != nil || (name != "cdc" && !strings.Contains(log.String(), "BYPASSRLS")) {
				t.Errorf("the plan does not warn of hidden rows: %s (%v)", &log, err)
			}
			_, compared := verify.Job(t.Context(), p, common, o)
			for _, err := range []error{compared, c.Repair(t.Context())} {
				if text := fmt.Sprint(err); !strings.Contains(text, "cannot see all rows") || !strings.Contains(text, "BYPASSRLS") {
					t.Errorf("with hidden rows: %v", err)
				}
			}
			wantTarget("{1,3}")

			exec(t, "ALTER ROLE NAME BYPASSRLS")
			if c, err = verify.Job(t.Context(), p, common, o); err == nil {
				err = c.Repair(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			wantTarget("{1,2}")
		})
	}
}
