package incremental

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
	"seikan/storage"
)

// This file compares a track with what its source and its targets say about themselves.
//
// Each route is a feed. Its serial is stored with the cursor, because the two must be lost and restored together. A run writes the
// record in the target first, so the record of an unfinished run may be one ahead.

// Evidence is what the source and the targets of a pipeline say, and keeps the records in the targets. Routes are named by their
// table and their index in change.Table.Routes.
type Evidence interface {
	// Source describes the source of a table.
	Source(table string) Source
	// Target describes the target of a route.
	Target(table string, route int) Target
	// Write stores the serials of some feeds, and returns those whose targets have refused that.
	Write(ctx context.Context, serials []Serial) (denied []Serial, _ error)
	// Release deletes some records of other feeds from the target of a route, if that is permitted.
	Release(ctx context.Context, table string, route int, records []feed.Record) error
}

// Source is the source of a table.
type Source struct {
	feed.Witness
	Origin feed.Origin
	// Variable indicates that a variable has a part in the address, and Connected that a named connection has the address.
	Variable, Connected bool
	Vouched             bool // env.same_source
	// Recognize is plugin.WitnessSource.Recognize for the table.
	Recognize func(place string, delivered func(key string) (string, bool)) feed.Likeness
}

// Target is the target of a route.
type Target struct {
	Keeps      bool // it can keep records
	Conclusive bool // see plugin.Feeds
	Connected  bool // a named connection has its address
	Records    []feed.Record
	// Alike are those of the Records whose feeds read the same rows of the same source as the route.
	Alike []feed.Record
	// HasFileOf reports whether it is known to have a file that a run has written. It may be nil.
	HasFileOf func(jobID string) (bool, error)
}

// Serial is the serial of the feed of a route.
type Serial struct {
	Table  string
	Route  int
	Feed   string
	Number int64
}

// knownSource is an address from which a track has read.
type knownSource struct {
	Origin feed.Origin `json:"origin"`
	Place  string      `json:"place"`
	// Filed is the Place in the keys of the items. It is an earlier address of the same source, or Place.
	Filed string `json:"filed"`
}

// maxSources limits the addresses that a track remembers, apart from those whose items are filed under another one.
const maxSources = 8

var unsureRemedy = advice.Define("if it is the same, %s; if it is another one, %s",
	advice.Set("same_source", "true").Worded("add --same-source, or set same_source = true in env").For(advice.Copy, "add --same-source"),
	advice.Text(StartOver))

// withSource returns a track whose first source is the present one. If that is an earlier source at another address, the routes
// get the present address, so that the table counts as unchanged.
func (d *decider) withSource(table change.Table, old track) (track, error) {
	if d.Evidence == nil || len(table.Routes) == 0 {
		return old, nil
	}
	now := d.Evidence.Source(table.Name)
	if now.Place == "" {
		return old, nil
	}
	filed, likeness, err := d.recognize(old, now)
	if err != nil {
		return old, err
	}
	isEdited := slices.ContainsFunc(old.Routes, func(r route) bool {
		return !r.Unused && r.Digests[change.Source] != table.Routes[0].Digests[change.Source]
	})
	if isLiteral := !now.Variable && (isEdited || now.Connected); isLiteral && likeness == feed.Unsure {
		if err := d.checkUnsure(table, old); err != nil {
			return old, err
		}
	}
	if likeness == feed.Unsure && d.Resumed { // the run keeps its claim, and the next one decides
		return old, nil
	}
	t := old.clone()
	if continuesLast := likeness == feed.Same && filed == old.Sources[0].Filed; continuesLast && now.Place != old.Sources[0].Place {
		for i := range t.Routes {
			t.Routes[i].respell(change.Source, table.Routes[0])
		}
	}
	t.Sources = []knownSource{{Origin: now.Origin, Place: now.Place, Filed: filed}}
	for _, earlier := range old.Sources {
		isKept := len(t.Sources) < maxSources || earlier.Filed != earlier.Place
		if isKept && earlier.Place != now.Place {
			t.Sources = append(t.Sources, earlier)
		}
	}
	return t, nil
}

