package builtin

import (
	"regexp"
	"strings"
	"testing"

	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/web/manual"
)

// checkOffline makes the checks of seikan check that need no connection.
func checkOffline(text string, variables map[string]string) error {
	file, err := job.Parse("job.conf", []byte(text), job.Options{Variables: variables, Specs: submit.Specs})
	if err != nil {
		return err
	}
	if err := submit.Unsupported(file, nil).Err(); err != nil {
		return err
	}
	return plan.Check(file)
}

func TestTheManualHasValidJobFiles(t *testing.T) {
	t.Parallel()
	block := regexp.MustCompile("(?s)(?:```hocon|\\.conf <<'END')\n(.*?)(?:```|\nEND\n)")
	source, sink := regexp.MustCompile(`(?m)^ *source *\{`), regexp.MustCompile(`(?m)^ *sink *\{`)
	variable := regexp.MustCompile(` -i '?(\w+)=([\w./:-]+)`)
	secret := regexp.MustCompile(`\$\{(?:env|file|secret):[^}]+\}`)
	checked := 0
	for _, page := range manual.Pages() {
		variables := map[string]string{} // as the commands of the page give them
		for _, m := range variable.FindAllStringSubmatch(page.Text, -1) {
			variables[m[1]] = m[2]
		}
		for _, m := range block.FindAllStringSubmatch(page.Text, -1) {
			if !source.MatchString(m[1]) || !sink.MatchString(m[1]) {
				continue
			}
			checked++
			if err := checkOffline(secret.ReplaceAllString(m[1], strings.Repeat("x", 32)), variables); err != nil {
				t.Errorf("%s: %v\n%s", page.Name, err, m[1])
			}
		}
	}
	if checked < 12 {
		t.Errorf("checked only %d job files", checked)
	}
	if checkOffline("env {}\nsource { Jdbc {} }\nsink { Console {} }", nil) == nil {
		t.Error("a source without its required options passes the check")
	}
}
