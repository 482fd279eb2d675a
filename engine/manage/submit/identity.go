package submit

import (
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

// Identity is what the runs of the same job have in common: its name or, without one, the path of its file. One of
// them is empty. If both are, every run is its own job.
type Identity struct{ Name, File string }

// Identity returns the identity of a job.
func (j *Job) Identity() Identity {
	if name := Name(j.Name, j.Env.JobName); !Unnamed(name) {
		return Identity{Name: name}
	}
	return Identity{File: j.Path}
}

// GivenName returns the name of the job before Name masks it. Earlier releases stored it like this.
func (j *Job) GivenName() string { return givenName(j.Name, j.Env.JobName) }

// String returns the name or the path, for messages.
func (i Identity) String() string { return i.Name + i.File }

// OpenVariables splits the variables of a run into those that may be shown and stored, and the names of those that
// are part of a secret in the job file.
func OpenVariables(file *job.File, given map[string]string) (open map[string]string, closed []string) {
	open = map[string]string{}
	var secrets []string
	if file.Root != nil {
		collectMasked(file.Root, Redact(file.Root), &secrets)
	}
	for name, value := range given {
		inSecret := slices.ContainsFunc(secrets, func(s string) bool { return strings.Contains(s, value) })
		if value != "" && (inSecret || HasPassword(file, value)) {
			closed = append(closed, name)
		} else {
			open[name] = value
		}
	}
	return open, closed
}

// HasPassword reports whether the value of a variable contains a password, or supplies the one inside a URL or another text
// of the job file.
func HasPassword(file *job.File, value string) bool {
	if secret.Contains(value) {
		return true
	}
	var texts []string
	if file.Root != nil {
		collectTexts(file.Root, &texts)
	}
	for _, text := range texts {
		if !strings.Contains(text, value) {
			continue
		}
		for _, password := range secret.Find(text) {
			if strings.Contains(value, text[password.Start:password.End]) {
				return true
			}
		}
	}
	return false
}

// collectMasked collects the values that are masked in shown. A user name is no secret by itself.
func collectMasked(v, shown *conf.Node, out *[]string) {
	if isMasked(shown) {
		collectTexts(v, out)
		return
	}
	for i, f := range v.Fields {
		if !strings.EqualFold(f.Key, "username") {
			collectMasked(f.Value, shown.Fields[i].Value, out)
		}
	}
	for i, item := range v.Items {
		collectMasked(item, shown.Items[i], out)
	}
}

// collectTexts collects all scalar values below v.
func collectTexts(v *conf.Node, out *[]string) {
	if v.Scalar() {
		*out = append(*out, v.Text)
	}
	for _, f := range v.Fields {
		collectTexts(f.Value, out)
	}
	for _, item := range v.Items {
		collectTexts(item, out)
	}
}
