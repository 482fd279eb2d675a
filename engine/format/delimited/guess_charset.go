package delimited

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"unicode/utf8"

	"seikan/engine/plugin"
)

// ErrNotUTF8 is the error of ReadHead for a file whose character set must be guessed.
var ErrNotUTF8 = errors.New("the text is not in UTF-8; set encoding")

// GuessCharset reads a file up to its first letters outside ASCII, and returns the name of the character set that they look like. It
// returns "" if any character set will do: for ASCII, for a file with a byte order mark, and for one that is not text.
func GuessCharset(ctx context.Context, f plugin.File) (string, error) {
	in, err := openInput(ctx, f, nil, -1, headSize)
	if err != nil {
		return "", err
	}
	defer in.close.Close()
	for !in.charset.recodes() && len(in.data()) > 0 && bytes.IndexByte(in.data(), 0) < 0 {
		text := wholeRunes(in.data(), in.eof)
		switch ascii := slices.IndexFunc(in.data(), func(c byte) bool { return c >= utf8.RuneSelf }); {
		case ascii < 0:
			in.consume(len(text))
		case ascii > 0:
			in.consume(ascii)
		case mostlyUTF8(text):
			return "UTF-8", nil
		default:
			return foreignCharset(text), nil
		}
		if err := errors.Join(ctx.Err(), in.fill()); err != nil {
			return "", err
		}
	}
	return "", nil
}

// wholeRunes returns a text without a last character that may be cut off, unless nothing follows.
func wholeRunes(text []byte, last bool) []byte {
	for i := len(text) - 1; !last && i >= max(0, len(text)-utf8.UTFMax); i-- {
		if !utf8.FullRune(text[i:]) {
			return text[:i]
		}
	}
	return text
}

// mostlyUTF8 reports whether a text has as many continuation bytes of UTF-8 as invalid bytes. Another character set would garble such a text.
func mostlyUTF8(text []byte) bool {
	valid := bytes.ToValidUTF8(text, nil)
	return len(valid)-utf8.RuneCount(valid) >= len(text)-len(valid)
}

// foreignCharset returns the character set of a text that is not in UTF-8. Chinese characters have two bytes in GBK,
// nearly always both above 0x80, while letters with accents in windows-1252 stand alone.
func foreignCharset(text []byte) string {
	pairs, alone := 0, 0
	for i := 0; i < len(text); i++ {
		if text[i] < utf8.RuneSelf {
			continue
		}
		if i+1 < len(text) && text[i+1] >= utf8.RuneSelf {
			pairs++
			i++
		} else {
			alone++
		}
	}
	if pairs > 4*alone {
		return "GBK"
	}
	return "windows-1252"
}
