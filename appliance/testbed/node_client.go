package testbed

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/appliance/api"
	"seikan/web/rest"
)

// A read that takes longer than readTimeout is repeated by the wait around it. Writes take long on slow disks and during elections.
const (
	readTimeout  = 3 * time.Second
	writeTimeout = time.Minute
)

// REST sends a request to the node's HTTP port, and decodes the JSON response unless answer is nil.
func (n *Node) REST(method, path, body string, answer any) error {
	timeout := readTimeout
	if method == http.MethodPost {
		timeout = writeTimeout
	}
	text, err := n.request(timeout, method, n.Home.HTTP, path, body)
	return decode(path, text, err, answer)
}

// Call calls an operation of the command line's API on the node's cluster port, and decodes the response unless answer is nil.
func (n *Node) Call(operation, body string, answer any) error {
	return n.call(readTimeout, operation, body, answer)
}

func (n *Node) call(timeout time.Duration, operation, body string, answer any) error {
	text, err := n.request(timeout, http.MethodPost, n.Home.Port, "/seikan/v1/"+operation, body)
	return decode(operation, text, err, answer)
}

func decode(what string, text []byte, err error, answer any) error {
	if err != nil || answer == nil {
		return err
	}
	if err := json.Unmarshal(text, answer); err != nil {
		return fmt.Errorf("%s returned %.200s: %w", what, text, err)
	}
	return nil
}

// request sends a request over the node's own loopback, which no network fault affects.
func (n *Node) request(timeout time.Duration, method string, port int, path, body string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	scheme := "http"
	transport := &http.Transport{DisableKeepAlives: true}
	if n.host != nil {
		transport.DialContext = n.host.Dial
	}
	if n.tls != nil {
		scheme, transport.TLSClientConfig = "https", n.tls
	}
	r, err := http.NewRequestWithContext(ctx, method, fmt.Sprintf("%s://127.0.0.1:%d%s", scheme, port, path), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return nil, err
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("%s: %s: %s", path, response.Status, bytes.TrimSpace(text))
	case response.Header.Get(rest.StaleHeader) != "":
		return nil, fmt.Errorf("%s: the node has no master, so its response may be stale", path)
	}
	return text, nil
}

// Metrics returns values of a node's own metrics by name. For a metric with several labels, it returns the last value.
func (n *Node) Metrics(names ...string) (map[string]float64, error) {
	text, err := n.request(readTimeout, http.MethodGet, n.Home.HTTP, "/metrics", "")
	if err != nil {
		return nil, err
	}
	out := map[string]float64{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		name, _, _ = strings.Cut(name, "{")
		if !slices.Contains(names, name) {
			continue
		}
		if out[name], err = strconv.ParseFloat(value, 64); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if len(out) != len(names) {
		return nil, fmt.Errorf("the metrics have only %v of %v", out, names)
	}
	return out, nil
}

// About returns a node's description of itself.
func (n *Node) About() (a api.About, err error) {
	err = n.Call("about", "", &a)
	return a, err
}

// Status returns the cluster as the node sees it.
func (n *Node) Status() (s api.ClusterStatus, err error) {
	err = n.Call("cluster.status", "{}", &s)
	return s, err
}

// Transfer asks the node to transfer leadership to the node with an ID.
func (n *Node) Transfer(to string) error {
	return n.Call("cluster.transfer", fmt.Sprintf(`{"node":%q}`, to), nil)
}

// Job is a job as the REST API shows it.
type Job struct {
	ID       string `json:"jobId"`
	Status   string `json:"jobStatus"`
	ErrorMsg string `json:"errorMsg"`
	Metrics  Counts `json:"metrics"`
}

// Counts has the totals of a job.
type Counts struct{ Read, Written int64 }

// UnmarshalJSON decodes totals, which are numbers or strings.
func (c *Counts) UnmarshalJSON(text []byte) error {
	var m map[string]json.RawMessage
	if err := json.Unmarshal(text, &m); err != nil {
		return err
	}
	for name, to := range map[string]*int64{"SourceReceivedCount": &c.Read, "SinkWriteCount": &c.Written} {
		v := bytes.Trim(m[name], `"`)
		if len(v) == 0 {
			continue
		}
		n, err := strconv.ParseInt(string(v), 10, 64)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		*to = n
	}
	return nil
}

// ErrUnknownJob is the error of Node.Job if the cluster does not have the job.
var ErrUnknownJob = errors.New("unknown job")

// Job returns a job.
func (n *Node) Job(id string) (j Job, err error) {
	err = n.REST(http.MethodGet, "/job-info/"+id, "", &j)
	if err == nil && j.Status == "" {
		err = ErrUnknownJob
	}
	return j, err
}

// Attempts returns the number of attempts for each pipeline of a job, without the save modes.
func (n *Node) Attempts(id string) (out []int64, err error) {
	var rows []struct{ ID, Restores int64 }
	err = n.Call("job.pipelines", fmt.Sprintf(`{"id":%q}`, id), &rows)
	for _, r := range rows {
		if r.ID > 0 {
			out = append(out, 1+r.Restores)
		}
	}
	return out, err
}

// Submit submits a job under an ID, which must be a number.
func (n *Node) Submit(id, text string) error {
	return n.REST(http.MethodPost, "/submit-job?format=hocon&jobId="+id, text, nil)
}

// Savepoint stops a job with a savepoint.
func (n *Node) Savepoint(id string) error {
	return n.REST(http.MethodPost, "/stop-job", fmt.Sprintf(`{"jobId":%s,"isStopWithSavePoint":true}`, id), nil)
}

// Restore starts a job again from its savepoint.
func (n *Node) Restore(id, text string) error {
	return n.REST(http.MethodPost, "/submit-job?format=hocon&isStartWithSavePoint=true&jobId="+id, text, nil)
}
