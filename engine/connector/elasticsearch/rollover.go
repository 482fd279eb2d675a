package elasticsearch

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The server applies an action for an alias only to its write index. The sender therefore searches the other indexes, such as those before
// a rollover. The encoder could not, because earlier changes of the same documents may still be on their way.

// The values of bulk.Change.Shard.
const (
	unaddressed = iota // the change has no ID, or names the index that has its document
	newByID            // an insert
	oldByID            // an update or a delete
)

func addressOf(kind record.RowKind) int {
	if kind == record.Insert {
		return newByID
	}
	return oldByID
}

const (
	// searchedIDs stays below the default of index.max_terms_count.
	searchedIDs = 10_000
	// askAliasEvery limits how often a sender asks whether a name has become an alias that can roll over.
	askAliasEvery = time.Minute

	writeToOneIndex = `write to one index, or name the index by a column that never changes, as in index = "orders-${month}"`
)

// unreached has the differences for the changes that an older index has not got, by bulk.Change.Shard.
var unreached = map[int]*report.Difference{
	newByID: {Code: report.RowsExtra,
		Cause:  "an older index of the alias has a document with the same ID, which stays beside the new one",
		Remedy: writeToOneIndex},
	oldByID: {Code: report.ChangesMissed,
		Cause:  "the alias has several indexes, and updates and deletes reach only the documents in its write index",
		Remedy: writeToOneIndex},
}

// sender sends each change to the indexes that have its document.
type sender struct {
	*client
	job   plugin.Job
	plain map[string]bool // the names that cannot roll over
	fresh map[string]bool // the older indexes whose documents are all visible
	since time.Time       // when plain and fresh were emptied

	writeIndexes map[string]string // by the aliases that have older indexes
	predates     *bool             // see keepsOlder
}

// opener returns bulk.Sink.Open.
func (c *client) opener(job plugin.Job) func(context.Context, plugin.Task) (bulk.Sender, error) {
	return func(context.Context, plugin.Task) (bulk.Sender, error) {
		return &sender{client: c, job: job, plain: map[string]bool{}, fresh: map[string]bool{}, writeIndexes: map[string]string{}}, nil
	}
}

func (*sender) Close() error { return nil }

func (s *sender) Send(ctx context.Context, changes []bulk.Change) error {
	if time.Since(s.since) > askAliasEvery {
		clear(s.plain)
		clear(s.fresh)
		s.since = time.Now()
	}
	byName := map[string]map[string]*bulk.Change{}
	for i := range changes {
		name, id, _ := strings.Cut(changes[i].Key, "/")
		if changes[i].Shard == unaddressed || s.plain[name] {
			continue
		}
		if byName[name] == nil {
			byName[name] = map[string]*bulk.Change{}
		}
		byName[name][id] = &changes[i]
	}
	done := map[*bulk.Change]bool{}
	var hidden []string
	for name, byID := range byName {
		older, err := s.olderIndexes(ctx, name)
		switch {
		case retry.IsPermanent(err): // a writer may lack the privilege
			hidden = append(hidden, name)
		case err != nil:
			return fmt.Errorf("list the indexes of %s: %w", name, err)
		case older != nil:
			if err := s.sendToOlder(ctx, name, older, byID, done); err != nil {
				return err
			}
		}
	}
	if len(done) == 0 && hidden == nil && !slices.ContainsFunc(changes, needsResult) {
		return s.bulk(ctx, changes)
	}
	var rest []*bulk.Change
	for i := range changes {
		if !done[&changes[i]] {
			rest = append(rest, &changes[i])
		}
	}
	results, err := s.sendAs(ctx, rest, func(c *bulk.Change) []byte { return c.Data })
	if err != nil {
		return err
	}
	if err := checkResults(ctx, results); err != nil {
		return err
	}
	for _, name := range hidden {
		if err := s.markUnlisted(ctx, name, byName[name], results); err != nil {
			return err
		}
	}
	return nil
}

// sendAs sends other actions in place of those of some changes, sets the errors of these, and returns their results.
func (s *sender) sendAs(ctx context.Context, changes []*bulk.Change, actions func(*bulk.Change) []byte) (map[*bulk.Change]actionResult, error) {
	if len(changes) == 0 {
		return nil, nil
	}
	sent := make([]bulk.Change, len(changes))
	for i, c := range changes {
		sent[i] = bulk.Change{Data: actions(c), Replies: c.Replies}
	}
	results := make(map[*bulk.Change]actionResult, len(changes))
	if err := s.bulkWith(ctx, sent, func(i int, last actionResult) { results[changes[i]] = last }); err != nil {
		return nil, err
	}
	for i, c := range changes {
		if c.Err == nil {
			c.Err = sent[i].Err
		}
	}
	return results, nil
}

// olderIndexes returns the indexes of an alias that get no writes.
func (s *sender) olderIndexes(ctx context.Context, name string) (older []string, _ error) {
	indexes, err := s.definitionsAt(ctx, indexPath(name)+"/_alias")
	if err != nil {
		return nil, err
	}
	rolls := false // without is_write_index, a rollover takes the alias from the old index
	for _, d := range indexes {
		rolls = rolls || d.Aliases[name]["is_write_index"] != nil
		if d.Aliases[name] != nil && d.name != writeIndex(name, indexes).name {
			older = append(older, d.name)
		} else {
			delete(s.fresh, d.name)
		}
	}
	if older != nil {
		s.writeIndexes[name] = writeIndex(name, indexes).name
	}
	s.plain[name] = older == nil && !rolls
	return older, nil
}

