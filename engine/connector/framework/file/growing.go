package file

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// longestTail is how far before the end of a growing file its last line end is searched.
const longestTail = 64 << 10

// longestPause is how long a program may take to complete a line. It usually writes when its buffer is full, wherever that ends.
const longestPause = time.Hour

// leaveLastLine limits a candidate to its complete lines if it has grown since it was listed, and the new bytes continue its last row,
// or if it pausesMidLine. Any other file cannot be told from a complete one without a final line end.
func (c *candidate) leaveLastLine(ctx context.Context, task plugin.Task) error {
	t := c.table
	isObject := c.file.Version != 0
	if c.next.digest == 0 || c.next.unchanged || isObject || !t.complete() || !t.divisible(c.file) {
		return nil
	}
	now, err := t.sys.Stat(ctx, c.file.Path)
	if err != nil {
		return nil // the reader reports a file that is gone
	}
	if now.Size > c.file.Size {
		if has, err := t.stillHas(ctx, c.next, now); err != nil || has {
			return err
		}
		return c.endAtLastLineEnd(ctx, now)
	}
	if pauses, err := c.pausesMidLine(ctx); err != nil || !pauses {
		return err
	}
	if err := c.endAtLastLineEnd(ctx, c.file); err != nil || c.next.size == c.file.Size {
		return err
	}
	task.ReportFor(t.schema.Table(), report.Difference{Code: report.InputSkipped, Example: c.file.Path,
		Cause:  "the last line of a growing file is not read yet, because it has no line end",
		Remedy: "run the job again when the line has its end, or when the file has not changed for an hour"})
	return nil
}

// pausesMidLine reports whether a file that has grown lately lacks a final line end, although its delivered content has one.
func (c *candidate) pausesMidLine(ctx context.Context) (bool, error) {
	t, delivered := c.table, c.file
	delivered.Size = c.next.base.size
	if delivered.Size == 0 || time.Since(c.file.ModTime).Abs() > longestPause {
		return false, nil
	}
	text, err := t.content(t.exactFile(c.file)).OpenAt(ctx)
	if errors.Is(err, plugin.ErrNotSeekable) { // it is compressed
		return false, nil
	}
	if err != nil {
		return false, unlessPermanent(err)
	}
	if err := text.Close(); err != nil {
		return false, err
	}
	if end, err := t.lastLineEnd(ctx, c.file); err != nil || end == c.file.Size {
		return false, err
	}
	end, err := t.lastLineEnd(ctx, delivered)
	return end == delivered.Size, err
}

// endAtLastLineEnd limits a candidate to its complete lines, if those are complete rows of a later or the same version of its file.
func (c *candidate) endAtLastLineEnd(ctx context.Context, now Info) (err error) {
	t, lines := c.table, c.file
	if lines.Size, err = t.lastLineEnd(ctx, c.file); err != nil || lines.Size == 0 || lines.Size < c.next.from {
		return err
	}
	next := c.next
	next.size = lines.Size
	if _, next.digest, err = t.digests(ctx, lines, 0); err != nil {
		return err
	}
	endsRow, err := t.stillHas(ctx, next, now) // the line end may be in quotes
	if endsRow {
		c.next = next
	}
	return err
}

// lastLineEnd returns the offset after the last line feed near the end of a file, or 0.
func (t *table) lastLineEnd(ctx context.Context, f Info) (end int64, err error) {
	r, err := t.file(f).OpenAt(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	tail := make([]byte, min(f.Size, longestTail))
	start := f.Size - int64(len(tail))
	if _, err := r.ReadAt(tail, start); err != nil && err != io.EOF {
		return 0, openError(f.Path, err)
	}
	if i := bytes.LastIndexByte(tail, '\n'); i >= 0 {
		return start + int64(i) + 1, nil
	}
	return 0, nil
}
