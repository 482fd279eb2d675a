package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// periods is a saved job that copies the sales of its period. Its source has 4 days, the last of which was yesterday.
type periods struct {
	*hunt
	node   *process
	target func(statements string)
	first  time.Time // the end of the first day
}

// savePeriods saves the job with a schedule whose last period has only the first day. Each day has the IDs 1 to 3.
func savePeriods(h *hunt, node *process, table, sinkOptions string, flags ...string) *periods {
	p := &periods{hunt: h, node: node, target: h.sqlite("target.db"), first: time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -3)}
	h.sqlite("source.db")(fmt.Sprintf(`CREATE TABLE sales (n INTEGER PRIMARY KEY, id INTEGER, day INTEGER, at TEXT);
		INSERT INTO sales SELECT NULL, i.value, d.value, datetime('%s', d.value || ' days', '-36 hours')
		FROM json_each('[1, 2, 3, 4]') d, json_each('[1, 2, 3]') i`, p.first.Format(time.DateOnly)))
	p.target(table)
	h.file("sales.conf", `env { job.name = sales, job.retry.times = 0 }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = sales, where_condition = "where at >= '${run_period_start}' and at < '${run_period_end}'" } }
sink { Jdbc { url = "jdbc:sqlite:target.db", generate_sink_sql = true, table = t, batch_size = 1, `+sinkOptions+` } }`)
	yearly := fmt.Sprintf("0 0 %d %d *", p.first.Day(), p.first.Month())
	h.output(0, append([]string{"job", "save", "sales.conf", "--schedule", yearly}, flags...)...)
	return p
}

// passDays makes the starts of the other days missed ones.
func (p *periods) passDays() { p.output(0, "job", "save", "-n", "sales", "--schedule", "@daily") }

// edit saves the job with one replacement in its file.
func (p *periods) edit(old, new string) {
	p.t.Helper()
	text, err := os.ReadFile(filepath.Join(p.dir, "sales.conf"))
	if err != nil {
		p.t.Fatal(err)
	}
	p.file("sales.conf", strings.Replace(string(text), old, new, 1))
	p.output(0, "job", "save", "sales.conf")
}

func (p *periods) refuse(day, id int) {
	p.target(fmt.Sprintf(`DROP TRIGGER IF EXISTS bad;
		CREATE TRIGGER bad BEFORE INSERT ON t WHEN new.day = %d AND new.id = %d BEGIN SELECT RAISE(ABORT, 'bad row'); END`, day, id))
}

// expectDays compares the days of the rows in the target, after a number of runs.
func (p *periods) expectDays(runs int, want string) {
	p.t.Helper()
	p.ended(p.node, runs)
	p.expect("target.db", "SELECT COALESCE(group_concat(day, ''), '') FROM (SELECT day FROM t ORDER BY day)", want)
}

// sighting is how a condition appears in Prometheus, in the overview, and in the cause of its alert.
type sighting struct{ label, issue, cause string }

var (
	missingPeriod = sighting{"missing_period", "period_missing", "no run has finished"}
	unsyncedTable = sighting{"out_of_sync", "out_of_sync", "run .* out of sync"}
)

// awaitCondition waits until all three agree on whether a condition holds.
func (h *hunt) awaitCondition(node *process, console func(method, path, body string) (int, string), s sighting, holds bool) {
	h.t.Helper()
	node.waitFor(fmt.Sprintf("%s: %t", s.label, holds), func() bool {
		_, metrics := h.request("GET", "/metrics", "")
		_, overview := console("GET", "/overview", "")
		return strings.Contains(metrics, `condition="`+s.label+`"`) == holds &&
			strings.Contains(overview, `"kind":"`+s.issue+`"`) == holds &&
			regexp.MustCompile(`firing.*`+s.cause).MatchString(h.output(0, "alert", "list")) == holds
	})
}

// runListed runs the oldest period that seikan job backfill lists.
func (p *periods) runListed() {
	p.t.Helper()
	listed := regexp.MustCompile(`period: -i '(.+)' -i '(.+)'`).FindStringSubmatch(p.output(0, "job", "backfill", "sales"))
	if listed == nil {
		p.t.Fatal("no period is listed")
	}
	p.output(0, "job", "run", "sales", "-i", listed[1], "-i", listed[2])
}

const salesTable = "CREATE TABLE t (n INTEGER, id INTEGER, day INTEGER, at TEXT)"

