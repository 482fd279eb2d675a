package option

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// ConnectionKey is the key with which the block of a connector refers to a named connection.
const ConnectionKey = "connection"

// CodeConnection is the code of problems with a named connection.
const CodeConnection = "CFG-058"

// isShared reports whether an option belongs to a named connection.
func isShared(o Option) bool { return o.Group == Connection && !o.PerJob }

// Shared describes the options of the plugin's named connections. It has none if the plugin connects to nothing.
func (s *Spec) Shared() *Spec {
	only := *s
	only.Options, only.Rules = connectionOnly(slices.DeleteFunc(slices.Clone(s.Options), func(o Option) bool { return !isShared(o) || o.NoEffect != "" }), s.Rules)
	for _, r := range s.Rules {
		keys := slices.DeleteFunc(slices.Clone(r.keys), func(key string) bool { return only.Find(key) == nil })
		if (r.kind == required || r.kind == together) && len(keys) > 0 && len(keys) < len(r.keys) {
			only.Rules = append(only.Rules, Required(keys...))
		}
	}
	return &only
}

// ConnectionName returns the named connection that a block refers to, or "".
func (s *Spec) ConnectionName(block *conf.Node) string {
	f := block.Get(ConnectionKey)
	if f == nil || !f.Value.Scalar() || f.Value.Kind == conf.Null || s.Kind == "transform" || !slices.ContainsFunc(s.Options, isShared) {
		return ""
	}
	return f.Value.Text
}

// refuseShared reports the options with which a block could send the secrets of its connection elsewhere.
func (p *parser) refuseShared(block *conf.Node, options []Option) {
	for _, o := range options {
		for _, name := range append([]string{o.Key}, o.Aliases...) {
			f := block.Lookup(name)
			if f == nil || !isShared(o) || o.NoEffect != "" {
				continue
			}
			if o.JobKeys != nil && f.Value.Kind == conf.Object {
				i := slices.IndexFunc(f.Value.Fields, func(entry *conf.Field) bool {
					return !slices.ContainsFunc(o.JobKeys, func(start string) bool { return strings.HasPrefix(entry.Key, start) })
				})
				if i < 0 {
					continue
				}
				f = f.Value.Fields[i]
				name += "." + f.Key
			}
			p.add(f.KeyPos, o.Key, CodeConnection, advice.Text("remove it, or set it in the connection"), none,
				"option %q cannot be set together with connection %q", name, p.connection)
		}
	}
}

// withoutShared returns the rules as far as they can be checked without the named connection.
func withoutShared(rules []Rule, options []Option) (out []Rule) {
	for _, r := range rules {
		own := slices.DeleteFunc(slices.Clone(r.keys), func(key string) bool {
			o := find(options, key)
			return o != nil && isShared(*o)
		})
		if len(own) == len(r.keys) || (len(own) > 0 && (r.kind == required || r.kind == together)) {
			r.keys = own
			out = append(out, r)
		}
	}
	return out
}

// Connect returns a copy of a block that has the values of its named connection instead of the reference. of describes the plugin of
// the connection. The error is conf.Diagnostics if the block sets one of the connection's options itself.
func (s *Spec) Connect(block *conf.Node, of *Spec, values *conf.Node) (*conf.Node, error) {
	p := &parser{spec: s, connection: s.ConnectionName(block)}
	at := block.Get(ConnectionKey).Value.Pos
	if want := cmp.Or(s.ConnectionOf, s.Name); of.Name != want {
		p.add(at, ConnectionKey, CodeConnection, none, none, "connection %q is for %s, not for %s", p.connection, of.Name, want)
		return nil, p.problems
	}
	out := block.Clone()
	out.Remove(ConnectionKey)
	p.refuseShared(out, s.Options)
	targets := []*conf.Node{out}
	if tables := s.tableBlocks(out); tables != nil {
		for _, table := range tables {
			p.refuseShared(table, s.Options)
		}
		targets = tables
	}
	for _, f := range values.Fields {
		o := s.counterpart(of, f.Key)
		if o == nil {
			p.add(at, ConnectionKey, CodeConnection, none, none, "connection %q sets %q, which %s does not support",
				p.connection, f.Key, s.Name)
			continue
		}
		for _, target := range targets {
			value := f.Value.Clone()
			moveTo(value, at)
			if own := target.Lookup(o.Key); own != nil {
				for _, entry := range own.Value.Fields {
					value.Set(entry.Key, entry.KeyPos, entry.Value)
				}
			}
			target.Set(o.Key, at, value)
		}
	}
	return out, p.problems.Err()
}

// tableBlocks returns the blocks inside a block that have connection options of their own, such as those of tables_configs.
func (s *Spec) tableBlocks(block *conf.Node) (out []*conf.Node) {
	for _, f := range block.Fields {
		if o := s.Find(f.Key); o != nil && o.Type == Objects && o.Group == Connection {
			f.Value = Inline(f.Value, conf.List)
			out = append(out, f.Value.Items...)
		}
	}
	return out
}

// counterpart returns the option that has one of the names of another plugin's option, or nil.
func (s *Spec) counterpart(other *Spec, key string) *Option {
	names := []string{key}
	if o := other.Find(key); o != nil {
		names = append(names, o.Aliases...)
	}
	for _, name := range names {
		if o := s.Find(name); o != nil {
			return o
		}
	}
	return nil
}
