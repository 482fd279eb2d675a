package avro

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"io"

	arrays "github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	blockBytes = 256 << 10    // a block ends with the row that reaches this size
	maxRow     = maxBlock / 2 // so that each block can be read, even if its codec enlarges it
)

// fileWriting is the plugin.FileWriting of container files.
type fileWriting struct {
	schema, codec, extension string
	rows                     *typed.Writing
	malformed                func(b *record.Batch) map[int]error
}

// Extension implements plugin.FileWriting.
func (w *fileWriting) Extension() string { return w.extension }

// Check implements plugin.RowChecker.
func (w *fileWriting) Check(b *record.Batch) (rejected map[int]error, losses []report.Difference) {
	for i, c := range b.Schema.Columns {
		times, ok := b.Data.Column(i).(*arrays.Time64)
		if !ok || !c.Type.Nanos() {
			continue
		}
		if n := delimited.CountValues(times, func(row int) bool { return times.Value(row)%1000 != 0 }); n > 0 {
			losses = append(losses, report.Difference{Code: report.ValuesRounded, Column: c.Name, Count: n,
				Cause: "fractional seconds are truncated", Remedy: keepFractions})
		}
	}
	return w.malformed(b), losses
}

// Create implements plugin.FileWriting.
func (w *fileWriting) Create(out io.Writer) (plugin.FileEncoder, error) {
	return &fileEncoder{fileWriting: w, out: out, header: header{schema: w.schema, codec: w.codec}}, nil
}

// fileEncoder writes one file.
type fileEncoder struct {
	*fileWriting
	out           io.Writer
	header        header
	block, packed []byte
	count         int64 // rows in block
	begun         bool  // the header is written
}

// Write implements plugin.FileEncoder.
func (e *fileEncoder) Write(b *record.Batch) error {
	rows := make([]plugin.Message, b.Rows())
	rejected, err := e.rows.Encode(context.Background(), b, rows) // which asks no server
	if err != nil {
		return err
	}
	for i, row := range rows {
		if err := rejected[i]; err != nil {
			return retry.Permanent(err)
		}
		if len(row.Value) > maxRow {
			return retry.Permanent(advice.Errorf("a row has %d bytes, and avro files allow %d; leave out the large values",
				len(row.Value), maxRow))
		}
		e.block = append(e.block, row.Value...)
		e.count++
		if len(e.block) < blockBytes {
			continue
		}
		if err := e.endBlock(); err != nil {
			return err
		}
	}
	return nil
}

// begin writes the header, once. Its sync marker is a hash of the first block, so the same rows give the same file.
func (e *fileEncoder) begin() error {
	if e.begun {
		return nil
	}
	e.begun = true
	sum := sha256.Sum256(append([]byte(e.schema), e.block...))
	copy(e.header.marker[:], sum[:])
	_, err := e.out.Write(e.header.append(nil))
	return err
}

func (e *fileEncoder) endBlock() (err error) {
	if err := e.begin(); err != nil || e.count == 0 {
		return err
	}
	if e.packed, err = compressors[e.codec](e.packed, e.block); err != nil {
		return err
	}
	sizes := binary.AppendVarint(binary.AppendVarint(nil, e.count), int64(len(e.packed)))
	for _, part := range [][]byte{sizes, e.packed, e.header.marker[:]} {
		if _, err := e.out.Write(part); err != nil {
			return err
		}
	}
	e.block, e.count = e.block[:0], 0
	return nil
}

// Buffered implements plugin.BufferingEncoder.
func (e *fileEncoder) Buffered() int64 { return int64(cap(e.block) + cap(e.packed)) }

// Flush implements plugin.BufferingEncoder.
func (e *fileEncoder) Flush() error {
	err := e.endBlock()
	e.block, e.packed = nil, nil
	return err
}

// Close implements plugin.FileEncoder.
func (e *fileEncoder) Close() error { return e.Flush() }

var keepFractions = advice.Define("%s", delimited.WriteTyped)
