package chinese

import (
	"slices"
	"testing"
)

func TestText(t *testing.T) {
	t.Parallel()
	var b dictionary
	b.exact = map[string]string{"First.": "一。", "a number": "数字", "Write ${now}.": "写 ${now}。"}
	b.patterns = []entry{newEntry("{key} must be {expected}", "{key} 应为{expected}"), newEntry("Only with `{what}`.", "仅在 `{what}` 时有效。")}
	for english, want := range map[string]string{
		"First.":                         "一。",
		"Write ${now}.":                  "写 ${now}。",
		"x must be a number":             "x 应为数字",
		"x must be y":                    "x 应为y",
		"Only with `a.b = 1`. First.":    "仅在 `a.b = 1` 时有效。一。",
		"First. First. Write ${now}.":    "一。一。写 ${now}。",
		"First. Something else.":         "",
		"Nobody knows this.":             "",
		"Only with `a`. Something else.": "",
	} {
		if got, _ := b.find(english); got != want {
			t.Errorf("%s: %q, not %q", english, got, want)
		}
	}
}

func TestEveryTextIsThereOnce(t *testing.T) {
	t.Parallel()
	all := English()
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
