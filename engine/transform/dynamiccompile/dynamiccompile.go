// Package dynamiccompile recognizes SeaTunnel's DynamicCompile transform, which runs Java and Groovy code, in order
// to suggest an alternative.
package dynamiccompile

import (
	"context"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func init() {
	plugin.RegisterTransform(&plugin.TransformFactory{Spec: spec, New: refuse})
}

const instead = "use the Script transform: columns = [ { dest_field = x, dest_type = string, script = \"upper(name)\" } ]"

var spec = &option.Spec{
	Name:    "DynamicCompile",
	Summary: "Not supported: Java and Groovy code. Use Script.",
	Doc: "SeaTunnel compiles Java or Groovy code given in the job file and calls it for each row. Seikan has no JVM, so a job with this " +
		"transform is refused when it is planned. The Script transform computes columns and filters rows by expressions, and Sql by SQL.",
	Options: []option.Option{
		{Key: "compile_language", Main: true, Type: option.String, Doc: "GROOVY or JAVA."},
		{Key: "compile_pattern", Main: true, Type: option.String, Doc: "SOURCE_CODE or ABSOLUTE_PATH."},
		{Key: "source_code", Main: true, Type: option.String, Excluded: true, Placeholders: []string{option.AnyPlaceholder}, Doc: "The code."},
		{Key: "absolute_path", Main: true, Type: option.String, Doc: "The file with the code."},
	},
}

func refuse(_ context.Context, _ plugin.Job, _ *record.Schema, opts *option.Values) (plugin.Transform, error) {
	var given []string
	for _, o := range spec.Options {
		if opts.Given(o.Key) {
			given = append(given, o.Key)
		}
	}
	code := "Java or Groovy code"
	if len(given) > 0 {
		code += " (" + strings.Join(given, ", ") + ")"
	}
	return nil, conf.Diagnostic{
		Code: "CFG-041", Pos: opts.Pos(), Label: "not supported", Help: instead,
		Message: "DynamicCompile runs " + code + ", which Seikan cannot; " + instead,
	}
}
