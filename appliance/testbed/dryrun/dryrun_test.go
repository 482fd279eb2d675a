//go:build databases

package dryrun

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

const doubted = "A run may still fail"

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// A job that passes the check without doubts writes its first row, one that fails it fails to run, and the check changes nothing.
func TestCheckAgreesWithRun(t *testing.T) {
	server := parts.Own(t, "clickhouse")
	systems := []func(*testing.T) database{postgres, mysql, sqlite, func(t *testing.T) database { return clickhouse(t, server.Env) }}
	count := 24
	if seeds.ReleaseCheck() {
		count = 300
	}
	seeds.Each(t, count, 4000, func(t *testing.T, seed uint64) {
		t.Parallel()
		r := rand.New(rand.NewPCG(seed, 75))
		source := oneOf(r, postgres, mysql, sqlite)(t)
		target := systems[seed%uint64(len(systems))](t)
		exists := r.IntN(5) > 0
		hasQuery := target.plugin == "Jdbc" && exists && r.IntN(8) == 0
		if exists {
			createTarget(t, r, target, hasQuery)
		}
		seikan := commandFor(t, jobText(r, source, target, sinkOptions(r, target, exists, hasQuery)))
		state := func() []string {
			all := slices.Concat(source.contents(), source.rows("SELECT * FROM orders ORDER BY id"), target.contents())
			if exists {
				all = append(all, target.rows("SELECT * FROM copy_eu ORDER BY id")...)
			}
			return all
		}

		before := state()
		checked, said := seikan("check")
		passes := checked == 0 && !strings.Contains(said, doubted)
		if after := state(); !slices.Equal(before, after) {
			t.Errorf("the check has changed\n%q to\n%q", before, after)
		}
		ran, _ := seikan("run")
		wrote := ran == 0 && len(target.rows("SELECT id FROM copy_eu WHERE id = 1")) == 1
		switch {
		case checked != 0 && checked != 3:
			t.Errorf("the check exits with %d, want 0 or 3", checked)
		case checked != 0 && ran == 0:
			t.Error("the check refuses a job that runs")
		case passes != wrote:
			t.Errorf("the check passes: %t; the run writes the first row: %t", passes, wrote)
		}
	})
}

// commandFor returns a function that runs a command on a job file, and returns the exit code and the output.
func commandFor(t *testing.T, job string) func(command string) (int, string) {
	t.Log(job)
	dir := t.TempDir()
	file := filepath.Join(dir, "job.conf")
	if err := os.WriteFile(file, []byte(job), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(command string) (int, string) {
		c := testbed.Command(t, filepath.Join(dir, "state"), command, file, "-i", "run_date=2024-01-31")
		if command == "--check" {
			c.Args = []string{c.Path, "seatunnel.sh", command, "-c", file}
		}
		out, err := c.CombinedOutput()
		t.Logf("seikan %s: %v\n%s", command, err, out)
		return c.ProcessState.ExitCode(), string(out)
	}
}

// createTarget creates a table that may lack a column or its key, have narrow types, a required column, a view and a row.
func createTarget(t *testing.T, r *rand.Rand, target database, hasQuery bool) {
	columns := []string{"id int", "name " + oneOf(r, "varchar(40)", "varchar(3)"), "born date"}
	if r.IntN(4) > 0 {
		columns = append(columns, "amount "+oneOf(r, "bigint", "smallint"))
	}
	insert := "INSERT INTO copy_eu (id, name) VALUES (9, 'old')"
	if r.IntN(3) == 0 && !hasQuery { // the check does not know which columns a query writes
		columns = append(columns, "extra int"+oneOf(r, "", " NOT NULL", " NOT NULL", " NOT NULL DEFAULT 1"))
		insert = "INSERT INTO copy_eu (id, name, extra) VALUES (9, 'old', 1)"
	}
	if r.IntN(4) > 0 && target.engine == "" {
		columns = append(columns, "PRIMARY KEY (id)")
	}
	statements := []string{"CREATE TABLE copy_eu (" + strings.Join(columns, ", ") + ")" + target.engine}
	if r.IntN(2) == 0 {
		statements = append(statements, insert)
	}
	if r.IntN(4) == 0 {
		statements = append(statements, "CREATE VIEW ids AS SELECT id FROM copy_eu")
	}
	t.Log(statements)
	for _, statement := range statements {
		target.exec(statement)
	}
}

// jobText fills the source, and returns a job that copies it. The first row fits any target, and the job may reject the second.
func jobText(r *rand.Rand, source, target database, options string) string {
	source.exec("CREATE TABLE orders (id int PRIMARY KEY, name varchar(40), born date, amount bigint)")
	source.exec("INSERT INTO orders VALUES (1, 'Ann', '2024-01-31', 5), (2, 'Bartholomew', '2024-01-31', 5000000000)")
	reads := oneOf(r, "table_path = orders", "table_path = orders", `query = "SELECT * FROM orders WHERE born = '${run_date}'"`)
	transform := oneOf(r, "", "", "", "Filter { exclude_fields = [amount] }",
		`Sql { query = "SELECT * FROM orders WHERE born = '${run_date}'" }`)
	return fmt.Sprintf(`env { job.mode = BATCH, job.retry.times = 0, dirty.max-count = 1, parameters { region = eu } }
source { Jdbc { %s, %s } }
transform { %s }
sink { %s { %s
%s } }`, source.login(r, r.IntN(6) == 0), reads, transform, target.plugin, target.login(r, r.IntN(2) == 0), options)
}

func sinkOptions(r *rand.Rand, target database, exists, hasQuery bool) string {
	if hasQuery {
		return `query = "INSERT INTO copy_${region} (id, name, born, amount) VALUES (?, ?, ?, ?)"`
	}
	const create = "CREATE_SCHEMA_WHEN_NOT_EXIST"
	options := []string{
		`table = "copy_${region}"`,
		"schema_save_mode = " + oneOf(r, create, create, create, "RECREATE_SCHEMA", "ERROR_WHEN_SCHEMA_NOT_EXIST", "IGNORE"),
		"data_save_mode = " + oneOf(r, "APPEND_DATA", "APPEND_DATA", "DROP_DATA", "UPSERT_DATA", "ERROR_WHEN_DATA_EXISTS",
			`CUSTOM_PROCESSING, custom_sql = "SELECT 1"`),
	}
	if !exists && strings.HasSuffix(options[1], "IGNORE") { // the check cannot know whether custom_sql creates the table
		options[2] = "data_save_mode = " + oneOf(r, "APPEND_DATA", "DROP_DATA")
	}
	if target.plugin == "Jdbc" {
		options = append(options, "generate_sink_sql = true", oneOf(r, "", "", "evolve_schema = true"),
			oneOf(r, "", "", "primary_keys = [id]", "enable_upsert = false", "is_exactly_once = true", "create_constraints = true"))
	}
	return strings.Join(options, "\n")
}
