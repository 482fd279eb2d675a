package start

import (
	"maps"
	"slices"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
)

var reference = lazyregexp.New(`\$\{\??(?:env:)?(\w+)`)

// shortestSecret is the length below which a value may be a part of a secret by chance.
const shortestSecret = 6

// VariablesOf returns the values to which a key ties a file: the given ones, and those of the environment that the file refers to.
// It leaves out secrets, so that a run can continue with a new password. getenv may be nil.
func VariablesOf(file *job.File, given map[string]string, getenv func(string) (string, bool)) map[string]string {
	values := map[string]string{}
	if getenv != nil {
		for _, name := range referencedBy(file) {
			if value, ok := getenv(name); ok {
				values[name] = value
			}
		}
	}
	maps.Copy(values, given)
	_, inSecrets := submit.OpenVariables(file, values)
	for _, name := range inSecrets {
		isDeclared := slices.ContainsFunc(file.Variables, func(v job.Variable) bool { return v.Name == name && v.Secret })
		if isDeclared || len(values[name]) >= shortestSecret || submit.HasPassword(file, values[name]) {
			delete(values, name)
		}
	}
	return values
}

func referencedBy(file *job.File) (names []string) {
	for _, v := range file.Variables { // including those of included files
		names = append(names, v.Name)
	}
	for _, m := range reference.FindAllStringSubmatch(string(file.Text), -1) {
		names = append(names, m[1])
	}
	return names
}
