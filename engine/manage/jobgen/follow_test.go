package jobgen_test

import (
	"cmp"
	"strings"
	"testing"

	_ "seikan/engine/connector/elasticsearch"
	_ "seikan/engine/connector/mongodb"
	_ "seikan/engine/connector/redis"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
)

func TestOnlyAMirrorOwnsADocumentStore(t *testing.T) {
	t.Parallel()
	keeps := []*conf.Field{conf.Entry("mirror", false)}
	for _, c := range []struct {
		to        string
		copy      jobgen.Database
		target    string
		exclusive bool
	}{
		{"mongodb://h/shop", jobgen.Database{Follow: true}, `collection = "${table_short`, false},
		{"mongodb://h/shop", jobgen.Database{Follow: true, Confirmed: true}, `collection = "${table_short`, true},
		{"mongodb://h/shop", jobgen.Database{Follow: true, Confirmed: true, Env: keeps}, `collection = "${table_short`, false},
		{"mongodb://h/shop", jobgen.Database{}, `collection = "${table_flat`, false},
		{"redis://h/0", jobgen.Database{Follow: true, Env: keeps, Names: []string{"a"}, Within: "x"}, `key = "x:{`, false},
		{"elasticsearch://h", jobgen.Database{Follow: true, Names: []string{"a", "b"}, Within: "x"}, `index = "x_${table_short`, true},
	} {
		from, invalid := jobgen.ParseEndpoint("postgresql://ann:secret@h/shop")
		to, err := jobgen.ParseEndpoint(c.to)
		if err := cmp.Or(invalid, err); err != nil {
			t.Fatal(err)
		}
		c.copy.From, c.copy.To = from, to
		text, err := c.copy.Text()
		if err != nil || !strings.Contains(string(text), c.target) || strings.Contains(string(text), "exclusive") != c.exclusive {
			t.Errorf("%s: %v, want %s and exclusive = %v in\n%s", c.to, err, c.target, c.exclusive, text)
		}
	}
}
