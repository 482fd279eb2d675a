package job

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
)

// templates is the section of a sent or stored job that lists "PLACE TEMPLATE" for each value with a conf.Node.Template. Both
// are digests, so filling in variables later leaves the section alone. Earlier releases ignore the section.
const templates = "variable_templates"

// templateOf returns the conf.Node.Template of a text. No password contributes to it, so the digest cannot be used to guess one.
func templateOf(written, filled string) string {
	if secret.Contains(filled) || secret.Contains(written) {
		written = secret.Mask(Placeholder.ReplaceAllString(written, "$${$1}")) // a default may be the password
	}
	return change.Digest(written)
}

// eachValue calls visit for v and all values below it. A path is the same whether a key with dots is nested or not.
func eachValue(v *conf.Node, path string, visit func(v *conf.Node, path string)) {
	visit(v, path)
	for i, item := range v.Items {
		eachValue(item, path+"."+strconv.Itoa(i), visit)
	}
	for _, f := range v.Fields {
		eachValue(f.Value, path+"."+f.Key, visit)
	}
}

// writeTemplates adds the section templates to a configuration, if that has variables.
func writeTemplates(root *conf.Node) {
	var entries []string
	eachValue(root, "", func(v *conf.Node, path string) {
		if v.Template != "" {
			entries = append(entries, change.Digest(path)+" "+v.Template)
		}
	})
	if entries != nil {
		root.Put(templates, entries)
	}
}

// readTemplates reverses writeTemplates.
func readTemplates(root *conf.Node) {
	section := root.Get(templates)
	if section == nil {
		return
	}
	root.Remove(templates)
	byPlace := map[string]string{}
	for _, entry := range section.Value.Items {
		place, template, _ := strings.Cut(entry.Text, " ")
		byPlace[place] = template
	}
	eachValue(root, "", func(v *conf.Node, path string) { v.Template = byPlace[change.Digest(path)] })
}

// WithStartTemplates returns the stored JSON of a saved job in which only the values that each start fills in have templates.
// Variables that were resolved on saving count by their values, as they do in a job that a release before 0.3.0 has saved. Text
// that cannot be parsed is returned as it is, for the planner to report.
func WithStartTemplates(stored string) string {
	if !strings.Contains(stored, "${") && !strings.Contains(stored, `"`+templates+`"`) {
		return stored
	}
	root, err := conf.ParseJSON("job.json", []byte(stored))
	if err != nil {
		return stored
	}
	names := slices.Clone(StartVariables)
	if env := root.Get("env"); env != nil {
		names = slices.AppendSeq(names, maps.Keys((&File{Env: env.Value}).Parameters()))
	}
	changed := root.Get(templates) != nil
	root.Remove(templates)
	eachValue(root, "", func(v *conf.Node, _ string) {
		if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(v.Text, "${"+name+"}") }) {
			v.Template = templateOf(v.Text, v.Text)
			changed = true
		}
	})
	if !changed {
		return stored
	}
	writeTemplates(root)
	return string(conf.JSON(root))
}

func refersToStart(text string) bool {
	return slices.ContainsFunc(StartVariables, func(name string) bool { return strings.Contains(text, "${"+name+"}") })
}
