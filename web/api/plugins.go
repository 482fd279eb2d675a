package api

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// plugins implements ListPlugins. The options of env come first.
func (a *API) plugins(c *Call) error {
	env := c.describePlugin(plan.EnvSpec)
	env.Category, env.Supported = "job", true
	out := []Plugin{env}
	for _, e := range catalog.All() {
		if plugin.FindHosted(e.Kind, e.Name) != nil {
			continue
		}
		p := Plugin{Kind: e.Kind, Name: e.Name, Options: []PluginOption{}, Rules: []string{}}
		if e.Spec != nil {
			p = c.describePlugin(e.Spec)
		}
		p.Category = string(e.Category)
		p.Supported = e.Supported
		p.Instead = c.say(e.Instead)
		if f, ok := plugin.FindSink(e.Name); ok && e.Kind == "sink" {
			d := catalog.DeliveryOf(f)
			p.Delivery = &Delivery{Usual: guaranteeName(d.Usual), Best: guaranteeName(d.Best), Key: d.Key, Value: d.Value}
		}
		out = append(out, p)
	}
	return c.answer(append(out, a.hostedPlugins(c)...))
}

// describeWithin limits how long a request waits for the options of hosted plugins. They are cached, so the next one gets further.
const describeWithin = 15 * time.Second

// hostedPlugins describes the plugins that this node runs from jars. Local mode has no editor and may have a hundred jars, so it
// starts no JVMs for their options.
func (a *API) hostedPlugins(c *Call) (out []Plugin) {
	ctx, cancel := context.WithTimeout(c.ctx(), describeWithin)
	defer cancel()
	for _, h := range plugin.HostedPlugins() {
		spec := catalog.HostedSpec(h)
		var err error
		if a.b.Control() != nil {
			spec, err = catalog.DescribeHosted(ctx, h)
		}
		p := c.describePlugin(spec)
		p.Category = spec.Category
		p.Supported = true
		p.Doc = "`" + filepath.Base(h.Jar) + "`"
		if err != nil {
			p.Doc += ": " + secret.Conceal(err.Error())
		}
		out = append(out, p)
	}
	return out
}

func guaranteeName(g plugin.Guarantee) string {
	switch g {
	case plugin.AtLeastOnce:
		return "at_least_once"
	case plugin.Idempotent:
		return "idempotent"
	}
	return "exactly_once"
}

func (c *Call) describePlugin(s *option.Spec) Plugin {
	p := Plugin{Kind: s.Kind, Name: s.Name, Summary: c.say(s.Summary), Doc: c.say(s.Doc), Example: s.Example,
		Options: c.pluginOptions(s.Options, s.Rules), Rules: []string{}}
	p.Connects = connects(s.Kind, s.Name) != nil
	p.Rules = append(p.Rules, c.ruleTexts(s.Rules)...)
	return p
}

func (c *Call) pluginOptions(options []option.Option, rules []option.Rule) []PluginOption {
	out := []PluginOption{}
	for _, o := range options {
		p := PluginOption{Key: o.Key, Type: o.Type.String(), Required: mustBeGiven(rules, o.Key), Default: o.Default, Choices: o.Choices,
			Aliases: o.Aliases, Sensitive: o.Sensitive, Group: c.say(o.Group), Main: o.Main,
			Doc: c.translate(o.Message()), Example: o.Example}
		if len(o.Fields) > 0 {
			p.Options = c.pluginOptions(o.Fields, o.Rules)
			p.Rules = c.ruleTexts(o.Rules)
		}
		out = append(out, p)
	}
	return out
}

// ruleTexts describes the rules that PluginOption.Required does not tell.
func (c *Call) ruleTexts(rules []option.Rule) []string {
	var out []string
	for _, r := range rules {
		if !r.MustBeGiven() {
			out = append(out, c.translate(r.Message()))
		}
	}
	return out
}

// mustBeGiven reports whether a rule always requires key.
func mustBeGiven(rules []option.Rule, key string) bool {
	return slices.ContainsFunc(rules, func(r option.Rule) bool { return r.MustBeGiven() && slices.Contains(r.Keys(), key) })
}
