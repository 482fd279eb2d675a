package expr

import (
	"encoding/binary"
	"unicode/utf8"
)

// Positions and lengths count characters. ASCII texts have a fast path, because there a character is a byte.

// isASCII checks eight bytes at a time.
func isASCII(s []byte) bool {
	for len(s) >= 8 {
		if binary.LittleEndian.Uint64(s)&0x8080808080808080 != 0 {
			return false
		}
		s = s[8:]
	}
	for _, b := range s {
		if b >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// charLen returns the length of s in characters.
func charLen(s []byte) int {
	if isASCII(s) {
		return len(s)
	}
	return utf8.RuneCount(s)
}

// byteAt returns the byte offset of the character at index char, or len(s) if there are fewer.
func byteAt(s []byte, char int) int {
	if isASCII(s) {
		return min(char, len(s))
	}
	at := 0
	for at < len(s) && char > 0 {
		_, size := utf8.DecodeRune(s[at:])
		at += size
		char--
	}
	return at
}

// chars returns the characters of s from index from up to index to.
func chars(s []byte, from, to int) []byte {
	if from >= to {
		return nil
	}
	s = s[byteAt(s, from):]
	return s[:byteAt(s, to-from)]
}
