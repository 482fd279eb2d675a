package biff

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"unicode/utf16"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
)

// charsetOf returns the character set of a code page, or nil if it is not known.
func charsetOf(page int) encoding.Encoding {
	name := fmt.Sprintf("windows-%d", page)
	switch page {
	case 932:
		name = "shift_jis"
	case 936:
		name = "gbk"
	case 949:
		name = "euc-kr"
	case 950:
		name = "big5"
	case 10000, 32768:
		name = "macintosh"
	case 437, 850, 32769:
		return map[int]encoding.Encoding{437: charmap.CodePage437, 850: charmap.CodePage850, 32769: charmap.Windows1252}[page]
	}
	if enc, err := htmlindex.Get(name); err == nil {
		return enc
	}
	return nil
}

// maxTexts is the maximum size of all texts of a workbook.
const maxTexts = 512 << 20

// text is the rest of a record with a string in it, and of those that continue it.
type text struct {
	book *Book
	r    *records
	data []byte
	long bool // lengths have 16 bits
	err  error
}

// textOf returns the text at a position of the current record.
func (b *Book) textOf(r *records, at int, long bool) *text {
	return &text{book: b, r: r, data: r.data[min(at, len(r.data)):], long: long}
}

// fill makes sure that there is data left, if necessary from the next record.
func (t *text) fill() bool {
	for t.err == nil && len(t.data) == 0 {
		if !t.r.continued() {
			t.err = short(t.r.kind)
		} else if t.err = t.r.next(); t.err == nil {
			t.data = t.r.data
		}
	}
	return t.err == nil
}

// number reads an unsigned number of n bytes.
func (t *text) number(n int) int {
	var v uint64
	for i := range n {
		if !t.fill() {
			return 0
		}
		v |= uint64(t.data[0]) << (8 * i)
		t.data = t.data[1:]
	}
	return int(v)
}

func (t *text) skip(n int) {
	for n > 0 && t.fill() {
		k := min(n, len(t.data))
		t.data = t.data[k:]
		n -= k
	}
}

// text reads a string with its length before it.
func (t *text) text() (string, error) {
	n := t.number(1)
	if t.long {
		n |= t.number(1) << 8
	}
	if !t.book.wide {
		n = min(n, len(t.data))
		raw := t.data[:n]
		t.data = t.data[n:]
		if t.book.charset == nil {
			if bytes.IndexFunc(raw, func(r rune) bool { return r >= 0x80 }) >= 0 {
				return "", errors.New("it uses an unknown character set; open it in Excel and save it as .xlsx")
			}
			return string(raw), t.err
		}
		out, err := t.book.charset.NewDecoder().Bytes(raw)
		if err != nil {
			return "", fmt.Errorf("the workbook is damaged: %w", err)
		}
		return string(out), t.err
	}
	flags := t.number(1)
	runs, extra := 0, 0
	if flags&8 != 0 {
		runs = t.number(2)
	}
	if flags&4 != 0 {
		extra = t.number(4)
	}
	s := t.characters(n, flags&1 != 0)
	t.skip(4*runs + extra)
	return s, t.err
}

// characters reads n characters of UTF-16. Those of a text that is not wide lack the high byte, which is 0. Where a
// text continues in the next record, it may change between both.
func (t *text) characters(n int, wide bool) string {
	units := make([]uint16, 0, min(n, 1<<16))
	for n > 0 {
		if len(t.data) == 0 {
			wide = t.number(1)&1 != 0
		}
		if !t.fill() {
			return ""
		}
		if wide && len(t.data) == 1 { // half a character
			units = append(units, uint16(t.number(2)))
			n--
			continue
		}
		size := 1
		if wide {
			size = 2
		}
		k := min(n, len(t.data)/size)
		for i := range k {
			if wide {
				units = append(units, binary.LittleEndian.Uint16(t.data[2*i:]))
			} else {
				units = append(units, uint16(t.data[i]))
			}
		}
		t.data = t.data[k*size:]
		n -= k
	}
	return string(utf16.Decode(units))
}

// shared reads the table of texts.
func (b *Book) shared(r *records) error {
	t := b.textOf(r, 4, true)
	size := 0
	for range t.number(4) {
		if len(t.data) == 0 && !r.continued() {
			return nil // some programs count more texts than there are
		}
		s, err := t.text()
		if err != nil {
			return err
		}
		size += len(s)
		if size > maxTexts {
			return fmt.Errorf("the workbook's strings exceed %d MiB; split the workbook", maxTexts>>20)
		}
		b.texts = append(b.texts, s)
	}
	return nil
}
