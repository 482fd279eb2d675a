package json

import (
	"encoding/binary"
	"math/bits"

	"seikan/engine/format/delimited"
	"seikan/engine/record/textvalue"
)

// usualKey is how the name of a column is usually written: {"id": for the first, and ,"name": for the others.
type usualKey struct {
	text       string
	head, mask [2]uint64 // its first 16 bytes
}

func usualKeys(keys []string, space string) []usualKey {
	out := make([]usualKey, len(keys))
	for i, key := range keys {
		out[i].text = "," + space + key + space
		if i == 0 {
			out[i].text = "{" + key + space
		}
		for at := range min(len(out[i].text), 16) {
			out[i].head[at/8] |= uint64(out[i].text[at]) << (at % 8 * 8)
			out[i].mask[at/8] |= 0xff << (at % 8 * 8)
		}
	}
	return out
}

const ones, highs = 0x0101010101010101, 0x8080808080808080

// usualRow finds the values of an object at data[i] that has all columns in order, as programs write it. It returns the index after the
// object, or 0 if the row needs the general scanner. The line ends at data[end], but bytes after it may be read.
func usualRow(keys []usualKey, data []byte, i, end int, g *delimited.Grid) int {
	le, cell := binary.LittleEndian, g.Rows
	if end+32 > len(data) {
		return 0
	}
	for c := range keys {
		k, head := &keys[c], data[i:i+16]
		if le.Uint64(head)&k.mask[0] != k.head[0] || le.Uint64(head[8:])&k.mask[1] != k.head[1] {
			return 0
		}
		if len(k.text) > 16 && (end-i < len(k.text) || string(data[i:i+len(k.text)]) != k.text) {
			return 0
		}
		i += len(k.text)
		from, usual := i, true
		if first := data[i]; first == '"' {
			for i++; i < end; i += 8 {
				w := le.Uint64(data[i : i+8])
				x, y := w^'"'*ones, w^'\\'*ones
				if found := ((x-ones)&^x | (y-ones)&^y) & highs; found != 0 {
					i += bits.TrailingZeros64(found) / 8
					break
				}
			}
			usual = i < end && data[i] == '"'
			g.Cells[cell] = delimited.Cell{From: uint32(from + 1), N: uint32(i-from-1) | delimited.Quoted}
			i++
		} else {
			n := digits(data[i : i+8])
			i += n
			usual = n > 0 && (first != '0' || n == 1)
			for n == 8 && i < end { // such as IDs, and times in milliseconds
				n = digits(data[i : i+8])
				i += n
			}
			if data[i] == '.' {
				n = digits(data[i+1 : i+9])
				i, usual = i+1+n, usual && n > 0
			}
			usual = usual && (data[i] == ',' || data[i] == '}')
			g.Cells[cell] = delimited.Cell{From: uint32(from), N: uint32(i - from)}
		}
		if !usual {
			var err error
			g.Cells[cell], i, err = scanCell(data[:end], from)
			if err != nil || (data[from] == '{' && data[textvalue.SkipSpace(data, from+1)+1] == '$') { // see extended
				return 0
			}
		}
		cell += g.Max
	}
	for i < end && data[i] == ' ' {
		i = min(i+bits.TrailingZeros64(le.Uint64(data[i:i+8])^' '*ones)/8, end)
	}
	if data[i] != '}' {
		return 0
	}
	return i + 1
}

// digits returns the number of digits at the start of eight bytes.
func digits(eight []byte) int {
	w := binary.LittleEndian.Uint64(eight) ^ '0'*ones
	return bits.TrailingZeros64((w+0x76*ones|w)&highs) / 8
}
