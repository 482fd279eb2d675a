//go:build releases

package releases

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/appliance/testbed/wait"
)

// job is a job as the command line shows it.
type job struct {
	ID, Name, Mode, Status, Error string
	Submitted                     time.Time
	Read, Written                 int
	Checkpoints                   []struct {
		ID      int
		Status  string
		Current bool
	}
	Tables []struct{ Table, State string }
}

func (j job) String() string {
	return fmt.Sprintf("%s %s %s %s %d %d", j.ID, j.Name, j.Mode, j.Status, j.Read, j.Written)
}

func (j job) ended() bool {
	return slices.Contains([]string{"FINISHED", "FAILED", "CANCELED", "SAVEPOINT_DONE"}, j.Status)
}

// checkpoint returns the number of the newest completed checkpoint, or 0.
func (j job) checkpoint() (newest int) {
	for _, c := range j.Checkpoints {
		if c.Status == "COMPLETED" {
			newest = max(newest, c.ID)
		}
	}
	return newest
}

// idle reports whether the job skips its checkpoints.
func (j job) idle() bool { return len(j.Checkpoints) > 0 && j.Checkpoints[0].Current }

// hasTable returns the condition that the table whose name ends in suffix is in a state.
func hasTable(suffix, state string) func(job) bool {
	return func(j job) bool {
		for _, t := range j.Tables {
			if strings.HasSuffix(t.Table, suffix) {
				return t.State == state
			}
		}
		return false
	}
}

// jobs lists the jobs of the node or the local ones, depending on the site's state.
func (s *site) jobs() (all []job) {
	s.t.Helper()
	if s.state == nodeState {
		s.decode(&all, "job", "list")
	} else {
		s.decode(&all, "jobs")
	}
	return all
}

// waitForJob returns the job once it meets a condition. It ends the test if the job ends without that.
func (s *site) waitForJob(id, what string, condition func(job) bool) (j job) {
	s.t.Helper()
	command := map[string]string{nodeState: "job", localState: "jobs"}[s.state]
	wait.NoError(s.t, "job "+id+" "+what, func() error {
		r := s.try("", command, "show", id, "-o", "json")
		if r.code != 0 {
			return errors.New(r.stderr)
		}
		j = job{}
		must(s.t, json.Unmarshal([]byte(r.stdout), &j))
		if condition(j) {
			return nil
		}
		if j.ended() {
			s.t.Fatalf("expected that job %s %s: %s %s", id, what, j, j.Error)
		}
		return errors.New(j.String())
	})
	return j
}

// waitForCheckpoint returns when a checkpoint that began after the call is complete, or when the job is idle.
func (s *site) waitForCheckpoint(id string) {
	s.t.Helper()
	before := s.waitForJob(id, "runs", func(j job) bool { return j.Status == "RUNNING" }).checkpoint()
	s.waitForJob(id, "has a new checkpoint", func(j job) bool { return j.checkpoint() > before+1 || j.idle() }) // one may be in progress
}

// runFile runs a job to its end, on the node or locally, depending on the site's state.
func (s *site) runFile(conf string, flags ...string) {
	s.t.Helper()
	command := map[string][]string{nodeState: {"job", "submit", conf, "--wait"}, localState: {"run", "-q", conf}}[s.state]
	s.run(append(command, flags...)...)
}
