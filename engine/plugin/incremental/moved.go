package incremental

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
)

// FindMove reports whether a source has files that the list has delivered from another folder, to the same targets and with the same
// definition. With mayRename, the list's only table may have another name, which Heir.Inherit then changes.
func (e *Estate) FindMove(ctx context.Context, source feed.Witness, table change.Table, mayRename bool) (feed.Move, error) {
	active := slices.DeleteFunc(slices.Clone(e.tracks), func(t track) bool { return t.Dormant })
	for _, t := range active {
		isRenamed := t.Name != table.Name
		next := t.renamedTo(table)
		if (isRenamed && (!mayRename || len(active) > 1)) || !withInferences(table, next).defines(table) {
			continue
		}
		delivered := map[string]string{}
		for key, i := range e.list.known {
			if name, isOwn := strings.CutPrefix(key, t.Scope+t.Name+"|"); isOwn {
				delivered[name] = i.version
			}
		}
		move, err := source.FindMove(ctx, table.Name, delivered)
		if move != feed.NotMoved && isRenamed {
			e.renamed = map[string]track{t.ID: next}
		}
		if move != feed.NotMoved || err != nil {
			return move, err
		}
	}
	return feed.NotMoved, nil
}

// renamedTo returns a track with the name of a table, which is also a part of the digests of its targets.
func (t track) renamedTo(table change.Table) track {
	t = t.clone()
	t.Name = table.Name
	for _, is := range table.Routes {
		if was := t.find(is); was != nil && was.TargetLocation == is.TargetLocation {
			was.respell(change.Target, is)
		}
	}
	return t
}

// defines reports whether a track writes the targets of a table in the same way.
func (t track) defines(table change.Table) bool {
	return !slices.ContainsFunc(table.Routes, func(is change.Route) bool {
		was := t.find(is)
		return was == nil || was.Unused || was.TargetLocation != is.TargetLocation || !maps.Equal(was.Digests, is.Digests)
	})
}

// rename replaces tracks, which are given by ID, and gives their items the new names.
func (all items) rename(renamed map[string]track) error {
	tracks, err := tracksIn(all)
	if err != nil {
		return err
	}
	for _, t := range tracks {
		next, isRenamed := renamed[t.ID]
		if !isRenamed {
			continue
		}
		for _, key := range slices.Collect(maps.Keys(all)) {
			if rest, isOwn := strings.CutPrefix(key, t.Scope+t.Name+"|"); isOwn {
				all[t.Scope+next.Name+"|"+rest] = all[key]
				delete(all, key)
			}
		}
		text, err := json.Marshal(next)
		if err != nil {
			return err
		}
		all[trackKey+t.ID] = item{version: string(text), at: all[trackKey+t.ID].at}
	}
	return nil
}

// KeepsTargets reports whether all delivered items of a table have reached its present targets, through one source.
func (l *List) KeepsTargets(table string) bool {
	t := l.decisions[table].track
	differs := func(r route) bool { return r.Variable || r.Behind || r.Unused }
	return len(t.Pipelines) == 1 && len(t.Routes) > 0 && !t.Adopted && !slices.ContainsFunc(t.Routes, differs)
}
