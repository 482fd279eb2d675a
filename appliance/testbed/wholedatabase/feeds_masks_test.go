//go:build cdc

package wholedatabase

import (
	"path/filepath"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

func TestASecondStreamDoesNotOverwriteMaskedValues(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE people (id int PRIMARY KEY, mail varchar(99)); INSERT INTO people VALUES (1, 'a@example.com')`)
	target := newDatabase(t, "postgres", "")
	follow(t, t.TempDir(), mirrorArgs(source.url, target.url, "--mask=people.mail=null"), syscall.SIGINT, func() {})
	inClear := printedJob(t, "", source.url, target.url, "--follow", "--set", quickCheckpoints)
	const mails = "SELECT count(*), count(mail) FROM people"

	state, output := t.TempDir(), filepath.Join(t.TempDir(), "output")
	refused := testbed.StartBackground(t, state, output, "run", inClear)
	defer refused.Kill()
	wait.For(t, "the second job to end or to write", func() bool { return !refused.Running() || target.run(mails) != "1 0" })
	if got := target.run(mails); got != "1 0" {
		t.Fatalf("rows and clear values: %s\n%s", got, read(t, output))
	}
	contains(t, read(t, output), "masks people.mail", "--restart")

	agreed := testbed.StartBackground(t, state, output, "run", inClear, "--restart")
	defer agreed.Kill()
	target.arrives(mails, "1 1")
}
