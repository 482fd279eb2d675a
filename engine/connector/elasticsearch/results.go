package elasticsearch

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
)

// Only the result of an action tells which index has got a row, and whether the row was merged into a document.

var (
	encodedForOther = report.Difference{Code: report.ValuesChanged,
		Cause:  "the target has rolled over to an index with another mapping, and rows were sent to it in the format of the former one",
		Remedy: "check the first documents of the new index; stop the job before you roll over to another mapping"}
	erasedByMerge = report.Difference{Code: report.ValuesNulled,
		Cause:  "the target indexes columns without storing them, so an upsert that lacks them erases their values",
		Remedy: "send these fields in every row"}
)

// needsResult reports whether checkResults may find anything for a change.
func needsResult(c bulk.Change) bool {
	d, hasRow := c.Origin.(*documents)
	if !hasRow {
		return false
	}
	mayRollOver := d.mapping.index != "" && d.mapping.index != d.index
	return mayRollOver || d.mayErase(c.Absent)
}

// checkResults adds the differences that the results of some changes show. The next batch is encoded for the index that has got them.
func checkResults(ctx context.Context, results map[*bulk.Change]actionResult) error {
	encoders := map[string]reencoder{}
	for c, result := range results {
		first, hasRow := c.Origin.(*documents)
		if !hasRow {
			continue
		}
		if result.Result == updated && first.mayErase(c.Absent) {
			c.Also = append(c.Also, &erasedByMerge)
		}
		if result.Index == "" || first.mapping.index == "" || result.Index == first.mapping.index {
			continue
		}
		if _, isKnown := encoders[result.Index]; !isKnown {
			encoders[result.Index] = newReencoder(result.Index)
			first.sink.layouts.remove(first.index)
		}
		again, err := encoders[result.Index].encode(ctx, c)
		if err != nil {
			return err
		}
		if c.Err == nil && !bytes.Equal(again.Data, c.Data) {
			c.Also = append(c.Also, &encodedForOther)
		}
	}
	return nil
}

// mayErase reports whether a row lacks a field that the index does not store.
func (l *layout) mayErase(absent record.Absent) bool {
	return absent != nil && slices.ContainsFunc(l.mapping.unstored, func(path string) bool { return leavesOut(absent, path) })
}

// leavesOut reports whether the field at a path is absent, or an object around it.
func leavesOut(absent record.Absent, path string) bool {
	for name, within := range absent {
		rest, isWithin := strings.CutPrefix(path+".", name+".")
		if isWithin && (within == nil || leavesOut(within, strings.TrimSuffix(rest, "."))) {
			return true
		}
	}
	return false
}
