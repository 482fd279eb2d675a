package confedit

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestText(t *testing.T) {
	t.Parallel()
	items := func(names ...string) func(*conf.Node) {
		return func(root *conf.Node) {
			list := root.Get("l").Value
			old := list.Items
			list.Items = conf.Entry("", names).Value.Items
			for i, name := range names {
				if at := slices.IndexFunc(old, func(item *conf.Node) bool { return item.Text == name }); at >= 0 {
					list.Items[i] = old[at]
				}
			}
		}
	}
	put := func(key string, value any) func(*conf.Node) {
		return func(root *conf.Node) { root.Get("o").Value.Put(key, value) }
	}
	remove := func(key string) func(*conf.Node) {
		return func(root *conf.Node) { root.Get("o").Value.Remove(key) }
	}
	for _, c := range []struct {
		text   string
		change func(*conf.Node)
		want   string
	}{
		{"l = [a, b]", items("a", "b", "c"), `l = [a, b, "c"]`},
		{"l = [a, b]", items("a"), "l = [a]"},
		{"l = [a, b]", items("b"), "l = [b]"},
		{"l = [a, b]", items("a", "c"), `l = [a, "c"]`},
		{"l = [a, b]", items("b", "a"), "l = [b, a]"},
		{"l = [a]", items("c", "a"), `l = ["c", a]`},
		{"l = []", items("c"), "l = [\n  \"c\"\n]"},
		{"l = [\n\ta,\n\tb # two\n]", items("a", "b", "c"), "l = [\n\ta,\n\tb, # two\n\t\"c\"\n]"},
		{"l = [\r\n a,\r\n b,\r\n]", items("a", "c"), "l = [\r\n a,\r\n \"c\",\r\n]"},
		{"l = [\n a,\n b\n]", items("a"), "l = [\n a\n]"},
		{"l = [\n a\n , b\n]", items("a", "c", "b"), "l = [\n a\n \"c\"\n , b\n]"},
		{"l = [\n # one\n a // first\n b\n]", items("b"), "l = [\n # one\n  // first\n b\n]"},
		{"o { k : old } # é", put("k", "new"), "o { k : new } # é"},
		{"\ufeffo { \"k\"=\"old\" }", put("k", "new"), "\ufeffo { \"k\"=\"new\" }"},
		{"o {\r\n  k = \"\"\"a\n}\"\"\"\"\r\n}", put("n", "x\ny"), "o {\r\n  k = \"\"\"a\n}\"\"\"\"\r\n  n = \"\"\"x\ny\"\"\"\r\n}"},
		{"o {\n  k = 1\n}", put("n", conf.ObjectOf("a", true)), "o {\n  k = 1\n  n {\n    a = true\n  }\n}"},
		{"o { a = 1, b = 2\n c = 3 }", remove("b"), "o { a = 1, \n c = 3 }"},
	} {
		d, err := Open(c.text)
		if err != nil {
			t.Errorf("%q: %v", c.text, err)
			continue
		}
		c.change(d.Root)
		if got, err := d.Text(); got != c.want || err != nil {
			t.Errorf("%q:\n got %q, %v\nwant %q", c.text, got, err, c.want)
		}
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"k = 1\ninclude \"other.conf\"": "line 2 has a syntax error or includes",
		"k = 1\nk = 2":                  "line 2 repeats a key",
		"o { a = 1 }\no { b = 1 }":      "line 2 repeats a key",
		"k = [1]\nk += 2":               "line 2 builds a value",
		"k = { a = 1 } { b = 1 }":       "line 1 builds a value",
		"o -> k = 1":                    "line 1 builds a value",
		"a = 1\nk = ${a}":               "line 2 takes its value from another key",
		"k = 1\na = ${k}":               "would also affect other options",
	} {
		d, err := Open(text)
		if err == nil {
			d.Root.Put("k", 5)
			_, err = d.Text()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
