// Package datafile reads and writes the data and delete files of Iceberg tables. Columns are identified by their field IDs.
package datafile

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// File describes a data or delete file. Checkpoints store it as JSON. Maps are by field ID, and their values are for Decode.
type File struct {
	Path       string                   `json:"path"`
	Format     ice.FileFormat           `json:"format"`
	Content    ice.ManifestEntryContent `json:"content,omitempty"`
	Spec       int                      `json:"spec,omitempty"`
	Partition  map[int][]byte           `json:"partition,omitempty"` // without nulls
	Rows       int64                    `json:"rows"`
	Size       int64                    `json:"size"`
	Sequence   int64                    `json:"sequence,omitempty"` // data sequence number
	FirstRowID *int64                   `json:"first_row_id,omitempty"`
	Offsets    []int64                  `json:"offsets,omitempty"` // of the row groups
	Nulls      map[int]int64            `json:"nulls,omitempty"`
	Lower      map[int][]byte           `json:"lower,omitempty"`
	Upper      map[int][]byte           `json:"upper,omitempty"`

	EqualityIDs []int `json:"-"`
	// Target is the only data file to which position deletes apply, or "".
	Target string `json:"-"`
	// VectorOffset and VectorSize locate a deletion vector in its Puffin file.
	VectorOffset, VectorSize int64 `json:"-"`
}

// FromEntry returns the file of a manifest entry, with the statistics of some columns.
func FromEntry(e ice.ManifestEntry, columns []int) (*File, error) {
	d := e.DataFile()
	f := &File{Path: d.FilePath(), Format: ice.FileFormat(strings.ToUpper(string(d.FileFormat()))), Content: d.ContentType(), Spec: int(d.SpecID()), Rows: d.Count(), Size: d.FileSizeBytes(),
		Sequence: max(e.SequenceNum(), 0), FirstRowID: d.FirstRowID(), EqualityIDs: d.EqualityFieldIDs(), Partition: map[int][]byte{}}
	for id, v := range d.Partition() {
		if v == nil {
			continue
		}
		var err error
		if f.Partition[id], err = appendValue([]byte{}, v); err != nil {
			return nil, retry.Permanent(advice.Errorf("%s: %w", advice.Place(f.Path), err))
		}
	}
	if len(columns) > 0 {
		f.Nulls = only(d.NullValueCounts(), columns)
		f.Lower = only(d.LowerBoundValues(), columns)
		f.Upper = only(d.UpperBoundValues(), columns)
	}
	if f.Content != ice.EntryContentPosDeletes {
		return f, nil
	}
	if target := d.ReferencedDataFile(); target != nil {
		f.Target = *target
	} else if lower := d.LowerBoundValues()[pathID]; bytes.Equal(lower, d.UpperBoundValues()[pathID]) {
		f.Target = string(lower)
	}
	if d.ContentOffset() != nil && d.ContentSizeInBytes() != nil {
		f.VectorOffset = *d.ContentOffset()
		f.VectorSize = *d.ContentSizeInBytes()
	}
	return f, nil
}

func only[V any](all map[int]V, ids []int) map[int]V {
	out := map[int]V{}
	for _, id := range ids {
		if v, ok := all[id]; ok {
			out[id] = v
		}
	}
	return out
}

// Entry returns the manifest entry that adds f.
func (f *File) Entry(spec ice.PartitionSpec, schema *ice.Schema) (ice.ManifestEntry, error) {
	partition, values := map[int]any{}, map[int]int64{}
	for _, field := range spec.PartitionType(schema).FieldList {
		partition[field.ID] = nil
		if v := Decode(field.Type, f.Partition[field.ID]); v != nil {
			partition[field.ID] = v.Any()
		}
	}
	b, err := ice.NewDataFileBuilder(spec, f.Content, f.Path, f.Format, partition, nil, nil, f.Rows, f.Size)
	if err != nil {
		return nil, err
	}
	if f.Format == ice.PuffinFile {
		b.ReferencedDataFile(f.Target).ContentOffset(f.VectorOffset).ContentSizeInBytes(f.VectorSize)
	} else {
		for id := range f.Nulls {
			values[id] = f.Rows
		}
		b.ValueCounts(values).NullValueCounts(f.Nulls).LowerBoundValues(f.Lower).UpperBoundValues(f.Upper).SplitOffsets(f.Offsets)
	}
	if f.EqualityIDs != nil {
		b.EqualityFieldIDs(f.EqualityIDs)
	}
	return ice.NewManifestEntry(ice.EntryStatusADDED, nil, nil, nil, b.Build()), nil
}

// ID identifies f within a snapshot. Deletion vectors may share a path.
func (f *File) ID() string { return f.Path + "\x00" + f.Target }

// PartitionKey is equal for the files of one partition.
func (f *File) PartitionKey() string { return fmt.Sprintf("%d %x", f.Spec, f.Partition) }

// MayOverlap reports whether the bounds of two files allow equal values in all of some columns.
func (f *File) MayOverlap(other *File, columns []ice.NestedField) bool {
	return !slices.ContainsFunc(columns, func(c ice.NestedField) bool {
		return Less(Decode(c.Type, f.Upper[c.ID]), Decode(c.Type, other.Lower[c.ID])) || Less(Decode(c.Type, other.Upper[c.ID]), Decode(c.Type, f.Lower[c.ID]))
	})
}
