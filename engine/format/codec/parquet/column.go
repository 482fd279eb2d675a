package parquet

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/codec/blocks"
	"seikan/engine/format/codec/dictionary"
)

// limits are the limits for the memory of a column, in addition to its finished pages.
type limits struct {
	pageBytes, pageValues int // size at which a page ends
	dictSize, entries     int // limits for the dictionary, above which pages are PLAIN
}

// share divides 32 MiB for pages and another 32 MiB for dictionaries among the columns of a file.
func share(columns int) limits {
	l := limits{pageBytes: min(32<<20/columns, 512<<10), dictSize: min(32<<20/columns, 1<<20)}
	l.pageBytes = max(l.pageBytes, 16<<10)
	l.dictSize = max(l.dictSize, 16<<10)
	l.pageValues, l.entries = l.pageBytes/8, l.dictSize/16
	return l
}

// scratch is reusable memory for the values of a part of a batch.
type scratch struct {
	ints    []int64
	places  []int32
	fixed   []byte
	offsets []int32
}

// sample is the number of values after which a dictionary is dropped if it does not save space.
const sample = 4096

// cachedEntries is the size above which a dictionary of numbers leaves the processor's cache between two batches. The values of a
// whole page are then looked up together, so the dictionary may exceed its limits by one page.
const cachedEntries = 16 << 10

// column writes the column chunks of a leaf of the schema, one after another.
type column struct {
	node           *node
	path           []string
	maxDef, maxRep uint8
	file           *Writer

	// The current page.
	slots    int     // number of values, including nulls
	def, rep []uint8 // levels; def is empty until a flat column has a null
	plain    []byte  // values, or dictionary indexes in numbers
	numbers  []uint32
	runs     indexRuns // the indexes before those in numbers
	deferred []int64   // the values after those in numbers

	// The dictionary of the current chunk.
	numbered  bool // new values are added to the dictionary
	ints64    dictionary.Ints
	strings   dictionary.Bytes
	seen      int     // values since the start of the chunk, without nulls
	plainSize int     // size of the values in numbers if they were PLAIN
	sampled   float64 // the share of distinct values in the sample, or 0 before it is complete

	words wordsTrial

	chunk chunk
	codes dictionary.Codes // of the values of the current batch that are yet to be added

	*scratch // shared by all columns
}

// chunk describes the current column chunk.
type chunk struct {
	pages        blocks.Bytes
	values       int64 // including nulls
	nulls        int64
	uncompressed int64
	numbered     bool // has pages with dictionary indexes
	plain        bool // has PLAIN pages
	bounds       bounds
}

// raw reports whether values are handled as byte strings instead of int64.
func (n *node) raw() bool {
	exceedsInt64 := n.precision > 18 || n.precision == 0
	return n.physical == byteArray || n.physical == int96s || (n.physical == fixed && exceedsInt64)
}

// begin starts a chunk.
func (c *column) begin() {
	c.chunk.bounds.reset()
	c.chunk = chunk{pages: c.chunk.pages, bounds: c.chunk.bounds}
	c.seen, c.plainSize = 0, 0
	c.sampled = 0
	c.numbered = c.node.physical != boolean
	switch {
	case !c.numbered:
	case c.node.raw():
		c.strings.Reset()
	default:
		c.ints64.Reset()
	}
}

// addFlat adds the rows of a column that is not nested.
func (c *column) addFlat(arr arrow.Array) error {
	n := arr.Len()
	if err := c.beforeValues(arr); err != nil {
		return err
	}
	var at []int32
	if nulls := arr.NullN(); nulls > 0 {
		for len(c.def) < c.slots {
			c.def = append(c.def, 1)
		}
		at = c.places[:0]
		for i := range n {
			if arr.IsValid(i) {
				at = append(at, int32(i))
				c.def = append(c.def, 1)
			} else {
				c.def = append(c.def, 0)
			}
		}
		c.places = at
		c.chunk.nulls += int64(nulls)
	} else if len(c.def) > 0 {
		for range n {
			c.def = append(c.def, 1)
		}
	}
	c.slots += n
	if n == arr.NullN() {
		return c.checkLimits()
	}
	return c.values(arr, at)
}

// addNested adds the slots of a leaf inside lists, maps or structs.
func (c *column) addNested(arr arrow.Array, s slots) error {
	at := c.places[:0]
	for _, p := range s.at {
		if p != absent {
			at = append(at, p)
		}
	}
	c.places = at
	c.chunk.nulls += int64(len(s.at) - len(at))
	c.def = append(c.def, s.def...)
	c.rep = append(c.rep, s.rep...)
	c.slots += len(s.at)
	if len(at) == 0 {
		return c.checkLimits()
	}
	return c.values(arr, at)
}

