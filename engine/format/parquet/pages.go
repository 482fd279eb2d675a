package parquet

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	pq "github.com/apache/arrow-go/v18/parquet"
	pqcompress "github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/thrift/lib/go/thrift"

	"seikan/engine/format/columnar"
)

// Numbers in page headers, from parquet.thrift.
const (
	dataPage       = 0
	dictionaryPage = 2
	dataPageV2     = 3

	plainEncoding  = 0
	deltaByteArray = 7
)

// rewriter rewrites the pages of a column chunk that arrow-go cannot read: it decompresses them and converts values of
// encoding DELTA_BYTE_ARRAY to PLAIN, and int96 timestamps to microseconds. See rewrite. It holds one page, so it is fast
// when read in order.
type rewriter struct {
	file     io.ReaderAt
	at, size int64 // the chunk in the file
	codec    pqcompress.Codec
	levels   int // kinds of levels that the values have: definition, repetition
	width    int // bytes of a value
	maxPlain int64
	int96    bool
	unmarked bool // pages of version 2 are compressed, although their headers say that they are not

	truncated *atomic.Bool // of the file

	in   *bufio.Reader // nil before the first page
	page []byte
	from int64 // offset of page in the rewritten chunk
}

// ReadAt implements io.ReaderAt, but may return fewer bytes, like io.Reader.
func (r *rewriter) ReadAt(p []byte, off int64) (n int, err error) {
	if r.in == nil || off < r.from {
		r.in = bufio.NewReaderSize(io.NewSectionReader(r.file, r.at, r.size), 64<<10)
		r.from, r.page = 0, nil
	}
	for n < len(p) {
		at := off + int64(n) - r.from
		if at < int64(len(r.page)) {
			n += copy(p[n:], r.page[at:])
			continue
		}
		if n > 0 {
			return n, nil // so that the caller does not wait for a page that it may not need
		}
		r.from += int64(len(r.page))
		r.page = r.page[:0]
		if err := columnar.Guard(r.next); err != nil { // arrow-go reads structs in goroutines, where a panic would end the program
			return n, err
		}
	}
	return n, nil
}

// next rewrites the next page. The header of dictionary pages has the number of values and the encoding, to which data pages
// of version 1 add the encodings of the levels. Version 2 has the numbers of values, nulls and rows, the encoding, the sizes of
// the levels, which are not compressed, and whether the values are.
func (r *rewriter) next() error {
	if _, err := r.in.Peek(1); err != nil {
		return err
	}
	head, err := readHeader(r.in)
	if err != nil {
		return err
	}
	kind := head[1]
	plain := head[2]
	packed := head[3]
	if packed < 0 || packed > r.size || plain < 0 || plain > r.maxPlain || head[5<<8|1] < 0 || head[8<<8|1] < 0 {
		return fmt.Errorf("the file is damaged: a page of %d bytes claims to have %d uncompressed", packed, plain)
	}
	body := make([]byte, packed)
	if _, err := io.ReadFull(r.in, body); err != nil {
		return err
	}
	switch kind {
	case dictionaryPage:
		if body, err = r.decompress(body, plain); err != nil {
			return err
		}
		if r.int96 {
			body = r.int64s(body)
		}
		r.write(kind, 7, body, head[7<<8|1], plainEncoding)
	case dataPage:
		if body, err = r.decompress(body, plain); err != nil {
			return err
		}
		at := 0
		for range r.levels {
			if len(body)-at < 4 {
				return errDelta
			}
			at += 4 + int(binary.LittleEndian.Uint32(body[at:]))
			if at > len(body) {
				return errDelta
			}
		}
		count, encoding := head[5<<8|1], head[5<<8|2]
		if body, encoding, err = r.values(body[:at], body[at:], encoding, count); err != nil {
			return err
		}
		r.write(kind, 5, body, count, encoding, head[5<<8|3], head[5<<8|4])
	case dataPageV2:
		count := head[8<<8|1]
		encoding := head[8<<8|4]
		def := head[8<<8|5]
		rep := head[8<<8|6]
		at := def + rep
		if def < 0 || rep < 0 || at > packed || at > plain {
			return errDelta
		}
		values := body[at:]
		if compressed, ok := head[8<<8|7]; !ok || compressed != 0 || (r.unmarked && int64(len(values)) != plain-at) {
			if values, err = r.decompress(values, plain-at); err != nil {
				return err
			}
		}
		if body, encoding, err = r.values(body[:at:at], values, encoding, count); err != nil {
			return err
		}
		r.write(kind, 8, body, count, head[8<<8|2], head[8<<8|3], encoding, def, rep)
	}
	return nil
}

