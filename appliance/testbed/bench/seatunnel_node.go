package main

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/appliance/testbed/parts"
)

// engineNode is a node of SeaTunnel or Seikan. Both get the configuration that parts/seatunnel.sh writes, and are driven through REST V1.
type engineNode struct {
	*daemon // nil until start
	bench   *bench
	engine  string
	dir     string
	port    int
}

// engineNodes configures a new cluster with a node at each port, and starts nothing.
func (b *bench) engineNodes(engine string, ports ...int) (nodes []*engineNode, err error) {
	root, err := os.MkdirTemp(b.dir, engine)
	if err != nil {
		return nil, err
	}
	for _, port := range ports {
		n := &engineNode{bench: b, engine: engine, dir: filepath.Join(root, strconv.Itoa(port)), port: port}
		c := parts.Command("seatunnel", "start")
		c.Env = append(os.Environ(), "SEATUNNEL_DATA="+n.dir, "SEATUNNEL_PORT="+strconv.Itoa(port), "SEATUNNEL_HEAP=2g", "SEATUNNEL_CLIENT_HEAP=2g",
			"SEATUNNEL_MEMBERS="+strings.Trim(fmt.Sprint(ports), "[]"), "SEATUNNEL_CHECKPOINTS="+filepath.Join(root, "checkpoints"))
		if err := cmp.Or(said(c), n.adaptHome(filepath.Join(root, "cluster.key"))); err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// adaptHome keeps a node of Seikan on loopback, and gives it the default memory limit.
func (n *engineNode) adaptHome(keyFile string) error {
	if n.engine != ourName {
		return nil
	}
	config := filepath.Join(n.dir, "home", "config")
	text, err := os.ReadFile(filepath.Join(config, "seatunnel.yaml"))
	if err != nil {
		return err
	}
	text = fmt.Appendf(text, "  seikan: {bind-address: 127.0.0.1, cluster-key-file: %q}\n", keyFile)
	return errors.Join(os.WriteFile(filepath.Join(config, "seatunnel.yaml"), text, 0o644), os.WriteFile(keyFile, []byte(rand.Text()+rand.Text()), 0o600),
		os.Truncate(filepath.Join(config, "jvm_options"), 0), os.Truncate(filepath.Join(config, "jvm_client_options"), 0))
}

// envArgs returns the arguments with which env runs a script of the node's engine.
func (n *engineNode) envArgs(script string, args ...string) []string {
	home := filepath.Join(n.dir, "home")
	program := []string{n.bench.bin, script}
	if n.engine != ourName {
		program = []string{filepath.Join(home, "bin", script)}
	}
	return slices.Concat([]string{"-C", n.dir, "TZ=UTC", "SEATUNNEL_HOME=" + home, "SEIKAN_STATE_DIR=" + filepath.Join(n.dir, "state")}, program, args)
}

// startNodes returns when the nodes have formed a cluster. The caller must call killNodes, also after an error.
func (b *bench) startNodes(nodes []*engineNode) (err error) {
	for _, n := range nodes {
		if n.daemon, err = b.spawn("env", n.envArgs("seatunnel-cluster.sh")...); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		err := b.wait(50*time.Millisecond, func() (bool, error) {
			if n.peak() == 0 {
				return false, errors.New("the node has ended")
			}
			var overview struct{ Workers, Works string } // 2.3.8 has the second spelling
			return n.call("overview", "", &overview) == nil && cmp.Or(overview.Workers, overview.Works) == strconv.Itoa(len(nodes)), nil
		})
		if err != nil {
			return n.explain(err)
		}
	}
	return nil
}

func killNodes(nodes []*engineNode) {
	for _, n := range nodes {
		if n.daemon != nil {
			n.kill()
		}
	}
}

// call sends a GET or, with a body, a POST.
func (n *engineNode) call(path, body string, answer any) error {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	address := fmt.Sprintf("http://127.0.0.1:%d/hazelcast/rest/maps/%s", n.port, path)
	request, err := http.NewRequestWithContext(n.bench.ctx, method, address, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Close = true
	request.Header.Set("Content-Type", "application/json")
	response, err := (&http.Client{Timeout: n.bench.patience()}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %.600s", path, response.Status, text)
	}
	return json.Unmarshal(text, answer)
}

func (n *engineNode) submit(job string) (id string, err error) {
	var answer struct{ JobID json.Number }
	err = n.call("submit-job", job, &answer)
	return answer.JobID.String(), err
}

// awaitEnd waits until a job has ended, and returns its error if it has failed.
func (n *engineNode) awaitEnd(id string) (failure string, err error) {
	var info struct{ JobStatus, ErrorMsg string }
	err = n.bench.poll(func() (bool, error) {
		answered := n.call("job-info/"+id, "", &info) == nil // SeaTunnel may answer 500 while a job ends
		return answered && slices.Contains([]string{"FINISHED", "CANCELED", "FAILED"}, info.JobStatus), nil
	})
	if info.JobStatus == "FAILED" {
		failure = cmp.Or(info.ErrorMsg, info.JobStatus)
	}
	return failure, err
}

// poll is wait for a question that costs the measured system CPU time. The pause is 3% of the time so far.
func (b *bench) poll(ready func() (bool, error)) error {
	began := time.Now()
	return b.wait(5*time.Millisecond, func() (bool, error) {
		time.Sleep(time.Since(began) * 3 / 100)
		return ready()
	})
}

// during returns the cost of the node's process while an action runs.
func (n *engineNode) during(action func() error) (cost, error) {
	before, err := cpuOf(n.pid)
	if err = errors.Join(err, resetPeak(n.pid)); err != nil {
		return cost{}, err
	}
	began := time.Now()
	if err := action(); err != nil {
		return cost{}, n.explain(err)
	}
	after, err := cpuOf(n.pid)
	return cost{wall: time.Since(began).Seconds(), cpu: after - before, rss: n.peak()}, err
}

// runSubmitted measures a batch job from the REST call to its end.
func (n *engineNode) runSubmitted(job string) (cost, error) {
	return n.during(func() error {
		id, err := n.submit(job)
		if err != nil {
			return err
		}
		failure, err := n.awaitEnd(id)
		if failure != "" {
			return fmt.Errorf("the job failed: %.1000s", failure)
		}
		return err
	})
}

// runLocally measures seatunnel.sh -m local from start to exit.
func (n *engineNode) runLocally(job string) (cost, error) {
	path := filepath.Join(n.dir, "job.json")
	write := func() error { return os.WriteFile(path, []byte(job), 0o644) }
	return n.bench.once(write, "env", n.envArgs("seatunnel.sh", "-m", "local", "-c", path)...)
}
