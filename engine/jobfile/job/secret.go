package job

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
)

const (
	envReference  = "env"  // ${env:NAME}
	fileReference = "file" // ${file:PATH}
)

// maxSecret is the largest file that ${file:PATH} reads.
const maxSecret = 64 << 10

// environmentName matches the usual names of environment variables, which are hardly ever the default of a variable.
var environmentName = lazyregexp.New(`^[A-Z][A-Z0-9_]*$`)

// holdsSecret reports whether the option at a place is a secret, as in Redact.
func (p *valueContext) holdsSecret() bool {
	if p.section == "env" {
		return false
	}
	if p.option == nil {
		mayBeHosted := p.spec == nil || p.spec.Open
		return mayBeHosted && (secret.IsName(p.key) || slices.Contains(shaded, strings.ToLower(p.key)))
	}
	return p.option.Secret(p.key) || slices.Contains(shaded, strings.ToLower(p.key[strings.LastIndexByte(p.key, '.')+1:]))
}

// secret returns the value of ${env:NAME} or ${file:PATH} in an option that holds a secret. ok is false for other
// references: elsewhere, they are variables named env and file with a default, and so they are if the job is given such a
// variable. A secret without a value is always an error, because no system accepts the reference in its place.
func (w *filler) secret(r reference, v *conf.Node, at valueContext) (value string, ok bool) {
	isVariable := (r.name != envReference && r.name != fileReference) || w.opts.Variables[r.name] != ""
	if !r.hasDefault || isVariable || w.opts.Specs == nil || !at.holdsSecret() {
		return "", false
	}
	target := strings.TrimSpace(r.value)
	problem := ""
	if r.name == envReference {
		value, problem = w.fromEnvironment(target)
	} else {
		value, problem = w.fromFile(target)
	}
	if problem != "" {
		help := "set it where the job is started, or correct the reference"
		if w.opts.Getenv == nil {
			help = "start the job with seikan run or seatunnel.sh, or enter the value here: it is stored encrypted"
		}
		w.problems.Add(conf.Diagnostic{Code: CodeUnset, Pos: w.locate(v, "${"+r.name), Message: fmt.Sprintf("option %q has no value: %s", at.key, problem), Help: help})
	}
	return value, true
}

func (w *filler) fromEnvironment(name string) (value, problem string) {
	if w.opts.Getenv == nil {
		return "", fmt.Sprintf("the environment variable %s is only read at the command line", name)
	}
	value, given := w.opts.Getenv(name)
	switch {
	case !given:
		return "", fmt.Sprintf("the environment variable %s is not set", name)
	case value == "":
		return "", fmt.Sprintf("the environment variable %s is empty", name)
	}
	return value, ""
}

// fromFile returns the text of a file without the line end behind it. A relative path starts at the job file.
func (w *filler) fromFile(path string) (value, problem string) {
	if w.opts.ReadFile == nil {
		return "", fmt.Sprintf("the file %s is only read at the command line", path)
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(w.file.Name), path)
	}
	text, err := w.opts.ReadFile(path)
	if err != nil {
		if failed, ok := errors.AsType[*fs.PathError](err); ok {
			err = failed.Err
		}
		return "", fmt.Sprintf("the file %s cannot be read: %v", path, err)
	}
	value = strings.TrimRight(string(text), "\r\n")
	switch {
	case value == "":
		return "", fmt.Sprintf("the file %s is empty", path)
	case len(value) > maxSecret:
		return "", fmt.Sprintf("the file %s has more than %d KiB", path, maxSecret>>10)
	}
	return value, ""
}

// checkEnvironment warns of ${env:NAME} without a value outside secrets, which becomes the text NAME.
func (w *filler) checkEnvironment(r reference, v *conf.Node, at valueContext) {
	if w.opts.Specs == nil || r.name != envReference || !environmentName.MatchString(r.value) {
		return
	}
	w.report(conf.Diagnostic{Code: CodeUnset, Pos: w.locate(v, "${env"), Warning: true, Label: "the text " + r.value + " is used",
		Message: fmt.Sprintf("the environment variable %s of option %q has no value", r.value, at.key),
		Help:    "set it where the job is started; the command line passes it on, other requests do not"})
}

// checkSecretReference warns of ${secret:NAME} in an option that holds a secret. Only connections can refer to secrets. In a job
// file it is a variable named secret without a value, and becomes the text NAME.
func (w *filler) checkSecretReference(r reference, v *conf.Node, at valueContext) {
	if w.opts.Specs == nil || r.name != "secret" || !r.hasDefault || !at.holdsSecret() {
		return
	}
	w.report(conf.Diagnostic{Code: CodeUnset, Pos: w.locate(v, "${secret"), Warning: true, Label: "the text after the colon is used",
		Help: "ask an admin for a connection that refers to the secret"}.
		Saying("option %q cannot refer to a secret in a job file", at.key))
}
