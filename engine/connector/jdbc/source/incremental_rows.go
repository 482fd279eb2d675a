package source

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/cespare/xxhash/v2"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// A run delivers rows that are not settled, and its cursor remembers their fingerprints, so that the next run skips them. The cursor
// is claimed before the rows are read. So a run for targets that append leaves a row that appears in between to the next one. Without a
// key, a row that changes in between gets another fingerprint, so the reader notes the fingerprints of such a table.

// The most rows that cursors remember: that of a table, and all of a source.
const (
	maxRemembered      = 50_000
	maxRememberedInAll = 500_000
)

// fingerprint identifies a row. Cursors store it, so its calculation must never change.
type fingerprint struct {
	Value uint64 `json:"v"` // the hash of the incremental column
	Row   uint64 `json:"r"` // the hash of all columns that tell rows apart
}

const fingerprintBytes = 16

// rowSet is a multiset of rows. A nil *rowSet is empty.
type rowSet struct {
	Columns []string `json:"columns"` // of the fingerprints
	Form    string   `json:"form"`    // their digestOfColumns
	Sorted  []byte   `json:"prints,omitempty"`
}

func newRowSet(columns []record.Column, all []fingerprint) *rowSet {
	out := &rowSet{Form: digestOfColumns(columns)}
	for _, c := range columns {
		out.Columns = append(out.Columns, c.Name)
	}
	return out.with(all)
}

// with returns a set of the same form with other rows.
func (s rowSet) with(all []fingerprint) *rowSet {
	slices.SortFunc(all, func(a, b fingerprint) int { return cmp.Or(cmp.Compare(a.Value, b.Value), cmp.Compare(a.Row, b.Row)) })
	s.Sorted = nil
	for _, f := range all {
		s.Sorted = binary.BigEndian.AppendUint64(s.Sorted, f.Value)
		s.Sorted = binary.BigEndian.AppendUint64(s.Sorted, f.Row)
	}
	return &s
}

func (s *rowSet) len() int {
	if s == nil {
		return 0
	}
	return len(s.Sorted) / fingerprintBytes
}

// rowCounts has the number of rows by value, and then by fingerprint.Row.
type rowCounts map[uint64]map[uint64]int

func (c rowCounts) add(f fingerprint) int {
	if c[f.Value] == nil {
		c[f.Value] = map[uint64]int{}
	}
	c[f.Value][f.Row]++
	return c[f.Value][f.Row]
}

func (c rowCounts) of(f fingerprint) int { return c[f.Value][f.Row] }

// raise makes the number of a row at least n.
func (c rowCounts) raise(f fingerprint, n int) {
	for c.of(f) < n {
		c.add(f)
	}
}

func (c rowCounts) each(visit func(f fingerprint, n int)) {
	for value, rows := range c {
		for row, n := range rows {
			visit(fingerprint{Value: value, Row: row}, n)
		}
	}
}

// union returns the rows that are in c or in other.
func (c rowCounts) union(other rowCounts) rowCounts {
	out := rowCounts{}
	c.each(out.raise)
	other.each(out.raise)
	return out
}

// within returns the rows that are in both c and other.
func (c rowCounts) within(other rowCounts) rowCounts {
	out := rowCounts{}
	c.each(func(f fingerprint, n int) { out.raise(f, min(n, other.of(f))) })
	return out
}

func (c rowCounts) list() (all []fingerprint) {
	c.each(func(f fingerprint, n int) { all = append(all, slices.Repeat([]fingerprint{f}, n)...) })
	return all
}

func (s *rowSet) counts() rowCounts {
	out := rowCounts{}
	for i := range s.len() {
		one := s.Sorted[i*fingerprintBytes:]
		out.add(fingerprint{Value: binary.BigEndian.Uint64(one), Row: binary.BigEndian.Uint64(one[8:])})
	}
	return out
}

// exceeds reports whether the set has a row that another lacks.
func (s *rowSet) exceeds(other *rowSet) bool {
	return len(s.counts().within(other.counts()).list()) < s.len()
}

// digestOfColumns returns a digest of what the fingerprints of some columns depend on.
func digestOfColumns(columns []record.Column) string {
	var texts []string
	for _, c := range columns {
		texts = append(texts, c.Name, hashedType(c.Type))
		if c.Zone != nil {
			texts = append(texts, c.Zone.String())
		}
	}
	return change.Digest(texts...)
}

// hashedType is the same for the types in which a value has the same hash, so that a cursor outlasts a wider column.
func hashedType(t record.Type) string {
	switch {
	case t.Kind.Integer():
		t.Kind = record.BigInt
	case t.Kind == record.Decimal:
		return fmt.Sprint("decimal ", t.Scale)
	case t.Kind.Temporal() && t.Scale <= typemap.Micros:
		t.Scale = 0
	}
	return t.String()
}

// hasher makes the fingerprints of rows.
type hasher struct {
	columns []int // the incremental column comes first
	text    []byte
}

// newHasher returns a hasher for the named columns of a schema.
func newHasher(schema *record.Schema, names []string) (*hasher, error) {
	h := &hasher{}
	for _, name := range names {
		i := schema.Index(name)
		if i < 0 {
			return nil, fmt.Errorf("the run began with column %s, which it no longer reads; start a new run", name)
		}
		h.columns = append(h.columns, i)
	}
	return h, nil
}

func (h *hasher) value(rows arrow.RecordBatch, row int) uint64 {
	return h.hash(rows, row, h.columns[:1])
}

func (h *hasher) row(rows arrow.RecordBatch, row int) uint64 { return h.hash(rows, row, h.columns) }

func (h *hasher) hash(rows arrow.RecordBatch, row int, columns []int) uint64 {
	h.text = h.text[:0]
	for _, i := range columns {
		start := len(h.text)
		h.text = appendValue(h.text, rows.Column(i), row)
		h.text = binary.BigEndian.AppendUint32(h.text, uint32(len(h.text)-start))
	}
	return xxhash.Sum64(h.text)
}

// hashOfID returns the fingerprint.Value of an integer.
func hashOfID(id int64) uint64 {
	text := binary.BigEndian.AppendUint64([]byte{1}, uint64(id))
	return xxhash.Sum64(binary.BigEndian.AppendUint32(text, uint32(len(text))))
}

func appendValue(to []byte, column arrow.Array, row int) []byte {
	if column.IsNull(row) {
		return to
	}
	to = append(to, 1)
	switch c := column.(type) {
	case *array.Int8:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Int16:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Int32:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Int64:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Date32:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Timestamp:
		return binary.BigEndian.AppendUint64(to, uint64(c.Value(row)))
	case *array.Binary:
		return append(to, c.Value(row)...)
	}
	return append(to, column.ValueStr(row)...)
}

// rowChanges compares the rows that a table without a key has now with the delivered ones, at the values of those.
type rowChanges struct {
	values []uint64 // at which delivered rows are gone, and others have appeared
	grown  bool     // one of those values has more rows than were delivered
	shrunk bool     // one of those values has fewer
	kept   bool     // one of those values still has a delivered row
}

func compareRows(delivered, now rowCounts) (out rowChanges) {
	for value, before := range delivered {
		var gone, added, kept int
		for row, n := range before {
			gone += max(0, n-now[value][row])
			kept += min(n, now[value][row])
		}
		for row, n := range now[value] {
			added += max(0, n-before[row])
		}
		if gone == 0 || added == 0 {
			continue
		}
		out.values = append(out.values, value)
		out.grown = out.grown || added > gone
		out.shrunk = out.shrunk || added < gone
		out.kept = out.kept || kept > 0
	}
	slices.Sort(out.values)
	return out
}
