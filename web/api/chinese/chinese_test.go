package chinese

import (
	"cmp"
	"slices"
	"testing"
)

func TestOnlyConstantTextsAreTranslated(t *testing.T) {
	t.Parallel()
	for english, want := range map[string]string{
		"connection refused":                        "连接被拒绝",
		"the connection failed: connection refused": "连接失败：连接被拒绝",
		"table orders":                              "",
		"table %s":                                  "",
		`"a; connection refused; b" is 100% wrong`:  "",
	} {
		if got := Text(english); got != cmp.Or(want, english) {
			t.Errorf("%s: got %q, want %q", english, got, want)
		}
	}
}

func TestEveryTextIsThereOnce(t *testing.T) {
	t.Parallel()
	var all []string
	for _, e := range entries() {
		all = append(all, e.english)
	}
	slices.Sort(all)
	for i, text := range all[1:] {
		if text == all[i] {
			t.Errorf("%q is there twice", text)
		}
	}
}

func TestUnknownTextsStayEnglish(t *testing.T) {
	t.Parallel()
	if got := Text("Nobody knows this.\n\nOr this."); got != "Nobody knows this.\n\nOr this." {
		t.Error(got)
	}
}
