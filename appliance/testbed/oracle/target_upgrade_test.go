//go:build kafka

package oracle

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// oldTargets is the commit of release 0.5.0, the last one that ignored the option schema.
const oldTargets = "79a65160"

// upgrade has jobs that release 0.5.0 runs first. They write to PostgreSQL.
type upgrade struct {
	*targetSite
	state string
}

func newUpgrade(t *testing.T, name string) *upgrade {
	return &upgrade{newTargetSite(t, name), t.TempDir()}
}

// call returns all that a program prints, with the words of targetCase.
func (u *upgrade) call(program string, args ...string) (string, error) {
	c := exec.CommandContext(u.t.Context(), program, args...)
	c.Env = append(os.Environ(), "TZ=UTC", "SEIKAN_STATE_DIR="+u.state)
	out, err := c.CombinedOutput()
	return strings.NewReplacer(u.home, "HOME", u.other, "OTHER").Replace(string(out)), err
}

func (u *upgrade) succeeds(program string, args ...string) string {
	u.t.Helper()
	out, err := u.call(program, args...)
	if err != nil {
		u.t.Fatalf("%v: %s", err, out)
	}
	return out
}

func (u *upgrade) runOld(file string) { u.succeeds(testbed.At(u.t, oldTargets), "run", file) }

func (u *upgrade) run(file string) string {
	u.t.Helper()
	return u.succeeds(testbed.Seikan(u.t), "run", file)
}

func (u *upgrade) refused(file, reason string) string {
	u.t.Helper()
	out, err := u.call(testbed.Seikan(u.t), "run", file)
	if err == nil || !strings.Contains(out, reason) {
		u.t.Fatalf("the job is not refused with %q: %s", reason, out)
	}
	return out
}

func (u *upgrade) job(name, options string) string {
	return u.writeJob(name, "", oneRow, u.login("postgres")+"generate_sink_sql = true, "+options)
}

func (u *upgrade) want(name, tables string) {
	u.t.Helper()
	if got := u.changes()[name]; got != tables {
		u.t.Fatalf("the changed tables of %s are %q, want %q", name, got, tables)
	}
}

const keepsWriting = "keeps writing to"

var remedyChoices = regexp.MustCompile(`without the option schema: (table = ".*?) for \S+, or (table = ".*?) for `)

func TestAJobOfAnEarlierReleaseKeepsItsTargetUntilTheUserChooses(t *testing.T) {
	seeds.Variation(t)
	for _, c := range []struct{ name, options, formerSQL, former string }{
		{"schema", `schema = opt, table = "TABLE"`, "public.t1q", "public/table"},
		{"parts", `table = "HOME.opt.TABLE"`, `HOME."opt.t1q"`, "HOME/opt.table"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			u := newUpgrade(t, c.name)
			const replaces = ", data_save_mode = DROP_DATA"
			history := u.state
			file := u.job("t1q", c.options)
			u.runOld(file)
			for _, state := range []string{history, t.TempDir()} { // then only the target knows the job
				u.state = state
				if out := u.run(file); !strings.Contains(out, keepsWriting) || !strings.Contains(out, `"opt"."t1q"`) {
					t.Errorf("the run does not name the other table: %s", out)
				}
			}
			u.want("t1q", c.former+"=1,1,1")

			u.inPostgres(u.home, "create table opt.t1q (id int); insert into opt.t1q values (100)")
			file = u.job("t1q", c.options+replaces)
			var choices []string
			for _, state := range []string{t.TempDir(), history} {
				u.state = state
				choices = remedyChoices.FindStringSubmatch(u.refused(file, "before"))
				u.want("t1q", c.former+"=1,1,1")
			}
			out := u.run(u.job("t1q", choices[2]+replaces))
			u.want("t1q", c.former+"=1")
			u.inPostgres(u.home, "update "+c.formerSQL+" set id = 100")
			out += u.run(u.job("t1q", choices[1]+replaces))
			u.want("t1q", "opt/table=1")
			if strings.Contains(out, keepsWriting) {
				t.Errorf("the remedies leave the difference: %s", out)
			}
		})
	}
}

func TestCursorsVerifyAndLineageFollowTheTargetOfTheSink(t *testing.T) {
	seeds.Variation(t)
	u := newUpgrade(t, "follow")
	u.inPostgres(u.home, "create table src.orders (id int primary key); insert into src.orders values (1)")
	job := func(name string) string {
		login := u.login("postgres")
		return u.writeJob(name, "", login+`table_path = "src.orders", incremental_column = id`,
			login+`generate_sink_sql = true, enable_upsert = false, schema = opt, table = "TABLE"`)
	}
	old, fresh := job("t1q"), job("t2q")
	u.runOld(old)
	u.run(fresh)
	u.inPostgres(u.home, "insert into src.orders values (2)")
	for file, table := range map[string]string{old: "public.t1q", fresh: "opt.t2q"} {
		u.run(file)
		u.succeeds(testbed.Seikan(t), "verify", file)
		records := u.inPostgres(u.home, "select replace(table_name, '\"', '') from seikan_targets where kind = 'feed'")
		lineage := u.succeeds(testbed.Seikan(t), "sql", "-c", "select target_table from lineage")
		if !strings.Contains(records, table) || !strings.Contains(lineage, table) {
			t.Errorf("%s is missing in the records or the lineage:\n%s%s", table, records, lineage)
		}
	}
	u.want("t1q", "public/table=1,2")
	u.want("t2q", "opt/table=1,2")
}

func TestCustomSQLBesideAQueryDeletesOnlyForThoseWhoHaveChosenThat(t *testing.T) {
	u := newUpgrade(t, "dormant")
	u.inPostgres(u.home, "create table t1q (id int); create table t2q as select 100 as id")
	job := func(name, env string) string {
		return u.writeJob(name, env, oneRow, u.login("postgres")+
			`query = "insert into TABLE values (?)", data_save_mode = CUSTOM_PROCESSING, custom_sql = "delete from TABLE"`)
	}
	u.runOld(job("t1q", ""))
	u.run(job("t1q", ""))
	if out := u.run(job("t1q", "compatibility = seatunnel")); !strings.Contains(out, "keeps running custom_sql") {
		t.Errorf("the run does not say that it ignores the setting: %s", out)
	}
	u.want("t1q", "public/table=1")

	u.refused(job("t2q", ""), "set compatibility = seatunnel to skip it, or compatibility = seikan to run it")
	u.run(job("t2q", "compatibility = seatunnel"))
	u.want("t2q", "public/table=1,100")
	u.run(job("t2q", "compatibility = seikan"))
	u.want("t2q", "public/table=1")
}

// SeaTunnel's own save modes fail in most such jobs, so the generated cases have none that it finishes.
func TestWithTheSettingASchemaWithTheNameOfTheDatabaseGetsTheRows(t *testing.T) {
	u := newUpgrade(t, "namesake")
	u.inPostgres(u.home, "create table HOME.t1q (id int); create table public.t1q as select 100 as id")
	u.run(u.writeJob("t1q", "compatibility = seatunnel", oneRow,
		u.login("postgres")+`generate_sink_sql = true, database = "HOME", table = "TABLE", schema_save_mode = IGNORE`))
	u.want("t1q", "HOME/table=1")
}
