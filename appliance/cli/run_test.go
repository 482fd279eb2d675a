package cli_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
)

func TestRunPrintsWhatWasMoved(t *testing.T) {
	b := newBench(t)
	job := b.file("good.conf", good)
	b.run("run", job, "--job-id", id).check(t, 0, []string{"Submit job finished, job id: " + id + ", job name: demo", "rowIndex=16",
		"Job (" + id + ") end with state FINISHED", "Total Read Count          :                  32\nTotal Write Count         :                  32\n"}, nil)
	b.run("jobs").check(t, 0, []string{id, "demo", "FINISHED", "32"}, nil)
	b.as("seatunnel.sh", "-m", "local", "-l").check(t, 0, []string{"Job ID ", "---", id + "  demo      FINISHED"}, nil)
	b.as("seatunnel.sh", "-m", "local", "-j", id).check(t, 0, []string{`{"jobId":` + id + `,"jobName":"demo","jobStatus":"FINISHED"`}, nil)
	b.as("seatunnel.sh", "-m", "local", "--metrics", id).check(t, 0, []string{`"SinkWriteCount#fake"`, `"value": 32`}, nil)
	if r := b.run("run", job, "-q"); r.code != 0 || r.out+r.err != "" {
		t.Errorf("quiet: %+v", r)
	}
}

func TestSeatunnelShRunsAJob(t *testing.T) {
	b := newBench(t)
	job := b.file("good.conf", strings.Replace(good, "row.num = 16", "row.num = ${n}", 1))
	r := b.as("seatunnel.sh", "--config", job, "--master", "local", "-i", "n=3", "-n", "named", "--async", "--set-job-id", "77")
	r.check(t, 0, []string{"Parsed config file: \n{", "Submit job finished, job id: 77, job name: named", "end with state FINISHED",
		" - \n***********************************************\n           Job Statistic Information\n", "Total Read Count          :                   6\n"},
		[]string{"--async is ignored"})
	b.as("seatunnel.sh", "-m", "local", "-j", "78").check(t, 0, []string{`{"err":"jobId : 78 not found"}`}, nil)
	b.as("seatunnel.sh", "-m", "local", "--metrics", "78").check(t, 1, nil, []string{"job 78 not found"})
	b.as("seatunnel.sh", "-m", "local", "--get_running_job_metrics").check(t, 0, []string{"{}\n"}, nil)
}

func TestConfigErrorShowsTheColumn(t *testing.T) {
	b := newBench(t)
	job := b.file("bad.conf", "env { }\nsource { FakeSource { row.num = many, schema { fields { id = bigint } } } }\nsink { Consol { } }\n")
	want := []string{"bad.conf:2:33", `must be a whole number, not "`, "bad.conf:3:8", `^^^^^^ did you mean "Console"?`, "2 errors"}
	b.run("run", job).check(t, 3, nil, want)
	b.run("check", job).check(t, 3, nil, want)
	b.as("seatunnel.sh", "-m", "local", "-c", job).check(t, 1, nil, append(want, "Config Error:", "Reason:"+job+":2:33"))
	b.as("seatunnel.sh", "--check", "-c", job).check(t, 1, nil, want)
	b.run("run", filepath.Join(b.dir, "none.conf")).check(t, 3, nil, []string{"none.conf: no such file"})
}

func TestFailedJobSaysWhyAndHowToResume(t *testing.T) {
	b := newBench(t)
	job := b.file("failing.conf", failing)
	b.run("run", job, "--job-id", id).check(t, 1, []string{"end with state FAILED"}, []string{"MIN_ROW = 50", "--restore " + id})
	b.as("seatunnel.sh", "-m", "local", "-c", job).check(t, 1, nil, []string{"\n\nFatal Error, \n\nReason:SeaTunnel job executed failed\n", "MIN_ROW = 50"})
	if j := b.show(id); j.Status != "FAILED" || !strings.Contains(j.Error, "MIN_ROW") || j.Read != 4 {
		t.Errorf("%+v", j)
	}
}

