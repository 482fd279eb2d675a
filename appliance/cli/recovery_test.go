package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/plugin"
)

// secondDay has an incremental job that copies the table a, whose target refuses negative totals.
type secondDay struct {
	*hunt
	sink string
}

const slowly = "checkpoint.interval = 100, read_limit.rows_per_second = 5"

// eachTarget runs a test with a target that upserts, and with one that appends.
func eachTarget(t *testing.T, test func(d secondDay, upserts bool)) {
	t.Parallel()
	for name, key := range map[string]string{"upsert": "PRIMARY KEY", "append": ""} {
		t.Run(name, func(t *testing.T) { test(newSecondDay(t, key), key != "") })
	}
}

func newSecondDay(t *testing.T, key string) secondDay {
	d := secondDay{newHunt(t), `Jdbc { url = "jdbc:sqlite:out.db", table = a, generate_sink_sql = true, batch_size = 5 }`}
	if key == "" {
		d.sink = strings.Replace(d.sink, " }", ", enable_upsert = false }", 1)
	}
	d.execute("in.db", `PRAGMA journal_mode = WAL; CREATE TABLE a (id INTEGER PRIMARY KEY, total INT, changed INT NOT NULL UNIQUE);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 300) INSERT INTO a SELECT i, i, i FROM n`)
	d.execute("out.db", "PRAGMA journal_mode = WAL; CREATE TABLE a (id INTEGER "+key+", total INT CHECK (total > 0), changed INT, tag TEXT)")
	return d
}

func (d secondDay) write(env, tag string) {
	d.file("j.conf", fmt.Sprintf(`env { job.name = j, job.retry.times = 0, parameters { tag = %s }
%s }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a, incremental_column = changed } }
transform { Sql { query = "select id, total, changed, '${tag}' as tag from dual" } }
sink { %s }`, tag, env, d.sink))
}

func (d secondDay) save(env, tag string, flags ...string) {
	d.write(env, tag)
	d.output(0, append([]string{"job", "save", "j.conf"}, flags...)...)
}

const countsOfA = "SELECT count(*) || ' ' || count(DISTINCT id) FROM a"

func (d secondDay) awaitRows(p *process) {
	p.waitFor("a row", func() bool { return d.query("out.db", "SELECT count(*) > 0 FROM a") == "1" })
}

// runSaved starts the job after a number of runs, and waits for the new run and, unless it comes alone, the resumed one.
func (d secondDay) runSaved(node *process, runs int, alone bool) {
	d.output(0, "job", "run", "j")
	if !alone {
		runs++
	}
	d.ended(node, runs+1)
}

const briskly = "checkpoint.interval = 100, read_limit.rows_per_second = 150"

func TestP16ASavedJobRecoversWithItsCurrentVersion(t *testing.T) {
	eachTarget(t, func(d secondDay, upserts bool) {
		node := d.startNode()
		d.execute("in.db", "UPDATE a SET total = -1 WHERE id IN (290, 295)")
		d.save(briskly, "old")
		d.output(0, "job", "run", "j")
		d.ended(node, 1)
		d.execute("in.db", "UPDATE a SET total = 1, changed = 301 WHERE id = 290")
		d.save("dirty.max-count = 1", "new")
		d.runSaved(node, 1, upserts)
		d.expect("out.db", countsOfA, "299 299")
		if !upserts {
			d.expect("out.db", "SELECT group_concat(id) FROM a WHERE tag = 'new'", "290")
		}
	})
}

func TestP16ASavedJobRecoversAfterACancel(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, upserts bool) {
		node := d.startNode()
		d.save(slowly, "x")
		d.output(0, "job", "run", "j")
		d.awaitRows(node)
		d.output(0, "job", "cancel", "j")
		d.ended(node, 1)
		d.execute("in.db", "INSERT INTO a VALUES (0, 1, 301)")
		d.save("", "x")
		d.runSaved(node, 1, upserts)
		d.expect("out.db", countsOfA, "301 301")
	})
}

func TestP16ASavedJobRecoversAfterItsTimeLimit(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, _ bool) {
		node := d.startNode()
		d.save(slowly, "x")
		d.output(0, "job", "run", "j")
		d.awaitRows(node)
		d.save(slowly, "x", "--time-limit", "1s")
		d.ended(node, 1)
		d.execute("in.db", "INSERT INTO a VALUES (0, 1, 301)")
		d.save("", "x", "--time-limit", "1h")
		d.output(0, "job", "run", "j")
		node.waitFor("each row once", func() bool { return d.query("out.db", countsOfA) == "301 301" })
	})
}

