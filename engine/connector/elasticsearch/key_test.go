//go:build connectors

package elasticsearch_test

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
)

// derivedKey checks that a unique index gives the IDs of a new index, and not those of one that was filled without it.
func (s server) derivedKey(t *testing.T) {
	const schema = `schema {
		columns = [{ name = id, type = int, nullable = false }]
		constraintKeys = [{ constraintName = u, constraintType = UNIQUE_KEY, constraintColumns = [{ columnName = id }] }] }`
	const asks = `, primary_keys = ["${primary_key}"]`
	shell := contract.NewShell(t)
	write := func(index, options string, documents int, reported bool) {
		t.Helper()
		shell.Must(shell.Run("run", shell.Job("", shell.Input(schema, `{"id":1}`), s.block("index = "+index+options))))
		rows, err := s.rows(index)
		inReport := strings.Contains(shell.Output(), "\nkey_not_used\n")
		if err != nil || strings.Count(rows, "id") != documents || inReport != reported {
			t.Fatalf("index %s has %s, %v; want %d documents\n%s", index, rows, err, documents, shell.Output())
		}
	}
	write("with-key", asks, 1, false)
	write("with-key", asks, 1, false)
	write("without-key", "", 1, false)
	write("without-key", asks, 2, true)
}

// binaryKey checks that bytes become an ID: unchanged if they are text, and otherwise in Base64.
func (s server) binaryKey(t *testing.T) {
	const schema = `schema { fields { id = bytes, v = int }, primaryKey { name = p, columnNames = [id] } }`
	const rows = `{"id":"/+7dzA==","v":1}` + "\n" + `{"id":"YWJj","v":2}`
	shell := contract.NewShell(t)
	job := shell.Job("", shell.Input(schema, rows), s.block(`index = binary-key, primary_keys = ["${primary_key}"]`))
	shell.Must(shell.Run("run", job))
	shell.Must(s.put("/binary-key/_doc/abc", `{"id":"YWJj","v":9}`))
	shell.Must(s.put("/binary-key/_doc/%2F%2F8=", `{"id":"//8=","v":9}`))
	shell.Must(shell.Run("verify", job, "--repair", "--yes"))
	shell.Must(s.holds("binary-key", rows))
	_, err := s.call("GET", "/binary-key/_doc/%2F+7dzA==", "")
	shell.Must(err)
}