// recognize returns knownSource.Filed for a source, and how it compares with the earlier one that is most like it.
func (d *decider) recognize(t track, now Source) (filed string, best feed.Likeness, _ error) {
	if i := slices.IndexFunc(t.Sources, func(s knownSource) bool { return s.Place == now.Place }); i >= 0 {
		return t.Sources[i].Filed, feed.Same, nil
	}
	if len(t.Sources) == 0 {
		return now.Place, feed.None, nil
	}
	claimed, err := d.claimedItems()
	if err != nil {
		return "", feed.None, err
	}
	delivered := func(key string) (string, bool) {
		if i, isClaimed := claimed[t.Scope+key]; isClaimed {
			return i.version, true
		}
		i, known := d.known[t.Scope+key]
		return i.version, known
	}
	for _, earlier := range t.Sources {
		likeness := feed.Compare(earlier.Origin, now.Origin, now.Slots)
		if likeness == feed.Unsure && !now.Variable { // buckets that a variable chooses may have equal objects by chance
			if proven := now.Recognize(earlier.Filed, delivered); proven != feed.None {
				likeness = proven
			}
		}
		if likeness == feed.Same || (likeness == feed.Unsure && now.Vouched) {
			return earlier.Filed, feed.Same, nil
		}
		best = max(best, likeness)
	}
	return now.Place, best, nil
}

func (d *decider) checkUnsure(table change.Table, old track) error {
	for i, is := range table.Routes {
		if old.find(is) == nil || is.Overwrites {
			continue
		}
		facts := feed.Table{Source: feed.Unsure, Appends: true, HasRows: d.Contents(table.Name, i) != Empty}
		if feed.Decide(feed.Facts{Table: facts}) == feed.RefuseUnsureSource {
			return retry.Permanent(advice.Errorf("the source of table %s has another address than in earlier runs, and cannot prove "+
				"that it is the same, so reading all of it may duplicate rows in %s; %s",
				advice.Table(table.Name), advice.Table(is.TargetName), advice.Text(unsureRemedy)))
		}
	}
	return nil
}

// checkRenamed refuses a new table that is an earlier one under another name, if it would append the same rows again.
func (d *decider) checkRenamed(table change.Table, used []bool) error {
	if d.Evidence == nil {
		return nil
	}
	for i, is := range table.Routes {
		hasSameRows := func(was route) bool {
			isAlike := was.Digests[change.Filter] == is.Digests[change.Filter] && was.Digests[change.Cursor] != ""
			return isAlike && !was.Unused && is.SourceLocation != "" && was.SourceLocation == is.SourceLocation &&
				was.TargetLocation == is.TargetLocation
		}
		for k, other := range d.tracks {
			if used[k] || other.Name == table.Name || is.Overwrites || !slices.ContainsFunc(other.Routes, hasSameRows) {
				continue
			}
			facts := feed.Table{Appends: true, HasRows: d.Contents(table.Name, i) != Empty, Rival: feed.Rival{Source: feed.Same}}
			if feed.Decide(feed.Facts{Table: facts}) == feed.RefuseUnknownFeed {
				return retry.Permanent(advice.Errorf("table %s was called %s in earlier runs, so reading all of it would duplicate rows in %s; "+
					"go back to that name, or %s", advice.Table(table.Name), advice.Table(other.Name), advice.Table(is.TargetName), advice.Text(StartOver)))
			}
		}
	}
	return nil
}

// respell gives a stored route the present address of its source or target.
func (r *route) respell(aspect change.Aspect, is change.Route) {
	r.Digests = maps.Clone(r.Digests)
	r.Digests[aspect] = is.Digests[aspect]
	if aspect == change.Source {
		r.SourceLocation = is.SourceLocation
		return
	}
	r.TargetLocation = is.TargetLocation
	r.TargetName = is.TargetName
}