func (r *rewriter) decompress(src []byte, size int64) ([]byte, error) {
	out, err := pqcompress.Decode(r.codec, make([]byte, size), src)
	if err == nil && int64(len(out)) != size {
		err = errors.New("the page size does not match its header")
	}
	return out, err
}

// values returns the levels followed by the values, and their new encoding.
func (r *rewriter) values(levels, values []byte, encoding, count int64) ([]byte, int64, error) {
	if encoding == deltaByteArray {
		var err error
		if values, err = deltaByteArrays(values, r.width, int(count)); err != nil {
			return nil, 0, err
		}
		encoding = plainEncoding
	}
	if r.int96 && encoding == plainEncoding {
		values = r.int64s(values)
	}
	return append(levels[:len(levels):len(levels)], values...), encoding, nil
}

// int64s converts int96 timestamps.
func (r *rewriter) int64s(values []byte) []byte {
	out := make([]byte, 0, len(values)/12*8)
	for ; len(values) >= 12; values = values[12:] {
		out = binary.LittleEndian.AppendUint64(out, uint64(micros(pq.Int96(values[:12]))))
		if binary.LittleEndian.Uint64(values)%1000 != 0 {
			r.truncated.Store(true)
		}
	}
	return out
}

// write sets the page. The header is a struct in the compact protocol of Thrift with a struct in field id, whose numbers are
// its fields from 1 on.
func (r *rewriter) write(kind int64, id byte, body []byte, numbers ...int64) {
	const number, structure, falsehood = 1<<4 | 5, 12, 1<<4 | 2 // 1<<4: the next field
	p := r.page
	for _, v := range []int64{kind, int64(len(body)), int64(len(body))} {
		p = binary.AppendVarint(append(p, number), v)
	}
	p = append(p, (id-3)<<4|structure)
	for _, v := range numbers {
		p = binary.AppendVarint(append(p, number), v)
	}
	if kind == dataPageV2 {
		p = append(p, falsehood) // not compressed
	}
	r.page = append(append(p, 0, 0), body...)
}

func readHeader(in *bufio.Reader) (map[int]int64, error) {
	head, err := readNumbers(thrift.NewTCompactProtocolConf(thrift.NewStreamTransportR(in), nil), 0)
	if err != nil {
		return nil, fmt.Errorf("the file is damaged: reading a page header: %w", err)
	}
	return head, nil
}

var errDeep = errors.New("its structs are nested too deep")

// readNumbers reads the numbers and booleans of a struct by field ID. Those of a struct inside it have the ID of that struct in
// the higher bits.
func readNumbers(p thrift.TProtocol, depth int) (map[int]int64, error) {
	if depth > 4 {
		return nil, errDeep
	}
	ctx := context.Background()
	out := map[int]int64{}
	if _, err := p.ReadStructBegin(ctx); err != nil {
		return nil, err
	}
	for {
		_, kind, id, err := p.ReadFieldBegin(ctx)
		if err != nil || kind == thrift.STOP {
			return out, errors.Join(err, p.ReadStructEnd(ctx))
		}
		switch kind {
		case thrift.I32:
			var v int32
			v, err = p.ReadI32(ctx)
			out[int(id)] = int64(v)
		case thrift.BOOL:
			var v bool
			v, err = p.ReadBool(ctx)
			out[int(id)] = 0
			if v {
				out[int(id)] = 1
			}
		case thrift.STRUCT:
			var inner map[int]int64
			inner, err = readNumbers(p, depth+1)
			for k, v := range inner {
				out[int(id)<<8|k] = v
			}
		default:
			err = thrift.SkipDefaultDepth(ctx, p, kind)
		}
		if err != nil {
			return nil, err
		}
	}
}
