package incremental

import (
	"context"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/storage"
)

// Forecast asks what the next run of a job does.
type Forecast struct {
	Name, File    string // see state.Jobs.Identity
	Before, After change.Version
	Saved         bool // the run gets a change.Approval
}

// Continued is a table that keeps its state, unless its targets are empty.
type Continued struct {
	Pipeline int
	Table    string
	// Behind indicates that a target lacks rows, which cannot be copied without duplicates in another one.
	Behind bool
	// Doubted indicates that a target may lack rows, because the job began before 0.3.0.
	Doubted bool
}

// Continued returns the tables that List.Begin would not read in full. Unlike change.Compare, it knows all earlier versions.
func (f Forecast) Continued(ctx context.Context, blobs storage.Store) (out []Continued, _ error) {
	l := List{Blobs: blobs, folder: folderOf(f.Name, f.File)}
	if _, err := l.refresh(ctx); err != nil {
		return nil, err
	}
	tracks, err := tracksIn(l.known)
	if err != nil {
		return nil, err
	}
	if len(tracks) == 0 && len(l.known) > 0 {
		tracks = adoptedTracks(f.Before)
	}
	start := Start{Contents: func(string, int) Contents { return Unknown }, Prunes: func(string) bool { return false }}
	if f.Saved {
		start.Approval = &change.Approval{}
	}
	var pipelines []int
	for _, t := range f.After.Tables {
		if t.KeepsState {
			start.Version.Tables = append(start.Version.Tables, t)
			pipelines = append(pipelines, t.Pipeline)
		}
	}
	stored := map[string]bool{}
	for _, t := range tracks {
		stored[t.Name+"|"+t.Scope] = true
	}
	for _, pipeline := range slices.Compact(pipelines) {
		d := decider{Start: start, jobID: "next", pipeline: pipeline, tracks: slices.Clone(tracks)}
		d.adopted = slices.ContainsFunc(tracks, func(t track) bool { return t.Adopted })
		decisions, _, _ := d.decide() // a run that fails continues no table
		for _, one := range decisions {
			if one.again || !stored[one.table.Name+"|"+one.track.Scope] {
				continue
			}
			doubted := slices.ContainsFunc(one.track.Routes, func(r route) bool { return r.Doubted && !r.Unused })
			out = append(out, Continued{Pipeline: pipeline, Table: one.table.Name, Behind: one.outOfSync, Doubted: doubted})
		}
	}
	return out, nil
}
