package test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/lacking"
	"seikan/appliance/testbed/seeds"
)

func vulncheck(t *testing.T, dir, db string) (string, error) {
	if _, err := exec.LookPath("curl"); err != nil {
		lacking.Skip(t, "curl is not here")
	}
	c := exec.CommandContext(t.Context(), abs(t, "../vulncheck.sh"), ".")
	c.Dir = dir
	c.Env = append(os.Environ(), "VULN_DB="+db)
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestVulncheckSaysWhenItHasNoDatabase(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for _, db := range []string{server.URL, "file://" + t.TempDir()} {
		out, err := vulncheck(t, ".", db)
		if err != nil || !strings.HasPrefix(out, "NOT CHECKED") || strings.Contains(out, "No vulnerabilities") {
			t.Errorf("%s: %v\n%s", db, err, out)
		}
	}
}

// The database says that strings.ToUpper is vulnerable. A reviewed advisory names both ToUpper and ToTitle.
func TestVulncheckFailsIfAVulnerableFunctionIsCalled(t *testing.T) {
	seeds.Variation(t) // it builds govulncheck
	t.Parallel()
	db := "file://" + abs(t, "testdata/vulndb")
	outputs := map[string]string{
		"ToUpper":   "GO-2000-0001 affects the program",
		"ToTitle":   "does not apply: GO-2026-6872",
		"TrimSpace": "No vulnerabilities found",
	}
	for function, want := range outputs {
		dir := t.TempDir()
		program := "package main\n\nimport \"strings\"\n\nfunc main() { println(strings." + function + "(\"a\")) }\n"
		for name, text := range map[string]string{"go.mod": "module program\n\ngo 1.27\n", "main.go": program} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		out, err := vulncheck(t, dir, db)
		if (err != nil) != (function == "ToUpper") || !strings.Contains(out, want) {
			t.Errorf("a call of %s: %v\n%s", function, err, out)
		}
	}
}
