package cli_test

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/local"
	"seikan/appliance/testbed"
	"seikan/appliance/testbed/manual"
	"seikan/db/state"
)

// scheduling is a bench with a stand-in for systemd.
type scheduling struct{ *bench }

func newScheduling(t *testing.T) scheduling {
	b := newBench(t)
	b.file("systemctl", manual.NoSystemd)
	if err := os.Chmod(filepath.Join(b.dir, "systemctl"), 0o700); err != nil {
		t.Fatal(err)
	}
	return scheduling{b}
}

func (s scheduling) start(args ...string) *process {
	s.t.Helper()
	c := testbed.Command(s.t, s.state, append([]string{"schedule"}, args...)...)
	c.Dir = s.dir
	c.Env = append(c.Env, "PATH="+s.dir+":"+os.Getenv("PATH"), "UNITS="+filepath.Join(s.dir, "units"), "TZ=", "SHELL_ONLY=secret")
	return s.begin(c)
}

func (s scheduling) run(args ...string) result {
	s.t.Helper()
	return s.start(args...).wait()
}

// change changes the state of a schedule as time would.
func (s scheduling) change(name string, change func(*state.SavedJob)) {
	s.t.Helper()
	l, err := local.Open(s.t.Context(), s.state, slog.New(slog.DiscardHandler))
	if err != nil {
		s.t.Fatal(err)
	}
	defer l.Close()
	if _, err := l.Jobs.ChangeSavedJob(s.t.Context(), name, func(row *state.SavedJob) error {
		change(row)
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
}

func (s scheduling) text(path string) string {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, path))
	if err != nil && !os.IsNotExist(err) {
		s.t.Fatal(err)
	}
	return string(text)
}

type scheduled struct {
	Job    string
	Status string `json:"last_status"`
	ID     string `json:"last_job_id"`
	Error  string `json:"last_error"`
	Paused bool
	Skip   int `json:"skipped_starts"`
}

func (s scheduling) list() (out []scheduled) {
	s.t.Helper()
	if r := s.run("list", "-o", "json"); json.Unmarshal([]byte(r.out), &out) != nil {
		s.t.Fatalf("%+v", r)
	}
	return out
}

const nightly = `env { job.name = "nightly" }
source { FakeSource { row.num = 2, schema { fields { id = bigint } } } }
sink { LocalFile { path = "out/${run_date}", file_format_type = csv } }`

func TestMissedStartsOfAScheduleHappenOnce(t *testing.T) {
	s := newScheduling(t)
	s.file("nightly.conf", nightly)
	s.run("nightly.conf", "0 2 * * *", "--timezone", "UTC").check(t, 0, []string{"job nightly is scheduled; next start: "}, nil)
	for name, want := range map[string]string{"timer": "OnCalendar=*-*-* 02:00:00 UTC\n", "service": `"schedule" "start" "--due" "--" "nightly"`} {
		if text := s.text("units/user/seikan-schedule-nightly." + name); !strings.Contains(text, want) {
			t.Errorf("the unit lacks %s:\n%s", want, text)
		}
	}
	s.run("start", "--due", "nightly").check(t, 0, nil, nil)
	if len(s.files("out")) > 0 {
		t.Fatal("it started before its time")
	}
	s.change("nightly", func(row *state.SavedJob) { row.Done = row.Done.AddDate(0, 0, -3) })
	s.run("start", "--due", "nightly").check(t, 0, []string{"Total Write Count         :                   2"}, nil)
	s.run("start", "--due", "nightly").check(t, 0, nil, nil)
	planned := time.Now().UTC().Add(-2 * time.Hour).Format(time.DateOnly)
	if files := s.files("out"); len(files) != 1 || !strings.Contains(files[0], planned) {
		t.Errorf("%q, not one file of %s", files, planned)
	}
	const starts = "SELECT date(planned_at) || ' after ' || start_count || ' ' || reason FROM job_runs JOIN skipped_starts USING (job_key)"
	query := testbed.Command(t, s.state, "sql", "-c", starts)
	s.begin(query).wait().check(t, 0, []string{planned + " after 2 missed"}, nil)
	s.run("pause", "nightly.conf").check(t, 0, []string{"job nightly is paused"}, nil)
	if all := s.list(); len(all) != 1 || all[0].Status != "FINISHED" || !all[0].Paused {
		t.Errorf("%+v", all)
	}
	s.run("resume", "nightly").check(t, 0, []string{"next start"}, nil)
	s.run("remove", "nightly").check(t, 0, []string{"no longer scheduled"}, nil)
	if units, rows := s.files("units"), s.list(); len(units)+len(rows) > 0 {
		t.Errorf("%q and %+v remain", units, rows)
	}
	s.run("remove", "nightly").check(t, 5, nil, []string{"job nightly is not scheduled"})
}

