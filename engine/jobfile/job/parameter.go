package job

import (
	"cmp"
	"maps"

	"seikan/engine/jobfile/conf"
)

// ParametersKey is the option of env that declares variables with their defaults.
const ParametersKey = "parameters"

// Parameters returns the defaults of the parameters that the file declares, by name.
func (f *File) Parameters() map[string]string {
	out := map[string]string{}
	for _, e := range f.declarations() {
		out[e.Key] = e.Value.Text
	}
	return out
}

// SetParameters replaces the defaults of the declared parameters that have one of the values.
func (f *File) SetParameters(values map[string]string) {
	for _, e := range f.declarations() {
		if value, given := values[e.Key]; given && value != e.Value.Text {
			e.Value = conf.TextAt(e.Value.Pos, value)
		}
	}
}

// declarations returns the entries of env.parameters that can be variables.
func (f *File) declarations() (out []*conf.Field) {
	block := f.Env.Get(ParametersKey)
	if block == nil {
		return nil
	}
	for _, e := range block.Value.Fields {
		if e.Value.Scalar() && variableName.MatchString(e.Key) && !IsTablePlaceholder(e.Key) {
			out = append(out, e)
		}
	}
	return out
}

// declare fills in the defaults of the parameters, which may use other variables, and makes the parameters known.
func (w *filler) declare(env valueContext) {
	env.enter(ParametersKey)
	for _, e := range w.file.declarations() {
		w.value(e.Value, env)
	}
	if w.opts.KeepParameters {
		given := maps.Clone(w.opts.Variables)
		maps.DeleteFunc(given, func(_, value string) bool { return value == "" }) // as for ${name:default}
		w.file.SetParameters(given)
	}
	w.declared = w.file.Parameters()
}

// parameter returns what replaces a reference to a declared parameter.
func (w *filler) parameter(name string, at valueContext) (value string, ok bool) {
	fallback, declared := w.declared[name]
	if !declared {
		return "", false
	}
	w.file.note(Variable{Name: name, Default: fallback, HasDefault: true, Set: true, Secret: at.holdsSecret()})
	if w.opts.KeepParameters {
		return "${" + name + "}", true
	}
	return cmp.Or(w.opts.Variables[name], fallback), true
}