// TestALocalRunIsLogged: what happened at night is looked for in a file, the reason of a failure first.
func TestALocalRunIsLogged(t *testing.T) {
	b := newBench(t)
	b.run("run", "-q", b.file("failing.conf", failing)).check(t, 1, nil, []string{"MIN_ROW = 50"})
	path := filepath.Join(b.state, "logs", "seatunnel-client.log")
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), "Submit job finished") || !strings.Contains(string(text), "MIN_ROW = 50") {
		t.Errorf("%s: %s, %v", path, text, err)
	}
	if info, err := os.Stat(filepath.Dir(path)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("what jobs print is for everyone to read: %v, %v", info, err)
	}
}

func TestCheckAcceptsAndSamples(t *testing.T) {
	b := newBench(t)
	job := b.file("good.conf", good)
	out := []string{"pipeline-1: parallelism 2", "fake(id BIGINT, name STRING)", "guarantee: at-least-once", "is valid."}
	b.run("check", job).check(t, 0, out, nil)
	b.as("seatunnel.sh", "--check", "-c", job).check(t, 0, out, nil)
	r := b.run("check", b.slow(), "--sample", "3")
	r.check(t, 0, []string{"guarantee: exactly-once", ", 3 rows of fake", "      id\n"}, nil)
	if n := strings.Count(r.out, "      +I "); n != 3 {
		t.Errorf("%d rows", n)
	}
	if touched := append(b.files("out"), b.files("tmp")...); len(touched) > 0 {
		t.Errorf("the sink was touched: %v", touched)
	}
	ledger := b.file("ledger.conf", strings.Replace(good, "Console { }", fmt.Sprintf(`Jdbc { url = "jdbc:sqlite:%s", driver = "org.sqlite.JDBC",
		generate_sink_sql = true, database = main, table = t, is_exactly_once = true }`, filepath.Join(b.dir, "out", "t.db")), 1))
	b.run("check", ledger).check(t, 3, nil, []string{"out not found; create it"})
	if err := os.Mkdir(filepath.Join(b.dir, "out"), 0o700); err != nil {
		t.Fatal(err)
	}
	b.run("check", ledger).check(t, 0, []string{"guarantee: exactly-once", `CREATE TABLE IF NOT EXISTS "seikan_ledger"`}, nil)
	if touched := b.files("out"); len(touched) > 0 {
		t.Errorf("check wrote %v", touched)
	}
	b.run("check", job, "--sample", "-1").check(t, 2, nil, []string{"--sample -1"})
}

