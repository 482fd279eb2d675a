// Package bifftest builds small .xls workbooks for tests.
package bifftest

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// Record returns a record of a type. Its data are the values in little-endian order; a string stands for its bytes.
func Record(kind uint16, values ...any) []byte {
	data := pack(values...)
	return append(pack(kind, uint16(len(data))), data...)
}

func pack(values ...any) []byte {
	var out bytes.Buffer
	for _, v := range values {
		if s, ok := v.(string); ok {
			v = []byte(s)
		}
		if err := binary.Write(&out, binary.LittleEndian, v); err != nil {
			panic(err) // a mistake in the test
		}
	}
	return out.Bytes()
}

// Sheet is a sheet and its records.
type Sheet struct {
	Name    string
	Kind    uint16 // of sheet in the high byte, 0 for cells; whether it is hidden in the low byte
	Records [][]byte
}

// Workbook returns the stream of a workbook of version 0x0600 (BIFF8) or 0x0500 (BIFF5): the records for the whole
// workbook and the sheets.
func Workbook(version uint16, globals [][]byte, sheets ...Sheet) []byte {
	begin := func(kind uint16) []byte { return Record(0x0809, version, kind, make([]byte, 12)) }
	end := Record(0x000A)
	list := func(offsets []int) []byte {
		out := begin(5)
		for _, g := range globals {
			out = append(out, g...)
		}
		for i, s := range sheets {
			name := []any{uint32(offsets[i]), s.Kind, uint8(len(s.Name))}
			if version == 0x0600 {
				name = append(name, uint8(0))
			}
			out = append(out, Record(0x0085, append(name, s.Name)...)...)
		}
		return append(out, end...)
	}
	offsets := make([]int, len(sheets))
	at := len(list(offsets))
	var cells []byte
	for i, s := range sheets {
		offsets[i] = at + len(cells)
		cells = append(cells, begin(0x10)...)
		for _, r := range s.Records {
			cells = append(cells, r...)
		}
		cells = append(cells, end...)
	}
	return append(list(offsets), cells...)
}

// Compound returns an OLE2 compound file with one stream of up to 60 KB.
func Compound(name string, stream []byte) []byte {
	const sector, none, last = 512, 0xFFFFFFFF, 0xFFFFFFFE
	size := max(len(stream), 4096) // smaller ones are stored in another way
	sectors := (size + sector - 1) / sector
	fat := []uint32{0xFFFFFFFD, last}
	for i := range sectors {
		fat = append(fat, uint32(i+3))
	}
	fat[len(fat)-1] = last
	for len(fat) < sector/4 {
		fat = append(fat, none)
	}
	entry := func(name string, kind uint8, child, start, size uint32) []byte {
		units := append(utf16.Encode([]rune(name)), 0)
		return pack(units, make([]uint16, 32-len(units)), uint16(2*len(units)), kind, uint8(1), uint32(none), uint32(none), child, make([]byte, 36), start, uint64(size))
	}
	free := bytes.Repeat([]byte{0xFF}, 108*4)
	header := pack("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", make([]byte, 16), uint16(0x3E), uint16(3), uint16(0xFFFE), uint16(9), uint16(6), make([]byte, 6),
		uint32(0), uint32(1), uint32(1), uint32(0), uint32(4096), uint32(last), uint32(0), uint32(last), uint32(0), uint32(0), free)
	empty := entry("", 0, none, 0, 0)
	out := append(header, pack(fat, entry("Root Entry", 5, 1, last, 0), entry(name, 2, none, 2, uint32(size)), empty, empty)...)
	out = append(out, stream...)
	return append(out, make([]byte, 3*sector+sectors*sector-len(out))...)
}
