package option

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestListsAndMapsAsPassedOnACommandLine(t *testing.T) {
	t.Parallel()
	spec := &Spec{Name: "X", Kind: "sink", Options: []Option{{Key: "list", Type: List}, {Key: "map", Type: Map}}}
	for _, c := range []struct{ option, want string }{
		{"[Ulm,Bonn]", "Ulm|Bonn"},
		{`[Ulm, "Bad Tölz, Isar", 'x' , 10:30]`, "Ulm|Bad Tölz, Isar|x|10:30"},
		{"[ ]", ""},
		{"[a,[b,c]]", "a|[b,c]"},
		{`["a","b"]`, "a|b"},
		{"[a", "an error"},
		{"[a] b", "an error"},
	} {
		v, problems := spec.Parse(&conf.Node{Kind: conf.Object, Fields: []*conf.Field{{Key: "list", Value: conf.TextAt(conf.Pos{}, c.option)}}})
		got := "an error"
		if problems.Err() == nil {
			got = strings.Join(v.List("list"), "|")
		}
		if got != c.want {
			t.Errorf("%s: %s", c.option, got)
		}
	}
	for text, ok := range map[string]bool{"{a:1,b=2}": true, `{"a":1}`: true, "a=1": false, "{a": false, "": false} {
		_, problems := spec.Parse(&conf.Node{Kind: conf.Object, Fields: []*conf.Field{{Key: "map", Value: conf.TextAt(conf.Pos{}, text)}}})
		if (problems.Err() == nil) != ok {
			t.Errorf("%s: %v", text, problems)
		}
	}
}

func TestAtFindsTheInnermostOption(t *testing.T) {
	t.Parallel()
	spec := &Spec{Options: []Option{
		{Key: "a.b"}, {Key: "any", Aliases: []string{"old"}, Type: Any}, {Key: "text"},
		{Key: "block", Type: Object, Fields: []Option{{Key: "inner", Type: Map, Placeholders: []string{"now", "k*"}}}},
	}}
	for key, want := range map[string]string{"a.b": "a.b", "any.x.y": "any", "old.x": "any", "block.inner": "inner", "block.inner.x": "inner", "block.other": "", "text.x": "", "nope": ""} {
		got := ""
		if o := spec.At(key); o != nil {
			got = o.Key
		}
		if got != want {
			t.Errorf("%s: %q", key, got)
		}
	}
	o := spec.At("block.inner")
	for name, want := range map[string]bool{"now": true, "k0": true, "kn": true, "v0": false, "nowhere": false} {
		if o.Replaces(name) != want {
			t.Errorf("%s is a placeholder: %v", name, !want)
		}
	}
}
