package textvalue

import (
	"encoding/json"
	"strings"
	"testing"
)

// Texts are looked at in pieces of eight bytes, so each byte must be found at each place.
func TestEachByteOfAJSONString(t *testing.T) {
	t.Parallel()
	for c := range rune(0x180) {
		for before := range 18 {
			for _, fill := range []string{"x", "!", "]", "é", "\x1f"} {
				text := strings.Repeat(fill, before) + string(c) + "ab\"cdefghi\\"
				written := AppendJSONString(nil, text)
				var read string
				if err := json.Unmarshal(written, &read); err != nil || read != text {
					t.Fatalf("%q became %s (%v)", text, written, err)
				}
				if end, escaped, err := ScanText(append(written, '"', ','), 0); end != len(written) || !escaped || err != nil {
					t.Fatalf("%s ends at %d (%v)", written, end, err)
				}
			}
		}
	}
}
