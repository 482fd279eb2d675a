package submit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
)

// Unmask gives masked values of an edited file the values that they have in before, the file that was shown masked. It
// returns a problem for each one that before does not have at the same option of the same plugin. A secret goes only to the
// system that it was entered for: if a plugin now connects to something else, its masked values are problems, too.
func Unmask(file, before *job.File) conf.Diagnostics {
	var problems conf.Diagnostics
	for _, s := range sectionsOf(file, before) {
		for i, block := range s.edited {
			spec := Specs(s.kind, pluginName(block))
			old := counterpart(spec, s.edited, s.before, i)
			u := unmasker{problems: &problems, changedAddress: changedAddress(spec, block, old)}
			u.fields(block, old)
		}
	}
	return problems
}

// dirtySink returns the block of env's dirty.sink, with plugin_name, if there is one.
func dirtySink(env *conf.Node) []*conf.Node {
	f := env.Lookup("dirty.sink")
	if f == nil || f.Value.Kind != conf.Object {
		return nil
	}
	block := f.Value
	if len(block.Fields) == 1 && block.Fields[0].Value.Kind == conf.Object { // dirty.sink { Name { … } }
		named := block.Fields[0]
		block = &conf.Node{Kind: conf.Object, Pos: named.Value.Pos, Fields: append([]*conf.Field{{Key: "plugin_name", KeyPos: named.KeyPos, Value: conf.TextAt(named.KeyPos, named.Key)}}, named.Value.Fields...)}
	}
	return []*conf.Node{block}
}

// counterpart returns the block of the same plugin that was at the same place among the blocks of that plugin, or one that
// connects to the same system, if blocks were added, removed or moved. nil: there was none.
func counterpart(spec *option.Spec, now, then []*conf.Node, i int) *conf.Node {
	name, place := pluginName(now[i]), 0
	for _, b := range now[:i] {
		if pluginName(b) == name {
			place++
		}
	}
	var same []*conf.Node
	for _, b := range then {
		if pluginName(b) == name {
			same = append(same, b)
		}
	}
	var there *conf.Node
	if place < len(same) {
		there = same[place]
	}
	if spec == nil || there != nil && changedAddress(spec, now[i], there) == "" {
		return there
	}
	for _, b := range same {
		if changedAddress(spec, now[i], b) == "" {
			return b
		}
	}
	return there
}

// changedAddress returns the first option that makes a block connect to something else than before, or "".
func changedAddress(spec *option.Spec, now, then *conf.Node) string {
	if spec == nil || then == nil {
		return ""
	}
	return changedAddressIn(spec.Options, now, then)
}

func changedAddressIn(options []option.Option, now, then *conf.Node) string {
	for i := range options {
		o := &options[i]
		if o.Group != option.Connection || o.Sensitive || o.NoEffect != "" {
			continue
		}
		key, value := optionValue(now, o)
		_, old := optionValue(then, o)
		switch {
		case value == nil && old == nil:
		case value != nil && old != nil && value.Kind == conf.Object && len(o.Fields) > 0:
			if nested := changedAddressIn(o.Fields, value, old); nested != "" {
				return key + "." + nested
			}
		case !equalIgnoringMasks(value, old):
			return key
		}
	}
	return ""
}

// optionValue returns the value of an option and its key as written, or nil.
func optionValue(block *conf.Node, o *option.Option) (string, *conf.Node) {
	for _, key := range append([]string{o.Key}, o.Aliases...) {
		if f := block.Lookup(key); f != nil && f.Value.Kind != conf.Null {
			return key, f.Value
		}
	}
	return o.Key, nil
}

// equalIgnoringMasks reports whether a value is the old one, apart from what is masked.
func equalIgnoringMasks(now, old *conf.Node) bool {
	switch {
	case now == nil || old == nil:
		return now == old
	case now.Scalar():
		return old.Scalar() && now.Text == old.Text || isMask(now, old)
	case now.Kind != old.Kind || len(now.Fields) != len(old.Fields) || len(now.Items) != len(old.Items):
		return false
	}
	for _, f := range now.Fields {
		if other := old.Get(f.Key); other == nil || !equalIgnoringMasks(f.Value, other.Value) {
			return false
		}
	}
	for i, item := range now.Items {
		if !equalIgnoringMasks(item, old.Items[i]) {
			return false
		}
	}
	return true
}

