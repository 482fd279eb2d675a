package query_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/db/query"
)

// marked is the command of a worker that writes its process ID to a file.
func marked(t testing.TB, program string) (command []string, id func() string) {
	file := filepath.Join(t.TempDir(), "pid")
	return []string{"sh", "-c", `echo -n $$ >"$1"; exec env "$2=1" "$3"`, "sh", file, testWorker, program}, func() string {
		text, err := os.ReadFile(file)
		if err != nil || len(text) == 0 {
			t.Fatalf("no worker: %v", err)
		}
		return string(text)
	}
}

func TestKilledWorker(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command, id := marked(t, program)
	g := gateway(t, func(c *query.Config) { c.Worker = command })
	rows, err := g.Query(t.Context(), query.Query{SQL: endless + "SELECT i FROM n"})
	if err != nil {
		t.Fatal(err)
	}
	if err := exec.Command("kill", "-9", id()).Run(); err != nil {
		t.Fatal(err)
	}
	for rows.Next() {
	}
	if code(rows.Err()) != query.Killed {
		t.Errorf("the query ended with %v", rows.Err())
	}
	_ = rows.Close()
	if _, _, err := read(g, query.Query{SQL: "SELECT 1"}); err != nil {
		t.Errorf("the next query: %v", err)
	}
}

// testNode is the variable by which the test program knows that it is a node, which runs an endless query of the file.
const testNode = "SEIKAN_TEST_NODE"

func beNode(file string, worker []string) {
	g, err := query.New(query.Config{File: file, Worker: worker})
	if err == nil {
		var rows *query.Rows
		if rows, err = g.Query(context.Background(), query.Query{SQL: endless + "SELECT i FROM n"}); err == nil {
			_, _ = os.Stdout.WriteString("running")
			for rows.Next() {
			}
			err = rows.Err()
		}
	}
	panic(err)
}

func TestWorkersEndWithTheirNode(t *testing.T) {
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command, id := marked(t, program)
	node := exec.Command(program, command...)
	node.Env = append(os.Environ(), testNode+"="+history(t))
	out, err := node.StdoutPipe()
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := out.Read(make([]byte, 10)); err != nil {
		t.Fatal(err)
	}
	worker := id()
	_ = node.Process.Kill()
	_ = node.Wait()
	wait.For(t, "the worker ends", func() bool {
		state, err := os.ReadFile("/proc/" + worker + "/stat")
		return err != nil || bytes.Contains(state, []byte(") Z ")) // gone, or nobody has asked how it ended
	})
}
