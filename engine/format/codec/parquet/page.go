package parquet

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"seikan/engine/format/codec/blocks"
)

// PageType and Encoding, numbered as in parquet.thrift.
const (
	dataPage       = 0
	dictionaryPage = 2

	encPlain         = 0
	encRLE           = 3
	encRLEDictionary = 8
)

// largePage is the size of a page that only a very large value gives. Such a page is not copied, and its buffers are not kept.
const largePage = 16 << 20

// writePage writes the current page.
func (c *column) writePage() error {
	if c.slots == 0 {
		return nil
	}
	c.numberDeferred()
	numbered := c.numbered
	if numbered && !c.chunk.numbered {
		numbered = c.dictionaryPays()
		if !numbered {
			c.dropDictionary()
		}
	}
	body := c.appendLevels(c.file.body[:0])
	encoding := int32(encPlain)
	switch {
	case numbered:
		encoding = encRLEDictionary
		if err := c.encodeIndexes(); err != nil {
			return err
		}
		body = append(append(body, byte(c.runs.width)), c.runs.data...)
		body = appendHybrid(body, c.numbers, c.runs.width)
		c.runs = indexRuns{data: c.runs.data[:0]}
		c.chunk.numbered = true
	case c.node.physical == boolean:
		for i := 0; i < len(c.plain); i += 8 {
			b := byte(0)
			for k, v := range c.plain[i:min(i+8, len(c.plain))] {
				b |= v << k
			}
			body = append(body, b)
		}
		c.chunk.plain = true
	case len(c.plain) >= largePage:
		body = slices.Insert(c.plain, 0, body...)
		c.plain = nil
		c.chunk.plain = true
	default:
		body = append(body, c.plain...)
		c.chunk.plain = true
	}
	if len(body) < largePage {
		c.file.body = body
	}

	values := int32(c.slots)
	c.chunk.values += int64(values)
	c.slots, c.plainSize = 0, 0
	c.def = c.def[:0]
	c.rep = c.rep[:0]
	c.plain = c.plain[:0]
	c.numbers = c.numbers[:0]
	packed, err := c.compress(body, encoding)
	if err != nil {
		return err
	}
	c.chunk.uncompressed += c.file.page(&c.chunk.pages, packed, len(body), dataPage, values, encoding)
	return nil
}

// indexRuns are dictionary indexes in the hybrid encoding.
type indexRuns struct {
	data         []byte
	count, width int
}

// encodeIndexes moves all but the last few of numbers to runs.
func (c *column) encodeIndexes() error {
	if width := max(1, widthOf(uint32(c.entries()-1))); width != c.runs.width { // a page has one width, so start again
		earlier := make([]uint32, c.runs.count)
		reader := NewHybridReader(c.runs.data, uint(c.runs.width))
		if err := reader.Read(earlier); err != nil {
			return err
		}
		c.numbers = slices.Insert(c.numbers, 0, earlier...)
		c.runs = indexRuns{data: c.runs.data[:0], width: width}
	}
	var rest []uint32
	c.runs.data, rest = appendRuns(c.runs.data, c.numbers, c.runs.width)
	c.runs.count += len(c.numbers) - len(rest)
	c.numbers = append(c.numbers[:0], rest...)
	return nil
}

// compress returns a compressed data page, which is valid until the file's next page.
func (c *column) compress(body []byte, encoding int32) ([]byte, error) {
	if c.file.codec.codec == Snappy && c.node.physical == int64s && encoding == encPlain {
		return c.words.compress(c.file.codec, body)
	}
	return c.file.codec.compress(body)
}

// appendLevels appends the repetition and definition levels, each with a length prefix.
func (c *column) appendLevels(body []byte) []byte {
	if c.maxRep > 0 {
		body = appendSized(body, c.rep, c.maxRep)
	}
	switch {
	case c.maxDef == 0:
	case len(c.def) == 0: // a single run of ones
		at := len(body)
		body = binary.AppendUvarint(append(body, 0, 0, 0, 0), uint64(c.slots)<<1)
		body = append(body, 1)
		binary.LittleEndian.PutUint32(body[at:], uint32(len(body)-at-4))
	default:
		body = appendSized(body, c.def, c.maxDef)
	}
	return body
}

func appendSized(body []byte, levels []uint8, maxValue uint8) []byte {
	at := len(body)
	body = appendHybrid(append(body, 0, 0, 0, 0), levels, widthOf(uint32(maxValue)))
	binary.LittleEndian.PutUint32(body[at:], uint32(len(body)-at-4))
	return body
}

// dictionaryBody appends the dictionary in PLAIN encoding.
func (c *column) dictionaryBody(body []byte) []byte {
	if !c.node.raw() {
		return appendPlain(body, c.ints64.Values(), c.node)
	}
	for i := range c.strings.Len() {
		v := c.strings.Entry(uint32(i))
		if c.node.physical == byteArray {
			body = binary.LittleEndian.AppendUint32(body, uint32(len(v)))
		}
		body = append(body, v...)
	}
	return body
}

// page appends a header and a page that was compressed from size bytes. It returns their uncompressed size.
func (w *Writer) page(to *blocks.Bytes, packed []byte, size int, kind, values, encoding int32) int64 {
	t := &w.header
	t.reset()
	t.i32(1, kind)
	t.i32(2, int32(size))
	t.i32(3, int32(len(packed)))
	t.i32(4, int32(crc32.ChecksumIEEE(packed)))
	if kind == dictionaryPage {
		t.open(7)
		t.i32(1, values)
		t.i32(2, encoding)
	} else {
		t.open(5)
		t.i32(1, values)
		t.i32(2, encoding)
		t.i32(3, encRLE)
		t.i32(4, encRLE)
	}
	t.close()
	header := t.end()
	w.buffered += int64(len(header) + len(packed))
	to.Append(&w.free, header)
	to.Append(&w.free, packed)
	if size >= largePage {
		w.codec.out = nil
	}
	return int64(len(header) + size)
}
