package rejected

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"seikan/db"
	"seikan/db/state"
)

// census keeps the counts of the state store equal to the storage, so that issues and alerts need no access to the storage.
type census struct {
	mu      sync.Mutex           // held while counting, so that an older count never replaces a newer one
	mark    state.RejectionsMark // what the counts cover
	settled bool                 // nothing was reported between the last two counts

	timeMu sync.Mutex
	began  time.Time // of the last count that succeeded
}

// CountedAt returns when the last count of this process began. The counts include every row that was stored before.
func (s *Service) CountedAt() time.Time {
	s.census.timeMu.Lock()
	defer s.census.timeMu.Unlock()
	return s.census.began
}

// CountIfDue updates state.Jobs.KeptRejected if a run has reported rejected rows or was interrupted, and every ExpireEvery. The
// master calls it regularly. Each report causes two counts, because a task may store its rows just after it.
func (s *Service) CountIfDue(ctx context.Context) error {
	s.census.mu.Lock()
	defer s.census.mu.Unlock()
	changed, mark, err := s.Jobs.RejectionsSince(db.Stale(ctx), s.census.mark)
	if err != nil {
		return err
	}
	if !changed && s.census.settled && time.Since(s.CountedAt()) < ExpireEvery {
		s.census.mark = mark
		return nil
	}
	if err := s.count(ctx); err != nil {
		return err
	}
	s.census.mark = mark
	s.census.settled = !changed
	return nil
}

// recount updates the counts after rows were removed.
func (s *Service) recount(ctx context.Context) error {
	s.census.mu.Lock()
	defer s.census.mu.Unlock()
	s.census.settled = false // CountIfDue repeats a count that fails
	return s.count(ctx)
}

func (s *Service) count(ctx context.Context) error {
	began := time.Now()
	counts, err := CountByJob(ctx, s.Blobs)
	if err != nil {
		return err
	}
	err = s.Jobs.SaveKeptRejected(ctx, counts, func(jobID string) (string, error) { return s.nameOf(ctx, jobID) })
	if err != nil {
		return err
	}
	s.census.timeMu.Lock()
	defer s.census.timeMu.Unlock()
	s.census.began = began
	return nil
}

// nameOf returns state.KeptRejected.Name.
func (s *Service) nameOf(ctx context.Context, jobID string) (string, error) {
	saved, err := s.Jobs.SavedJobsOfRun(ctx, "", jobID)
	if err != nil {
		return "", err
	}
	if len(saved) > 0 {
		return saved[0].Name, nil
	}
	run, err := s.Jobs.Job(ctx, jobID)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return "", err
	}
	if s.Unnamed != nil && s.Unnamed(run.Name) {
		return jobID, nil
	}
	return cmp.Or(run.Name, jobID), nil
}

// CountByTable returns how many rows of each table a run and the other runs of its job keep. It shows no row, and is not audited.
func (s *Service) CountByTable(ctx context.Context, jobID string) (map[string]int, error) {
	runs, _, err := s.runsOf(ctx, jobID)
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, run := range runs {
		objects, err := read(ctx, s.Blobs, run)
		if err != nil {
			return nil, err
		}
		for _, row := range (Request{}).selected(objects) {
			counts[row.Table]++
		}
	}
	return counts, nil
}

// runsOf returns a job ID, followed by the others of the same job that keep rows, the newest first, and how many rows
// the others keep.
func (s *Service) runsOf(ctx context.Context, jobID string) (runs []string, inOthers int, _ error) {
	name, err := s.nameOf(ctx, jobID)
	if err != nil {
		return nil, 0, err
	}
	counts, err := CountByJob(ctx, s.Blobs)
	if err != nil {
		return nil, 0, err
	}
	kept, err := s.Jobs.KeptRejected(ctx)
	if err != nil {
		return nil, 0, err
	}
	names := map[string]string{}
	for _, k := range kept {
		names[k.JobID] = k.Name
	}
	asked, err := s.Jobs.OwnedRun(ctx, jobID)
	if err != nil {
		return nil, 0, err
	}
	var others []string
	for id := range counts {
		if names[id] == "" { // not counted yet, or without a cluster
			if names[id], err = s.nameOf(ctx, id); err != nil {
				return nil, 0, err
			}
		}
		if id == jobID || names[id] != name || !validJobID.MatchString(id) {
			continue
		}
		other, err := s.Jobs.OwnedRun(ctx, id)
		if err != nil {
			return nil, 0, err
		}
		if state.MemberOf(asked.Group).May(other.Group) { // access to one run must not lead to the rows of another group
			others = append(others, id)
			inOthers += int(counts[id])
		}
	}
	slices.Sort(others)
	slices.Reverse(others)
	return append([]string{jobID}, others...), inOthers, nil
}