// maskedUser is a user with a masked password in a URL. In the files that earlier releases kept, the user is masked, too.
var maskedUser = regexp.MustCompile(`://[^\s/:]*:\*{6}@`)

// isMask reports whether v is what people see of old.
func isMask(v, old *conf.Node) bool {
	if v.Text == job.Masked {
		return true
	}
	shown := secret.Mask(old.Text)
	return old.Scalar() && shown != old.Text && (v.Text == shown || v.Text == maskedUser.ReplaceAllString(shown, "://"+job.Masked+"@"))
}

// unmasker replaces what is masked in a block.
type unmasker struct {
	problems       *conf.Diagnostics
	changedAddress string // the option that makes the block connect to something else than before, or ""
}

// fields replaces what is masked below v. then is the same part of the file before; nil: it had none.
func (u *unmasker) fields(v, then *conf.Node) {
	for _, f := range v.Fields {
		var old *conf.Node
		if then != nil {
			if o := then.Lookup(f.Key); o != nil {
				old = o.Value
			}
		}
		f.Value = u.value(f.Key, f.Value, old)
	}
	for i, item := range v.Items {
		var old *conf.Node
		if then != nil && i < len(then.Items) {
			old = then.Items[i]
		}
		v.Items[i] = u.value("", item, old)
	}
}

func (u *unmasker) value(key string, v, old *conf.Node) *conf.Node {
	p := conf.Diagnostic{Code: codeMasked, Pos: v.Pos, Label: "expected the value", Help: "enter it again, or use a variable"}
	switch {
	case !v.Scalar():
		u.fields(v, old)
		return v
	case !strings.Contains(v.Text, job.Masked):
		return v
	case !hidesSecret(v.Text) && (old == nil || !isMask(v, old)):
		return v
	case u.changedAddress == key && key != "":
		p.Message = fmt.Sprintf("option %q was changed, so its hidden part must be entered again", key)
	case u.changedAddress != "":
		p.Message = fmt.Sprintf("option %q must be entered again, because %q was changed: hidden values are only sent to the system that they were entered for", key, u.changedAddress)
	case old != nil && isMask(v, old):
		out := old.Clone()
		out.Pos = v.Pos
		return out
	default:
		p.Message = fmt.Sprintf("option %q is hidden here, and the job that was edited has no value for it", key)
	}
	u.problems.Add(p)
	return v
}

// hidesSecret reports whether the asterisks in a text stand where a secret would, unlike those in a query that masks a column.
func hidesSecret(text string) bool {
	return strings.HasPrefix(text, job.Masked) || strings.Contains(text, job.Masked+"@") || secret.Contains(strings.ReplaceAll(text, job.Masked, "secret"))
}

// MaskOmitted gives each block of a file a masked value for each secret that it omits and has in before, for Unmask to fill in.
func MaskOmitted(file, before *job.File) {
	for _, s := range sectionsOf(file, before) {
		for i, block := range s.edited {
			spec := Specs(s.kind, pluginName(block))
			old := counterpart(spec, s.edited, s.before, i)
			if spec == nil || old == nil || spec.ConnectionName(block) != "" {
				continue
			}
			for k := range spec.Options {
				o := &spec.Options[k]
				_, now := optionValue(block, o)
				if key, then := optionValue(old, o); o.Sensitive && now == nil && then != nil && (!then.Scalar() || then.Text != "") {
					at := slices.IndexFunc(old.Fields, func(f *conf.Field) bool { return f.Key == key }) // so that an unchanged file compares equal
					block.Remove(key)
					block.Fields = slices.Insert(block.Fields, min(max(at, 0), len(block.Fields)), &conf.Field{Key: key, KeyPos: block.Pos, Value: conf.TextAt(block.Pos, job.Masked)})
				}
			}
		}
	}
}

// section has the blocks of one kind in an edited file and in the file before.
type section struct {
	kind           string
	edited, before []*conf.Node
}

func sectionsOf(file, before *job.File) []section {
	return []section{{"source", file.Source, before.Source}, {"transform", file.Transform, before.Transform}, {"sink", file.Sink, before.Sink},
		{"sink", dirtySink(file.Env), dirtySink(before.Env)}}
}

// codeMasked is the code of a masked value that cannot be filled in.
const codeMasked = "CFG-057"