// values adds the values at the given indexes, or all of them if at is nil.
func (c *column) values(arr arrow.Array, at []int32) error {
	if n := len(c.numbers); c.numbered && !c.chunk.numbered && n >= pieceRows { // the page will probably get full, and append grows by only a quarter
		c.numbers = slices.Grow(c.numbers, max(c.file.limits.pageValues+pieceRows-n, 0))
	}
	switch {
	case !arrow.TypeEqual(arr.DataType(), c.node.arrow):
		return c.node.mismatch(arr)
	case c.node.physical == boolean:
		c.booleans(arr.(*array.Boolean), at)
	case c.node.raw():
		data, offsets, at, err := c.spans(arr, at)
		if err != nil {
			return err
		}
		c.byteStrings(data, offsets, at)
	default:
		v, err := c.gather(arr, at)
		if err != nil {
			return err
		}
		c.integers(v)
	}
	return c.checkLimits()
}

// integers adds the result of gather.
func (c *column) integers(v []int64) {
	c.seen += len(v)
	switch codes := c.takeCodes(len(v)); {
	case !c.numbered:
		c.plain = appendPlain(c.plain, v, c.node)
		c.bound(v)
		return
	case codes.Origin != nil:
		c.numberDeferred()
		c.numbers = c.ints64.NumberCoded(c.numbers, v, codes)
	case c.chunk.numbered && c.entries() > cachedEntries && c.levelsOff(): // stays true until numberDeferred
		room := max(c.file.limits.pageValues-len(c.deferred), 0)
		c.deferred = append(slices.Grow(c.deferred, room), v...)
	default:
		c.numbers = c.ints64.Number(c.numbers, v)
	}
	c.plainSize += len(v) * c.node.width
}

func (c *column) numberDeferred() {
	c.numbers = c.ints64.Number(c.numbers, c.deferred)
	c.deferred = c.deferred[:0]
}

// takeCodes returns the codes of the next n values.
func (c *column) takeCodes(n int) dictionary.Codes {
	codes := c.codes
	if codes.Origin != nil {
		codes.Indexes, c.codes.Indexes = codes.Indexes[:n], codes.Indexes[n:]
	}
	return codes
}

// booleans adds booleans, which take one byte each until the page is written.
func (c *column) booleans(a *array.Boolean, at []int32) {
	n := a.Len()
	if at != nil {
		n = len(at)
	}
	from := len(c.plain)
	for i := range n {
		p := i
		if at != nil {
			p = int(at[i])
		}
		v := byte(0)
		if a.Value(p) {
			v = 1
		}
		c.plain = append(c.plain, v)
	}
	c.ints = c.ints[:0]
	for _, v := range c.plain[from:] {
		c.ints = append(c.ints, int64(v))
	}
	c.chunk.bounds.ints(c.ints)
}

func (c *column) byteStrings(data []byte, offsets, at []int32) {
	n := len(offsets) - 1
	if at != nil {
		n = len(at)
	}
	c.seen += max(n, 0)
	if n <= 0 {
		return
	}
	switch codes := c.takeCodes(n); {
	case !c.numbered && at == nil && c.node.physical == byteArray:
		c.plain = appendTexts(c.plain, data, offsets)
		c.chunk.bounds.texts(data, offsets)
		return
	case !c.numbered:
		c.plainStrings(data, offsets, at, n)
		return
	case codes.Origin != nil:
		c.numbers = c.strings.NumberCoded(c.numbers, data, offsets, at, codes)
	case at == nil:
		c.numbers = c.strings.NumberAll(c.numbers, data, offsets)
	default:
		for _, p := range at {
			c.numbers = append(c.numbers, c.strings.Number(data[offsets[p]:offsets[p+1]]))
		}
	}
	c.plainSize += 4 * n
	if at == nil {
		c.plainSize += int(offsets[n] - offsets[0])
	}
	for _, p := range at {
		c.plainSize += int(offsets[p+1] - offsets[p])
	}
}

func (c *column) plainStrings(data []byte, offsets, at []int32, n int) {
	for i := range n {
		p := i
		if at != nil {
			p = int(at[i])
		}
		v := data[offsets[p]:offsets[p+1]]
		c.appendRaw(v)
		c.chunk.bounds.raw(v, c.node.precision > 0)
	}
}

// appendTexts appends byte arrays in PLAIN encoding.
func appendTexts(dst, data []byte, offsets []int32) []byte {
	from := offsets[0]
	dst = slices.Grow(dst, int(offsets[len(offsets)-1]-from)+4*len(offsets)+blocks.Slack)
	for _, to := range offsets[1:] {
		dst = blocks.Append(binary.LittleEndian.AppendUint32(dst, uint32(to-from)), data, int(from), int(to))
		from = to
	}
	return dst
}

