package record

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
)

// RowKind says what a row does to its table.
type RowKind uint8

// The kinds of rows.
const (
	Insert       RowKind = iota // +I
	UpdateBefore                // -U
	UpdateAfter                 // +U
	Delete                      // -D
)

// Short returns +I, -U, +U or -D.
func (k RowKind) Short() string { return [...]string{"+I", "-U", "+U", "-D"}[k&3] }

// String returns INSERT, UPDATE_BEFORE, UPDATE_AFTER or DELETE.
func (k RowKind) String() string {
	return [...]string{"INSERT", "UPDATE_BEFORE", "UPDATE_AFTER", "DELETE"}[k&3]
}

// ParseRowKind reads the long or the short name, ignoring case.
func ParseRowKind(s string) (RowKind, error) {
	for k := Insert; k <= Delete; k++ {
		if strings.EqualFold(s, k.String()) || strings.EqualFold(s, k.Short()) {
			return k, nil
		}
	}
	return 0, fmt.Errorf("row kind %q is not one of INSERT, UPDATE_BEFORE, UPDATE_AFTER, DELETE", s)
}

// Position is a point inside a split, before or after one of its rows.
type Position struct {
	// Rows is the number of the split's rows before this point. It orders positions.
	Rows int64 `json:"rows"`
	// Token is the source's own reference to this point; it may be empty.
	Token []byte `json:"token,omitempty"`
	// Done marks the end of the split: nothing follows.
	Done bool `json:"done,omitempty"`
	// Uncertain indicates that reading cannot resume here, but only at the last position without this mark. Another such position,
	// or the end of the split, must follow without waiting for new data. Checkpoints store only certain positions.
	Uncertain bool `json:"-"`
}

// After reports whether p lies after o.
func (p Position) After(o Position) bool {
	if p.Rows != o.Rows {
		return p.Rows > o.Rows
	}
	return p.Done && !o.Done
}

// Names of metadata columns, see Batch.Meta. Both are BIGINT, in milliseconds.
const (
	EventTime = "EventTime" // when the row was changed in its system, since 1970
	Delay     = "Delay"     // from then until the row was read
)

// Names of the metadata columns that say where a row was found. Sources add them on request, see plugin.Job.NotesPlaces.
const (
	BinlogFile     = "BinlogFile"     // STRING
	BinlogPos      = "BinlogPos"      // BIGINT: where the row's event begins in that file
	BinlogRow      = "BinlogRow"      // INT: the row's number in the event, from 0
	Gtid           = "Gtid"           // STRING
	FilePath       = "FilePath"       // STRING
	FileUpdateTime = "FileUpdateTime" // BIGINT: milliseconds since 1970
	FileSize       = "FileSize"       // BIGINT: bytes
	FileType       = "FileType"       // STRING: the name of the format
)

// TimeRange is the least and greatest event time of some rows.
type TimeRange struct{ Min, Max time.Time }

// Batch is a run of rows of one table, all from one split. It is immutable; whoever holds
// it calls Release once, and Retain before handing it to another owner as well.
type Batch struct {
	Schema *Schema
	Data   arrow.RecordBatch
	// Kinds has one entry a row; nil means that every row is an Insert. An UpdateBefore and its UpdateAfter are neighbors in one batch.
	Kinds []RowKind
	// Notes has one entry a row, or is nil if all would be empty.
	Notes []RowNote

	// Split is the id of the split the rows come from; From and To are its positions before
	// the first and after the last row the batch stands for, dropped ones included. The
	// last batch of a split has To.Done; it may have no rows. See also Part.
	Split    string
	From, To Position
	// Ordinals gives each row's number in the split, counted from 1, once rows have been
	// dropped from the batch. Rows that a transform has made of one have the same number.
	// nil: row i is number From.Rows+1+i.
	Ordinals []int64
	// Pass identifies the resync during which the rows are written, if the resync ends by deleting all other rows of the
	// table. Otherwise it is 0. See TableAction.
	Pass int
	// FromLog indicates that the split is the log of a database. One reader reads the log, and meanwhile no other split
	// of the source is read.
	FromLog bool
	// Continues indicates that the next batch has more of the same transaction of the source. A target should not commit in between.
	Continues bool
	// Consistent indicates that the rows before this batch bring all tables to their state at one moment in the source.
	// It is false while tables are copied, and until the log has passed their snapshots.
	Consistent bool

	Events *TimeRange             // event times, when the source knows them
	Meta   map[string]arrow.Array // metadata columns by name, as long as Data
	Bytes  int64                  // size in memory, for budgets and metrics
}

