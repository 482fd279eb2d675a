package builtin

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
)

// parseJob reads a job file and leaves its variables.
func parseJob(t *testing.T, text string) *conf.Node {
	t.Helper()
	root, err := conf.Parse("job.conf", []byte(text), conf.Options{PluginSections: true,
		Lookup: func(name string) (string, bool) { return "${" + name + "}", true }})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return root
}

// blockOf returns the first block of a plugin in a job, or the block in it that path leads to; nil if there is none.
func blockOf(root *conf.Node, spec *option.Spec, path []string) *conf.Node {
	block := root.Get("env").Value
	if spec != plan.EnvSpec {
		section := root.Get(spec.Kind)
		if section == nil {
			return nil
		}
		i := slices.IndexFunc(section.Value.Items, func(p *conf.Node) bool { return p.Get("plugin_name").Value.Text == spec.Name })
		if i < 0 {
			return nil
		}
		block = section.Value.Items[i]
	}
	for _, key := range path {
		f := block.Lookup(key)
		if f == nil {
			return nil
		}
		block = f.Value
		if block.Kind == conf.List {
			block = block.Items[0]
		}
	}
	return block
}

func setOption(block *conf.Node, key string, value *conf.Node) {
	if f := block.Lookup(key); f != nil {
		f.Value = value
		return
	}
	block.Set(key, conf.Pos{}, value)
}

// value is a value for an option. made is whether it is made up: the spec does not name it.
type value struct {
	*conf.Node
	made bool
}

// words are made-up texts: a number, columns of the jobs, and types.
var words = []string{"7", "id", "name", "int", "string"}

var serverURL = regexp.MustCompile(`^jdbc:\w+://[^/]+/(\w+)$`)

// otherValues returns values for an option that differ from the one in the block, or from the default: those in the spec
// first, then made-up ones.
func otherValues(o *option.Option, block *conf.Node) []value {
	var out []value
	now, same := (*conf.Node)(nil), ""
	if f := block.Lookup(o.Key); f != nil {
		now, same = f.Value, string(conf.JSON(f.Value))
	} else if same = o.DefaultText(); same == "" && o.Type == option.Bool {
		same = "false"
	}
	add := func(made bool, v *conf.Node) {
		if string(conf.JSON(v)) != same {
			out = append(out, value{v, made})
		}
	}
	if o.Example != "" {
		// The files of examples are in /data. A job of this test must not contact the servers of examples.
		example := serverURL.ReplaceAllString(strings.ReplaceAll(o.Example, "/data/", "${dir}/"), "jdbc:sqlite:${dir}/$1.db")
		if v, err := conf.Parse("example", []byte("x = "+example), conf.Options{}); err == nil && !v.Fields[0].Value.Scalar() {
			add(false, v.Fields[0].Value)
		} else {
			add(false, conf.TextAt(conf.Pos{}, example))
		}
	}
	for _, c := range o.Choices {
		add(false, conf.TextAt(conf.Pos{}, c))
	}
	switch o.Type {
	case option.Bool:
		add(false, parseValue("true"))
		add(false, parseValue("false"))
	case option.Int, option.Long, option.Double:
		numbers := []float64{1, 2, 7, 50, 1000, o.Min}
		if o.Type == option.Double {
			numbers = append(numbers, 1e38, 1e300)
		}
		for _, n := range numbers {
			if o.Min == o.Max || (n >= o.Min && (o.Max < o.Min || n <= o.Max)) {
				add(true, parseValue(strconv.FormatFloat(n, 'f', -1, 64)))
			}
		}
	case option.String:
		if now != nil {
			add(true, conf.TextAt(conf.Pos{}, now.Text+"7"))
		}
		for _, word := range words {
			add(true, conf.TextAt(conf.Pos{}, word))
		}
	case option.List:
		if now != nil && len(now.Items) > 1 {
			add(false, &conf.Node{Kind: conf.List, Items: now.Items[1:]})
		}
		for _, word := range words {
			add(true, &conf.Node{Kind: conf.List, Items: []*conf.Node{conf.TextAt(conf.Pos{}, word)}})
		}
	case option.Map:
		if now != nil && len(now.Fields) > 1 {
			add(false, &conf.Node{Kind: conf.Object, Fields: now.Fields[1:]})
		}
		add(true, parseValue(`{"seven": "7"}`))
	case option.Schema:
		add(false, parseValue(`{"fields": {"id": "string"}}`))
	case option.Any:
		for _, word := range words {
			add(true, conf.TextAt(conf.Pos{}, word))
		}
		add(true, parseValue(`[{"kind": "INSERT", "fields": {"i": 7}}]`))
	}
	return out
}

func parseValue(text string) *conf.Node {
	v, err := conf.ParseJSON("value", []byte(text))
	if err != nil {
		panic(err)
	}
	return v
}
