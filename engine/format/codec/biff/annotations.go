package biff

import (
	"bytes"
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Link is the target of a cell. Without an Address, its Place is in the workbook.
type Link struct{ Address, Place string }

// Annotations reports whether a sheet has comments, and returns its links. These include the calls of HYPERLINK that have a label,
// with the text at the start of their formula as the address.
func (b *Book) Annotations(s Sheet) (hasComments bool, links []Link, _ error) {
	err := b.each(s, func(r *records) error {
		switch {
		case r.kind == typeNote:
			hasComments = true
		case r.kind == typeHLink:
			links = append(links, linkOf(r.data))
		case r.kind == typeFormula && callsHyperlink(r.data):
			address, err := b.textOf(r, formulaTokens+1, false).text()
			links = append(links, Link{Address: address})
			return err
		}
		return nil
	})
	return hasComments, links, err
}

// formulaTokens is the offset of the tokens in the record of a formula.
const formulaTokens = 22

// callsHyperlink reports whether the record of a formula begins with a text, and ends with a call of HYPERLINK with two arguments.
func callsHyperlink(record []byte) bool {
	const textToken, call = 0x17, "\x02\x67\x01"
	return len(record) > formulaTokens && record[formulaTokens] == textToken && bytes.HasSuffix(record, []byte(call))
}

// linkOf reads the record of a link ([MS-OSHARED] 2.3.7.1). What a damaged one lacks is empty.
func linkOf(record []byte) (l Link) {
	const (
		hasAddress    = 0x01
		hasPlace      = 0x08
		hasLabel      = 0x10
		hasFrame      = 0x80
		addressIsText = 0x100

		// The starts of the IDs of these classes.
		urlClass  = 0x79EAC9E0
		fileClass = 0x00000303
	)
	f := fields(record)
	f.take(28)
	flags := f.number()
	for _, flag := range []int{hasLabel, hasFrame} {
		if flags&flag != 0 {
			f.take(2 * f.number())
		}
	}
	switch {
	case flags&hasAddress == 0:
	case flags&addressIsText != 0:
		l.Address = f.text(2 * f.number())
	default:
		class := f.number()
		f.take(12)
		if class == fileClass {
			f.take(2)
			name, _, _ := bytes.Cut(f.take(f.number()), []byte{0})
			return Link{Address: strings.ToValidUTF8(string(name), "\uFFFD")}
		}
		if class != urlClass {
			return l
		}
		l.Address = f.text(f.number())
	}
	if flags&hasPlace != 0 {
		l.Place = f.text(2 * f.number())
	}
	return l
}

// fields is the rest of a record.
type fields []byte

// take reads at most n bytes.
func (f *fields) take(n int) []byte {
	taken := (*f)[:min(n, len(*f))]
	*f = (*f)[len(taken):]
	return taken
}

// number reads four bytes.
func (f *fields) number() int {
	var four [4]byte
	copy(four[:], f.take(4))
	return int(binary.LittleEndian.Uint32(four[:]))
}

// text reads n bytes, which begin with a text in UTF-16 that ends at a zero.
func (f *fields) text(n int) string {
	var units []uint16
	for raw := f.take(n); len(raw) > 1 && raw[0]|raw[1] != 0; raw = raw[2:] {
		units = append(units, binary.LittleEndian.Uint16(raw))
	}
	return string(utf16.Decode(units))
}