func TestFirstInterruptCancelsAndKeepsWhatIsCommitted(t *testing.T) {
	b := newBench(t)
	p := b.start("run", b.slow(), "--job-id", id)
	p.waitPublished()
	p.signal(os.Interrupt)
	p.wait().check(t, 6, []string{"end with state CANCELED", "Total Read Count"}, []string{"stopping…"})
	if j := b.show(id); j.Status != "CANCELED" {
		t.Errorf("%+v", j)
	}
	if b.rows() == 0 {
		t.Error("the committed rows are gone")
	}
	if left := b.files("tmp"); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestSecondInterruptEndsAtOnceAndTheJobCanBeRestored(t *testing.T) {
	b := newBench(t)
	p := b.start("run", b.slow(), "--job-id", id)
	p.waitPublished()
	p.signal(syscall.SIGSTOP) // so that the job cannot end between the two signals
	p.signal(os.Interrupt)
	p.signal(syscall.SIGTERM) // two of the same kind may be delivered as one
	p.signal(syscall.SIGCONT)
	if r := p.wait(); r.code != 130 {
		t.Fatalf("exit code %d\n%s%s", r.code, r.out, r.err)
	}
	b.run("jobs", "show", id).check(t, 0, []string{"FAILED", " --restore " + id}, nil)
}

// A scheduler must not take a job that was ended with its process for a complete one.
func TestSeatunnelShEndedByASignalExitsLikeAJVM(t *testing.T) {
	b := newBench(t)
	c := testbed.Command(t, b.state, "-m", "local", "-c", b.slow())
	c.Args[0] = "seatunnel.sh"
	p := b.begin(c)
	p.waitPublished()
	p.signal(syscall.SIGTERM)
	p.wait().check(t, 143, []string{"end with state CANCELED"}, nil)
}

func TestRunWithoutAHomeDirectory(t *testing.T) {
	b := newBench(t)
	closed := b.file("closed", "a file, so nothing can be created below it")
	job := b.file("job.conf", "env { job.mode = BATCH }\nsource { FakeSource { row.num = 3, schema { fields { id = int } } } }\nsink { Console {} }")
	for home, code := range map[string]int{"HOME=" + closed: 0, "HOME=": 0} {
		c := testbed.Command(t, b.state, "run", job)
		c.Env = append(c.Env, "SEIKAN_STATE_DIR=", "XDG_STATE_HOME=", "TMPDIR="+b.dir, home)
		b.finish(c).check(t, code, []string{"Total Write Count"}, []string{"set SEIKAN_STATE_DIR to keep them"})
	}
	if left, err := filepath.Glob(filepath.Join(b.dir, "seikan-state-*")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, error %v", left, err)
	}
}

func TestRestoreFromSavepointOfAnotherProcess(t *testing.T) {
	b := newBench(t)
	job := b.slow()
	const rows = 40000 // twenty seconds, unless it is stopped
	vars := []string{"-i", fmt.Sprintf("rows=%d,splits=400", rows)}
	p := b.start(append([]string{"run", job, "--job-id", id}, vars...)...)
	p.waitPublished()
	b.run("jobs", "savepoint", id).check(t, 0, []string{"job " + id + ": SAVEPOINT_DONE"}, nil)
	p.wait().check(t, 0, []string{"end with state SAVEPOINT_DONE", "--restore " + id}, nil)
	if n := b.rows(); n == 0 || n >= rows {
		t.Fatalf("%d rows at the savepoint", n)
	}
	b.run("jobs", "savepoint", id).check(t, 1, nil, []string{"has already ended: SAVEPOINT_DONE"})
	b.run(append([]string{"run", job, "--restore", id, "-i", "rate=10000000"}, vars...)...).check(t, 0, []string{"end with state FINISHED"}, nil)
	if n := b.rows(); n != rows {
		t.Errorf("%d rows, not %d", n, rows)
	}
	if j := b.show(id); len(j.Runs) != 2 || j.Runs[0].Status != "SAVEPOINT_DONE" || j.Runs[1].Status != "FINISHED" {
		t.Errorf("%+v", j)
	}
	b.run("run", job, "--restore", id).check(t, 1, nil, []string{"cannot be restored"})
}

func TestCancelFromAnotherProcess(t *testing.T) {
	b := newBench(t)
	p := b.start("run", b.slow(), "--job-id", id)
	p.waitPublished()
	b.run("run", b.slow(), "--restore", id).check(t, 1, nil, []string{"cannot be restored: it is RUNNING"})
	p.waitFor("the counters of a running job", func() bool { return b.show(id).Read > 0 })
	if r := b.as("seatunnel.sh", "-m", "local", "--get_running_job_metrics"); !strings.Contains(r.out, `"SourceReceivedCount#fake"`) {
		t.Errorf("%s%s", r.out, r.err)
	}
	b.as("seatunnel.sh", "-m", "local", "-can", id).check(t, 0, nil, nil)
	p.wait().check(t, 6, []string{"end with state CANCELED"}, nil)
	b.as("seatunnel.sh", "-m", "local", "-can", id, "99").check(t, 0, nil, []string{"warning: job " + id + " has already ended: CANCELED", "warning: job 99 not found"})
	b.run("jobs", "cancel", id).check(t, 1, nil, []string{"has already ended: CANCELED"})
}

func TestKilledJobShowsAsFailedAndCanBeRestored(t *testing.T) {
	b := newBench(t)
	p := b.start("run", b.slow(), "--job-id", id)
	p.waitPublished()
	p.signal(syscall.SIGKILL)
	p.wait()
	b.run("jobs").check(t, 0, []string{id, "FAILED"}, nil)
	b.run("jobs", "show", id).check(t, 0, []string{" --restore " + id}, nil)
	b.run("__complete", "jobs", "show", "").check(t, 0, []string{id + "\tslow FAILED"}, nil)
	again := b.start("run", b.slow(), "--restore", id)
	again.waitFor("a word of the checkpoint", func() bool { return strings.Contains(again.out.String(), "restoring from checkpoint") })
	again.signal(os.Interrupt)
	again.wait().check(t, 6, nil, nil)
}

func TestJobIDIsTakenOnce(t *testing.T) {
	b := newBench(t)
	job := b.file("good.conf", good)
	b.run("run", job, "--job-id", "5", "-q").check(t, 0, nil, nil)
	b.run("run", job, "--job-id", "5").check(t, 1, nil, []string{"job id 5 is in use", "--restore 5"})
	b.as("seatunnel.sh", "-m", "local", "-c", job, "--set-job-id", "5").check(t, 1, nil, []string{"job id 5 is in use"})
	b.run("run", job, "--job-id", "../5").check(t, 2, nil, []string{`job id "../5"`})
	b.run("run", job, "--restore", "6").check(t, 1, nil, []string{"job 6 not found"})
	b.run("jobs", "show", "6").check(t, 5, nil, []string{"job 6 not found"})
	b.run("jobs", "cancel", "6").check(t, 5, nil, []string{"job 6 not found"})
}

func TestStateDirectoryThatCannotBeUsed(t *testing.T) {
	b := newBench(t)
	b.state = b.file("a-file", "")
	b.run("jobs").check(t, 1, nil, []string{"state directory", "a-file", "SEIKAN_STATE_DIR"})
	b.run("run", b.file("good.conf", good)).check(t, 1, nil, []string{"SEIKAN_STATE_DIR"})
}

func TestWrongArgumentsAreUsageErrors(t *testing.T) {
	b := newBench(t)
	for want, args := range map[string][]string{
		`did you mean "check"?`:      {"chek"},
		`did you mean "stop"?`:       {"jobs", "stopp"},
		"run expects one argument":   {"run"},
		"unknown flag: --bogus":      {"run", "--bogus"},
		"expected table or json":     {"jobs", "-o", "yaml"},
		"init expects two arguments": {"init", "FakeSource"},
		"expected source, transf":    {"connectors", "-k", "verb"},
		"omit --job-id":              {"run", "x", "--job-id", "1", "--restore", "2"},
	} {
		b.run(args...).check(t, 2, nil, []string{want})
	}
	b.run("connectors", "Jdb").check(t, 5, nil, []string{`did you mean "Jdbc"?`})
	b.run("connectors", "pulsar").check(t, 5, nil, []string{"Pulsar is not supported", "Use `Kafka`"})
	b.run("init", "FakeSourc", "Console").check(t, 5, nil, []string{`source "FakeSourc" not found`, `did you mean "FakeSource"?`})
}

func TestSecretsAreEncryptedAndDecrypted(t *testing.T) {
	b := newBench(t)
	b.file("shade.key", strings.Repeat("0f", 32))
	plain := b.file("plain.conf", `env { shade.identifier = aes, shade.key-file = shade.key }
source { FakeSource { password = geheim, schema { fields { id = bigint } } } }
sink { Console { } }`)
	r := b.run("encrypt", plain)
	r.check(t, 0, []string{`"password":"v1:`}, nil)
	sealed := b.file("sealed.json", r.out)
	b.run("decrypt", sealed).check(t, 0, []string{`"password":"geheim"`}, nil)
	b.as("seatunnel.sh", "--decrypt", "-c", sealed).check(t, 0, []string{`"password": "geheim"`}, nil)
	b.as("seatunnel.sh", "--encrypt", "--decrypt", "-c", plain).check(t, 0, []string{`"password": "v1:`}, nil)
	b.run("decrypt", plain).check(t, 3, nil, []string{"cannot decode"})
}

func TestCompletionAndLists(t *testing.T) {
	b := newBench(t)
	for _, shell := range []string{"bash", "zsh", "fish"} {
		b.run("completion", shell).check(t, 0, []string{"seikan"}, nil)
	}
	b.run("__complete", "init", "").check(t, 0, []string{"FakeSource\n"}, nil)
	b.run("__complete", "init", "FakeSource", "").check(t, 0, []string{"Console\n"}, nil)
	b.run("__complete", "jobs", "show", "").check(t, 0, []string{":4"}, nil)
	if _, err := os.Stat(b.state); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("completion made a state directory: %v", err)
	}
	b.run("connectors").check(t, 0, []string{"source     FakeSource", "sink       Console"}, nil)
	b.run("connectors", "console", "-o", "json").check(t, 0, []string{`"key": "log.print.delay.ms"`, `"default": 0`}, nil)
	b.run("version", "-o", "json").check(t, 0, []string{`"version": "`}, nil)
	b.as("seatunnel-connector.sh", "-l").check(t, 0, []string{"Source\n", "FakeSource", "Sink\n"}, nil)
	b.as("seatunnel-connector.sh", "-pt", "sink", "-o", "Console").check(t, 0, []string{"log.print.data"}, nil)
	b.as("seatunnel-connector.sh").check(t, 234, []string{"Usage: seatunnel-connector.sh"}, nil)
}

