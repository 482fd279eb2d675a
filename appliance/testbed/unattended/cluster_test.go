//go:build processes

package unattended

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, dir, name, text string) (path string) {
	t.Helper()
	path = filepath.Join(dir, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o755))
	return path
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func get(url string) (string, error) {
	response, err := (&http.Client{Timeout: wait.Timeout}).Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", response.Status, text)
	}
	return string(text), err
}

func freePort(t testing.TB) string {
	t.Helper()
	free, err := ports.Free(1)
	must(t, err)
	return fmt.Sprint(free[0])
}

func run(t testing.TB, c *exec.Cmd) {
	t.Helper()
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", c, err, out)
	}
}

// serve runs a command and its children until the test ends.
func serve(t testing.TB, c *exec.Cmd) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	defer log.Close()
	c.Stdout, c.Stderr = log, log
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	must(t, c.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // it may have ended
		_ = c.Wait()
		if t.Failed() {
			t.Logf("%s:\n%s", c, read(t, log.Name()))
		}
	})
}

func newCluster(t testing.TB, nodes int) *testbed.Cluster {
	return testbed.NewCluster(t, nodes, testbed.Options{Programs: []string{testbed.Seikan(t)}})
}

func httpAddr(n *testbed.Node) string { return fmt.Sprint("127.0.0.1:", n.Home.HTTP) }

func save(t testing.TB, n *testbed.Node, text string, flags ...string) {
	t.Helper()
	n.Run("seikan", append([]string{"job", "save", write(t, t.TempDir(), "job.conf", text)}, flags...)...)
}

// startPostgres starts a server, runs a script on it, and returns that session and the server's variables.
func startPostgres(t testing.TB, script string) (*pgx.Conn, map[string]string) {
	t.Helper()
	env := parts.Own(t, "postgres").Env
	conn, err := pgx.Connect(t.Context(), env["POSTGRES_URL"])
	must(t, err)
	t.Cleanup(func() { _ = conn.Close(t.Context()) })
	_, err = conn.Exec(t.Context(), script)
	must(t, err)
	return conn, env
}
