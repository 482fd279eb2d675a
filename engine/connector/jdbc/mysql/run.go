package mysql

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
)

var _ dialect.RunReader = (*mysqlReader)(nil)

// packetHeader has the length of a packet in three bytes, and then its number.
const packetHeader = 4

// blockRows is how many rows are decoded together. Usual ones stay in the processor's first cache for all of their columns.
const blockRows = 128

// AddRun decodes rows in the buffer of the driver, which never sees them. It gets all other packets, and the row at the end of the
// buffer, so it alone waits for the server and handles failures.
func (r *mysqlReader) AddRun(request dialect.RunRequest) dialect.Run {
	data := *r.rows.unread
	length, size := r.scan(data, *r.rows.sequence, request)
	rows := len(r.starts)
	if rows == 0 {
		return dialect.Run{}
	}
	r.rows.withhold(length, rows)
	for first := 0; first < rows; first += blockRows {
		for row, err := range r.addBlock(data, r.starts[first:min(first+blockRows, rows)]) {
			if err != nil {
				r.setTexts(r.texts, data, r.starts[first+row])
				request.Invalid(first+row, err)
			}
		}
	}
	r.setTexts(r.texts, data, r.starts[rows-1])
	return dialect.Run{Rows: rows, Bytes: size, Same: r.sameAtEnd(data, request.Keys)}
}

// scan sets r.starts to the rows at the beginning of data, whose first packet must have a given number. It stops before the first
// packet that is not a complete and well-formed row. It returns the length of the packets, and the size that Add would return for them.
func (r *mysqlReader) scan(data []byte, sequence uint8, request dialect.RunRequest) (length, size int) {
	starts := r.starts[:0]
	for len(starts) < request.Rows && size < request.Bytes && length+packetHeader < len(data) {
		header := binary.LittleEndian.Uint32(data[length:])
		start := length + packetHeader
		end := start + int(header&0xffffff)
		isWhole := end <= len(data) && header&0xffffff != 0xffffff
		if !isWhole || uint8(header>>24) != sequence || end == start {
			break
		}
		textBytes, ok := measureRow(data[start:end], r.counted)
		if !ok {
			break
		}
		starts = append(starts, uint32(start))
		sequence++
		length = end
		size += textBytes + valueBytes*len(r.decoders)
	}
	r.starts = starts
	return length, size
}

// measureRow returns the length of the counted texts of a row. It returns false unless the packet consists of exactly one value for
// each element of counted. A packet that ends the result or has an error begins with a byte that no value of a single packet does.
func measureRow(packet []byte, counted []uint8) (textBytes int, ok bool) {
	at := 0
	for _, weight := range counted {
		if at >= len(packet) {
			return 0, false
		}
		length := int(packet[at])
		at++
		switch {
		case length < nullValue:
		case length == nullValue:
			continue
		case length == lengthIn2 && at+2 <= len(packet):
			length = int(binary.LittleEndian.Uint16(packet[at:]))
			at += 2
		default:
			return 0, false
		}
		at += length
		textBytes += length * int(weight)
	}
	return textBytes, at == len(packet)
}

// spanAt returns where the text of a value lies in rows that measureRow has accepted. to is also the position of the next value.
func spanAt(data []byte, at uint32) (from, to uint32, isNull bool) {
	length := uint32(data[at])
	switch {
	case length < nullValue:
		return at + 1, at + 1 + length, false
	case length == nullValue:
		return at + 1, at + 1, true
	}
	return at + 3, at + 3 + uint32(data[at+1]) + uint32(data[at+2])<<8, false
}

// takeText returns the text of a column as next would, and moves its position to the next value.
func (r *mysqlReader) takeText(column int, data []byte, at *uint32) []byte {
	from, to, isNull := spanAt(data, *at)
	*at = to
	switch {
	case isNull:
		return nil
	case slices.Contains(r.zoned, column):
		return inUTC(data[from:to:to], r.zone)
	}
	return data[from:to:to]
}

// setTexts sets the texts of the row that begins at a position.
func (r *mysqlReader) setTexts(texts [][]byte, data []byte, at uint32) {
	for i := range texts {
		texts[i] = r.takeText(i, data, &at)
	}
}

// addBlock adds at most blockRows rows as Add would, but a column at a time. It returns the error of each row, or nil if there is none.
func (r *mysqlReader) addBlock(data []byte, starts []uint32) (wrong []error) {
	r.positions = append(r.positions[:0], starts...)
	at := r.positions
	for i, decoder := range r.decoders {
		done := 0
		if !slices.Contains(r.zoned, i) {
			done = decoder.decodeRun(data, at)
		}
		for row := done; row < len(at); row++ {
			err := r.addText(i, r.takeText(i, data, &at[row]))
			if err == nil {
				continue
			}
			if wrong == nil {
				wrong = make([]error, len(at))
			}
			if wrong[row] == nil {
				wrong[row] = err
			}
		}
	}
	r.added += len(at)
	return wrong
}

// sameAtEnd returns how many rows at the end of the run have the keys of its last row, which is the current one.
func (r *mysqlReader) sameAtEnd(data []byte, keys []int) int {
	rows := len(r.starts)
	if len(keys) == 0 {
		return rows
	}
	r.earlier = slices.Grow(r.earlier[:0], len(r.texts))[:len(r.texts)]
	defer clear(r.earlier) // they must not keep the buffer of a large row
	differs := func(column int) bool {
		a, b := r.texts[column], r.earlier[column]
		isSameText := (a == nil) == (b == nil) && bytes.Equal(a, b)
		return !isSameText && !reflect.DeepEqual(r.forms[column].value(a), r.forms[column].value(b)) // 0 and -0 are one key
	}
	for same := 1; same < rows; same++ {
		r.setTexts(r.earlier, data, r.starts[rows-1-same])
		if slices.ContainsFunc(keys, differs) {
			return same
		}
	}
	return rows
}
