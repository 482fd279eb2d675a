//go:build cdc

package cli_test

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// onTerminal starts a command on a terminal. shows waits until the screen has a text.
func onTerminal(b *bench, args ...string) (c *exec.Cmd, person *os.File, shows func(text string)) {
	t := b.t
	person, program := openTerminal(t)
	c = testbed.Command(t, b.state, args...)
	c.Stdin = program
	c.Stdout = program
	c.Stderr = program
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	_ = program.Close() // the program has its own
	var screen watched
	go func() { _, _ = io.Copy(&screen, person) }() // until the program has ended
	t.Cleanup(func() {
		_ = c.Process.Kill()
		if t.Failed() {
			t.Log(screen.String())
		}
	})
	return c, person, func(text string) { wait.For(t, text, func() bool { return strings.Contains(screen.String(), text) }) }
}

func TestFollowAsksBeforeItDeletesRowsOfTheTarget(t *testing.T) {
	b := newBench(t)
	const tables = "CREATE TABLE orders (id int PRIMARY KEY); CREATE TABLE empty (id int PRIMARY KEY);"
	source := newPostgres(t, "asks", tables+"INSERT INTO orders VALUES (1), (2)")
	target := newPostgres(t, "asked", tables+"INSERT INTO orders VALUES (1), (8), (9)")
	expect := func(want string) {
		t.Helper()
		if got := target.value("SELECT string_agg(id::text, ' ' ORDER BY id) FROM orders"); got != want {
			t.Fatalf("the target has %s, want %s", got, want)
		}
	}
	args := []string{"copy", source.url, target.url, "--follow", "--cutover"}
	c, person, shows := onTerminal(b, args...)
	shows("orders: 3 rows")
	shows("Continue?")
	_, _ = person.WriteString("\n")
	shows("nothing was copied or deleted")
	_ = c.Wait()
	if c.ProcessState.ExitCode() != 6 {
		t.Errorf("exit code %d", c.ProcessState.ExitCode())
	}
	expect("1 8 9")
	created := source.value("SELECT count(*)::text FROM pg_publication") + target.value("SELECT count(*)::text FROM pg_tables WHERE tablename LIKE '%seikan%'")
	if created != "00" {
		t.Error("something was created before the answer")
	}

	args = append(args, "--restart")
	for _, answer := range []string{"y", "--yes"} {
		if answer == "y" {
			c, person, shows = onTerminal(b, args...)
			shows("Continue?")
			_, _ = person.WriteString("y\n")
		} else {
			c, _, shows = onTerminal(b, append(args, answer)...)
		}
		shows("The cutover is complete")
		if err := c.Wait(); err != nil {
			t.Fatal(err)
		}
		expect("1 2")
		target.exec("INSERT INTO orders VALUES (7)")
	}

	c, person, shows = onTerminal(b, args...)
	shows("Overwrite the target?")
	_, _ = person.WriteString("\n")
	shows("nothing was copied or deleted")
	_ = c.Wait()
	expect("1 2 7")

	b.run(append(args, "--set", "mirror=false")...).check(t, 0, nil, []string{"this copy was cut over"})
	expect("1 2 7")
	r := b.run(args...)
	r.check(t, 0, nil, []string{"already have rows", "orders: 3 rows"})
	if strings.Contains(r.err, "empty: ") {
		t.Errorf("an empty table is listed:\n%s", r.err)
	}
	expect("1 2")
}

func TestCtrlCOffersTheCutover(t *testing.T) {
	b := newBench(t)
	source := newPostgres(t, "cutover", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")
	target := "sqlite:" + filepath.Join(b.dir, "shop.db")
	c, person, shows := onTerminal(b, "copy", source.url, target, "--follow")
	shows("Following the changes of 1 table")
	_ = c.Process.Signal(os.Interrupt)
	shows("Cut over now?")
	source.exec("UPDATE orders SET id = 3 WHERE id = 1")
	_, _ = person.WriteString("y\n")
	shows("The cutover is complete")
	if err := c.Wait(); err != nil {
		t.Fatal(err)
	}
	if r := b.run("copy", target+"/orders", "-", "--format", "csv"); r.out != "id\n2\n3\n" {
		t.Errorf("the target has %q: %s", r.out, r.err)
	}
}
