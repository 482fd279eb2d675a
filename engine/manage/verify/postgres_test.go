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
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// TestInfinitiesAndZones compares a value with the same one and with another one in a column of another type.
func TestInfinitiesAndZones(t *testing.T) {
	t.Parallel()
	pg := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	conn, err := pgx.Connect(t.Context(), pg["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	fill := strings.NewReplacer("NAME", fmt.Sprint("special", os.Getpid()), "URL", pg["POSTGRES_JDBC_URL"], "OWNER", pg["POSTGRES_USER"], "SECRET", pg["POSTGRES_PASSWORD"]).Replace
	exec := func(statements string) {
		t.Helper()
		if _, err := conn.Exec(context.Background(), fill(statements)); err != nil {
			t.Fatal(err)
		}
	}
	exec("CREATE SCHEMA NAME; SET search_path = NAME")
	t.Cleanup(func() {
		exec("DROP SCHEMA NAME CASCADE")
		_ = conn.Close(context.Background())
	})
	for i, c := range []struct{ from, value, to, same, other, shown string }{
		{"numeric(5,2)", "NaN", "numeric(5,2)", "NaN", "1", "NaN"},
		{"numeric(5,2)", "NaN", "numeric(8,1)", "NaN", "1", "NaN"},
		{"numeric(5,2)", "NaN", "numeric", "NaN", "Infinity", "NaN"},
		{"numeric(5,2)", "NaN", "float8", "NaN", "Infinity", "NaN"},
		{"date", "infinity", "date", "infinity", "-infinity", "infinity"},
		{"date", "-infinity", "timestamptz", "-infinity", "infinity", "-infinity"},
		{"timestamp(3)", "infinity", "timestamp(3)", "infinity", "-infinity", "infinity"},
		{"timestamptz", "infinity", "timestamp", "infinity", "-infinity", "infinity"},
		{"timestamptz", "2024-07-01 00:00+00", "timestamp", "2024-07-01 02:00", "2024-07-01 00:00", "2024-07-01"},
		{"timestamp", "2024-01-01 01:00", "timestamptz", "2024-01-01 00:00+00", "2024-01-01 01:00+00", "2024-01-01"},
		{"date", "2024-01-01", "timestamptz", "2023-12-31 23:00+00", "2024-01-01 00:00+00", "2024-01-01"},
	} {
		exec(fmt.Sprintf(`CREATE TABLE a%[1]d (id int PRIMARY KEY, v %[2]s); INSERT INTO a%[1]d VALUES (1, '%[3]s'), (2, '%[3]s');
CREATE TABLE b%[1]d (id int PRIMARY KEY, v %[4]s); INSERT INTO b%[1]d VALUES (1, '%[5]s'), (2, '%[6]s')`, i, c.from, c.value, c.to, c.same, c.other))
		file, err := job.Parse("job.conf", []byte(fill(fmt.Sprintf(`env {}, source { Jdbc { url = "URL", user = OWNER, password = "SECRET", table_path = "NAME.a%[1]d" } }
sink { Jdbc { url = "URL?options=-c%%20TimeZone=Europe/Berlin", user = OWNER, password = "SECRET", generate_sink_sql = true, table = "NAME.b%[1]d" } }`, i))), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		common := plugin.Job{Log: slog.New(slog.DiscardHandler)}
		p, err := plan.Build(t.Context(), file, common)
		if err != nil {
			t.Fatal(err)
		}
		compared, err := verify.Job(t.Context(), p, common, verify.Options{Limit: 10})
		if err != nil {
			t.Fatal(err)
		}
		rows := compared.Results()[0].Rows
		if len(rows) != 1 || *rows[0].Key[0].Text != "2" {
			t.Errorf("%v: %d rows differ", c, len(rows))
		} else if shown := *rows[0].Changes[0].Source; !strings.HasPrefix(shown, c.shown) {
			t.Errorf("%v: the value is shown as %s", c, shown)
		}
	}
}
