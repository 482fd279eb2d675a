package connectorscmd

import (
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// specView is a plugin as -o json prints it.
type specView struct {
	Kind     string            `json:"kind"`
	Name     string            `json:"name"`
	Summary  string            `json:"summary"`
	Hosted   bool              `json:"hosted,omitempty"`
	Doc      string            `json:"doc,omitempty"`
	Options  []optionView      `json:"options,omitempty"`
	Rules    []string          `json:"rules,omitempty"`
	Example  string            `json:"example,omitempty"`
	Promises plugin.Promises   `json:"promises,omitempty"`
	Upserts  plugin.UpsertKind `json:"upserts,omitempty"`
	Types    []string          `json:"types,omitempty"` // the systems whose types a sink declares
}

type optionView struct {
	Key       string       `json:"key"`
	Type      string       `json:"type"`
	Required  bool         `json:"required,omitempty"`
	Default   any          `json:"default,omitempty"`
	Choices   []string     `json:"choices,omitempty"`
	Old       []string     `json:"old,omitempty"`
	Sensitive bool         `json:"sensitive,omitempty"`
	Doc       string       `json:"doc,omitempty"`
	Example   string       `json:"example,omitempty"`
	Options   []optionView `json:"options,omitempty"`
	Rules     []string     `json:"rules,omitempty"`
}

func viewSpecs(specs []*option.Spec, full bool) []specView {
	out := make([]specView, len(specs))
	for i, s := range specs {
		out[i] = specView{Kind: s.Kind, Name: s.Name, Summary: s.Summary, Hosted: s.Category == string(catalog.Hosted)}
		if full {
			out[i].Promises = PromisesOf(s)
			out[i].Upserts = upsertsOf(s)
			out[i].Types = typeSystemsOf(s)
			out[i].Doc, out[i].Example = s.Doc, s.Example
			out[i].Options, out[i].Rules = viewOptions(s.Options, s.Rules), ruleTexts(s.Rules)
		}
	}
	return out
}

func upsertsOf(s *option.Spec) plugin.UpsertKind {
	if f, ok := plugin.FindSink(s.Name); ok && s.Kind == "sink" {
		return f.Upserts
	}
	return ""
}

func typeSystemsOf(s *option.Spec) (systems []string) {
	if f, ok := plugin.FindSink(s.Name); ok && s.Kind == "sink" {
		for _, table := range f.Types {
			systems = append(systems, table.System)
		}
	}
	return systems
}

func viewOptions(options []option.Option, rules []option.Rule) []optionView {
	var out []optionView
	for _, o := range options {
		out = append(out, optionView{Key: o.Key, Type: o.Type.String(), Required: option.IsRequired(rules, o.Key), Default: o.Default,
			Choices: o.Choices, Old: o.Aliases, Sensitive: o.Sensitive, Doc: o.Description(), Example: o.Example,
			Options: viewOptions(o.Fields, o.Rules), Rules: ruleTexts(o.Rules)})
	}
	return out
}

func ruleTexts(rules []option.Rule) []string {
	var out []string
	for _, r := range rules {
		out = append(out, r.Text())
	}
	return out
}