func TestInitNeedsOnlyItsMarkedPlaces(t *testing.T) {
	b := newBench(t)
	if err := os.Mkdir(filepath.Join(b.dir, "orders"), 0o700); err != nil {
		t.Fatal(err)
	}
	b.file("orders/a.csv", "1,one\n2,two\n")
	for _, pair := range [][]string{{"FakeSource", "Console"}, {"LocalFile", "LocalFile"}, {"LocalFile", "Jdbc"}, {"FakeSource", "Console", "-t", "FilterRowKind"}} {
		r := b.run(append([]string{"init"}, pair...)...)
		r.check(t, 0, []string{"FILL IN", "plugin_input = "}, nil)
		job := b.file("init.conf", strings.ReplaceAll(r.out, "/data/", b.dir+"/")) // the examples' places
		b.run("check", job, "--sample", "1").check(t, 0, []string{"is valid."}, nil)
	}
}

func TestExamplesRun(t *testing.T) {
	b := newBench(t)
	home := filepath.Join("..", "..", "packaging", "home", "examples")
	files, err := filepath.Glob(filepath.Join(home, "*.*"))
	if err != nil || len(files) < 4 {
		t.Fatalf("%v %v", files, err)
	}
	for _, file := range files {
		out := filepath.Join(b.dir, filepath.Base(file))
		if err := os.Mkdir(out, 0o700); err != nil {
			t.Fatal(err)
		}
		args := []string{file, "-i", "data=" + filepath.Join(home, "data"), "-i", "out=" + out}
		b.run(append([]string{"check", "--sample", "1"}, args...)...).check(t, 0, []string{"is valid."}, nil)
		b.run(append([]string{"run"}, args...)...).check(t, 0, []string{"end with state FINISHED"}, nil)
	}
}

func TestAJobFileNeedsNoEnv(t *testing.T) {
	b := newBench(t)
	job := b.file("job.conf", "source { FakeSource { row.num = 2, schema { fields { id = int } } } }\nsink { Console {} }")
	b.run("check", job).check(t, 0, []string{"is valid"}, nil)
	b.run("run", job, "--strict").check(t, 0, []string{"end with state FINISHED"}, nil)
}