func TestP16TheSameCommandRecoversAfterAKill(t *testing.T) {
	eachTarget(t, func(d secondDay, upserts bool) {
		d.write(slowly, "x")
		p := d.begin(d.command("run", "j.conf"))
		d.awaitRows(p)
		p.signal(syscall.SIGKILL)
		p.wait()
		d.execute("in.db", "INSERT INTO a VALUES (0, 1, 301)")
		d.write("", "x")
		output := d.finish(d.command("run", "j.conf", "-o", "json")).out
		d.expect("out.db", countsOfA, "301 301")

		var printed struct {
			Written int
			Resumed struct {
				Written int
				Report  map[string]any
			}
		}
		if err := json.Unmarshal([]byte(output), &printed); err != nil {
			d.t.Fatal(err)
		}
		if hasReport := printed.Resumed.Report != nil; hasReport == upserts || printed.Written+printed.Resumed.Written != 301 {
			d.t.Errorf("the output does not account for each run:\n%s", output)
		}
	})
}

func TestP16ACorrectedFileIsDeliveredAndAChangedOneIsNoticed(t *testing.T) {
	t.Parallel()
	for _, alsoChanged := range []bool{false, true} {
		t.Run(fmt.Sprint("changed=", alsoChanged), func(t *testing.T) {
			d := newSecondDay(t, "")
			if err := os.Mkdir(filepath.Join(d.dir, "in"), 0o755); err != nil {
				t.Fatal(err)
			}
			d.file("in/1.csv", "1,1\n")
			d.file("in/2.csv", strings.Repeat("2,2\n", 10))
			d.file("in/3.csv", "3,bad\n")
			d.file("j.conf", fmt.Sprintf(`env { job.name = j, %s }
source { LocalFile { path = in, file_format_type = csv, discovery_mode = new, schema { fields { id = int, total = int } } } }
sink { %s }`, slowly, d.sink))
			d.output(1, "run", "j.conf")
			d.file("in/3.csv", "3,3\n")
			if alsoChanged {
				d.file("in/1.csv", "1,100\n")
				d.says(1, "1.csv has changed since an earlier run delivered it. ", "run", "j.conf")
			} else {
				d.output(0, "run", "j.conf")
			}
			d.expect("out.db", countsOfA, "12 3")
		})
	}
}

// The ledger alone knows what the failed run has delivered, since it has no checkpoint.
func TestP16AResumedLoadVerifiesTheRowsThatItSkips(t *testing.T) {
	t.Parallel()
	lines := func(from, to int) string {
		var text strings.Builder
		for id := from; id <= to; id++ {
			fmt.Fprintf(&text, "%d,1\n", id)
		}
		return text.String()
	}
	const rows = 2*plugin.BatchRows + 100
	body := lines(3, rows-1)
	for name, c := range map[string]struct {
		first, second string
		exit          int
		says          string
	}{
		"only corrected":           {lines(1, 1), lines(2, 2), 0, ""},
		"a delivered row is gone":  {lines(1, 1), "", 1, "seikan jobs forget"},
		"a delivered row differs":  {lines(1, 1), "2,9\n", 1, "may no longer begin with"},
		"a delivered file differs": {"1,9\n", lines(2, 2), 1, "1.csv has changed since an earlier run delivered it"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newSecondDay(t, "")
			if err := os.Mkdir(filepath.Join(d.dir, "in"), 0o755); err != nil {
				t.Fatal(err)
			}
			d.file("in/1.csv", lines(1, 1))
			d.file("in/2.csv", lines(2, 2)+body+fmt.Sprint(rows, ",-1\n"))
			d.file("j.conf", `env { job.name = j, job.retry.times = 0 }
source { LocalFile { path = in, file_format_type = csv, discovery_mode = new, schema { fields { id = int, total = int } } } }
sink { `+strings.Replace(d.sink, "batch_size = 5", "batch_size = 1000", 1)+` }`)
			d.output(1, "run", "j.conf")
			d.expect("out.db", "SELECT count(*) > 2 FROM a", "1")

			d.file("in/1.csv", c.first)
			d.file("in/2.csv", c.second+body+fmt.Sprint(rows, ",1000\n"))
			d.says(c.exit, c.says, "run", "j.conf")
			if c.exit == 0 {
				d.expect("out.db", countsOfA, fmt.Sprint(rows, " ", rows))
			}
		})
	}
}

// follow runs the command with which a refusal says to resume.
func (d secondDay) follow(refusal string, flags ...string) {
	d.t.Helper()
	command := regexp.MustCompile(`Resume it first.*: seikan (.*)`).FindStringSubmatch(refusal)
	if command == nil {
		d.t.Fatalf("no remedy in:\n%s", refusal)
	}
	d.output(0, append(strings.Fields(command[1]), flags...)...)
}

