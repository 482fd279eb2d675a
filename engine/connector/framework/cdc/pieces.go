package cdc

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"seikan/engine/record"
)

// pieces are the parts in which a table was read. Each has the snapshot that its rows come from.
type pieces struct {
	Order []string `json:"order"` // the columns by which the table was read
	// From has the key at which each piece begins, as sortable bytes. It is empty if the keys cannot be compared here.
	From      [][]byte `json:"from,omitempty"`
	Snapshots []string `json:"snapshots"`
}

// piecesOf arranges what was read of a table.
func piecesOf(t *record.Schema, order []string, read []Piece) *pieces {
	out := &pieces{Order: order}
	type start struct {
		key      []byte
		snapshot string
	}
	var starts []start
	for _, p := range read {
		out.Snapshots = append(out.Snapshots, p.Snapshot)
		key, ok := []byte{}, true
		for i, v := range p.From {
			c := t.Columns[t.Index(order[i])]
			if key, ok = appendSortable(key, c.Type, v); !ok {
				break
			}
		}
		if ok {
			if p.After {
				key = append(key, 0)
			}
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

// appendSortable appends a value of a key in bytes that sort like the database sorts it, with the same length for all values. It returns
// false for types of which only the database knows the order, such as texts.
func appendSortable(key []byte, t record.Type, v any) ([]byte, bool) {
	var n int64
	var high uint64 // above math.MaxInt64
	if t.Kind.Integer() || t.Kind == record.Decimal && t.Scale == 0 && t.Precision <= 20 {
		switch x := v.(type) {
		case int64:
			n = x
		case uint64:
			n, high = int64(x), x
		case string:
			var err error
			if n, err = strconv.ParseInt(x, 10, 64); err != nil {
				if high, err = strconv.ParseUint(x, 10, 64); err != nil {
					return key, false
				}
				n = int64(high)
			}
		case []byte: // PostgreSQL's binary format
			switch len(x) {
			case 2:
				n = int64(int16(binary.BigEndian.Uint16(x)))
			case 4:
				n = int64(int32(binary.BigEndian.Uint32(x)))
			case 8:
				n = int64(binary.BigEndian.Uint64(x))
			default:
				return key, false
			}
		default:
			return key, false
		}
		sign := byte(0)
		if n >= 0 || high > 0 {
			sign = 1
		}
		return binary.BigEndian.AppendUint64(append(key, sign), uint64(n)), true
	}
	if x, ok := v.([]byte); ok && len(x) == 16 && t.Kind == record.String { // a UUID
		return append(key, x...), true
	}
	return key, false
}

// snapshotFilter decides which changes of a table are in its snapshots already.
type snapshotFilter struct {
	pieces   *pieces
	columns  []int // of the order
	types    []record.Type
	contains []func(*Transaction) bool // by snapshot of pieces
	// known has the answers for the current transaction: 1 for true, 2 for false.
	known []uint8
	key   []byte
}

func newSnapshotFilter(db Database, t *record.Schema, p *pieces) (*snapshotFilter, error) {
	j := &snapshotFilter{pieces: p, known: make([]uint8, len(p.Snapshots))}
	for _, name := range p.Order {
		i := t.Index(name)
		if i < 0 {
			return nil, fmt.Errorf("table %s no longer has column %s, by which the snapshot was split", t.Table(), name)
		}
		j.columns = append(j.columns, i)
		j.types = append(j.types, t.Columns[i].Type)
	}
	for _, s := range p.Snapshots {
		f := func(*Transaction) bool { return false }
		if s != "" {
			var err error
			if f, err = db.Contains(s); err != nil {
				return nil, err
			}
		}
		j.contains = append(j.contains, f)
	}
	return j, nil
}

// begin is called at the start of each transaction.
func (j *snapshotFilter) begin() { clear(j.known) }

// hasChange reports whether the snapshot that has a row already contains what the transaction does to it.
func (j *snapshotFilter) hasChange(t *Transaction, d Decoder, row [][]byte) bool {
	if len(j.pieces.From) == 0 {
		return j.inAllSnapshots(t)
	}
	j.key = j.key[:0]
	for i, c := range j.columns {
		var ok bool
		if j.key, ok = appendSortable(j.key, j.types[i], d.Key(c, row[c])); !ok {
			return j.inAllSnapshots(t)
		}
	}
	at, exact := slices.BinarySearchFunc(j.pieces.From, j.key, bytes.Compare)
	if !exact {
		at--
	}
	return at >= 0 && j.inSnapshot(t, at)
}

// inAllSnapshots reports whether all snapshots contain the transaction. If only some do, the change is written again, which an upsert does not notice.
func (j *snapshotFilter) inAllSnapshots(t *Transaction) bool {
	for i := range j.contains {
		if !j.inSnapshot(t, i) {
			return false
		}
	}
	return len(j.contains) > 0
}

func (j *snapshotFilter) inSnapshot(t *Transaction, snapshot int) bool {
	if j.known[snapshot] == 0 {
		j.known[snapshot] = 2
		if j.contains[snapshot](t) {
			j.known[snapshot] = 1
		}
	}
	return j.known[snapshot] == 1
}
