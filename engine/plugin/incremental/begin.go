package incremental

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
	"seikan/storage"
)

// Begin decides which tables of the pipeline keep their state, and stores that before any row is written, so that a run which
// fails cannot leave its rows under another version's name. It returns the differences that the job's changes have caused. Begin
// precedes all other calls of an attempt.
func (l *List) Begin(ctx context.Context, start Start) ([]report.Difference, error) {
	if err := CheckNotAbandoned(ctx, l.Jobs, l.JobID); err != nil {
		return nil, err
	}
	if _, err := l.Known(ctx); err != nil {
		return nil, err
	}
	if err := l.checkFirstRun(ctx, start.Version); err != nil {
		return nil, err
	}
	tracks, err := tracksIn(l.known)
	if err != nil || (len(tracks) == 0 && !start.Upgraded) { // an older node may start the next run
		return nil, err
	}
	if len(tracks) == 0 && (len(l.known) > 0 || start.Resumed) {
		if tracks, err = l.adopt(ctx, start); err != nil {
			return nil, err
		}
	}
	d := decider{Start: start, jobID: l.JobID, pipeline: l.Pipeline, tracks: tracks}
	d.adopted = slices.ContainsFunc(tracks, func(t track) bool { return t.Adopted })
	if start.ReadEvidence != nil { // after the list, so that no record is older than its track
		if l.evidence, err = start.ReadEvidence(ctx, ownerOf(l.folder)); err != nil {
			return nil, err
		}
		d.Evidence = l.evidence
		d.salt = state.RandomID()
		d.known = l.known
		d.claimedItems = sync.OnceValues(func() (items, error) { return l.claimedItems(ctx) })
		if d.advanced, err = l.hasAdvanced(ctx, start); err != nil {
			return nil, err
		}
		l.progress = &progress{inherited: d.advanced}
		d.isForgotten = func(jobID string) (bool, error) { return l.isForgotten(ctx, jobID) }
		d.findReloader = func(record feed.Record) (string, error) { return l.findReloader(ctx, record) }
	}
	decisions, changed, err := d.decide()
	if err != nil {
		return nil, err
	}
	l.decisions = map[string]decision{}
	var differences []report.Difference
	for _, one := range decisions {
		l.decisions[one.table.Name] = one
		changed = append(changed, one.track)
		differences = append(differences, one.differences()...)
		if one.again {
			report.LogStep(l.Log, "the table is read in full, because the job or the table has changed", "table", one.table.Name)
		}
	}
	if err := l.store(ctx, changed, l.Now().UnixMilli()); err != nil {
		return differences, err
	}
	if d.isVoid(decisions) {
		return nil, l.giveUp(ctx)
	}
	if err := d.releaseRivals(ctx); err != nil {
		return differences, err
	}
	return differences, l.beginRecords(ctx)
}

// adopt gives state without tracks to the version before the approved one, or else to the present version. It stores the tracks of
// all pipelines, because another one may fail before it begins.
func (l *List) adopt(ctx context.Context, start Start) (tracks []track, err error) {
	before := start.Version
	isKnown := start.Approval != nil && len(start.Approval.Before) > 0
	if isKnown {
		if before, err = change.Decode(start.Approval.Before); err != nil {
			return nil, err
		}
	}
	tracks = adoptedTracks(before)
	for i := range tracks {
		edit := NoEdit
		if !isKnown && start.Edit != nil {
			if edit, err = start.Edit(tracks[i].table(tracks[i].Pipelines[0], false)); err != nil {
				return nil, err
			}
		}
		for k := range tracks[i].Routes {
			tracks[i].Routes[k].adopt(edit, l.JobID)
		}
	}
	return tracks, l.store(ctx, tracks, 0) // older than whatever another pipeline has stored since
}

func adoptedTracks(v change.Version) (tracks []track) {
	tables, pipelines := distinct(v.Tables)
	for i, t := range tables {
		if t.KeepsState {
			adopted := track{ID: fingerprint(t), Name: t.Name, Pipelines: pipelines[i], Routes: routesOf(t), Adopted: true}
			tracks = append(tracks, adopted)
		}
	}
	return tracks
}

// adopt makes a route say what is known about the runs before the one with the ID jobID.
func (r *route) adopt(edit Edit, jobID string) {
	if r.Variable {
		r.Since = jobID
	}
	r.Doubted = edit == OtherFile
	if edit == MaskAdded {
		r.Digests = maps.Clone(r.Digests)
		delete(r.Digests, change.Masks)
	}
}