// withRecords returns a track that says which targets are behind their cursors, and which are ahead.
func (d *decider) withRecords(table change.Table, old track) (track, error) {
	if d.Evidence == nil {
		return old, nil
	}
	t := old.clone()
	for i, is := range table.Routes {
		target := d.Evidence.Target(table.Name, i)
		if err := t.followFiles(table, is, target); err != nil {
			return old, err
		}
		was := t.find(is)
		if was == nil {
			if was = t.findByRecord(table, target.Records); was != nil {
				was.respell(change.Target, is)
			}
		}
		if err := d.checkRival(table, i, was, target); err != nil {
			return old, err
		}
		if was == nil {
			continue
		}
		hasMoved := was.TargetLocation != is.TargetLocation
		// The consumer of an adopted job may have been replacing the target all along.
		if variesByDesign := hasMoved && (is.Variable || !target.Connected); variesByDesign || t.Adopted {
			continue
		}
		if err := d.checkReloaded(table, i, was, target); err != nil {
			return old, err
		}
		standing, err := d.standingOf(was, target, hasMoved && was.TargetLocation != "")
		if err != nil {
			return old, err
		}
		was.TargetLocation = is.TargetLocation
		switch feed.Decide(feed.Facts{Table: feed.Table{Record: standing, Appends: !is.Overwrites}}) {
		case feed.Refill:
			was.Behind = true
		case feed.Repeat:
			was.repeats = true
		}
	}
	return t, nil
}

// checkRival refuses a target that another feed has filled in the place of this one, or displaces that feed if its rows are gone.
// was is nil if the target is new to the job.
func (d *decider) checkRival(table change.Table, index int, was *route, target Target) error {
	is := table.Routes[index]
	mayLackRecord := !target.Conclusive || (was != nil && was.Serial == 0)
	isOwn := func(record feed.Record) bool { return hasFeed(d.tracks, record.Feed) }
	if is.Overwrites || mayLackRecord || len(target.Alike) == 0 || slices.ContainsFunc(target.Records, isOwn) {
		return nil
	}
	facts := feed.Table{Appends: true, HasRows: d.Contents(table.Name, index) != Empty, Rival: feed.Rival{Source: feed.Same}}
	if feed.Decide(feed.Facts{Table: facts}) == feed.Displace {
		d.displaced = append(d.displaced, routeID{table.Name, index})
		return nil
	}
	return retry.Permanent(advice.Errorf("job %s has appended the rows of the same source to %s from its own position, and this job "+
		"would add them again; run that job instead, or %s",
		advice.Plain(target.Alike[0].JobID), advice.Table(is.TargetName), advice.Text(StartOver)))
}

// routeID names a route as Evidence does.
type routeID struct {
	table string
	index int
}

// releaseRivals deletes the records that checkRival has displaced, so that their feeds are refused in turn.
func (d *decider) releaseRivals(ctx context.Context) error {
	for _, r := range d.displaced {
		if err := d.Evidence.Release(ctx, r.table, r.index, d.Evidence.Target(r.table, r.index).Alike); err != nil {
			return err
		}
	}
	return nil
}

func hasFeed(tracks []track, id string) bool {
	return slices.ContainsFunc(tracks, func(t track) bool {
		return slices.ContainsFunc(t.Routes, func(r route) bool { return r.Feed == id })
	})
}

// followFiles gives a route the present address of its folder, if that has the files of the last delivery.
func (t track) followFiles(table change.Table, is change.Route, target Target) error {
	if target.HasFileOf == nil {
		return nil
	}
	current := t.find(is)
	for i := range t.Routes {
		was := &t.Routes[i]
		isWritten := slices.ContainsFunc(table.Routes, func(other change.Route) bool { return other.TargetLocation == was.TargetLocation })
		if was.Last == "" || was.TargetName != is.TargetName || isWritten || (current != nil && current != was) {
			continue
		}
		isSame, err := target.HasFileOf(was.Last)
		if isSame {
			was.respell(change.Target, is)
		}
		if isSame || err != nil {
			return err
		}
	}
	return nil
}

