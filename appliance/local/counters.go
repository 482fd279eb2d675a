package local

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// countersEvery is how often a running job's counters are written for other processes.
const countersEvery = time.Second

func (l *State) countersFile(jobID string) string {
	return filepath.Join(l.dir, "run", jobID+".counters")
}

func (l *State) currentFile(jobID string) string {
	return filepath.Join(l.dir, "run", jobID+".current")
}

// countersPerTick keeps the cost of publishing constant: a job with thousands of tables publishes less often.
const countersPerTick = 10000

// Publish writes a running job's counters and current checkpoints to files, usually once a second, so that other processes can
// show them. The returned function ends that and removes the files.
func (l *State) Publish(run *master.LocalRun) func() {
	jobID := run.JobID()
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(countersEvery)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			now := run.Counters()
			current := run.CurrentCheckpoints().ByJob[jobID]
			if err := errors.Join(replaceJSON(l.countersFile(jobID), now), replaceJSON(l.currentFile(jobID), current)); err != nil {
				l.log.Warn("the job's counters cannot be shown to other processes", "error", err)
				return
			}
			tick.Reset(countersEvery * time.Duration(1+len(now)/countersPerTick))
		}
	})
	return func() {
		close(done)
		wg.Wait()
		_ = l.dropPublished(jobID) // the final counters are in the job's row
	}
}

func replaceJSON(path string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	if err := os.WriteFile(path+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// published returns the last counters that Publish wrote, or "".
func (l *State) published(jobID string) string {
	text, err := os.ReadFile(l.countersFile(jobID))
	if err != nil || !json.Valid(text) {
		return ""
	}
	return string(text)
}

// Counters returns the final counters of a job or, while it runs, the last published ones. It returns nil if
// there are none.
func (l *State) Counters(j state.Job) (map[string]int64, error) {
	text := j.Metrics
	if text == "" {
		text = l.published(j.ID)
	}
	if text == "" {
		return nil, nil
	}
	var out map[string]int64
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		return nil, fmt.Errorf("read the counters of job %s: %w", j.ID, err)
	}
	return out, nil
}

// CurrentCheckpoints returns the published entry of master.CurrentCheckpoints.ByJob for a job, or nil.
func (l *State) CurrentCheckpoints(jobID string) (byPipeline map[int64]int64) {
	text, err := os.ReadFile(l.currentFile(jobID))
	if err != nil || json.Unmarshal(text, &byPipeline) != nil {
		return nil
	}
	return byPipeline
}

// dropPublished removes what a process that has ended has published.
func (l *State) dropPublished(jobID string) error {
	for _, path := range []string{l.countersFile(jobID), l.currentFile(jobID)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