// NewBatch wraps data, taking over the caller's reference.
func NewBatch(schema *Schema, data arrow.RecordBatch) *Batch {
	return &Batch{Schema: schema, Data: data, Bytes: SizeOf(data)}
}

// Rows is the number of rows.
func (b *Batch) Rows() int {
	if b.Data == nil {
		return 0
	}
	return int(b.Data.NumRows())
}

// Kind returns the kind of row i.
func (b *Batch) Kind(i int) RowKind {
	if b.Kinds == nil {
		return Insert
	}
	return b.Kinds[i]
}

// Unnumbered is the ordinal of a row that the positions of its split do not count. It follows all others.
const Unnumbered = math.MaxInt64

// Ordinal returns the number of row i in its split, counted from 1.
func (b *Batch) Ordinal(i int) int64 {
	if b.Ordinals == nil {
		return b.From.Rows + 1 + int64(i)
	}
	return b.Ordinals[i]
}

// Part returns b, with the same owner, for a sink that gets more rows of the same range of the split. Only the last of these batches moves
// the position: a restart from any other would lose the rest, or repeat the beginning.
func (b *Batch) Part() *Batch {
	out := *b
	out.To = out.From
	return &out
}

// IsPart reports whether more rows of the same range of the split follow.
func (b *Batch) IsPart() bool { return b.Rows() > 0 && !b.To.After(b.From) }

// RowText describes row i for the report of a rejected row.
func (b *Batch) RowText(i int) []byte {
	var text []byte
	for at, c := range b.Schema.Columns {
		if at > 0 {
			text = append(text, ", "...)
		}
		values := b.Data.Column(at)
		text = fmt.Appendf(text, "%s = %s", c.Name, cmp.Or(SentinelAt(values, i).String(), values.ValueStr(i)))
	}
	return text
}

// Retain adds an owner.
func (b *Batch) Retain() {
	if b.Data != nil {
		b.Data.Retain()
	}
	for _, m := range b.Meta {
		m.Retain()
	}
}

// Release drops an owner.
func (b *Batch) Release() {
	if b.Data != nil {
		b.Data.Release()
	}
	for _, m := range b.Meta {
		m.Release()
	}
}

// With returns a batch with the same rows, kinds and positions but other columns. It takes over
// the reference to data and does not release b.
func (b *Batch) With(schema *Schema, data arrow.RecordBatch) *Batch {
	out := *b
	out.Schema = schema
	out.Data = data
	out.Bytes = SizeOf(data)
	for _, m := range out.Meta {
		m.Retain()
	}
	return &out
}

// SizeOf is the number of bytes the columns of data hold in memory. Buffers that are
// shared through slices count by the slice's share.
func SizeOf(data arrow.RecordBatch) int64 {
	if data == nil {
		return 0
	}
	var n int64
	for _, c := range data.Columns() {
		n += sizeOf(c.Data())
	}
	return n
}

func sizeOf(d arrow.ArrayData) int64 {
	var n int64
	rows := int64(d.Len())
	switch t := d.DataType().(type) {
	case *arrow.StringType, *arrow.BinaryType:
		if bufs := d.Buffers(); bufs[1] != nil && rows > 0 {
			offsets := arrow.Int32Traits.CastFromBytes(bufs[1].Bytes())
			n += int64(offsets[d.Offset()+d.Len()]-offsets[d.Offset()]) + 4*rows
		}
	case arrow.FixedWidthDataType:
		n += (rows*int64(t.BitWidth()) + 7) / 8
	default:
		for _, b := range d.Buffers() {
			if b != nil {
				n += int64(b.Len())
			}
		}
		for _, c := range d.Children() {
			n += sizeOf(c)
		}
		return n
	}
	if d.NullN() > 0 {
		n += (rows + 7) / 8
	}
	return n
}
