package node

import (
	"fmt"
	"strings"
	"testing"
)

// Pages that the linker has changed must stay: the file does not have them.
func TestOnlyUnchangedPagesOfTheProgramAreReturned(t *testing.T) {
	t.Parallel()
	var smaps strings.Builder
	for _, m := range []struct{ head, anonymous string }{
		{"00400000-00402000 r--p 00000000 fe:00 12 /usr/bin/seikan", "0"},
		{"00402000-02b7d000 r-xp 00002000 fe:00 12 /usr/bin/seikan", "0"},
		{"053ff000-05402000 r--p 04ffe000 fe:00 12 /usr/bin/seikan", "4"}, // relocated
		{"05402000-05690000 rw-p 05001000 fe:00 12 /usr/bin/seikan", "0"},
		{"c000000000-c001000000 rw-p 00000000 00:00 0", "0"},
		{"7f0000000000-7f0000001000 r-xp 00000000 fe:00 13 /usr/lib/libc.so.6", "0"},
		{"7f0000002000-7f0000003000 r--s 00000000 fe:00 14 /usr/bin/seikan", "0"},
	} {
		fmt.Fprintf(&smaps, "%s\nSize: 8 kB\nRss: 8 kB\nAnonymous:   %s kB\nVmFlags: rd mr mw me\n", m.head, m.anonymous)
	}
	got, err := untouched(strings.NewReader(smaps.String()), "/usr/bin/seikan")
	if err != nil || fmt.Sprintf("%x", got) != "[{400000 402000} {402000 2b7d000}]" {
		t.Errorf("got %x, %v", got, err)
	}
	if _, err := untouched(strings.NewReader("odd line\n"), "/usr/bin/seikan"); err == nil {
		t.Error("an unknown format is accepted")
	}
}
