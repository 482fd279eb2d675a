package plugin

import (
	"context"
	"io"

	"seikan/engine/record"
)

// ErrEnd ends a SplitReader. It is never wrapped: an error whose cause is io.EOF is that of a lost connection.
var ErrEnd = io.EOF

// SequentialReader returns a Reader that reads its splits one after the other, each with the SplitReader
// that open returns. It sets the split and the missing positions of every batch, and reports the end of
// each split.
func SequentialReader(open func(ctx context.Context, split Split) (SplitReader, error)) Reader {
	return &sequentialReader{open: open}
}

type sequentialReader struct {
	open    func(ctx context.Context, split Split) (SplitReader, error)
	waiting []Split
	split   Split
	reader  SplitReader
	at      record.Position
}

func (r *sequentialReader) Add(_ context.Context, split Split) error {
	r.waiting = append(r.waiting, split)
	return nil
}

func (r *sequentialReader) Poll(ctx context.Context) (record.Event, error) {
	if r.reader == nil {
		if len(r.waiting) == 0 {
			return record.Event{}, nil
		}
		r.split, r.waiting = r.waiting[0], r.waiting[1:]
		reader, err := r.open(ctx, r.split)
		if err != nil {
			return record.Event{}, err
		}
		r.reader, r.at = reader, r.split.At
	}
	b, err := r.reader.Next(ctx)
	switch {
	case err == ErrEnd:
		err = r.reader.Close()
		r.reader = nil
		end := r.at
		end.Done = true
		end.Uncertain = false
		return record.Event{Batch: &record.Batch{Split: r.split.ID, From: r.at, To: end}}, err
	case err != nil:
		return record.Event{}, err
	case b == nil:
		return record.Event{}, nil
	}
	b.Split = r.split.ID
	b.From = r.at
	if b.To.Rows == 0 {
		b.To.Rows = r.at.Rows + int64(b.Rows())
	}
	r.at = b.To
	return record.Event{Batch: b}, nil
}

func (r *sequentialReader) Close() error {
	if r.reader == nil {
		return nil
	}
	err := r.reader.Close()
	r.reader = nil
	return err
}
