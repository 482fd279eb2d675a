package orc

import "seikan/engine/format/codec/dictionary"

// texts encodes a column of strings, either directly or, if that is smaller, with a dictionary.
type texts struct {
	data    *out // DATA and LENGTH with direct encoding
	lengths *intWriter
	numbers *intWriter // DATA, DICTIONARY_DATA and LENGTH with a dictionary
	entries *out
	sizes   *intWriter

	dictionary dictionary.Bytes
	state      textState
	first      []uint32 // dictionary indexes of the first values, until the encoding is chosen
	full       bool     // the dictionary grew too large, so the rest of the file does not use one
}

// textState is the encoding of the current stripe.
type textState uint8

const (
	undecided textState = iota
	asNumbers
	asTexts
)

// After sampleTexts values, the encoding is chosen. If the dictionary exceeds maxEntries or maxDictionary bytes, the
// stripe ends, because its encoding cannot change.
const (
	sampleTexts   = 4096
	maxEntries    = 1 << 16
	maxDictionary = 1 << 20
)

func newTexts(stream func() *out) *texts {
	t := &texts{data: stream(), lengths: &intWriter{out: stream()}, numbers: &intWriter{out: stream()},
		entries: stream(), sizes: &intWriter{out: stream()}}
	t.dictionary.Reset()
	return t
}

func (t *texts) write(v []byte) {
	switch t.state {
	case asTexts:
		t.text(v)
	case asNumbers:
		t.numbers.write(int64(t.dictionary.Number(v)))
		t.full = t.full || t.dictionary.Len() > maxEntries || t.dictionary.Size() > maxDictionary
	default:
		t.first = append(t.first, t.dictionary.Number(v))
		if len(t.first) >= sampleTexts || t.dictionary.Size() > maxDictionary {
			t.decide()
		}
	}
}

func (t *texts) text(v []byte) {
	t.lengths.write(int64(len(v)))
	t.data.append(v)
}

// decide chooses a dictionary if at least half of the values so far are repeated.
func (t *texts) decide() {
	if t.dictionary.Len()*2 <= len(t.first) {
		t.state = asNumbers
		for _, n := range t.first {
			t.numbers.write(int64(n))
		}
	} else {
		t.state = asTexts
		for _, n := range t.first {
			t.text(t.dictionary.Entry(n))
		}
	}
	t.first = t.first[:0]
}

// end finishes the streams of the stripe. entries is the size of the dictionary, if there is one.
func (t *texts) end() (list []named, enc encodingKind, entries uint64) {
	if t.state == undecided {
		t.decide()
	}
	list = []named{{data, t.data}, {length, t.lengths.out}}
	enc = directV2
	if t.state == asNumbers {
		list = []named{{data, t.numbers.out}, {dictionaryData, t.entries}, {length, t.sizes.out}}
		enc = dictionaryV2
		for i := range t.dictionary.Len() {
			v := t.dictionary.Entry(uint32(i))
			t.entries.append(v)
			t.sizes.write(int64(len(v)))
		}
		entries = uint64(t.dictionary.Len())
	}
	t.lengths.flush()
	t.numbers.flush()
	t.sizes.flush()
	t.dictionary.Reset()
	t.state = undecided
	if t.full {
		t.state = asTexts
	}
	return list, enc, entries
}
