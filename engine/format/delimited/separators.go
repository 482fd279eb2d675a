package delimited

import "encoding/binary"

// markedBytes is the number of bytes that separators64 looks at.
const markedBytes = 64

// portableSeparators is separators64 without vector instructions.
func portableSeparators(text *[markedBytes]byte, delim byte) (marks uint64) {
	const lows = ^uint64(highs)
	for i := 0; i < markedBytes; i += 8 {
		w := binary.LittleEndian.Uint64(text[i:])
		x, y := w^ones*uint64(delim), w^ones*'\n'
		found := ^((x&lows + lows | x) & (y&lows + lows | y)) & highs // the high bit of each byte that is zero in x or y
		marks |= found * 0x0002040810204081 >> 56 << i
	}
	return marks
}
