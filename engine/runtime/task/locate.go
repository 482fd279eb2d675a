package task

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// withRowLocator returns t for a transform: the rows that it rejects can be found in the source.
func (c *Subtask) withRowLocator(t plugin.Task) plugin.Task {
	reject := t.Dirty
	t.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
		row.Locate = func(ctx context.Context) string { return c.locate(ctx, row) }
		return reject(ctx, row)
	}
	return t
}

// locate returns the place of a row of the batch that is being transformed, or "". Until the batch is done, the
// position of its split is the one before its first row.
func (c *Subtask) locate(ctx context.Context, row plugin.DirtyRow) string {
	source := c.cfg.Pipeline.Source.Locator
	split := c.splits[row.Split]
	if source == nil || split == nil || row.At.Rows < split.At.Rows {
		return ""
	}
	place, err := source.Locate(ctx, *split, row.At.Rows-split.At.Rows)
	if err != nil {
		return "" // the row's own error matters more
	}
	return place
}

// errorWithLocation returns the error of a rejected row, with the place of the row.
func errorWithLocation(ctx context.Context, row plugin.DirtyRow) error {
	isUnnumbered := row.At.Rows >= record.Unnumbered-1 // it is the row's ordinal, or the one before
	if row.Locate == nil || isUnnumbered {
		return row.Err
	}
	switch place := row.Locate(ctx); {
	case row.Ordinal > 0 && place == "":
		return row.Err
	case row.Ordinal > 0: // where other errors of sinks have the key
		return advice.Errorf("%w (%s)", row.Err, advice.Place(place))
	case place != "":
		return advice.Errorf("%s: %w", advice.Place(place), row.Err)
	}
	number := advice.Plain(row.At.Rows + 1)
	return advice.Errorf("row %d of part %s: %w", number, advice.Place(row.Split), row.Err)
}

// inSplit puts the ID of a split before an error, for the readers of logs.
func inSplit(id string, err error) error {
	return advice.Errorf("%s%w", advice.New("part %s: ", advice.Place(id)).For(advice.Copy, ""), err)
}
