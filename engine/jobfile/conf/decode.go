package conf

import (
	"bytes"
	"unicode"

	"golang.org/x/text/encoding"
	utf "golang.org/x/text/encoding/unicode"
)

// Decode returns the text of a file without a byte order mark. UTF-16 becomes UTF-8, and "\r" becomes "\n" if no other
// line ends occur.
func Decode(text []byte) []byte {
	var from encoding.Encoding
	switch {
	case len(text) < 2 || len(text)%2 != 0:
	case bytes.HasPrefix(text, []byte{0xff, 0xfe}), text[0] != 0 && text[1] == 0:
		from = utf.UTF16(utf.LittleEndian, utf.UseBOM)
		if text[1] == 0 {
			from = utf.UTF16(utf.LittleEndian, utf.IgnoreBOM)
		}
	case bytes.HasPrefix(text, []byte{0xfe, 0xff}):
		from = utf.UTF16(utf.BigEndian, utf.UseBOM)
	case text[0] == 0 && text[1] != 0:
		from = utf.UTF16(utf.BigEndian, utf.IgnoreBOM)
	}
	if from != nil {
		if decoded, err := from.NewDecoder().Bytes(text); err == nil {
			text = decoded
		}
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	if bytes.IndexByte(text, '\r') >= 0 && bytes.IndexByte(text, '\n') < 0 {
		text = bytes.ReplaceAll(text, []byte{'\r'}, []byte{'\n'})
	}
	return text
}

// Invisible reports whether r takes no space and has no meaning in a configuration, such as a zero-width space that was
// copied from a web page.
func Invisible(r rune) bool {
	switch r {
	case 0xad, 0x200b, 0x200e, 0x200f, 0xfeff:
		return true
	}
	return r >= 0x202a && r <= 0x206f && unicode.Is(unicode.Cf, r)
}