func TestAFailedPeriodIsResumedAndIsAConditionUntilThen(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), salesTable, "enable_upsert = false")
	console := h.signIn()
	h.output(0, "alert", "rule", "set", "missed", "--kind", "missed_start")
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "111")
	p.refuse(2, 3)
	p.passDays()
	p.expectDays(4, "111333444")
	h.awaitCondition(p.node, console, missingPeriod, true)
	p.target("DROP TRIGGER bad")
	p.edit("batch_size = 1", "batch_size = 2")
	h.output(0, "job", "run", "sales")
	p.expectDays(5, "111222333444")
	h.expect("node/state/history.db", "SELECT count(DISTINCT job_id) FROM job_runs", "4")
	h.awaitCondition(p.node, console, missingPeriod, false)
}

func TestAPeriodThatCannotBeResumedExactlyWaits(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), salesTable, "enable_upsert = false, is_exactly_once = false")
	p.refuse(1, 3)
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "")
	p.target("DROP TRIGGER bad")
	p.passDays()
	p.expectDays(4, "222333444")
	h.says(0, "it waits for you: its run has appended rows", "job", "backfill", "sales")
	p.runListed()
	p.expectDays(5, "111222333444")
	if report := h.output(0, "job", "report", "sales"); strings.Contains(report, "rows_repeated") {
		t.Errorf("the target had only the rows of other periods: %s", report)
	}
}

func TestAPeriodIsNotResumedWithAnotherQuery(t *testing.T) {
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), salesTable, "enable_upsert = false")
	p.refuse(1, 3)
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "")
	p.edit("where at", "where id > 1 and at")
	p.passDays()
	p.expectDays(4, "223344")
	h.says(0, "it waits for you: its run has appended rows", "job", "backfill", "sales")
}

func TestABackfillUpToTodayHasThePeriodsOfTheJobBefore(t *testing.T) {
	h := newHunt(t)
	savePeriods(h, h.startNode(), salesTable, "enable_upsert = false")
	h.output(0, "job", "pause", "sales")
	h.output(0, "job", "save", "-n", "sales", "--schedule", "0,59 0,23 * * *")
	h.output(0, "job", "save", "sales.conf", "-n", "report", "--after", "sales")
	now := time.Now().UTC()
	from := now.AddDate(0, 0, -1).Format(time.DateOnly)
	for _, name := range []string{"sales", "report"} {
		h.says(0, "23:59:00", "job", "backfill", name, "--from", from, "--to", now.Format(time.DateOnly), "--dry-run")
	}
}

func TestPeriodsThatUpsertStayInOrder(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), "CREATE TABLE t (n INTEGER, id INTEGER PRIMARY KEY, day INTEGER, at TEXT)", "primary_keys = [id]")
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "111")
	p.refuse(2, 1)
	p.passDays()
	p.expectDays(2, "111")
	h.shows(p.node, "failed period.*\n.*skipped period", "job", "backfill", "sales")

	date := func(day int) string { return p.first.AddDate(0, 0, day-1).Format(time.DateOnly) }
	h.output(0, "job", "backfill", "sales", "--from", date(3), "--to", date(3))
	p.expectDays(3, "333")
	p.target("DROP TRIGGER bad")
	h.output(0, "job", "run", "sales")
	p.expectDays(4, "444")
	h.says(0, "it waits for you: it may overwrite", "job", "backfill", "sales")
	h.output(0, "job", "backfill", "sales", "--from", date(2), "--to", date(4))
	p.expectDays(7, "444")
	h.shows(p.node, `\AJOB.*\nsales.*finished`, "job", "backfill", "sales")
}

func TestAnExplicitSettingWinsOverCatchingUp(t *testing.T) {
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), salesTable, "enable_upsert = false", "--missed", "once")
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "111")
	p.passDays()
	h.says(0, "skipped period", "job", "backfill", "sales")
	p.expectDays(1, "111")
	h.output(0, "job", "save", "-n", "sales", "--missed", "catch_up")
	p.expectDays(4, "111222333444")
	h.file("plain.conf", datedJob("plain", "t", ""))
	h.says(3, "only a batch job that uses run_period_start", "job", "save", "plain.conf", "--missed", "catch_up")
}

