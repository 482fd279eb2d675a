//go:build processes

// Package scripts_test uses a cluster as an orchestrator or a CI pipeline does: from a machine with only a URL and a token.
package scripts_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { contract.Main(m) }

const rows = 2000

type runner struct {
	*contract.Shell
	t       *testing.T
	cluster *testbed.Cluster
	urls    []string
	token   string
}

func TestScripts(t *testing.T) {
	c := testbed.StartCluster(t, 3, testbed.Options{})
	shared := runner{Shell: contract.NewShell(t), cluster: c}
	for _, n := range c.Nodes {
		shared.urls = append(shared.urls, fmt.Sprint("http://127.0.0.1:", n.Home.HTTP))
	}
	shared.signIn()
	run := func(name string, test func(*runner)) {
		t.Run(name, func(t *testing.T) {
			r := shared
			r.t, r.Shell = t, contract.NewShell(t)
			r.Env = []string{"SEIKAN_TOKEN=" + r.token}
			test(&r)
		})
	}
	run("a key starts a file once", func(r *runner) { r.startsOnce("file", r.job("file")) })
	run("a key starts a saved job once", func(r *runner) {
		r.exits(0, "job save "+r.job("saved"))
		r.startsOnce("saved", "saved")
	})
	run("the API has the same keys", (*runner).api)
	run("a label limits pruning", (*runner).apply)
	run("waiting survives the master", (*runner).outage)
}

func (r *runner) curl(path string, args ...string) (answer map[string]any) {
	out, err := contract.Client("curl", append(args, "-sS", "--noproxy", "*", "-H", "Content-Type: application/json", r.urls[0]+"/api/v1"+path)...)
	r.Must(cmp.Or(err, json.Unmarshal([]byte(out), &answer)))
	return answer
}

func (r *runner) signIn() {
	const password = "correct horse battery"
	add := r.cluster.Nodes[0].Home.Command("seikan", "user", "add", "ci", "--role", "operator")
	add.Stdin = strings.NewReader(password + "\n")
	r.Must(add.Run())
	cookies := r.Dir + "/cookies"
	r.curl("/session", "-c", cookies, "-d", `{"name":"ci","password":"`+password+`"}`)
	r.token = fmt.Sprint(r.curl("/tokens", "-b", cookies, "-d", `{"name":"ci","role":"operator","days":1}`)["secret"])
}

func (r *runner) start(line string) *exec.Cmd {
	return r.Start(append(strings.Fields(line), "--at", strings.Join(r.urls, ","))...)
}

func (r *runner) ends(code int, c *exec.Cmd) {
	r.t.Helper()
	if err := r.Wait(c); c.ProcessState.ExitCode() != code {
		r.Must(fmt.Errorf("%q: %v, want exit code %d", c.Args[1:], err, code))
	}
}

func (r *runner) exits(code int, line string) {
	r.t.Helper()
	r.ends(code, r.start(line))
}

func numbers() string {
	var lines strings.Builder
	for n := range rows {
		fmt.Fprintf(&lines, "{\"id\":%d}\n", n)
	}
	return lines.String()
}

func (r *runner) text(name string) string {
	r.Put(r.Dir+"/in.json", numbers())
	return fmt.Sprintf(`env { job.name = %s, job.retry.times = 0, checkpoint.interval = 100, read_limit.rows_per_second = 1000, parameters { day = any } }
		source { LocalFile { path = "%[2]s/in.json", file_format_type = json, schema { fields { id = int } } } }
		sink { LocalFile { path = "%[2]s/out/${day}", tmp_path = "%[2]s/tmp", file_format_type = json } }`, name, r.Dir)
}

// job returns a file that appends the numbers to out/DAY, and is held before the last one.
func (r *runner) job(name string) string {
	r.cluster.Gate(name).HoldAt(rows - 1)
	return r.File(".conf", r.text(name))
}

// attached starts a command, and returns when it follows its run.
func (r *runner) attached(line string) *exec.Cmd {
	before := strings.Count(r.Output(), ": attached")
	c := r.start(line)
	wait.For(r.t, "the command has attached", func() bool { return strings.Count(r.Output(), ": attached") > before })
	return c
}

func (r *runner) awaitRows(day string) {
	wait.For(r.t, "rows are committed", func() bool {
		text, _ := contract.Files(r.Dir + "/out/" + day)
		return text != ""
	})
}