func TestAlertsOfAScheduleAreSentOncePerChange(t *testing.T) {
	s := newScheduling(t)
	s.file("nightly.conf", nightly)
	s.run("nightly.conf", "@daily", "--on-failure", `echo "$SEIKAN_STATUS $(cat)" >> alerts`).check(t, 0, nil, nil)
	alerts := func() int { return strings.Count(s.text("alerts"), "Seikan job nightly") }
	for i, step := range []struct {
		job   string
		code  int
		sent  int
		words string
	}{
		{nightly, 0, 0, ""},
		{"env {", 3, 1, "FAILED Seikan job nightly on "},
		{strings.Replace(nightly, "out/", "/dev/null/", 1), 1, 1, ""},
		{nightly, 0, 2, "works again"}, // the failed run, then its own
		{nightly, 0, 2, ""},
	} {
		s.file("nightly.conf", step.job)
		r := s.run("start", "nightly")
		if r.code != step.code || alerts() != step.sent || !strings.Contains(s.text("alerts"), step.words) {
			t.Fatalf("start %d: exit code %d\n%s\nalerts:\n%s", i+1, r.code, r.err, s.text("alerts"))
		}
	}
	if n := len(s.files("out")); n != 4 {
		t.Errorf("%d files, not those of the first run, of the resumed one, and of two new ones", n)
	}
}

func TestAScheduleSkipsStartsDuringARunAndReportsAKilledOne(t *testing.T) {
	s := newScheduling(t)
	s.slow()
	s.run("slow.conf", "0 2 * * *", "--on-failure", "cat >> alerts").check(t, 0, nil, nil)
	p := s.start("start", "slow")
	p.waitPublished()
	s.change("slow", func(row *state.SavedJob) { row.Done = row.Done.AddDate(0, 0, -2) })
	s.run("start", "--due", "slow").check(t, 0, nil, []string{"the start is skipped"})
	if all := s.list(); all[0].Skip != 1 || all[0].Status != "RUNNING" {
		t.Errorf("%+v", all)
	}
	p.signal(os.Kill)
	<-p.ended
	s.run("settle", "slow").check(t, 0, nil, nil) // systemd does it
	if text := s.text("alerts"); !strings.Contains(text, "the process that ran the job ended") {
		t.Errorf("the alert is %q", text)
	}
}

func TestTimersDoNotHaveTheVariablesOfTheShell(t *testing.T) {
	s := newScheduling(t)
	s.file("job.conf", `env { job.mode = BATCH }
source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }
sink { Jdbc { url = "jdbc:sqlite:x.db", username = a, password = "${env:SHELL_ONLY}", table = t, generate_sink_sql = true } }`)
	s.run("job.conf", "@daily").check(t, 3, nil, []string{"the job reads SHELL_ONLY from the environment of this shell", "--env-file"})
	s.file("secrets", "SHELL_ONLY=other\n")
	s.run("job.conf", "@daily", "--env-file", "secrets").check(t, 0, nil, nil)
	s.run("start", "job.conf").check(t, 0, nil, nil)
	s.run("job.conf", "0", "2", "*", "*", "*").check(t, 2, nil, []string{"in quotes"})
	s.run("job.conf", "0 2 * *").check(t, 2, nil, []string{`such as "0 2 * * *"`})
}
