package delimited

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"unicode/utf8"

	"seikan/engine/format/charset"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// ErrNotUTF8 is the error of ReadHead for a file whose character set must be guessed.
var ErrNotUTF8 = advice.Errorf("the text is not in UTF-8; %s", advice.Set("encoding", ""))

// maxSampled is the number of bytes that SampleText reads from the first byte outside ASCII on.
const maxSampled = 4 << 20

// SampleText returns the words from which the encoding of a file can be guessed. The sample is empty if the file is in UTF-8, and if any
// encoding will do: for ASCII, for a file with a byte order mark, and for one that is not text.
func SampleText(ctx context.Context, f plugin.File) (_ *charset.Sample, isUTF8 bool, _ error) {
	in, err := openInput(ctx, f, nil, -1, headSize)
	if err != nil {
		return nil, false, err
	}
	defer in.close.Close()
	sample := new(charset.Sample)
	for sampled := 0; sampled < maxSampled && !sample.Full(); {
		text := in.data()
		if in.charset.recodes() || len(text) == 0 || isBinary(text) {
			break
		}
		ascii := slices.IndexFunc(text, func(c byte) bool { return c >= utf8.RuneSelf })
		if ascii < 0 {
			ascii = len(text)
		}
		before := charset.WholeWords(text[:ascii])
		switch {
		case sampled == 0 && before > 0: // the first letters are judged in a full buffer
			in.consume(before)
		case sampled == 0 && ascii == len(text):
			in.consume(ascii)
		case sampled == 0 && mostlyUTF8(wholeRunes(text, in.eof)):
			return sample, true, nil
		default:
			if whole := charset.WholeWords(text); whole > 0 && !in.eof {
				text = text[:whole]
			}
			sample.Add(text)
			in.consume(len(text))
			sampled += len(text)
		}
		if err := errors.Join(ctx.Err(), in.fill()); err != nil {
			return nil, false, err
		}
	}
	return sample, false, nil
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
