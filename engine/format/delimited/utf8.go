package delimited

import (
	"encoding/binary"
	"unicode/utf8"
)

// validUTF8 is utf8.Valid for long texts. That one looks at single bytes once it has met one that is not ASCII.
func validUTF8(text []byte) bool {
	const piece = 64
	for len(text) > 0 {
		for le := binary.LittleEndian; len(text) >= 32 && (le.Uint64(text)|le.Uint64(text[8:])|le.Uint64(text[16:])|le.Uint64(text[24:]))&highs == 0; {
			text = text[32:]
		}
		for len(text) >= 8 && binary.LittleEndian.Uint64(text)&highs == 0 {
			text = text[8:]
		}
		end := min(piece, len(text))
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end++
		}
		if !utf8.Valid(text[:end]) {
			return false
		}
		text = text[end:]
	}
	return true
}
