package job

import (
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// Masked replaces a secret value.
const Masked = secret.Masked

// Redact returns a copy of v, a configuration or a part of one, in which the values of password, username, auth and
// token are masked, in any case and at any depth. sensitive reports further options to mask. It gets the plugin whose
// block contains the option ("" outside plugins) and the option's key, with the parts of a nested key joined by
// dots. It may be nil. In other values, such as URLs, only the passwords are masked.
func Redact(v *conf.Node, sensitive func(plugin, key string) bool) *conf.Node {
	out := v.Clone()
	if out != nil {
		out.Remove(templates)
		out.Remove(decrypted)
		eachSecret(out, "", "", sensitive, maskField)
		maskTexts(out)
	}
	return out
}

func maskField(e *conf.Field) { e.Value = conf.TextAt(e.Value.Pos, Masked) }

func maskTexts(v *conf.Node) {
	if v.Kind == conf.String {
		if masked := secret.Mask(v.Text); masked != v.Text {
			v.Text, v.Quoted = masked, true
		}
	}
	for _, e := range v.Fields {
		maskTexts(e.Value)
	}
	for _, item := range v.Items {
		maskTexts(item)
	}
}

// within returns the plugin and the path of the options inside e, whose own are given.
func within(e *conf.Field, plugin, path string) (string, string) {
	if plugin == "" && strings.HasSuffix(path, "dirty.sink.") { // dirty.sink { Name { … } }
		return e.Key, ""
	}
	return plugin, path + e.Key + "."
}

// eachSecret calls found for each option below v that holds a secret.
func eachSecret(v *conf.Node, plugin, path string, sensitive func(plugin, key string) bool, found func(*conf.Field)) {
	if name := v.Get(pluginName); name != nil && name.Value.Scalar() {
		plugin, path = name.Value.Text, ""
	}
	for _, e := range v.Fields {
		key := path + e.Key
		if slices.Contains(shaded, strings.ToLower(e.Key)) || (sensitive != nil && sensitive(plugin, key)) || textHolds(e.Value, plugin, key+".", sensitive) {
			found(e)
			continue
		}
		inPlugin, inPath := within(e, plugin, path)
		eachSecret(e.Value, inPlugin, inPath, sensitive, found)
	}
	for _, item := range v.Items {
		eachSecret(item, plugin, path, sensitive, found)
	}
}

// textHolds reports whether a value is a map that is written as a text, as on a command line, and holds a secret.
func textHolds(v *conf.Node, plugin, path string, sensitive func(plugin, key string) bool) bool {
	held := false
	if tree := option.Inline(v, conf.Object); tree != v {
		eachSecret(tree, plugin, path, sensitive, func(*conf.Field) { held = true })
	}
	return held
}
