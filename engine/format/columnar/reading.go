package columnar

import (
	"context"
	"slices"
	"strings"
	"time"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Reading is the plugin.FileReading of a columnar format.
type Reading struct {
	Exact      bool   // see checkTypes
	Format     string // name of the format, for messages
	OpenFile   func(in *Source, size int64) (File, error)
	Projection Projection
	// Summarizes reports whether blocks may have a minimum and a maximum for a kind. It is nil unless the files are Summarized.
	Summarizes func(record.Kind) bool
	warned     plugin.WarnOnce

	keepsInstants bool
	zone          *time.Location // see ShowInstantsIn; may be nil
	normalized    []string       // see StoredInstants
}

// KeepInstants makes Schema return a TimestampTZ with a LocalZone for each undeclared column that all WallClocked files
// store as instants.
func (r *Reading) KeepInstants() { r.keepsInstants = true }

// input is an open file and the source of its bytes.
type input struct {
	File
	file   plugin.File
	source *Source
}

func (r *Reading) open(ctx context.Context, f plugin.File) (*input, error) {
	source, err := OpenSource(ctx, r.Format, f)
	if err != nil {
		return nil, err
	}
	in := &input{file: f, source: source}
	err = Guard(func() (err error) {
		in.File, err = r.OpenFile(source, f.Size())
		return err
	})
	if err != nil {
		head := make([]byte, min(512, max(f.Size(), 0)))
		n, _ := source.ReadAt(head, 0)
		if what := compress.Describe(head[:n]); what != nil && what.Remedy().Target() != r.Format {
			err = what
		}
		source.Close()
		return nil, source.Fail(err)
	}
	return in, nil
}

// Cut implements plugin.FileReading: a piece is a range of whole blocks, or of the bytes of a Sequential file.
func (r *Reading) Cut(ctx context.Context, f plugin.File, target int64) ([]plugin.Range, error) {
	in, err := r.open(ctx, f)
	if err != nil {
		return nil, err
	}
	defer in.source.Close()
	if _, ok := in.File.(Sequential); ok {
		return byteRanges(f.Size(), target), nil
	}
	var pieces []plugin.Range
	var size int64 // size of the last piece
	for i, b := range in.Blocks() {
		if size == 0 {
			pieces = append(pieces, plugin.Range{From: int64(i)})
		}
		size += max(1, b.Stored)
		pieces[len(pieces)-1].To = int64(i) + 1
		if target > 0 && size >= target {
			size = 0
		}
	}
	if len(pieces) == 0 {
		pieces = []plugin.Range{{}}
	}
	return pieces, nil
}

// Open implements plugin.FileReading.
func (r *Reading) Open(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File, piece plugin.Range, schema *record.Schema) (plugin.SplitReader, error) {
	in, err := r.open(ctx, f)
	if err != nil {
		return nil, err
	}
	rows, err := newReader(task, split, in, piece, schema)
	if err == nil && len(rows.columns) == 0 && r.Projection.names() == nil {
		err = unrelated(in, schema.Names())
	}
	if err == nil {
		r.compare(task, split.Table, in, rows.out.columns, schema)
	}
	if err == nil && r.Exact && !r.Projection.declares() {
		err = checkTypes(in, rows.out.columns, schema)
	}
	if err != nil {
		in.source.Close()
		return nil, in.source.Fail(err)
	}
	r.showInstants(in.File, rows.out.columns)
	rows.narrow(task.Pushdown[split.Table])
	return rows, nil
}

// checkTypes fails if a file that was not surveyed has a column whose values would change in the type that the other files have.
func checkTypes(in *input, columns []Column, schema *record.Schema) error {
	for i, c := range columns {
		if c.Index < 0 {
			continue
		}
		want := schema.Columns[i]
		if own, err := in.Type(c.Index); err == nil && !holdsAll(want.Type, own) {
			return advice.Errorf("column %q is %s here, but %s in other files; %s, or with another type that holds both",
				advice.Column(want.Name), advice.Plain(own.Text()), advice.Plain(want.Type.Text()), advice.ChangeType("string"))
		}
	}
	return nil
}

// holdsAll reports whether type t has the values and the nested fields of another type.
func holdsAll(t, other record.Type) bool {
	switch {
	case t.Kind == record.Row && other.Kind == record.Row:
		return !slices.ContainsFunc(other.Fields, func(o record.Field) bool {
			return !slices.ContainsFunc(t.Fields, func(f record.Field) bool { return strings.EqualFold(f.Name, o.Name) && holdsAll(f.Type, o.Type) })
		})
	case t.Elem != nil && other.Elem != nil:
		return holdsAll(*t.Elem, *other.Elem)
	}
	return record.Wider(t, other).Equal(t)
}
