package api

import (
	"context"
	"slices"
	"sync"

	"seikan/db"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/savedjob"
)

// savedSystems keeps the sources and targets of saved jobs, so that each version of a file is parsed once.
type savedSystems struct {
	mu        sync.Mutex
	byVersion map[savedVersion]savedjob.JobSystems // replaced, never changed
}

// savedVersion identifies a file. The time tells a job from an earlier one with the same name.
type savedVersion struct {
	name    string
	version int64
	savedMS int64
}

func savedVersionOf(j *savedjob.Job) savedVersion { return savedVersion{j.Name, j.Version, j.SavedMS} }

// systemsOfSaved returns the sources and targets of saved jobs. It reads their files only if one of the versions is new.
func (a *API) systemsOfSaved(ctx context.Context, jobs []savedjob.Job) (map[savedVersion]savedjob.JobSystems, error) {
	cache := &a.systems
	cache.mu.Lock()
	defer cache.mu.Unlock()
	isNew := func(j savedjob.Job) bool {
		_, known := cache.byVersion[savedVersionOf(&j)]
		return !known
	}
	if !slices.ContainsFunc(jobs, isNew) {
		return cache.byVersion, nil
	}
	stored, err := a.b.Jobs().SavedJobs(db.Stale(ctx))
	if err != nil {
		return nil, err
	}
	current := make(map[savedVersion]savedjob.JobSystems, len(stored))
	for _, s := range stored {
		version := savedVersion{secret.Mask(s.Name), s.Version, s.Changed.UnixMilli()}
		systems, known := cache.byVersion[version]
		if !known {
			if systems, err = savedjob.SystemsOfSaved(s); err != nil {
				a.log.Debug("the console shows a saved job without its sources and targets", "error", err)
			}
		}
		current[version] = systems
	}
	cache.byVersion = current
	return current, nil
}
