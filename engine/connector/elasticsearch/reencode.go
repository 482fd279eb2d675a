package elasticsearch

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/bulk"
)

// A change to an alias is encoded for the index that got the writes when the sink read the mapping. The other indexes of the alias
// may map its fields differently, so the sender encodes it again for them.

// reencoder encodes changes for one index. It is not safe for concurrent use.
type reencoder struct {
	index string
	bound map[*documents]*documents // by bulk.Change.Origin
}

func newReencoder(index string) reencoder {
	return reencoder{index: index, bound: map[*documents]*documents{}}
}

// documentsFor returns the encoder for the batch of another.
func (r reencoder) documentsFor(ctx context.Context, first *documents) (*documents, error) {
	if d := r.bound[first]; d != nil {
		return d, nil
	}
	l, err := first.sink.layoutOf(ctx, first.task, r.index, first.batch)
	if err != nil {
		return nil, err
	}
	r.bound[first] = first.with(l)
	return r.bound[first], nil
}

// encode returns a change with the same address, and with the differences that its first encoding lacks. Its Err rejects the row.
func (r reencoder) encode(ctx context.Context, c *bulk.Change) (bulk.Change, error) {
	first, hasRow := c.Origin.(*documents)
	if !hasRow {
		return bulk.Change{Data: c.Data, Replies: c.Replies}, nil
	}
	d, err := r.documentsFor(ctx, first)
	if err != nil {
		return bulk.Change{}, err
	}
	if d.mapping.index == "" { // the user may see only the alias
		return bulk.Change{Data: c.Data, Replies: c.Replies, Absent: c.Absent}, nil
	}
	again := d.encodeAgain(c)
	if again.Also == nil {
		return again, nil
	}
	counted := first.with(first.layout).encodeAgain(c).Also // the writer may still be using first
	again.Also = slices.DeleteFunc(again.Also, func(d *report.Difference) bool {
		return slices.ContainsFunc(counted, func(other *report.Difference) bool { return other.Column == d.Column && other.Cause == d.Cause })
	})
	return again, nil
}

func (d *documents) encodeAgain(c *bulk.Change) bulk.Change {
	action := c.Data[:bytes.IndexByte(c.Data, '\n')+1]
	again := bulk.Change{Data: slices.Clone(action), Absent: c.Absent}
	if err := d.appendRow(&again, c.Row()); err != nil {
		return bulk.Change{Err: retry.Permanent(err)}
	}
	return again
}

// sendToIndex sends changes of an alias to their documents in one of its older indexes, and sets their errors and differences.
func (s *sender) sendToIndex(ctx context.Context, alias, index string, changes []*bulk.Change, places map[*bulk.Change]hit) error {
	encoder := newReencoder(index)
	var moved []bulk.Change
	var originals []*bulk.Change
	for _, c := range changes {
		again, err := encoder.encode(ctx, c)
		if err != nil {
			return err
		}
		if again.Err != nil {
			c.Err = again.Err
			continue
		}
		again.Data = readdressed(again.Data, alias, places[c])
		moved = append(moved, again)
		originals = append(originals, c)
	}
	if moved == nil {
		return nil
	}
	err := s.bulkWith(ctx, moved, func(i int, result actionResult) {
		first, hasRow := originals[i].Origin.(*documents)
		if hasRow && result.Result == updated && encoder.bound[first].mayErase(originals[i].Absent) {
			moved[i].Also = append(moved[i].Also, &erasedByMerge)
		}
	})
	if err != nil {
		return err
	}
	for i, c := range originals {
		c.Also = append(c.Also, moved[i].Also...)
		if c.Err == nil {
			c.Err = moved[i].Err
		}
	}
	return nil
}

// followRollover encodes for the write index those changes that were encoded before it got the writes. It moves the changes
// that it rejects from byID to done.
func (s *sender) followRollover(ctx context.Context, alias string, byID map[string]*bulk.Change, done map[*bulk.Change]bool) error {
	encoder := newReencoder(s.writeIndexes[alias])
	for id, c := range byID {
		c.Also = nil // of an earlier attempt
		first, hasRow := c.Origin.(*documents)
		if !hasRow || first.mapping.index == "" || first.mapping.index == encoder.index {
			continue
		}
		first.sink.layouts.remove(alias)
		d, err := encoder.documentsFor(ctx, first)
		if seesOnlyAlias := retry.IsPermanent(err) || (err == nil && d.mapping.index == ""); seesOnlyAlias {
			continue
		}
		if err != nil {
			return err
		}
		again, err := encoder.encode(ctx, c)
		if err != nil {
			return err
		}
		if again.Err != nil {
			c.Err = again.Err
			done[c] = true
			delete(byID, id)
			continue
		}
		c.Data = again.Data
		c.Replies = again.Replies
		c.Also = again.Also
	}
	return nil
}

const removeBlock = "remove the block of the older index, such as index.blocks.write, before a job changes its documents"

// blocked is unreached for an index that refuses all writes.
var blocked = map[int]*report.Difference{
	newByID: {Code: report.RowsExtra, Cause: unreached[newByID].Cause, Remedy: removeBlock},
	oldByID: {Code: report.ChangesMissed, Cause: unreached[oldByID].Cause, Remedy: removeBlock},
}

// unreachedAfter returns the differences for the changes that an older index has refused with an error.
func unreachedAfter(refusal error) map[int]*report.Difference {
	if strings.Contains(refusal.Error(), "cluster_block_exception") {
		return blocked
	}
	return unreached
}
