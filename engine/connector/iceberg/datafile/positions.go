package datafile

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"
	"github.com/apache/iceberg-go/puffin"
	"github.com/apache/iceberg-go/table/dv"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Positions is a set of rows of a data file.
type Positions = dv.RoaringPositionBitmap

// NewPositions returns an empty set.
func NewPositions() *Positions { return dv.NewRoaringPositionBitmap() }

const pathID = 2147483546

var positionFields = []ice.NestedField{{ID: pathID, Name: "file_path", Type: ice.StringType{}, Required: true}, {ID: 2147483545, Name: "pos", Type: ice.Int64Type{}, Required: true}}

// ReadPositions returns the rows that a position delete file or a deletion vector deletes, by the path of their data file.
func ReadPositions(ctx context.Context, t *catalog.Table, f *File) (map[string]*Positions, error) {
	out := map[string]*Positions{}
	if f.Format == ice.PuffinFile {
		data, err := t.Files.ReadRange(ctx, f.Path, f.VectorOffset, f.VectorSize)
		if err != nil {
			return nil, err
		}
		if out[f.Target], err = dv.DeserializeDV(data, f.Rows); err != nil {
			return nil, retry.Permanent(fmt.Errorf("%s: %w", f.Path, err))
		}
		return out, nil
	}
	fields := positionFields
	if f.Target != "" {
		fields = fields[1:]
	}
	var set *Positions
	target := f.Target
	return out, Scan(ctx, t, f, fields, func(_ int64, columns []arrow.Array) error {
		paths, _ := columns[0].(*array.String)
		for row, position := range columns[len(columns)-1].(*array.Int64).Int64Values() {
			if paths != nil && paths.Value(row) != target {
				target, set = strings.Clone(paths.Value(row)), nil
			}
			if set == nil {
				set = cmp.Or(out[target], NewPositions())
				out[target] = set
			}
			set.Set(uint64(position))
		}
		return nil
	})
}

// WritePositions writes a position delete file for rows of one data file.
func WritePositions(ctx context.Context, t *catalog.Table, location string, data *File, rows *Positions) (*File, error) {
	w, err := Create(ctx, t, File{Path: location, Content: ice.EntryContentPosDeletes, Spec: data.Spec, Partition: data.Partition, Target: data.Path}, positionFields)
	if err != nil {
		return nil, err
	}
	defer w.Abort()
	left := rows.Cardinality()
	paths, err := Parse(positionFields[0], data.Path)
	if err == nil {
		paths, err = Repeat(paths, int(min(left, plugin.BatchRows)))
	}
	var batch []int64
	for position := range rows.Positions() {
		batch, left = append(batch, int64(position)), left-1
		if err == nil && (left == 0 || len(batch) == plugin.BatchRows) {
			err = w.Write(array.NewSlice(paths, 0, int64(len(batch))), Longs(batch))
			batch = nil
		}
	}
	if err == nil {
		err = w.Close()
	}
	whole := map[int][]byte{pathID: []byte(data.Path)} // equal bounds tell readers the data file
	w.File.Lower, w.File.Upper = whole, whole
	return w.File, err
}

// WriteVector writes a Puffin file with the deletion vector of one data file.
func WriteVector(ctx context.Context, t *catalog.Table, location string, data *File, rows *Positions) (*File, error) {
	blob, err := dv.SerializeDV(rows)
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	w, err := puffin.NewWriter(&content)
	if err != nil {
		return nil, err
	}
	added, err := w.AddBlob(puffin.BlobMetadataInput{Type: puffin.BlobTypeDeletionVector, SnapshotID: -1, SequenceNumber: -1, Fields: []int32{},
		Properties: map[string]string{"referenced-data-file": data.Path, "cardinality": fmt.Sprint(rows.Cardinality())}}, blob)
	if err = cmp.Or(err, w.Finish()); err != nil {
		return nil, err
	}
	return &File{Path: location, Format: ice.PuffinFile, Content: ice.EntryContentPosDeletes, Spec: data.Spec, Partition: data.Partition, Rows: rows.Cardinality(),
		Size: int64(content.Len()), Target: data.Path, VectorOffset: added.Offset, VectorSize: added.Length}, t.Files.Write(ctx, location, content.Bytes())
}
