package jobgen

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
)

const fillIn = "FILL IN"

// WriteStarter writes the job file of a chain of plugins, a source first and a sink last. known has options of the source
// and of transforms, by plugin. A CDC job neither mirrors nor drops columns until the user chooses that.
func WriteStarter(w io.Writer, specs []*option.Spec, known map[string]*conf.Node) error {
	f := &starter{}
	f.line("# Fill in the places marked " + fillIn + ", then: seikan check THIS_FILE --sample 5")
	f.line("# Lines that are commented out show the defaults. ${name} is replaced by -i name=value.")
	f.line("")
	f.open("env")
	f.line(`job.name = "my_job"`)
	mode := "BATCH"
	env := conf.ObjectOf(plan.DefaultsKey, plan.CopyDefaults)
	if plan.IsCapture(specs[0].Name) {
		mode = "STREAMING"
		env.Put(plan.MirrorKey, false)
	}
	env.Put("job.mode", mode)
	f.line("job.mode = " + strconv.Quote(mode))
	f.line(`defaults = "copy"`)
	f.line("parallelism = 1")
	implied := impliedDefaults(env, specs, known)
	f.implied = implied["env"]
	for i := range plan.EnvSpec.Options {
		if o := &plan.EnvSpec.Options[i]; !slices.Contains([]string{"job.name", "job.mode", plan.DefaultsKey, "parallelism"}, o.Key) {
			f.option(o, env.Get(o.Key), false)
		}
	}
	f.close()
	edge := func(n int) string { return "rows" + strconv.Itoa(n+1) }
	section := ""
	for i, s := range specs {
		if s.Kind != section {
			if section != "" {
				f.close()
			}
			f.line("")
			f.open(s.Kind)
			section = s.Kind
		}
		f.line("# " + s.Summary)
		f.open(s.Name)
		f.implied = implied[s.Kind]
		if i > 0 {
			f.line("plugin_input = " + strconv.Quote(edge(i-1)))
		}
		if i < len(specs)-1 {
			f.line("plugin_output = " + strconv.Quote(edge(i)))
		}
		if block := known[s.Name]; block != nil && s.Kind != "sink" {
			f.known(s, block)
		} else {
			f.options(s)
		}
		f.close()
	}
	f.close()
	_, err := io.WriteString(w, f.String())
	return err
}

// impliedDefaults returns the env, the source and the sink of a starter, with the options that env.defaults gives them.
func impliedDefaults(env *conf.Node, specs []*option.Spec, known map[string]*conf.Node) map[string]*conf.Node {
	blocks := make([]*conf.Node, len(specs))
	for i, s := range specs {
		blocks[i] = exampleOf(s)
		if known[s.Name] != nil && s.Kind != "sink" {
			blocks[i] = known[s.Name].Clone()
		}
		blocks[i].Put(nameKey, s.Name)
	}
	last := len(blocks) - 1
	full := plan.WithDefaults(&job.File{Env: env, Source: blocks[:1], Transform: blocks[1:last], Sink: blocks[last:]})
	return map[string]*conf.Node{"env": full.Env, "source": full.Source[0], "sink": full.Sink[0]}
}

// starter writes a job file.
type starter struct {
	strings.Builder
	indent  string
	implied *conf.Node // see impliedDefaults; for the current block
}

func (f *starter) line(text string) {
	f.WriteString(strings.TrimRight(f.indent+text, " ") + "\n")
}

func (f *starter) open(name string) {
	f.line(name + " {")
	f.indent += "  "
}

func (f *starter) close() {
	f.indent = f.indent[2:]
	f.line("}")
}