func TestP16ASubmittedJobRecovers(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, upserts bool) {
		d.startNode()
		submit := []string{"job", "submit", "j.conf", "--wait"}
		d.execute("in.db", "UPDATE a SET total = -1 WHERE id = 290")
		d.write(briskly, "x")
		d.output(1, submit...)
		d.execute("in.db", "UPDATE a SET total = 1, changed = 301 WHERE id = 290")
		d.execute("in.db", "INSERT INTO a VALUES (0, 1, 302)")
		if out := d.output(0, submit...); strings.Contains(out, "resuming job") == upserts {
			d.t.Errorf("the submit says:\n%s", out)
		}
		d.expect("out.db", countsOfA, "301 301")
	})
}

func TestP16ASubmitWithVariablesDoesNotRunAnOutdatedFile(t *testing.T) {
	d := newSecondDay(t, "")
	d.startNode()
	submit := []string{"job", "submit", "j.conf", "--wait", "-i", "tag=y"}
	d.execute("in.db", "UPDATE a SET total = -1 WHERE id = 290")
	d.write(briskly, "x")
	d.output(1, submit...)
	d.execute("in.db", "UPDATE a SET total = 1 WHERE id = 290")

	d.write("", "x")
	d.says(1, "Resume it first.*\n.*name it after the ID", submit...)

	d.write(briskly, "x")
	d.says(0, "resuming job", submit...)
	d.expect("out.db", countsOfA, "300 300")
}

func TestP16ASubmitThatDoesNotWaitNamesTheRunToResume(t *testing.T) {
	d := newSecondDay(t, "")
	node := d.startNode()
	d.execute("in.db", "UPDATE a SET total = -1 WHERE id = 90")
	d.write(briskly, "x")
	d.output(1, "job", "submit", "j.conf", "--wait")
	d.execute("in.db", "UPDATE a SET total = 1 WHERE id = 90")
	d.write("", "x")
	_ = d.command("job", "submit", "j.conf").Run() // it may return before the refusal
	d.ended(node, 2)
	d.says(0, "Resume it first", "job", "show", "j")
	d.output(0, "job", "submit", "j.conf", "--wait") // a refused run must not hold up later ones
	d.expect("out.db", countsOfA, "300 300")
}

// failAndForget lets a second run fail, and then starts the job over as the manual says.
func (d secondDay) failAndForget(start, forget []string) {
	d.output(0, start...)
	d.execute("in.db", "INSERT INTO a SELECT id + 300, iif(id = 290, -1, 1), changed + 300 FROM a")
	d.output(1, start...)
	d.execute("in.db", "UPDATE a SET total = 1")
	d.execute("out.db", "DELETE FROM a")
	d.output(0, forget...)
}

func TestP16ForgettingAJobEndsItsInterruptedRun(t *testing.T) {
	const env = "checkpoint.interval = 100, read_limit.rows_per_second = 500"
	t.Run("local", func(t *testing.T) {
		eachTarget(t, func(d secondDay, _ bool) {
			d.write(env, "x")
			start := []string{"run", "j.conf", "--restore", "last"}
			d.failAndForget(start, []string{"jobs", "forget", "j"})
			d.says(1, "position was reset", "run", "j.conf", "--restore", "j")
			for range 2 {
				d.output(0, start...)
				d.expect("out.db", countsOfA, "600 600")
			}
		})
	})
	t.Run("saved", func(t *testing.T) {
		d := newSecondDay(t, "")
		d.startNode()
		d.save(env, "x", "--after-failure", "resume")
		start := []string{"job", "run", "j", "--wait"}
		d.failAndForget(start, []string{"job", "forget", "j"})
		d.output(0, start...)
		d.expect("out.db", countsOfA, "600 600")
	})
}

func TestP17ACopyKnowsTheJobFileThatFillsItsTarget(t *testing.T) {
	d := newSecondDay(t, "")
	d.file("j.conf", `source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a, incremental_column = changed } }, sink { `+d.sink+" }")
	d.output(0, "run", "j.conf")
	d.env = []string{"SEIKAN_STATE_DIR=" + filepath.Join(d.dir, "other")}
	d.says(1, "would add them again", "copy", "sqlite:in.db/a", "sqlite:out.db/a", "--incremental", "changed", "--set", "sink.enable_upsert=false")
	d.expect("out.db", countsOfA, "300 300")
}

