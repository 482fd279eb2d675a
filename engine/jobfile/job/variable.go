package job

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// placeholders are names that refer to a sink's table. They are not variables.
var placeholders = []string{"database_name", "schema_name", "table_name", "schema_full_name", "table_full_name", "table_flat_name", "table_short_name", "table_short_flat_name", "primary_key", "unique_key", "field_names"}

// Placeholder matches ${name} and ${name:default}.
var Placeholder = lazyregexp.New(`\$\{([^:{}]+)(:[^}]*)?\}`)

// IsTablePlaceholder reports whether a name in ${name} refers to a sink's table.
func IsTablePlaceholder(name string) bool { return slices.Contains(placeholders, name) }

// The date and time of a start, and the limits of its period.
const (
	RunDate     = "run_date"
	RunTime     = "run_time"
	PeriodStart = "run_period_start"
	PeriodEnd   = "run_period_end"
)

// StartVariables are those that each start of a scheduled job sets, whether the job uses them or not.
var StartVariables = []string{RunDate, RunTime, PeriodStart, PeriodEnd}

// variableName matches what can be the name of a variable that has no value. Other text in ${…} belongs to another
// language, such as {"a":1} in a SQL query. A reference such as ${outer -> key} counts as a name, too.
var variableName = lazyregexp.New(`^[\pL\pN_][\pL\pN_.-]*( *-> *[\pL\pN_.-]+)*$`)

// ParseVariables parses the arguments of -i: k=v, or several of them separated by commas. A comma inside "…" or […]
// is part of the value, and so is one that is not followed by k=. Quotes around a whole value are removed. Ignored
// arguments are reported as warnings, invalid names as errors.
func ParseVariables(args []string) (map[string]string, conf.Diagnostics) {
	out := map[string]string{}
	var problems conf.Diagnostics
	warn := func(label, format string, a ...any) {
		problems.Add(conf.Diagnostic{Code: codeVariable, Warning: true, Label: label}.
			Saying(format, a...))
	}
	for _, arg := range args {
		for _, v := range parseArgument(arg) {
			old, twice := out[v.name]
			switch {
			case v.name == "":
				warn("expected name=value", "-i %q is ignored", v.value)
				continue
			case IsTablePlaceholder(v.name):
				problems.Add(conf.Diagnostic{Code: codeVariable, Message: "System placeholders cannot be used. Incorrect config parameter: " + v.name,
					Help: "choose another name: ${" + v.name + "} stands for a part of the sink's table"})
				continue
			case twice && old != v.value:
				warn("the last value applies", "-i %s is given twice", v.name)
			}
			out[v.name] = v.value
		}
	}
	return out, problems
}

// cliVariable is a variable of the command line. If name is empty, value is text that cannot be used.
type cliVariable struct{ name, value string }

func parseArgument(arg string) (out []cliVariable) {
	commas := "" // since the last variable, with nothing between them
	for _, entry := range option.SplitCommas(unquote(strings.TrimRight(arg, "\r\n"))) {
		name, value, ok := strings.Cut(entry, "=")
		bare := strings.TrimSpace(name)
		if inner, ok := strings.CutPrefix(bare, "${"); ok { // -i '${day}=…'
			bare = strings.TrimSuffix(inner, "}")
		}
		last := len(out) - 1
		switch {
		case strings.TrimSpace(entry) == "":
			commas += ","
			if last >= 0 && out[last].value == "" { // -i separator=,
				out[last].value, commas = ",", ""
			}
			continue
		case last >= 0 && out[last].name != "" && (!ok || !variableName.MatchString(bare)):
			out[last].value += commas + "," + entry
		case !ok || bare == "":
			out = append(out, cliVariable{value: entry})
		default:
			if strings.TrimRight(name, " \t") != name { // written as name = value
				value = strings.TrimLeft(value, " \t")
			}
			out = append(out, cliVariable{bare, value})
		}
		commas = ""
	}
	for i := range out {
		if out[i].name != "" {
			out[i].value = unquote(out[i].value)
		}
	}
	return out
}

// unquote removes the quotes around text that has no others.
func unquote(text string) string {
	if n := len(text); n > 1 && text[0] == '"' && strings.IndexByte(text[1:], '"') == n-2 {
		return text[1 : n-1]
	}
	return text
}

// reference is ${name} or ${name:value}.
type reference struct {
	name       string
	value      string // the default
	hasDefault bool
	length     int // bytes
}

// maxNested limits references in defaults of references.
const maxNested = 16

// parseReference reads the reference that text starts with. The default may contain references.
func parseReference(text string) (r reference, ok bool) {
	end := strings.IndexAny(text[2:], ":{}") + 2
	if end < 3 || text[end] == '{' {
		return r, false
	}
	r.name = strings.TrimSpace(text[2:end])
	if text[end] == '}' {
		r.length = end + 1
		return r, true
	}
	depth := 1
	for i := end + 1; i < len(text); i++ {
		switch {
		case strings.HasPrefix(text[i:], "${"):
			depth++
			if depth > maxNested {
				return r, false
			}
		case text[i] == '}':
			depth--
			if depth == 0 {
				r.value = text[end+1 : i]
				r.hasDefault = true
				r.length = i + 1
				return r, true
			}
		}
	}
	return r, false
}

// Variable is a variable of a job file: ${name} or ${name:default}.
type Variable struct {
	Name       string
	Default    string
	HasDefault bool
	Set        bool // it has a value
	Secret     bool // an option that holds a secret uses it
}

// note adds a variable to the file's, or what another place says about it.
func (f *File) note(v Variable) {
	i := slices.IndexFunc(f.Variables, func(known Variable) bool { return known.Name == v.Name })
	if i < 0 {
		f.Variables = append(f.Variables, v)
		return
	}
	known := &f.Variables[i]
	known.Secret = known.Secret || v.Secret
	known.Set = known.Set && v.Set
	if !known.HasDefault {
		known.Default, known.HasDefault = v.Default, v.HasDefault
	}
}