func TestARestoreRepeatsNoPeriod(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	p := savePeriods(h, h.startNode(), salesTable, "enable_upsert = false")
	h.output(0, "job", "run", "sales")
	p.expectDays(1, "111")
	h.output(0, "job", "pause", "sales")
	p.passDays()
	h.home.Backups = testbed.LocalStorage(filepath.Join(h.dir, "backups"))
	restart := func(meanwhile func() error) {
		p.node.signal(syscall.SIGTERM)
		p.node.wait()
		if err := meanwhile(); err != nil {
			t.Fatal(err)
		}
		p.node = h.serve()
	}
	restart(h.home.Write)
	h.output(0, "backup", "now")
	asOf := time.Now().UTC().Truncate(time.Second).Add(time.Second)
	p.node.waitFor("the next second", func() bool { return time.Now().After(asOf) })
	p.refuse(3, 3)
	h.output(0, "job", "unpause", "sales")
	p.expectDays(4, "111222444")
	p.node.waitFor("the record of the last day", func() bool {
		records, _ := filepath.Glob(filepath.Join(h.dir, "checkpoints", "seikan-periods", "*.json")) // the pattern is valid
		text, _ := os.ReadFile(strings.Join(records, ""))                                            // it may not exist yet
		return strings.Count(string(text), `\"from\"`) == 1 && strings.Contains(string(text), fmt.Sprintf(`\"to\":%d`, p.first.AddDate(0, 0, 2).Unix()))
	})
	p.target("DROP TRIGGER bad")
	restart(func() error {
		err := os.RemoveAll(filepath.Join(h.home.Dir, "state"))
		h.output(0, "backup", "restore", "--as-of", asOf.Format(time.RFC3339))
		return err
	})
	h.output(0, "job", "unpause", "sales")
	third := p.first.AddDate(0, 0, 1).Format(time.DateOnly)
	h.shows(p.node, `\A.*unknown period: -i 'run_period_start=`+third+`.*\n.*after the restored backup.*\n\z`, "job", "backfill", "sales")
	p.runListed()
	h.shows(p.node, `sales.*FINISHED`, "job", "saved")
	h.expect("target.db", "SELECT group_concat(day, '') FROM (SELECT day FROM t ORDER BY day)", "111222333444")
}

func TestATableOfABatchJobIsAConditionUntilItIsCopiedAgain(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	console := h.signIn()
	h.output(0, "alert", "rule", "set", "sync", "--kind", "out_of_sync")
	h.sqlite("source.db")("CREATE TABLE sales (id INTEGER PRIMARY KEY); INSERT INTO sales VALUES (1), (2), (3)")
	save := func(filter string) {
		h.output(0, "job", "save", h.file("sales.conf", `env { job.name = sales, job.retry.times = 0 }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = sales, incremental_column = id, where_condition = "where `+filter+`" } }
sink { Jdbc { url = "jdbc:sqlite:target.db", generate_sink_sql = true, table = t, enable_upsert = false } }`))
	}
	save("id > 1")
	h.output(0, "job", "run", "sales", "--wait")
	save("id > 0")
	h.output(0, "job", "run", "sales", "--wait")
	h.awaitCondition(node, console, unsyncedTable, true)

	h.sqlite("target.db")("DELETE FROM t")
	h.output(0, "job", "run", "sales", "--wait")
	h.awaitCondition(node, console, unsyncedTable, false)
	h.expect("target.db", "SELECT count(*) FROM t", "3")
}

func TestABackfillContinuesACanceledRunOrStops(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	node := h.startNode()
	h.sqlite("source.db")(`CREATE TABLE sales (id INTEGER PRIMARY KEY, day TEXT);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 400) INSERT INTO sales SELECT i, '2026-01-01' FROM n`)
	backfillOf := func(name string, flags ...string) []string {
		return append([]string{"job", "backfill", name}, flags...)
	}
	save := func(name, rate string, exact bool) {
		h.output(0, "job", "save", h.file("job.conf", fmt.Sprintf(`env { job.name = %s, checkpoint.interval = 100, read_limit.rows_per_second = %s }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = sales, where_condition = "where day = '${run_date}'" } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s.db", generate_sink_sql = true, table = t, enable_upsert = false, is_exactly_once = %[3]t } }`,
			name, rate, exact)))
	}
	const counts = "SELECT count(*) || ' ' || count(DISTINCT id) FROM t"
	for name, exact := range map[string]bool{"ledger": true, "plain": false} {
		target := h.sqlite(name + ".db")
		target("CREATE TABLE t (id INTEGER, day TEXT)")
		begin := backfillOf(name, "--from", "2026-01-01", "--to", "2026-01-01")
		save(name, "2", exact)
		h.output(0, begin...)
		node.waitFor("a part of the rows", func() bool { return h.query(name+".db", "SELECT count(*) > 0 FROM t") == "1" })
		h.output(0, "job", "cancel", name)
		h.shows(node, "stopped .*canceled", backfillOf(name)...)
		save(name, "100000", exact)
		h.output(0, backfillOf(name, "--resume")...)
		if !exact {
			h.says(0, "stopped .*delete those rows", backfillOf(name)...)
			target("DELETE FROM t")
			h.output(0, backfillOf(name, "--cancel")...)
			h.output(0, begin...)
		}
		h.shows(node, "finished +1 of 1", backfillOf(name)...)
		h.expect(name+".db", counts, "400 400")
	}
	h.says(0, "no known differences", "job", "report", "ledger")
}
