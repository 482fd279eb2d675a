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

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// A job that passes the check writes its first row, a job that fails the check fails to run, and the check changes nothing.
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
		if exists {
			createTarget(t, r, target)
		}
		seikan := commandFor(t, jobText(r, source, target, exists))
		state := func() []string {
			all := slices.Concat(source.contents(), source.rows("SELECT * FROM orders ORDER BY id"), target.contents())
			if exists {
				all = append(all, target.rows("SELECT * FROM copy_eu ORDER BY id")...)
			}
			return all
		}

		before := state()
		checked := seikan("check")
		if after := state(); !slices.Equal(before, after) {
			t.Errorf("the check has changed\n%q to\n%q", before, after)
		}
		ran := seikan("run")
		switch {
		case checked != 0 && checked != 3:
			t.Errorf("the check exits with %d, want 0 or 3", checked)
		case (checked == 0) != (ran == 0):
			t.Errorf("the check exits with %d, and the run with %d", checked, ran)
		case ran == 0 && len(target.rows("SELECT id FROM copy_eu WHERE id = 1")) != 1:
			t.Error("the run has not written the first row")
		}
	})
}

// commandFor returns a function that runs a command on a job file, and returns the exit code.
func commandFor(t *testing.T, job string) func(command string) int {
	t.Log(job)
	dir := t.TempDir()
	file := filepath.Join(dir, "job.conf")
	if err := os.WriteFile(file, []byte(job), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(command string) int {
		c := testbed.Command(t, filepath.Join(dir, "state"), command, file, "-i", "run_date=2024-01-31")
		out, err := c.CombinedOutput()
		t.Logf("seikan %s: %v\n%s", command, err, out)
		return c.ProcessState.ExitCode()
	}
}

// createTarget creates a table that may lack a column or its key, have narrow types, and have a row.
func createTarget(t *testing.T, r *rand.Rand, target database) {
	columns := []string{"id int", "name " + oneOf(r, "varchar(40)", "varchar(3)"), "born date"}
	if r.IntN(4) > 0 {
		columns = append(columns, "amount "+oneOf(r, "bigint", "smallint"))
	}
	if r.IntN(4) == 0 {
		columns = append(columns, "extra int")
	}
	if r.IntN(4) > 0 && target.engine == "" {
		columns = append(columns, "PRIMARY KEY (id)")
	}
	statements := []string{"CREATE TABLE copy_eu (" + strings.Join(columns, ", ") + ")" + target.engine}
	if r.IntN(2) == 0 {
		statements = append(statements, "INSERT INTO copy_eu (id, name) VALUES (9, 'old')")
	}
	t.Log(statements)
	for _, statement := range statements {
		target.exec(statement)
	}
}

// jobText fills the source, and returns a job that copies it. The first row fits any target, and the job may reject the second.
func jobText(r *rand.Rand, source, target database, exists bool) string {
	source.exec("CREATE TABLE orders (id int PRIMARY KEY, name varchar(40), born date, amount bigint)")
	source.exec("INSERT INTO orders VALUES (1, 'Ann', '2024-01-31', 5), (2, 'Bartholomew', '2024-01-31', 5000000000)")
	reads := oneOf(r, "table_path = orders", "table_path = orders", `query = "SELECT * FROM orders WHERE born = '${run_date}'"`)
	transform := oneOf(r, "", "", "", "Filter { exclude_fields = [amount] }",
		`Sql { query = "SELECT * FROM orders WHERE born = '${run_date}'" }`)
	return fmt.Sprintf(`env { job.mode = BATCH, job.retry.times = 0, dirty.max-count = 1, parameters { region = eu } }
source { Jdbc { %s, %s } }
transform { %s }
sink { %s { %s
%s } }`, source.login(r, r.IntN(6) == 0), reads, transform, target.plugin, target.login(r, r.IntN(2) == 0), sinkOptions(r, target, exists))
}

func sinkOptions(r *rand.Rand, target database, exists bool) string {
	if target.plugin == "Jdbc" && exists && r.IntN(8) == 0 {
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
