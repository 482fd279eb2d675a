package cdc

import (
	"context"
	"errors"
	"slices"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Shards are tables with one target, which does not know whose row it has. While a row moves, two shards may have its key, and the
// delete from one would remove the row of the other. So the other shards are searched for the keys that a window removes, and their
// rows end the window. Like a page, such a row is at least as new as every change before it, and newer changes follow it in the log.

// KeyFinder is a Capture that can look for rows by their keys.
type KeyFinder interface {
	// Indexed reports whether a table has a unique index within some columns.
	Indexed(table string, columns []string) bool
	// Matches returns the searches that find a row. A table that does not exist has none.
	Matches(ctx context.Context, searches []Search) ([]Search, error)
	// FoundPage is Page for the rows that a search finds.
	FoundPage(ctx context.Context, t *record.Schema, search Search, after []byte) (*Page, error)
}

// Search asks for the rows of a table that have certain keys.
type Search struct {
	Table   string
	Columns []string
	Keys    [][]any // each has a value for each column: int64, bytes, or else text
}

// keysPerSearch limits Search.Keys.
const keysPerSearch = 500

// missedMove is why a shard whose rows cannot be written again is out of sync.
const missedMove = "another table with the same target has deleted a key that it has too, so the target may lack that row"

// errInvisible indicates that a page lacks changes that the log has delivered, see containsDelivered.
var errInvisible = errors.New("a transaction of the log is not visible yet")

// shardSearch writes again the rows of shards whose keys other shards have removed.
type shardSearch struct {
	follower *follower
	finder   KeyFinder
	groups   []shardGroup
}

// newShardSearch returns a search without groups if no target is merged.
func newShardSearch(f *follower) shardSearch {
	finder, finds := f.reader.source.capture.(KeyFinder)
	if !finds || f.reader.records != nil {
		return shardSearch{}
	}
	s := shardSearch{follower: f, finder: finder}
	for _, keys := range f.reader.task.Targets().Merged() {
		group := shardGroup{keys: keys}
		for i, t := range f.section.Tables {
			if key := keys[t.Table()]; key != nil && finder.Indexed(t.Table(), key) {
				group.searched = append(group.searched, i)
			}
		}
		if group.searched != nil {
			s.groups = append(s.groups, group)
		}
	}
	return s
}

// complete adds the rows to a window whose batches begin at a position.
func (s shardSearch) complete(ctx context.Context, w *window, from record.Position) error {
	logged := len(w.events)
	for _, group := range s.groups {
		for removals := range slices.Chunk(group.removals(w.events[:logged]), keysPerSearch) {
			if err := s.search(ctx, w, s.searches(group, removals)); err != nil {
				return err
			}
		}
	}
	for _, e := range w.events[logged:] {
		e.Batch.Split = s.follower.split.ID
		e.Batch.From = from
		e.Batch.To = from
		e.Batch.Continues = true
	}
	return nil
}

// searches asks each shard for the keys that it has not removed itself.
func (s shardSearch) searches(group shardGroup, removals []*removal) (out []Search) {
	f := s.follower
	for _, i := range group.searched {
		name := f.section.Tables[i].Table()
		search := Search{Table: name, Columns: group.keys[name]}
		for _, r := range removals {
			if len(r.key) == len(search.Columns) && !slices.Contains(r.tables, name) {
				search.Keys = append(search.Keys, r.key)
			}
		}
		if search.Keys != nil && !f.muted[i] && !f.unwanted[i] {
			out = append(out, search)
		}
	}
	return out
}

func (s shardSearch) search(ctx context.Context, w *window, searches []Search) error {
	if len(searches) == 0 {
		return nil
	}
	var matches []Search
	err := s.patiently(ctx, func() (err error) {
		matches, err = s.finder.Matches(ctx, searches)
		return err
	})
	if err != nil {
		return err
	}
	for _, search := range matches {
		isWritten, err := s.addRows(ctx, w, search)
		if err != nil {
			return err
		}
		if !isWritten && s.follower.section.States[search.Table].Differs == "" {
			s.follower.noteIncident(incident{Table: search.Table, Stale: true, What: missedMove})
		}
	}
	return nil
}

// patiently repeats a query for as long as the follower would try to restore its connection.
func (s shardSearch) patiently(ctx context.Context, query func() error) error {
	isTransient := func(err error) bool {
		_, isChanged := errors.AsType[*ChangedError](err)
		return !isChanged && !retry.IsPermanent(err)
	}
	return retry.Policy{First: 10 * time.Millisecond, Max: time.Second, Within: reconnectTimeout, Retryable: isTransient}.Do(ctx, query)
}

// addRows adds the rows that a search finds. It returns false if they cannot be read, or the targets must not get them.
func (s shardSearch) addRows(ctx context.Context, w *window, search Search) (isWritten bool, _ error) {
	f := s.follower
	endsInThePast := f.reader.source.stop != nil
	if endsInThePast || !f.reader.task.Targets().Repeatable(search.Table) {
		return false, nil
	}
	table := indexOf(f.section.Tables, search.Table)
	for after := []byte(nil); ; {
		var p *Page
		err := s.patiently(ctx, func() (err error) {
			p, err = s.currentPage(ctx, f.section.Tables[table], search, after)
			return err
		})
		_, isChanged := errors.AsType[*ChangedError](err)
		if isChanged || retry.IsPermanent(err) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		events, err := f.rowsOfPage(table, p)
		p.Release()
		w.events = append(w.events, events...)
		if err != nil || p.Next == nil || p.Rejected != nil {
			return p.Rejected == nil, err
		}
		after = p.Next
	}
}

// currentPage fails with errInvisible rather than return rows that are older than those of the log.
func (s shardSearch) currentPage(ctx context.Context, t *record.Schema, search Search, after []byte) (*Page, error) {
	p, err := s.finder.FoundPage(ctx, t, search, after)
	if err != nil {
		return nil, err
	}
	isCurrent, err := s.follower.reader.containsDelivered(p.Snapshot)
	if err == nil && !isCurrent {
		err = errInvisible
	}
	if err != nil {
		p.Release()
		return nil, err
	}
	return p, nil
}