func (r *runner) startsOnce(name, job string) {
	line := "job run " + job + " --key k -i day=1"
	for _, c := range []*exec.Cmd{r.start(line), r.start(line), r.start(line)} {
		r.ends(0, c)
	}
	r.exits(7, "job run "+job+" --key other -i day=1")
	r.exits(9, "job run "+job+" --key k -i day=2")
	r.exits(2, "job run "+job+" --key --wait")
	killed := r.attached(line + " --wait")
	r.Must(killed.Process.Signal(syscall.SIGTERM))
	r.ends(130, killed)

	r.awaitRows("1")
	waiting := r.attached(line + " --wait")
	r.exits(0, "job stop --savepoint "+name)
	r.ends(6, waiting)

	if isFile := job != name; isFile {
		r.exits(9, "job run --key k -i day=1 "+r.File(".conf", strings.Replace(r.text(name), "/out/", "/elsewhere/", 1)))
	}
	r.Must(os.Rename(r.Dir+"/in.json", r.Dir+"/away"))
	r.exits(1, line+" --wait")
	r.exits(1, "job wait "+name)
	r.Must(os.Rename(r.Dir+"/away", r.Dir+"/in.json"))
	r.cluster.Gate(name).Release()
	r.exits(0, "job run "+job+" --key next -i day=2 --wait")
	r.exits(0, line+" --wait")
	r.exits(0, line+" --wait")
	r.Holds(r.Dir+"/out/1", numbers())
	r.Holds(r.Dir+"/out/2", numbers())
}

func (r *runner) api() {
	file := r.job("api")
	login := "-HAuthorization: Bearer " + r.token
	start := func(key string) map[string]any {
		return r.curl("/runs", login, "-d", fmt.Sprintf(`{"text":%q,"key":%q}`, r.text("api"), key))
	}
	first, again := start("k"), start("k")
	other := start("other")
	if first["start"] != "started" || again["start"] != "attached" || again["job_id"] != first["job_id"] || other["code"] != "already_running" {
		r.t.Fatal(first, again, other)
	}
	r.exits(0, "job stop api")
	if got := r.curl(fmt.Sprint("/jobs/", first["job_id"], "/outcome?wait=1m"), login); got["outcome"] != "stopped" {
		r.t.Fatal(got)
	}
	r.exits(6, "job run --key k --wait "+file)
}

func (r *runner) apply() {
	r.exits(0, "job save --schedule @yearly "+r.job("foreign"))
	r.Put(r.Dir+"/jobs/a.conf", r.text("a"))
	r.Put(r.Dir+"/jobs/b.conf", r.text("b"))
	r.Put(r.Dir+"/jobs/seikan-jobs.yaml", `a.conf: {schedule: "@yearly", labels: [daily]}`)
	r.exits(0, "apply jobs --label git --prune")
	r.Must(cmp.Or(os.Remove(r.Dir+"/jobs/b.conf"), os.Remove(r.Dir+"/jobs/seikan-jobs.yaml")))
	r.exits(3, "apply jobs --label other")
	r.exits(2, "apply jobs --label= --prune")
	for _, step := range []struct{ flags, want string }{
		{"", "[{a schedule [daily git]} {b manual [git]} {foreign schedule []}"},
		{"--prune", "[{a manual [daily git]} {foreign schedule []}"},
	} {
		r.exits(0, "apply jobs --label git "+step.flags)
		var saved []struct {
			Name, Trigger string
			Labels        []string
		}
		r.Must(r.JSON(&saved, "job", "saved", "--at", r.urls[0]))
		if !strings.HasPrefix(fmt.Sprint(saved), step.want) {
			r.t.Errorf("after apply %s: %v", step.flags, saved)
		}
	}
	r.Env = []string{"SEIKAN_TOKEN=seikan_wrong", "SEATUNNEL_HOME=" + r.cluster.Nodes[0].Home.Dir} // which has the cluster key
	r.exits(9, "job run a --wait")
}

func (r *runner) outage() {
	r.exits(0, "job save "+r.job("long"))
	waiting := r.start("job run long --wait")
	r.awaitRows("any")
	master := r.cluster.WaitMaster()
	master.Kill()
	r.cluster.WaitMaster(r.cluster.Others(master)...)
	master.Start() // it may have the job's files
	r.cluster.Gate("long").Release()
	r.ends(0, waiting)
	r.Holds(r.Dir+"/out/any", numbers())

	r.cluster.Gate("long").HoldAt(0)
	r.exits(0, "job run long --key last")
	waiting = r.attached("job wait long --outage-timeout 1s")
	r.cluster.KillAll()
	r.ends(8, waiting)
}