// refreshOlder refreshes the indexes that may have got changes. The search goes on after a failure, which is mostly a missing privilege.
func (s *sender) refreshOlder(ctx context.Context, older []string) {
	for _, index := range older {
		if !s.fresh[index] {
			err := s.refreshAll(ctx, index)
			s.fresh[index] = err == nil || retry.IsPermanent(err)
		}
	}
}

// keepsOlder reports whether the job leaves the older indexes as they are, because an upgrade must not make it delete more.
func (s *sender) keepsOlder(ctx context.Context) (bool, error) {
	if s.predates == nil {
		predates, err := s.job.Predates(ctx, release.KeptColumns)
		if err != nil {
			return false, err
		}
		s.predates = &predates
	}
	return *s.predates, nil
}

// sendToOlder applies changes to the documents in the older indexes of an alias. It adds to done those that the write index must not get.
func (s *sender) sendToOlder(ctx context.Context, alias string, older []string, byID map[string]*bulk.Change, done map[*bulk.Change]bool) error {
	if err := s.followRollover(ctx, alias, byID, done); err != nil {
		return err
	}
	s.refreshOlder(ctx, older)
	found, err := s.locate(ctx, alias, slices.Collect(maps.Keys(byID)))
	if retry.IsPermanent(err) { // a writer may lack the privilege
		for _, c := range byID {
			if c.Shard == oldByID {
				c.Differs = unreached[oldByID]
			}
		}
		return nil
	}
	if err != nil {
		return fmt.Errorf("search the older indexes of the alias: %w", err)
	}
	keepsOlder, err := s.keepsOlder(ctx)
	if err != nil {
		return err
	}
	for _, index := range older {
		var changes []*bulk.Change
		places := map[*bulk.Change]hit{}
		for _, h := range found[index] {
			c := byID[h.ID]
			if keepsOlder {
				c.Differs = unreached[c.Shard]
				continue
			}
			changes = append(changes, c)
			places[c] = h
			delete(s.fresh, index)
		}
		delete(found, index)
		err := s.sendToIndex(ctx, alias, index, changes, places)
		if err != nil && !retry.IsPermanent(err) {
			return err
		}
		for _, c := range changes {
			if err != nil { // the index is read-only, or the user may write only through the alias
				c.Differs = unreachedAfter(err)[c.Shard]
			} else if !isDelete(c) { // the search may miss a new document in the write index
				done[c] = true
			}
		}
	}
	for _, hits := range found { // in the write index
		for _, h := range hits {
			c := byID[h.ID]
			if done[c] {
				c.Differs = unreached[newByID]
				delete(done, c)
			}
		}
	}
	return nil
}

func isDelete(c *bulk.Change) bool { return bytes.HasPrefix(c.Data, []byte(`{"delete"`)) }

// locate returns the documents with some IDs, by their indexes.
func (s *sender) locate(ctx context.Context, alias string, ids []string) (map[string][]hit, error) {
	found := map[string][]hit{}
	for some := range slices.Chunk(ids, searchedIDs) {
		hits, err := s.searchIDs(ctx, alias, some)
		if err != nil {
			return nil, err
		}
		for _, h := range hits {
			found[h.Index] = append(found[h.Index], h)
		}
	}
	return found, nil
}

// searchIDs returns the documents with some IDs. It scrolls only if they exceed a page, because a scroll takes a context on each shard
// of the alias, and a node has 500.
func (s *sender) searchIDs(ctx context.Context, alias string, ids []string) (hits []hit, err error) {
	search := object{"size": len(ids), "_source": false, "track_total_hits": true, "query": object{"ids": object{"values": ids}}}
	var page searchResult
	if err := s.call(ctx, "POST", indexPath(alias)+"/_search?allow_partial_search_results=false", search, &page); err != nil {
		return nil, err
	}
	isComplete := !page.TimedOut && page.Shards.Successful >= page.Shards.Total
	if isComplete && page.Hits.Total != nil && page.Hits.Total.Value == len(page.Hits.Hits) {
		return page.Hits.Hits, nil
	}
	err = s.scroll(ctx, retry.Policy{Attempts: 1}, alias, "1m", search, func(more []hit) error {
		hits = append(hits, more...)
		return nil
	})
	return hits, err
}

// readdressed returns the actions of a change to an alias as actions for a stored document. The lines of actions and documents alternate.
func readdressed(actions []byte, alias string, to hit) []byte {
	const key = `"_index":`
	named := textvalue.AppendJSONString([]byte(key), alias)
	place := textvalue.AppendJSONString([]byte(key), to.Index)
	if to.Routing != "" {
		place = textvalue.AppendJSONString(append(place, `,"routing":`...), to.Routing)
	}
	lines := bytes.SplitAfter(actions, []byte("\n"))
	for i := 0; i < len(lines); i += 2 {
		lines[i] = bytes.Replace(lines[i], named, place, 1)
	}
	return bytes.Join(lines, nil)
}
