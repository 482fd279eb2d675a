//go:build cdc

package cli_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

func TestCtrlCOffersTheCutover(t *testing.T) {
	e := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_USER", "POSTGRES_PASSWORD")
	b := newBench(t)
	name := fmt.Sprintf("cutover_%d", os.Getpid())
	server := fmt.Sprintf("postgres://%s:%s@%s/", e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], e["POSTGRES_ADDR"])
	exec := func(database, statements string) {
		t.Helper()
		c, err := pgx.Connect(context.Background(), server+database)
		if err == nil {
			defer c.Close(context.Background())
			_, err = c.Exec(context.Background(), statements)
		}
		if err != nil {
			t.Fatalf("%s: %v", statements, err)
		}
	}
	exec("postgres", "CREATE DATABASE "+name)
	t.Cleanup(func() { exec("postgres", "DROP DATABASE "+name+" WITH (FORCE)") })
	exec(name, "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")

	person, program := openTerminal(t)
	target := "sqlite:" + filepath.Join(b.dir, "shop.db")
	c := testbed.Command(t, b.state, "copy", server+name, target, "--follow")
	c.Stdin, c.Stdout, c.Stderr = program, program, program
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	_ = program.Close() // the program has its own
	var screen watched
	go func() { _, _ = io.Copy(&screen, person) }() // until the program has ended
	defer func() {
		if _ = c.Process.Kill(); t.Failed() {
			t.Log(screen.String())
		}
	}()
	shows := func(text string) { wait.For(t, text, func() bool { return strings.Contains(screen.String(), text) }) }
	shows("Following the changes of 1 table")
	_ = c.Process.Signal(os.Interrupt)
	shows("Cut over now?")
	exec(name, "UPDATE orders SET id = 3 WHERE id = 1")
	_, _ = person.WriteString("y\n")
	shows("The cutover is complete")
	if err := c.Wait(); err != nil {
		t.Fatal(err)
	}
	if r := b.run("copy", target+"/orders", "-", "--format", "csv"); r.out != "id\n2\n3\n" {
		t.Errorf("the target has %q: %s", r.out, r.err)
	}
}
