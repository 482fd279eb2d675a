//go:build connectors

package mongodbcdc_test

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/pymongo"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { contract.Main(m) }

//go:embed testdata/workload.py
var workload string

type servers struct{ mongo, postgres *parts.Server }

func start(t *testing.T, settings ...string) servers {
	t.Parallel()
	return servers{parts.Own(t, "mongodb", settings...), parts.Own(t, "postgres")}
}

// site is a database in each server, and a job between them.
type site struct {
	*contract.Shell
	t                   *testing.T
	py                  *pymongo.Session
	env                 map[string]string
	from, to, sink, job string
	limit               string // more options of env
	running             *exec.Cmd
}

func (all servers) site(t *testing.T, name string) *site {
	m, p := all.mongo.Env, all.postgres.Env
	s := &site{Shell: contract.NewShell(t), t: t, py: pymongo.Open(t, m, name), env: m, from: m["MONGODB_URL"] + "/" + name + "?authSource=admin",
		to:   fmt.Sprintf("postgresql://%s:%s@%s/%s", p["POSTGRES_USER"], p["POSTGRES_PASSWORD"], p["POSTGRES_ADDR"], name),
		sink: fmt.Sprintf(`Jdbc { url = "jdbc:postgresql://%s/%s", user = %s, password = %q, generate_sink_sql = true, table = "public.${table_name}" }`, p["POSTGRES_ADDR"], name, p["POSTGRES_USER"], p["POSTGRES_PASSWORD"])}
	s.Env = append(s.Env, "SEIKAN_POSITION_INTERVAL=0s")
	_, err := contract.Client("psql", p["POSTGRES_URL"], "-c", "CREATE DATABASE "+name)
	s.Must(err)
	s.py.Run(fmt.Sprintf("target = %q\n%s", s.to, workload))
	return s
}

func (s *site) source(options string) string {
	return fmt.Sprintf("MongoDB-CDC { uri = %q, %s }", s.from, options)
}

func (s *site) write(mirror bool, source string) string {
	s.job = s.Job(fmt.Sprint("job.mode = STREAMING, parallelism = 2, checkpoint.interval = 200, checkpoint.timeout = 120000, mirror = ", mirror, "\n", s.limit), source, s.sink)
	return s.job
}

func (s *site) follow(mirror bool, source string) {
	s.write(mirror, source)
	s.resume()
}

func (s *site) resume() { s.running = s.Start("run", s.job, "--restore", "last") }

func (s *site) kill() {
	s.t.Helper()
	_, _ = s.running.Process.Kill(), s.running.Wait()
	if s.running.ProcessState.Exited() {
		s.Must(fmt.Errorf("the job has ended by itself: %v", s.running.ProcessState))
	}
}

// await waits until a script raises no exception.
func (s *site) await(script string) {
	s.t.Helper()
	s.Must(wait.Poll(func() error {
		_, err := s.py.Try(script)
		return err
	}))
}

// state waits until the state of a collection matches a pattern.
func (s *site) state(collection, pattern string) {
	s.t.Helper()
	s.Must(wait.Poll(func() error {
		out := s.ask("jobs", "show", regexp.MustCompile(`\d{15,}`).FindString(s.Output()))
		if !regexp.MustCompile(`table \w+\.` + collection + ": " + pattern).MatchString(out) {
			return fmt.Errorf("%s is not %s: %s", collection, pattern, out)
		}
		return nil
	}))
}

// ask returns the output of a command, which fails while the job does not exist.
func (s *site) ask(args ...string) string {
	c := exec.Command(s.running.Path, args...)
	c.Env, c.Dir = s.running.Env, s.Dir
	out, _ := c.CombinedOutput()
	return string(out)
}

// checkpoints waits until the job has completed some more checkpoints.
func (s *site) checkpoints(n int) {
	s.t.Helper()
	first := 0
	s.Must(wait.Poll(func() error {
		s.py.Run("client.noise.a.insert_one({})") // an idle job stores a checkpoint only if its position moves
		out := s.ask("jobs", "show", regexp.MustCompile(`\d{15,}`).FindString(s.Output()))
		newest, _ := strconv.Atoi(strings.TrimPrefix(regexp.MustCompile(`checkpoint \d+`).FindString(out), "checkpoint "))
		first = cmp.Or(first, newest)
		if newest < first+n {
			return errors.New(out)
		}
		return nil
	}))
}
