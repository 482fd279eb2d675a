package state

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"seikan/db"
)

// PendingChange is a saved version that no run has carried out yet. A streaming run carries it out with its first checkpoint, and
// a batch run by finishing.
type PendingChange struct {
	Version  int64  `json:"version"`            // of the saved job; 0: no change is pending
	Approval string `json:"approval"`           // Submit.Approval of the runs of Version
	Compared bool   `json:"compared,omitempty"` // with what the job has written
	// Requested identifies the requested deletions with the changes that they were requested for, separated by spaces.
	Requested string `json:"requested,omitempty"`
	// Cleanups has the IDs of the cleanups among them, separated by spaces. A save that replaces the change cancels these.
	Cleanups string `json:"cleanups,omitempty"`

	// Previous is the version to which the job returns if Version fails before writing, or 0. With Restricts, the job stays
	// stopped instead, because Previous delivers data that Version withholds.
	Previous  int64 `json:"previous,omitempty"`
	Restricts bool  `json:"restricts,omitempty"`

	Started bool   `json:"started,omitempty"` // the job's last run is one of Version
	From    string `json:"from,omitempty"`    // the newest checkpoint of each pipeline before that run, as JSON
	Problem string `json:"problem,omitempty"` // why Previous runs in the place of Version
}

// addChanges sets the Change of saved jobs that were selected by a condition.
func (j *Jobs) addChanges(ctx context.Context, jobs []SavedJob, where string, args ...any) error {
	rows, err := j.query(ctx, "SELECT name, change FROM job_change WHERE name IN (SELECT name FROM schedule "+where+")", args...)
	if err != nil {
		return err
	}
	byName := map[string]PendingChange{}
	for _, r := range rows {
		name := r.text()
		var c PendingChange
		if err := json.Unmarshal([]byte(r.text()), &c); err != nil {
			return fmt.Errorf("read the pending change of job %s: %w", name, err)
		}
		byName[name] = c
	}
	for i := range jobs {
		s := &jobs[i]
		s.storedChange = byName[s.Name]
		if s.storedChange.Version == s.Version {
			s.Change = s.storedChange
		}
	}
	return nil
}

// updateChange returns the statements that store Change.
func (s *SavedJob) updateChange() []db.Statement {
	was := s.storedChange
	s.storedChange = s.Change
	switch s.Change {
	case was:
		return nil
	case PendingChange{}:
		return []db.Statement{db.S("DELETE FROM job_change WHERE name = ?", s.Name)}
	}
	return []db.Statement{db.S("INSERT OR REPLACE INTO job_change(name, change) VALUES (?, ?)", s.Name, detailOf(s.Change))}
}

// replaceCleanups returns the statements that cancel the cleanups of a change that a save has replaced, and add others.
func (j *Jobs) replaceCleanups(ctx context.Context, old, s SavedJob, cleanups []Cleanup) ([]db.Statement, error) {
	added := j.addCleanups(ctx, cleanups)
	if old.Change.Cleanups == "" || old.Change.Cleanups == s.Change.Cleanups {
		return added, nil
	}
	ids := strings.Fields(old.Change.Cleanups)
	withdrawn, err := j.Deletions(ctx, s.Name)
	withdrawn = slices.DeleteFunc(withdrawn, func(c Cleanup) bool { return !slices.Contains(ids, c.ID) })
	return append(j.endCleanups(CleanupCanceled, withdrawn...), added...), err
}

// returnEvent returns the event of a saved job that has just returned to its previous version, if it has.
func (j *Jobs) returnEvent(before, after SavedJob) []db.Statement {
	if before.Change.Problem != "" || after.Change.Problem == "" {
		return nil
	}
	return []db.Statement{j.event(after.JobID, WarningKind, after.Change.Problem, "")}
}
