package verify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

const (
	bucketBits = 14
	buckets    = 1 << bucketBits
	// heldRows is how many rows have their hashes in memory at a time, of both sides together.
	heldRows = 2 << 20
	// heldCopies is how many different rows with the same key have their values kept.
	heldCopies = 10
)

// column is a column that both sides have.
type column struct {
	name   string
	key    bool
	masked bool // see withholdMasked
	parsed bool // see hashParsed

	binaryUUID bool // see compareCompactUUIDs
}

// phase is what the current round is for.
type phase uint8

const (
	summing  phase = iota // adds up the hashes of each bucket
	locating              // finds the keys that differ
	fetching              // gets their values
	finished
)

// Table is the comparison of one table. Source and Target may be called at the same time, each from one goroutine.
type Table struct {
	columns          []column
	updates          bool  // later rows replace earlier ones with the same key
	partial          bool  // see Options.Partial
	keepsExtra       bool  // see Options.KeepsExtra
	limit            int   // the most keys with values in the result
	maxKeys          int   // the most keys to remember
	maxRows          int64 // heldRows
	source, target   side
	phase            phase
	differingBuckets []int               // buckets that are left to look at
	wanted           []bool              // the buckets of this round; nil: all
	found            map[uint64]int      // keys that differ in this round, with their order
	suspects         map[uint64]*suspect // keys that differed when their values were read
	counted          map[uint64]count    // what the keys in found and suspects add to the numbers in result
	inPart           bool                // between beginPart and endPart
	unremembered     int64               // number of keys that differ and are not remembered
	lookup           int                 // the column by which single rows can be read again
	result           Result
	shiftedKey       error // why rows cannot be repaired, see noteShiftedKey
	respelledKey     bool  // a key of one side does not find its row in the other, see noteParsedKey
	unreadable       error // why the last row was rejected, in any round

	undecodable []string // see Result

	conversion plugin.Conversion // nil if the target converts nothing
	lacking    absentFields

	absent map[uint64]bool // in a retry: the keys that the source lacked when they were last read
}

// side is the source or the target.
type side struct {
	index    []int // of the columns in the batches
	types    []record.Type
	hash     []hashing
	literals []plugin.Literals      // nil for most columns
	special  []textvalue.Print      // nil unless a column has values that its type lacks, see plugin.VerbatimSource
	zones    map[int]*time.Location // of the local times in a column, if the other side has another
	sums     []sum                  // by bucket
	rows     []hashed               // of the wanted buckets
	values   map[uint64][]cells     // of the keys in Table.found
	keep     bool                   // keep the rows, too
	kept     []*record.Batch        // the rows of the keys in Table.found
	stored   []arrow.Array          // of the current batch, see convertSource and withoutKept
	keys     []uint64               // of the current batch
	hashes   []uint64

	ambiguous []int // columns, see watchRepeatedHours
}

// sum is the number of rows in a bucket and the sum of their hashes, which does not depend on their order.
type sum struct {
	rows int64
	hash uint64
}

// hashed is a row.
type hashed struct {
	key, row uint64
	kind     record.RowKind
}

// count is the number of rows with one key.
type count struct{ source, target int }

// New prepares the comparison of the rows of two tables. names has the name in target of each column of source, or is nil
// if they are the same. keys are columns of source; without any, rows are the same or not. The values of up to limit keys that
// differ are returned.
func New(source, target *record.Schema, names, keys []string, updates bool, limit int) (*Table, error) {
	t := &Table{
		updates:  updates && len(keys) > 0,
		limit:    limit,
		maxKeys:  limit,
		maxRows:  heldRows,
		found:    map[uint64]int{},
		suspects: map[uint64]*suspect{},
		counted:  map[uint64]count{},
	}
	for i, c := range source.Columns {
		j := columnIn(target, c, names, i)
		if j < 0 {
			t.result.Missing = append(t.result.Missing, c.Name)
			continue
		}
		own, other := c.Type, target.Columns[j].Type
		isKey := len(keys) == 0 || slices.Contains(keys, c.Name)
		t.columns = append(t.columns, column{name: c.Name, key: isKey})
		if rounded(own, other) {
			t.result.Rounded = append(t.result.Rounded, c.Name)
		}
		if byContent := contentHashing(c, target.Columns[j], slices.Contains(keys, c.Name)); byContent != nil {
			t.source.add(i, own, byContent)
			t.target.add(j, other, byContent)
			continue
		}
		t.source.add(i, own, hashingOf(own, other))
		t.target.add(j, other, hashingOf(other, own))
	}
	for _, key := range keys {
		if !slices.ContainsFunc(t.columns, func(c column) bool { return c.name == key }) {
			return nil, fmt.Errorf("the key column %s is not in both source and target; they have %s", key, strings.Join(t.names(), ", "))
		}
		t.result.Keys = append(t.result.Keys, key)
	}
	if len(t.columns) == 0 {
		return nil, fmt.Errorf("source and target have no column in common: %s and %s", strings.Join(source.Names(), ", "), strings.Join(target.Names(), ", "))
	}
	t.lookup = slices.IndexFunc(t.columns, func(c column) bool { return c.key })
	t.source.sums, t.target.sums = make([]sum, buckets), make([]sum, buckets)
	return t, nil
}

