package hosted

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// The options of the host, which the connector does not get.
const (
	timeoutKey   = "hosted.timeout_seconds"
	otherJarKey  = "hosted.accept_other_jar"
	changesKey   = "hosted.applies_changes"
	reopenKey    = "hosted.reopen_writer"
	committedKey = "hosted.committed"
)

var (
	commonOptions = []option.Option{
		{Key: timeoutKey, Type: option.Int, Default: int64(600), Min: 1, Max: 1 << 30, Since: "0.5.0",
			Doc: "How long the connector may take to answer, or to reach a checkpoint, before the attempt fails."},
		{Key: otherJarKey, Type: option.Bool, Default: false, Since: "0.5.0",
			Doc: "Restore a checkpoint that another version of the jar has written."},
	}
	sinkOptions = []option.Option{
		plugin.RoundingOption,
		plugin.OutOfRangeOption,
		{Key: changesKey, Type: option.Bool, Default: false, Since: "0.5.0",
			Doc: "Declare that the connector applies updates and deletes."},
		{Key: reopenKey, Type: option.Bool, Default: true, Since: "0.5.0",
			Doc: "Close a writer without a committer at each checkpoint, and open another for the next rows."},
		{Key: committedKey, Type: option.List, Since: "0.5.0",
			Doc: "The commits in doubt that you have found in the target. The error of such a commit has its name."},
		{Key: "save_mode_create_template", Type: option.String, Excluded: true, Placeholders: []string{option.AnyPlaceholder},
			Doc: "The statement that creates the table, if the connector has this option."},
	}
)

// spec returns the options with which jobs are planned. It lacks those of the jar, whose list may be incomplete.
func (c connector) spec() *option.Spec {
	spec := &option.Spec{Name: c.name, Kind: c.kind, Open: true, Options: slices.Clone(commonOptions),
		Summary: filepath.Base(c.jars[0]), Example: c.name + " {\n}"}
	if c.kind == "sink" {
		spec.Options = append(spec.Options, sinkOptions...)
	}
	return spec
}

// described has the results of describe, by digest, kind and name.
var described sync.Map

// describe returns the spec with the options that the jar declares.
func describe(ctx context.Context, c connector) (*option.Spec, error) {
	if err := c.problem(); err != nil {
		return nil, err
	}
	digest, err := c.digest()
	if err != nil {
		return nil, err
	}
	key := digest + c.kind + c.name
	if spec, ok := described.Load(key); ok {
		return spec.(*option.Spec), nil
	}
	b := &block{connector: c, digest: digest, timeout: time.Minute}
	values, err := b.ask(ctx, plugin.Task{Log: slog.New(slog.DiscardHandler)}, request(opOptions))
	if err != nil {
		return nil, err
	}
	spec := c.spec()
	addOptions(spec, values)
	described.Store(key, spec)
	return spec, nil
}

var optionTypes = map[string]option.Type{
	"java.lang.String": option.String, "java.lang.Boolean": option.Bool, "java.lang.Integer": option.Int, "java.lang.Long": option.Long,
	"java.lang.Float": option.Double, "java.lang.Double": option.Double, "java.util.List<java.lang.String>": option.List,
	"java.util.Map<java.lang.String, java.lang.String>": option.Map,
}

// addOptions puts the options of a response to opOptions before those of the host.
func addOptions(spec *option.Spec, values jvm.Values) {
	own := len(spec.Options)
	for len(values) > 0 {
		o, isRequired := readOption(&values)
		if spec.Find(o.Key) != nil {
			continue
		}
		o.Sensitive = plugin.Sensitive(spec.Name, o.Key)
		o.Main = isRequired
		spec.Options = slices.Insert(spec.Options, len(spec.Options)-own, o)
		if isRequired && o.Default == nil {
			spec.Rules = append(spec.Rules, option.Required(o.Key))
		}
	}
}

func readOption(values *jvm.Values) (o option.Option, isRequired bool) {
	o = option.Option{Key: values.Text(), Type: option.Any}
	if known, ok := optionTypes[values.Text()]; ok {
		o.Type = known
	}
	o.Doc = strings.Join(strings.Fields(values.Text()), " ")
	o.Default = defaultOf(o.Type, values.Next())
	isRequired = values.Number() != 0
	if o.Choices = readTexts(values); o.Choices != nil {
		o.Type = option.Enum
	}
	return o, isRequired
}

// defaultOf converts the text of a default value.
func defaultOf(t option.Type, v jvm.Value) any {
	text := string(v.Data)
	switch {
	case v.Tag == jvm.Null, t == option.List, t == option.Map:
		return nil
	case t == option.Bool:
		return text == "true"
	case t == option.Int, t == option.Long:
		n, _ := strconv.ParseInt(text, 10, 64) // Java has printed it
		return n
	}
	return text
}
