package conf

import (
	"testing"

	utf "golang.org/x/text/encoding/unicode"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	const text = "a = \"é\"\nb = 2"
	for name, e := range map[string]utf.Endianness{"little": utf.LittleEndian, "big": utf.BigEndian} {
		for _, bom := range []utf.BOMPolicy{utf.UseBOM, utf.IgnoreBOM} {
			encoded, err := utf.UTF16(e, bom).NewEncoder().Bytes([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			if got := string(Decode(encoded)); got != text {
				t.Errorf("%s endian, byte order mark %v: %q", name, bom, got)
			}
		}
	}
	for in, want := range map[string]string{"a\rb\r": "a\nb\n", "a\r\nb\rc": "a\r\nb\rc", text: text, "\ufeff" + text: text, "": "", "\x00": "\x00", "\xffab": "\xffab"} {
		if got := string(Decode([]byte(in))); got != want {
			t.Errorf("%q: %q", in, got)
		}
	}
}

func TestInvisibleCharactersBetweenTokensAreBlanks(t *testing.T) {
	t.Parallel()
	v, err := Parse("j.conf", []byte("\u200ba\u200b = \u00a0x\u2060\n\u00adb = 2\u200b"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := string(JSON(v)); got != `{"a":"x","b":2}` {
		t.Error(got)
	}
}

func TestValuesThatReplaceOthersInTheSameBlock(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a = 1\nb = 2\na = 3":          `j.conf:3:1: "a" already has a value in line 1; this one applies`,
		"x { a = 1, a = 2 }":           `j.conf:1:12: "a" already has a value in line 1; this one applies`,
		"a = 1\na = 1":                 "",
		"a = 1\na = ${?b}":             "",
		"x { a = 1 }\nx { a = 2 }":     "",
		"x = [ { a = 1 }, { a = 2 } ]": "",
		"a { b = 1 }\na = 2":           "",
		"a += 1\na += 2":               "",
	} {
		var got Diagnostics
		if _, err := Parse("j.conf", []byte(text), Options{Warn: got.Add}); err != nil {
			t.Fatal(err)
		}
		if got.Error() != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}
