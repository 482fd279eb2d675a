package option

import (
	"slices"

	"seikan/engine/jobfile/conf"
)

// ForConnection describes the options of the group Connection alone, and the rules that concern no others. It is for blocks
// whose other options are still missing or wrong.
func (s *Spec) ForConnection() *Spec {
	only := *s
	only.Options, only.Rules = connectionOnly(s.Options, s.Rules)
	return &only
}

func connectionOnly(options []Option, rules []Rule) (kept []Option, concerned []Rule) {
	for _, o := range options {
		if o.Group == Connection {
			o.Fields, o.Rules = connectionOnly(o.Fields, o.Rules)
			kept = append(kept, o)
		}
	}
	for _, r := range rules {
		if !slices.ContainsFunc(r.keys, func(key string) bool { return find(kept, key) == nil }) {
			concerned = append(concerned, r)
		}
	}
	return kept, concerned
}

// Pick returns a copy of a plugin's block with the options that s describes, and no others.
func (s *Spec) Pick(block *conf.Node) *conf.Node {
	out := &conf.Node{Kind: conf.Object, Pos: block.Pos}
	if s.ConnectionName(block) != "" {
		out.Fields = append(out.Fields, block.Get(ConnectionKey))
	}
	for _, o := range s.Options {
		for _, name := range append([]string{o.Key}, o.Aliases...) {
			if f := block.Lookup(name); f != nil {
				out.Fields = append(out.Fields, &conf.Field{Key: name, KeyPos: f.KeyPos, Value: f.Value})
			}
		}
	}
	return out
}