// options writes a plugin's options. Those of its example and required ones are set, the others are
// commented out.
func (f *starter) options(s *option.Spec) {
	example := exampleOf(s)
	needed := map[string]bool{}
	for _, r := range s.Rules {
		given := func(k string) bool { return example.Lookup(k) != nil }
		switch {
		case r.MustBeGiven():
			for _, k := range r.Keys() {
				needed[k] = true
			}
		case r.NeedsOne():
			key := r.Keys()[0]
			if i := slices.IndexFunc(r.Keys(), given); i >= 0 {
				key = r.Keys()[i]
			}
			needed[key] = true
		}
	}
	for i := range s.Options {
		o := &s.Options[i]
		f.option(o, example.Lookup(o.Key), needed[o.Key])
	}
}

// known writes a plugin's options of which some are known. The others are commented out.
func (f *starter) known(s *option.Spec, block *conf.Node) {
	for i := range s.Options {
		f.option(&s.Options[i], block.Lookup(s.Options[i].Key), false)
	}
}

func (f *starter) option(o *option.Option, example *conf.Field, needed bool) {
	doc := strings.Join(strings.Fields(o.Description()), " ")
	if o.Type == option.Enum {
		doc += " One of " + strings.Join(o.Choices, ", ") + "."
	}
	doc += o.CopyNote()
	if needed {
		doc = fillIn + ". " + doc
	}
	f.WriteString("\n")
	wrapped := option.Wrap(strings.TrimSpace(doc), "", 110-len(f.indent))
	f.line("# " + strings.ReplaceAll(wrapped, "\n", "\n"+f.indent+"# "))
	switch {
	case example != nil:
		formatted := formatFields(&conf.Field{Key: o.Key, Value: example.Value})
		text := strings.TrimRight(string(formatted), "\n")
		f.line(strings.ReplaceAll(text, "\n", "\n"+f.indent))
	case needed:
		f.line(o.Key + " = " + valueText(o))
	case o.Key == evolvesKey:
		f.line(o.Key + " = false")
	case o.Copy != nil && f.implied.Get(o.Key) != nil:
		f.line("# " + o.Key + " = " + valueText(&option.Option{Default: o.Copy.Value}))
	case o.Default == nil && o.Example == "" && len(o.Fields) == 0:
		f.line("# " + o.Key + " = <" + o.Type.String() + ">")
	default:
		f.line("# " + o.Key + " = " + valueText(o))
	}
}

// exampleOf returns the plugin's example as a tree, which is empty if there is no example.
func exampleOf(s *option.Spec) *conf.Node {
	v, err := conf.Parse(s.Name, []byte(s.Example), conf.Options{})
	if err == nil && len(v.Fields) == 1 && v.Fields[0].Value.Kind == conf.Object {
		return v.Fields[0].Value
	}
	return &conf.Node{Kind: conf.Object}
}

// valueText returns a value for an option: its default, its example, or a placeholder of its type.
func valueText(o *option.Option) string {
	switch {
	case o.Default != nil:
		return o.DefaultText()
	case o.Example != "" && o.Type == option.String:
		return strconv.Quote(o.Example)
	case o.Example != "":
		return o.Example
	}
	switch o.Type {
	case option.Bool:
		return "false"
	case option.Int, option.Long:
		return fmt.Sprint(int64(max(o.Min, 0)))
	case option.Double:
		return fmt.Sprint(max(o.Min, 0))
	case option.Enum:
		return strconv.Quote(o.Choices[0])
	case option.List:
		return `["..."]`
	case option.Objects:
		return "[ { " + fields(o) + " } ]"
	case option.Map, option.Object:
		return "{ " + fields(o) + " }"
	case option.Schema:
		return "{ fields { id = bigint, name = string } }"
	}
	return `"..."`
}

// fields returns a few nested options, required ones first.
func fields(o *option.Option) string {
	const few = 4
	var must, may []string
	for i := range o.Fields {
		c := &o.Fields[i]
		if option.IsRequired(o.Rules, c.Key) {
			must = append(must, c.Key+" = "+valueText(c))
		} else if c.Type != option.Objects && c.Type != option.Object {
			may = append(may, c.Key+" = "+valueText(c))
		}
	}
	room := max(few-len(must), 0)
	may = may[:min(len(may), room)]
	return strings.Join(append(must, may...), ", ")
}
