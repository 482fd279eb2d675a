package cdc

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// pieces are the parts in which a table was read. Each has the snapshot that its rows come from.
type pieces struct {
	Order []string `json:"order"` // the columns by which the table was read
	// From has the key at which each piece begins, as sortable bytes. It is empty if the keys cannot be compared here.
	From      [][]byte `json:"from,omitempty"`
	Snapshots []string `json:"snapshots"`
}

// piecesOf sorts the pieces of a table by their lower bounds. If the bounds cannot be compared, it keeps only the
// distinct snapshots.
func piecesOf(t *record.Schema, order []string, read []Piece) *pieces {
	out := &pieces{Order: order}
	type start struct {
		key      []byte
		snapshot string
	}
	var starts []start
	for _, p := range read {
		out.Snapshots = append(out.Snapshots, p.Snapshot)
		if key, ok := lowerBound(t, order, p); ok {
			starts = append(starts, start{key, p.Snapshot})
		}
	}
	if len(starts) < len(read) || len(read) == 1 {
		slices.Sort(out.Snapshots)
		out.Snapshots = slices.Compact(out.Snapshots)
		return out
	}
	slices.SortStableFunc(starts, func(a, b start) int { return bytes.Compare(a.key, b.key) })
	for i, s := range starts {
		out.Snapshots[i] = s.snapshot
		out.From = append(out.From, s.key)
	}
	return out
}

// lowerBound returns the first key of a piece as sortable bytes, or false if its values have no known order.
func lowerBound(t *record.Schema, order []string, p Piece) (key []byte, ok bool) {
	key = []byte{}
	for i, v := range p.From {
		column := t.Columns[t.Index(order[i])]
		if key, ok = appendSortable(key, column.Type, v); !ok {
			return nil, false
		}
	}
	if p.After {
		key = append(key, 0)
	}
	return key, true
}

// appendSortable appends a fixed-length encoding of a key value, whose bytes sort as the database sorts the values. It
// returns false for types whose order only the database knows, such as text.
func appendSortable(key []byte, t record.Type, v any) ([]byte, bool) {
	if t.Kind.Integer() || (t.Kind == record.Decimal && t.Scale == 0 && t.Precision <= 20) {
		bits, negative, ok := integerBits(v)
		if !ok {
			return key, false
		}
		sign := byte(1)
		if negative {
			sign = 0
		}
		return binary.BigEndian.AppendUint64(append(key, sign), bits), true
	}
	if x, ok := v.([]byte); ok && len(x) == 16 && t.Kind == record.String { // a UUID
		return append(key, x...), true
	}
	return key, false
}

// integerBits returns the two's complement of a signed or unsigned integer, which may be text or in PostgreSQL's binary
// format.
func integerBits(v any) (bits uint64, negative, ok bool) {
	var n int64
	switch x := v.(type) {
	case int64:
		n = x
	case uint64:
		return x, false, true
	case string:
		var err error
		if n, err = strconv.ParseInt(x, 10, 64); err != nil {
			bits, err = strconv.ParseUint(x, 10, 64)
			return bits, false, err == nil
		}
	case []byte:
		switch len(x) {
		case 2:
			n = int64(int16(binary.BigEndian.Uint16(x)))
		case 4:
			n = int64(int32(binary.BigEndian.Uint32(x)))
		case 8:
			n = int64(binary.BigEndian.Uint64(x))
		default:
			return 0, false, false
		}
	default:
		return 0, false, false
	}
	return uint64(n), n < 0, true
}

// snapshotFilter decides which changes of a table are in its snapshots already.
type snapshotFilter struct {
	pieces   *pieces
	columns  []int                     // indexes of pieces.Order
	types    []record.Type             // of those columns
	contains []func(*Transaction) bool // by snapshot
	cache    []containment             // by snapshot, for the current transaction
	key      []byte                    // buffer
}

// containment says whether a snapshot contains a transaction.
type containment uint8

const (
	notChecked containment = iota
	contained
	notContained
)

func newSnapshotFilter(db Database, t *record.Schema, p *pieces) (*snapshotFilter, error) {
	f := &snapshotFilter{pieces: p, cache: make([]containment, len(p.Snapshots))}
	for _, name := range p.Order {
		i := t.Index(name)
		if i < 0 {
			return nil, advice.Errorf("table %s no longer has column %s, by which the snapshot was split",
				advice.Table(t.Table()), advice.Column(name))
		}
		f.columns = append(f.columns, i)
		f.types = append(f.types, t.Columns[i].Type)
	}
	for _, snapshot := range p.Snapshots {
		if snapshot == "" {
			f.contains = append(f.contains, func(*Transaction) bool { return false })
			continue
		}
		contains, err := db.Contains(snapshot)
		if err != nil {
			return nil, err
		}
		f.contains = append(f.contains, contains)
	}
	return f, nil
}

// begin must be called at the start of each transaction.
func (f *snapshotFilter) begin() { clear(f.cache) }

// hasChange reports whether the snapshot from which a row was read already contains the transaction.
func (f *snapshotFilter) hasChange(t *Transaction, d Decoder, row [][]byte) bool {
	if len(f.pieces.From) == 0 {
		return f.inAllSnapshots(t)
	}
	f.key = f.key[:0]
	for i, c := range f.columns {
		var ok bool
		if f.key, ok = appendSortable(f.key, f.types[i], d.Key(c, row[c])); !ok {
			return f.inAllSnapshots(t)
		}
	}
	piece, exact := slices.BinarySearchFunc(f.pieces.From, f.key, bytes.Compare)
	if !exact {
		piece--
	}
	return piece >= 0 && f.inSnapshot(t, piece)
}

// inAllSnapshots reports whether all snapshots contain the transaction. If only some do, the change is written again,
// which is harmless for an upsert.
func (f *snapshotFilter) inAllSnapshots(t *Transaction) bool {
	for i := range f.contains {
		if !f.inSnapshot(t, i) {
			return false
		}
	}
	return len(f.contains) > 0
}

// inNoSnapshot reports whether all snapshots are known to be older than the transaction.
func (f *snapshotFilter) inNoSnapshot(t *Transaction) bool {
	for i := range f.contains {
		if f.pieces.Snapshots[i] == "" || f.inSnapshot(t, i) {
			return false
		}
	}
	return true
}

func (f *snapshotFilter) inSnapshot(t *Transaction, snapshot int) bool {
	if f.cache[snapshot] == notChecked {
		f.cache[snapshot] = notContained
		if f.contains[snapshot](t) {
			f.cache[snapshot] = contained
		}
	}
	return f.cache[snapshot] == contained
}