// store adds the tracks that have changed to the list, in one write. at is the time in milliseconds.
func (l *List) store(ctx context.Context, tracks []track, at int64) error {
	part := items{}
	for _, t := range tracks {
		text, err := json.Marshal(t)
		if err != nil {
			return err
		}
		if old := l.known[trackKey+t.ID]; old.version != string(text) {
			part[trackKey+t.ID] = item{version: string(text), at: max(at, old.at+1)} // the clocks of nodes may differ
		}
	}
	if len(part) == 0 {
		return nil
	}
	name := fmt.Sprintf("%s%s%013d-%s-%s-%d", l.folder, partsFolder, at, change.Digest(fmt.Sprint(part)), l.JobID, l.Pipeline)
	if err := write(ctx, l.Blobs, name, part); err != nil {
		return err
	}
	l.parts[name] = true
	l.known.merge(part)
	return nil
}

// EarlierRoutes returns a function that finds the route by which a table has last written the target of another route. It may
// precede Begin. The approval may be nil.
func (l *List) EarlierRoutes(
	ctx context.Context, approval *change.Approval,
) (func(table string, is change.Route) (change.Route, bool), error) {
	if _, err := l.Known(ctx); err != nil {
		return nil, err
	}
	tracks, err := tracksIn(l.known)
	if err != nil {
		return nil, err
	}
	if len(tracks) == 0 && approval != nil && len(approval.Before) > 0 { // Begin will adopt the state
		before, err := change.Decode(approval.Before)
		if err != nil {
			return nil, err
		}
		for _, t := range before.Tables {
			tracks = append(tracks, track{Name: t.Name, Routes: routesOf(t)})
		}
	}
	byName := map[string][]track{}
	for _, t := range tracks {
		byName[t.Name] = append(byName[t.Name], t)
	}
	return func(table string, is change.Route) (was change.Route, found bool) {
		for _, t := range byName[table] {
			if r := t.find(is); r != nil && (!found || !t.Dormant) {
				was = r.Route
				found = true
			}
		}
		return was, found
	}, nil
}

// Scope implements plugin.DeliveryHistory.
func (l *List) Scope(table string) string { return l.decisions[table].track.Scope }

// Pruned returns the tables whose full copy in this run ends by deleting all other rows from their targets.
func (l *List) Pruned() []string {
	var tables []string
	for name, d := range l.decisions {
		if d.track.Prune == l.JobID {
			tables = append(tables, name)
		}
	}
	slices.Sort(tables)
	return tables
}

// IsCurrent reports whether no later run has started a table over.
func (l *List) IsCurrent(ctx context.Context, table string) (bool, error) {
	if _, err := l.refresh(ctx); err != nil {
		return false, err
	}
	return l.isCurrent(l.decisions[table].track), nil
}

func (l *List) isCurrent(t track) bool {
	var stored track
	return json.Unmarshal([]byte(l.known[trackKey+t.ID].version), &stored) == nil && stored.Scope == t.Scope
}

// Settle records what the run has done to the targets, after its last commit and before Finish. hasRead reports whether the run
// has read rows of a table.
func (l *List) Settle(ctx context.Context, hasRead func(table string) bool) error {
	if err := l.open(ctx); err != nil {
		return err
	}
	if err := l.reconcile(ctx); err != nil { // Finish would take a claim that was lost during the run for an empty one
		return err
	}
	if _, err := l.refresh(ctx); err != nil {
		return err
	}
	tracks := map[string]track{}
	for name, d := range l.decisions {
		t := d.track.clone()
		if hasRead(name) {
			t = d.delivered.clone()
		}
		t.Copying = false
		if t.Restored {
			t.Restored = false
			t.RestoredFor = l.JobID
		}
		if t.Prune == l.JobID {
			t.Prune = ""
		}
		if l.isCurrent(t) {
			tracks[name] = t
		}
	}
	if err := l.settleRecords(ctx, tracks, hasRead); err != nil {
		return err
	}
	if err := l.endAdvance(ctx); err != nil {
		return err
	}
	return l.store(ctx, slices.Collect(maps.Values(tracks)), l.Now().UnixMilli())
}

// StoredVersion returns the version of a job that its cursors and lists of delivered files belong to. A target that is out of sync
// differs from every version. found is false if the job has no state, or only that of a release before 0.3.0.
func StoredVersion(ctx context.Context, blobs storage.Store, name, file string) (v change.Version, found bool, err error) {
	l := List{Blobs: blobs, folder: folderOf(name, file)}
	if _, err := l.refresh(ctx); err != nil {
		return v, false, err
	}
	tracks, err := tracksIn(l.known)
	for _, t := range tracks {
		if t.Dormant {
			continue
		}
		t.Routes = slices.DeleteFunc(t.Routes, func(r route) bool { return r.Unused })
		for _, pipeline := range t.Pipelines {
			v.Tables = append(v.Tables, t.table(pipeline, true))
		}
	}
	return v, len(tracks) > 0, err
}
