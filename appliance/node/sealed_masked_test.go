package node

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/savedjob"
)

func TestSecretsInListsAndDatedTextsAreSealedOnceAllNodesCanOpenThem(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 2)
	s, other := c.masterAndOther()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const text = `source { FakeSource { schema { fields { url = string, urls = "array<string>" } }
		rows = [{ kind = INSERT, fields { url = "http://h/${run_date}?token=s3cret-dated", urls = ["ftp://ann:s3cret-item@h"] } }] } }` + anySink
	saveAndRun := func(name string) {
		t.Helper()
		must(s.services.Saved.Save(t.Context(), savedjob.Request{Name: name, Text: text}))
		must(s.services.Saved.Act(t.Context(), savedjob.Action{Name: name, Action: savedjob.Run, Parameters: map[string]string{"run_date": "2024-01-31"}}))
		wait.For(t, "the run has finished", func() bool {
			_, found, _ := s.jobs.LastRun(t.Context(), name, "", state.FinishedRuns)
			return found
		})
	}
	inClear := func(name string) string {
		t.Helper()
		rows, err := s.Raft.LeaderStore().Query(t.Context(), db.S(`SELECT count(*) FROM (SELECT name, text FROM job UNION ALL SELECT name, job_json FROM schedule
			UNION ALL SELECT name, job_json FROM job_version) WHERE name = ? AND instr(text, 's3cret')`, name))
		must(nil, err)
		return fmt.Sprint(rows.Values[0][0])
	}

	c.announce(c.nodes[other], "0.5.0")
	saveAndRun("mixed")
	if inClear("mixed") == "0" {
		t.Error("a node of 0.5.0 would lack the secrets")
	}
	c.announce(c.nodes[other], release.Current)
	saveAndRun("upgraded")
	before, err := s.jobs.SavedJob(t.Context(), "mixed")
	must(nil, err)
	if n := inClear("upgraded"); n != "0" {
		t.Errorf("%s texts of a new job have its secrets", n)
	}
	must(s.leader.scrub(t.Context()))
	if after, err := s.jobs.SavedJob(t.Context(), "mixed"); err != nil || after.Version != before.Version || inClear("mixed") != "0" {
		t.Errorf("the earlier job has version %d, and its secrets in %s texts (%v)", after.Version, inClear("mixed"), err)
	}
	for _, name := range []string{"mixed", "upgraded"} {
		last, _, err := s.jobs.LastRun(t.Context(), name, "")
		must(nil, err)
		run, err := s.jobs.Job(t.Context(), last.ID)
		must(nil, err)
		file, err := s.jobAPI.opened(run)
		must(nil, err)
		got := string(conf.JSON(file.Root))
		if !strings.Contains(got, "http://h/2024-01-31?token=s3cret-dated") || !strings.Contains(got, "ftp://ann:s3cret-item@h") {
			t.Errorf("the run of %s has %s", name, got)
		}
	}
}