func TestP16TheRestoreOfAnUnknownJobReportsTheRowsThatItMayRepeat(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, upserts bool) {
		d.startNode()
		d.file("j.conf", `source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a } }, sink { `+d.sink+" }")
		for i, id := range []string{"71", "72"} {
			d.output(0, "seatunnel.sh", "-c", "j.conf", "-r", id)
			out := d.output(0, "job", "report", id)
			if hadRows := i > 0; strings.Contains(out, "is not in the state") != (hadRows && !upserts) {
				d.t.Errorf("the report of job %s is:\n%s", id, out)
			}
		}
	})
}

func TestP16TheRemediesAfterACanceledExportWork(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, remedy := range []string{"restore", "forget", "restart"} {
		t.Run(remedy, func(t *testing.T) {
			d := newSecondDay(t, "")
			d.sink = "LocalFile { path = out, tmp_path = tmp, file_format_type = json }"
			d.write(slowly, "x")
			start := []string{"run", "j.conf"}
			first := start
			if remedy == "restart" {
				start = []string{"copy", "sqlite:in.db/a", "out/", "--format", "json", "--incremental", "changed"}
				first = append(start, "--set", "checkpoint.interval=100", "--set", "read_limit.rows_per_second=5")
			}
			p := d.begin(d.command(first...))
			p.waitFor("a file", func() bool { return d.exported() > 0 })
			p.signal(syscall.SIGINT)
			p.wait()
			d.write("", "x")
			refusal := d.output(1, start...)
			if !strings.Contains(refusal, remedy) {
				t.Fatalf("no remedy in:\n%s", refusal)
			}
			want := 300 + d.exported()
			switch remedy {
			case "restore":
				d.follow(refusal)
			case "restart":
				d.says(0, "written again", append(start, "--restart")...)
			default:
				if err := os.RemoveAll(filepath.Join(d.dir, "out")); err != nil {
					t.Fatal(err)
				}
				d.output(0, "jobs", "forget", "j")
				want = 300
			}
			d.output(0, start...)
			if got := d.exported(); got != want {
				t.Errorf("%d rows, want %d", got, want)
			}
		})
	}
}

func (d secondDay) exported() (rows int) {
	files, _ := filepath.Glob(filepath.Join(d.dir, "out", "*.json*")) // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			d.t.Fatal(err)
		}
		rows += strings.Count(string(text), "\n")
	}
	return rows
}

func TestP16ARejectedRowCountsOnceUntilItsKeyIsDelivered(t *testing.T) {
	seeds.Variation(t)
	d := newSecondDay(t, "PRIMARY KEY")
	node := d.startNode()
	call := d.signIn()
	d.save("dirty.max-count = 9", "x")
	for run, c := range []struct {
		change string
		open   int
	}{
		{"total = iif(id = 3, 'unreadable', -1) WHERE id <= 3", 3},
		{"total = iif(id = 3, 'still', -2), changed = 400 + id WHERE id <= 3", 3},
		{"total = 1, changed = 500 + id WHERE id IN (2, 3)", 1},
	} {
		d.execute("in.db", "UPDATE a SET "+c.change)
		d.runSaved(node, run, true)
		d.says(0, fmt.Sprintf(`\n%d rows? kept`, c.open), "job", "rejected", "j", "--all-runs")
		node.waitFor("the count in the overview", func() bool {
			_, answer := call("GET", "/overview", "")
			return regexp.MustCompile(fmt.Sprintf(`"kind":"rows_rejected"[^}]*"count":%d\b`, c.open)).MatchString(answer)
		})
	}
	d.sink = `Jdbc { url = "jdbc:sqlite:out.db", table = other, generate_sink_sql = true }`
	d.save("", "x")
	d.runSaved(node, 3, true)
	d.says(0, `\n1 row kept`, "job", "rejected", "j", "--all-runs") // its own target still lacks it
}

func TestP16ARetryNeedsNoTableThatTheJobHasDropped(t *testing.T) {
	d := newSecondDay(t, "PRIMARY KEY")
	node := d.startNode()
	save := func(more string) {
		d.file("j.conf", `env { job.name = j, dirty.max-count = 9 }
source { Jdbc { url = "jdbc:sqlite:in.db", table_list = [{ table_path = a }`+more+`] } }
sink { Jdbc { url = "jdbc:sqlite:out.db", table = "${table_name}", generate_sink_sql = true } }`)
		d.output(0, "job", "save", "j.conf")
	}
	d.execute("in.db", "CREATE TABLE legacy (id INTEGER PRIMARY KEY); UPDATE a SET total = -1 WHERE id = 1")
	save(", { table_path = legacy }")
	d.runSaved(node, 0, true)
	save("")
	d.execute("in.db", "DROP TABLE legacy; UPDATE a SET total = 1 WHERE id = 1")
	d.says(0, "1 row retried", "job", "rejected", "j", "--retry")
	d.expect("out.db", countsOfA, "300 300")
}