func (c *column) appendRaw(v []byte) {
	if c.node.physical == byteArray {
		c.plain = binary.LittleEndian.AppendUint32(c.plain, uint32(len(v)))
	}
	c.plain = append(c.plain, v...)
}

func (c *column) bound(v []int64) {
	if c.node.physical == float32s || c.node.physical == float64s {
		c.chunk.bounds.floats(v, c.node.width)
	} else {
		c.chunk.bounds.ints(v)
	}
}

// entries and size return those of the dictionary.
func (c *column) entries() int {
	if c.node.raw() {
		return c.strings.Len()
	}
	return len(c.ints64.Values())
}

func (c *column) size() int {
	if c.node.raw() {
		return c.strings.Size() + 4*c.strings.Len()
	}
	return len(c.ints64.Values()) * c.node.width
}

// checkLimits drops the dictionary if it does not save space, and writes the page if it is full.
func (c *column) checkLimits() error {
	if c.slots >= c.file.limits.pageValues {
		c.numberDeferred()
	}
	if c.numbered {
		first := !c.chunk.numbered
		if c.sampled == 0 && c.seen >= sample {
			c.sampled = c.distinct()
		}
		switch {
		case first && c.seen >= sample && c.seen < 4*sample && c.distinct() > 0.8 && !c.mayFit():
			c.dropDictionary()
		case c.entries() > c.file.limits.entries || c.size() > c.file.limits.dictSize:
			if !first {
				return c.endDictionary()
			}
			c.dropDictionary()
		}
	}
	if c.slots >= c.file.limits.pageValues || len(c.plain) >= c.file.limits.pageBytes {
		return c.writePage()
	}
	if c.numbered && c.chunk.numbered && len(c.numbers) >= pieceRows/2 {
		return c.encodeIndexes() // while they are in the processor's cache
	}
	return nil
}

// distinct returns the share of the values so far that were new to the dictionary.
func (c *column) distinct() float64 { return float64(c.entries()) / float64(c.seen) }

// levelsOff reports whether new values have become rarer since the sample, which they do not in a sorted column.
func (c *column) levelsOff() bool { return c.distinct() < 0.7*c.sampled }

// mayFit reports whether numbers of eight bytes have repeated as often as random draws from a full dictionary would.
func (c *column) mayFit() bool {
	const tolerance = 1.01 // for chance
	full := float64(c.file.limits.entries)
	expected := full * (1 - math.Exp(-float64(c.seen)/full))
	return c.node.width == 8 && float64(c.entries()) <= tolerance*expected
}

// dictionaryPays reports, at the end of the first page, whether the dictionary saves space or will do so in the next pages.
func (c *column) dictionaryPays() bool {
	size := c.size() + len(c.numbers)*widthOf(uint32(c.entries()))/8
	if 4*size < 3*c.plainSize {
		return true
	}
	return c.slots >= c.file.limits.pageValues && c.levelsOff() && c.mayFit()
}

// beforeValues keeps very large values out of the dictionary, which would hold another copy of them.
func (c *column) beforeValues(arr arrow.Array) error {
	texts, ok := arr.(array.BinaryLike)
	switch {
	case !c.numbered || !ok || arr.Len() == 0 || len(texts.ValueBytes()) < largePage:
	case c.chunk.numbered:
		return c.endDictionary()
	default:
		c.dropDictionary()
	}
	return nil
}

// endDictionary writes the last page with dictionary indexes.
func (c *column) endDictionary() error {
	err := c.writePage()
	c.numbered = false
	return err
}

// dropDictionary drops the dictionary and converts the first page back to plain values.
func (c *column) dropDictionary() {
	c.boundDictionary()
	c.numbered = false
	if c.node.raw() {
		for _, n := range c.numbers {
			c.appendRaw(c.strings.Entry(n))
		}
	} else {
		v := c.ints[:0]
		for _, n := range c.numbers {
			v = append(v, c.ints64.Values()[n])
		}
		c.ints = v
		c.plain = appendPlain(c.plain, v, c.node)
	}
	c.numbers = c.numbers[:0]
}

// boundDictionary updates the chunk's bounds with all entries of the dictionary.
func (c *column) boundDictionary() {
	if !c.node.raw() {
		c.bound(c.ints64.Values())
		return
	}
	for i := range c.strings.Len() {
		c.chunk.bounds.raw(c.strings.Entry(uint32(i)), c.node.precision > 0)
	}
}
