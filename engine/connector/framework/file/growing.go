package file

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// longestTail is how far before the end of a growing file its last line end is searched.
const longestTail = 64 << 10

// longestPause is how long a program may take to complete a line. It usually writes when its buffer is full, wherever that ends.
const longestPause = time.Hour

// writeBuffer divides the sizes of the usual buffers.
const writeBuffer = 4096

// leaveLastLine limits a candidate to its complete lines if it has grown since it was listed, and the new bytes continue its last row,
// or if it pausesMidLine. Any other file cannot be told from a complete one without a final line end.
func (c *candidate) leaveLastLine(ctx context.Context, task plugin.Task) error {
	t := c.table
	if c.next.digest == 0 || c.next.unchanged || !t.mayWaitFor(c.file) {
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

// reportCutOff reports that the run reads a row of which an earlier one has read only the start.
func (c *candidate) reportCutOff(task plugin.Task) {
	if !c.next.completes {
		return
	}
	task.ReportFor(c.table.schema.Table(), report.Difference{Code: report.RowsExtra, Example: c.file.Path,
		Cause:  "an earlier run has read the last line of a file before it was complete, so the target may have its row cut off",
		Remedy: "delete the cut-off row, unless the complete one has replaced it; min_file_age_seconds skips files that are being written",
		Strict: report.PassesStrict}) // or no later run could deliver the complete row
}

// pausesMidLine reports whether a file has an openLine, and something shows that its writer will continue it.
func (c *candidate) pausesMidLine(ctx context.Context) (bool, error) {
	t := c.table
	line, err := t.openLine(ctx, c.file)
	if err != nil || len(line) == 0 {
		return false, err
	}
	if c.next.completes || c.file.Size%writeBuffer == 0 {
		return true, nil
	}
	if delivered := c.file; c.next.base.size > 0 {
		delivered.Size = c.next.base.size
		if end, err := t.lastLineEnd(ctx, delivered); err != nil || end == delivered.Size {
			return err == nil, err
		}
	}
	return t.rejects(ctx, c.file, line)
}

// openLine returns what follows the last line end of a file that may still be written. It returns nil for other files.
func (t *table) openLine(ctx context.Context, f Info) ([]byte, error) {
	if !t.mayWaitFor(f) || time.Since(f.ModTime).Abs() > longestPause {
		return nil, nil
	}
	text, err := t.content(t.exactFile(f)).OpenAt(ctx)
	if errors.Is(err, plugin.ErrNotSeekable) { // it is compressed
		return nil, nil
	}
	if err != nil {
		return nil, unlessPermanent(err)
	}
	if err := text.Close(); err != nil {
		return nil, err
	}
	line, _, err := t.afterLastLineEnd(ctx, f)
	if isUTF16 := bytes.IndexByte(line, 0) >= 0; isUTF16 {
		return nil, err
	}
	return line, err
}

// mayWaitFor reports whether a run can leave the last line of a file to a later one.
func (t *table) mayWaitFor(f Info) bool {
	isObject := f.Version != 0
	return !isObject && t.complete() && t.divisible(f)
}

// rejects reports whether the openLine of a file is an invalid row.
func (t *table) rejects(ctx context.Context, f Info, line []byte) (isInvalid bool, _ error) {
	task := plugin.Task{Action: "examine", Parallelism: 1, Attempt: 1, Log: slog.New(slog.DiscardHandler), Now: time.Now}
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		isInvalid = isInvalid || bytes.Equal(row.Raw, line) // in another encoding, the offset may be that of other text
		return nil
	}
	last := plugin.Range{From: f.Size - int64(len(line)), To: -1}
	rows, err := t.reading.Open(ctx, task, plugin.Split{}, t.content(t.exactFile(f)), last, t.body)
	if err != nil {
		return false, ctx.Err() // the reader reports other errors
	}
	if b, _ := rows.Next(ctx); b != nil {
		b.Release()
	}
	return isInvalid, rows.Close()
}

// halfWritten is the error of a rejected row that is an openLine.
type halfWritten struct{ error }

// Unwrap is for errors.Is and errors.As.
func (h halfWritten) Unwrap() error { return h.error }

// IsHalfWritten reports whether a check has rejected a line that a run with discovery_mode = new leaves to a later one.
func IsHalfWritten(row plugin.DirtyRow) bool { return errors.As(row.Err, new(halfWritten)) }

// markingOpenLine returns the plugin.Task.Dirty with which IsHalfWritten works for a file.
func (t *table) markingOpenLine(f Info, reject func(context.Context, plugin.DirtyRow) error) func(context.Context, plugin.DirtyRow) error {
	var line []byte
	isKnown := false
	return func(ctx context.Context, row plugin.DirtyRow) (err error) {
		if !isKnown {
			if line, err = t.openLine(ctx, f); err != nil {
				return err
			}
			isKnown = true
		}
		if len(line) > 0 && bytes.Equal(row.Raw, line) {
			row.Err = halfWritten{row.Err}
		}
		return reject(ctx, row)
	}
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
func (t *table) lastLineEnd(ctx context.Context, f Info) (int64, error) {
	line, found, err := t.afterLastLineEnd(ctx, f)
	if !found {
		return 0, err
	}
	return f.Size - int64(len(line)), err
}

// afterLastLineEnd returns the bytes after the last line feed near the end of a file.
func (t *table) afterLastLineEnd(ctx context.Context, f Info) (line []byte, found bool, err error) {
	r, err := t.file(f).OpenAt(ctx)
	if err != nil {
		return nil, false, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	tail := make([]byte, min(f.Size, longestTail))
	if _, err := r.ReadAt(tail, f.Size-int64(len(tail))); err != nil && err != io.EOF {
		return nil, false, openError(f.Path, err)
	}
	if i := bytes.LastIndexByte(tail, '\n'); i >= 0 {
		return tail[i+1:], true, nil
	}
	return nil, false, nil
}