// findByRecord returns the route whose feed has one of some records, unless the table still writes its target.
func (t track) findByRecord(table change.Table, records []feed.Record) *route {
	for i, r := range t.Routes {
		_, isRecorded := recordOf(r.Feed, records)
		isWritten := slices.ContainsFunc(table.Routes, func(is change.Route) bool { return sameTarget(r.Route, is) })
		if isRecorded && !isWritten {
			return &t.Routes[i]
		}
	}
	return nil
}

// recordOf returns the newest record of a feed. An account whose privileges have changed may have written to two lists.
func recordOf(id string, records []feed.Record) (newest feed.Record, found bool) {
	for _, r := range records {
		if r.Feed == id && r.Serial >= newest.Serial {
			newest, found = r, true
		}
	}
	return newest, found
}

// standingOf compares a route with its record. Without one, a target is known only by its address.
func (d *decider) standingOf(was *route, target Target, hasMoved bool) (feed.Standing, error) {
	record, found := recordOf(was.Feed, target.Records)
	least := was.Serial
	if d.advanced && was.Feed != "" {
		least++
	}
	isExpected := least > 0 && target.Conclusive
	switch {
	case !found && (isExpected || hasMoved), found && record.Serial < least:
		return feed.Older, nil
	case !found, record.Serial == was.Serial:
		return feed.Agrees, nil
	}
	forgotten, err := d.isForgotten(record.JobID)
	if err != nil || !forgotten {
		return feed.Agrees, err
	}
	return feed.Newer, nil
}

// isForgotten reports whether the list should have the deliveries of a run: it is neither unfinished nor concurrent.
func (l *List) isForgotten(ctx context.Context, jobID string) (bool, error) {
	other, err := l.Jobs.Job(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) {
		return true, nil
	}
	if err != nil || other.Status != state.Finished {
		return false, err
	}
	own, err := l.Jobs.Job(ctx, l.JobID)
	return other.Finished.Before(own.Submitted), err
}

// keepFeeds gives the tracks of a decision the sources and the feeds of the old track, and new feeds to the other routes.
func (d *decider) keepFeeds(one *decision, old track) {
	if d.Evidence == nil {
		return
	}
	one.track.Sources = old.Sources
	one.delivered.Sources = old.Sources
	for i, is := range one.table.Routes {
		var kept route
		if was := old.find(is); was != nil {
			kept = *was
		}
		if kept.Feed == "" && d.Evidence.Target(one.table.Name, i).Keeps {
			kept.Feed = change.Digest(d.salt, one.track.ID, is.Digests[change.Target])
		}
		for _, r := range []*route{one.track.find(is), one.delivered.find(is)} {
			if r != nil {
				r.Feed, r.Serial = kept.Feed, kept.Serial
			}
		}
	}
}

// Place implements plugin.DeliveryHistory.
func (l *List) Place(table, now string) string {
	for _, s := range l.decisions[table].track.Sources {
		if s.Place == now {
			return s.Filed
		}
	}
	return now
}

// filed returns versions by the keys of their items, given those by keys with the present address of the source.
func (l *List) filed(versions map[string]string) map[string]string {
	out := map[string]string{}
	for key, version := range versions {
		table, _, _ := strings.Cut(key, "|")
		if sources := l.decisions[table].track.Sources; sources != nil {
			key = strings.Replace(key, "|"+sources[0].Place, "|"+sources[0].Filed, 1)
		}
		out[key] = version
	}
	return out
}

// claimedItems returns the items of all open claims. They tell a source as well as delivered ones do.
func (l *List) claimedItems(ctx context.Context) (items, error) {
	names, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil {
		return nil, err
	}
	all := items{}
	for _, name := range names {
		claimed, err := l.readOpened(ctx, name)
		if err != nil && !errors.Is(err, storage.ErrNotExist) { // its run may just have finished
			return nil, err
		}
		maps.Copy(all, claimed)
	}
	return all, nil
}
