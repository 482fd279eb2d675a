//go:build sqlclients

package sqlclients_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"strconv"
	"testing"
)

// script makes path.ask of a Python module in this folder, whose function ask(sql) returns the names of the columns and the rows.
func script(module string, env ...string) func(testing.TB, *node, []string) []answer {
	return func(t testing.TB, n *node, queries []string) (out []answer) {
		t.Helper()
		in, err := json.Marshal(queries)
		if err != nil {
			t.Fatal(err)
		}
		text := n.run(t, string(in), append(env, "PYTHONDONTWRITEBYTECODE=1"), tool(t, "SQLCLIENTS_PYTHON"), "ask.py", module)
		if err := json.Unmarshal([]byte(text), &out); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
		return out
	}
}

// tool returns a program that sqlclients.sh has installed.
func tool(t testing.TB, variable string) string {
	t.Helper()
	path := os.Getenv(variable)
	if path == "" {
		t.Fatalf("%s is not set: make sqlclients-test", variable)
	}
	return path
}

// run runs a program with the address and the token of the node in its environment, and returns its output.
func (n *node) run(t testing.TB, in string, env []string, program string, args ...string) string {
	t.Helper()
	var out, diag bytes.Buffer
	c := exec.CommandContext(t.Context(), program, args...)
	c.Env = append(append(os.Environ(), "SEIKAN_URL="+n.url, "SEIKAN_PORT="+strconv.Itoa(n.Home.HTTP), "SEIKAN_POSTGRES="+strconv.Itoa(n.postgres), "SEIKAN_TOKEN="+n.token), env...)
	c.Stdin = bytes.NewBufferString(in)
	c.Stdout = &out
	c.Stderr = &diag
	if err := c.Run(); err != nil {
		t.Fatalf("%s %v: %v\n%s%s", program, args, err, diag.String(), out.String())
	}
	return out.String()
}