// columnIn returns the index in target of c, which is column i of the source, or -1. names is as for New.
func columnIn(target *record.Schema, c record.Column, names []string, i int) int {
	name := c.Name
	if names != nil {
		name = names[i]
	}
	if j := target.Index(name); j >= 0 {
		return j
	}
	return slices.IndexFunc(target.Columns, func(o record.Column) bool { return strings.EqualFold(o.Name, name) })
}

func (t *Table) names() []string {
	out := make([]string, len(t.columns))
	for i, c := range t.columns {
		out[i] = c.name
	}
	return out
}

func (s *side) add(index int, typ record.Type, hash hashing) {
	s.index = append(s.index, index)
	s.types = append(s.types, typ)
	s.hash = append(s.hash, hash)
	s.literals = append(s.literals, nil)
	s.special = append(s.special, nil)
}

// Source takes rows of the source.
func (t *Table) Source(b *record.Batch) {
	t.take(&t.source, b)
	t.noteAbsent(b)
}

// Target takes rows of the target.
func (t *Table) Target(b *record.Batch) {
	t.target.stored = t.withoutKept(b)
	t.take(&t.target, b)
	t.target.releaseStored()
}

func (s *side) releaseStored() {
	for _, values := range s.stored {
		if values != nil {
			values.Release()
		}
	}
	s.stored = nil
}

func (t *Table) take(s *side, b *record.Batch) {
	s.hashBatch(t, b)
	if s.keep && t.phase == fetching {
		s.keepRows(t, b)
	}
	for i, key := range s.keys {
		kind := b.Kind(i)
		if kind == record.UpdateBefore {
			continue
		}
		bucket := key >> (64 - bucketBits)
		switch t.phase {
		case summing:
			s.sums[bucket].rows++
			s.sums[bucket].hash += s.hashes[i]
		case locating:
			if t.holds(key) {
				s.rows = append(s.rows, hashed{key, s.hashes[i], kind})
			}
		case fetching:
			if t.holds(key) {
				s.fetch(t, b, i, key, kind == record.Delete)
			}
		}
	}
}

// hashBatch sets the hashes of the keys and of the rows of b.
func (s *side) hashBatch(t *Table, b *record.Batch) {
	columns := t.columns
	s.keys = zeros(s.keys, b.Rows())
	s.hashes = zeros(s.hashes, b.Rows())
	for i, c := range columns {
		if c.key {
			s.hash[i](s.compared(b, i), s.keys)
		}
	}
	copy(s.hashes, s.keys)
	for i, c := range columns {
		if !c.key {
			s.hash[i](s.compared(b, i), s.hashes)
		}
	}
	for i := range s.keys {
		s.keys[i] &^= nullKey
	}
	for i, c := range columns {
		if col := b.Data.Column(s.index[i]); t.updates && c.key && col.NullN() > 0 {
			s.separateNulls(col)
		}
	}
}

// compared returns the values of column i by which the rows of b are compared.
func (s *side) compared(b *record.Batch, i int) arrow.Array {
	if s.stored != nil && s.stored[i] != nil {
		return s.stored[i]
	}
	return b.Data.Column(s.index[i])
}

// nullKey marks the hashes of keys with a null, if rows replace each other. Such a key equals no other one, so its row replaces none.
const nullKey = 1

// separateNulls identifies the rows with a null in a key column by all their values.
func (s *side) separateNulls(col arrow.Array) {
	for i := range s.keys {
		if col.IsNull(i) {
			s.keys[i] = s.hashes[i] | nullKey
		}
	}
}

// replaces reports whether a row with this key replaces earlier ones.
func (t *Table) replaces(key uint64) bool { return t.updates && key&nullKey == 0 }

func zeros(s []uint64, n int) []uint64 {
	s = slices.Grow(s[:0], n)[:n]
	clear(s)
	return s
}
