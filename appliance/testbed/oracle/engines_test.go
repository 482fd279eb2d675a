//go:build kafka

package oracle

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// engine runs a job file until the job ends or ctx is done. It returns the job's failure.
type engine func(ctx context.Context, file string) error

// installation is Seikan on a machine in a time zone.
type installation struct {
	t   *testing.T
	env []string
}

// install configures Seikan with a value of the setting compatibility.
func install(t *testing.T, zone, compatibility string) installation {
	home := t.TempDir()
	must(t, writeFile(filepath.Join(home, "config", "seatunnel.yaml"), []byte("seatunnel: {seikan: {compatibility: "+compatibility+"}}\n")))
	return installation{t, []string{"TZ=" + zone, "SEATUNNEL_HOME=" + home, "SEIKAN_STATE_DIR=" + t.TempDir()}}
}

func (i installation) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, testbed.Seikan(i.t), args...)
	c.Env = append(os.Environ(), i.env...)
	return c
}

func (i installation) run(ctx context.Context, file string) error {
	_, err := run(i.command(ctx, "run", file))
	return err
}

// seaTunnel is the address of the REST API of a node.
type seaTunnel string

func startSeaTunnel(t *testing.T, zone string) seaTunnel {
	node, err := parts.NewSupervisor([]string{"seatunnel"}, "TZ="+zone, "SEATUNNEL_HEAP=1500m", "JvmOption="+parts.BriefJVM)
	must(t, err)
	t.Cleanup(func() { must(t, errors.Join(node.Kill(), node.Close())) })
	env, err := node.Run("node")
	if err != nil {
		t.Fatal(parts.DidNotStart, err)
	}
	return seaTunnel(env["SEATUNNEL_PEER_REST"])
}

func (s seaTunnel) call(method, path string, body []byte, answer any) error {
	request, err := http.NewRequest(method, string(s)+"/"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return errors.New(string(text))
	}
	return json.Unmarshal(text, answer)
}

func (s seaTunnel) run(ctx context.Context, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var job struct {
		JobID               json.Number
		JobStatus, ErrorMsg string
	}
	if err := s.call(http.MethodPost, "submit-job", text, &job); err != nil {
		return err
	}
	id := job.JobID.String()
	err = wait.Poll(func() error {
		err := s.call(http.MethodGet, "job-info/"+id, nil, &job)
		if job.JobStatus == "FINISHED" || job.ErrorMsg != "" || ctx.Err() != nil {
			return nil
		}
		return errors.Join(err, fmt.Errorf("the job is %s", job.JobStatus))
	})
	switch job.JobStatus {
	case "FINISHED":
		return nil
	case "FAILED":
		return errors.New(rootCause(job.ErrorMsg))
	}
	return errors.Join(err, s.call(http.MethodPost, "stop-job", []byte(`{"jobId":`+id+`}`), &job))
}

// rootCause returns the message of the innermost exception of a stack trace.
func rootCause(trace string) string {
	causes := strings.Split(trace, "Caused by: ")
	message, _, _ := strings.Cut(causes[len(causes)-1], "\n")
	return message
}

// runAll runs jobs that prepareAll has prepared, and returns their outputs by name.
func (s *site) runAll(t *testing.T, e engine, jobs []job) map[string]output {
	var mu sync.Mutex
	outputs := map[string]output{}
	var group errgroup.Group
	group.SetLimit(4)
	for _, j := range jobs {
		group.Go(func() error {
			out, err := s.runJob(t.Context(), e, j)
			if err == nil && len(out) == 0 {
				err = errors.New("the job has ended without any output")
			}
			if err != nil {
				out = output{"error": []byte(strings.ReplaceAll(err.Error(), s.dir, ""))}
			}
			mu.Lock()
			defer mu.Unlock()
			outputs[j.name] = out
			return nil
		})
	}
	must(t, group.Wait())
	return outputs
}

// prepareAll returns a new site for some jobs. written has their inputs.
func (s *servers) prepareAll(t *testing.T, jobs []job, written map[string]output) *site {
	site := s.newSite(t)
	for _, j := range jobs {
		must(t, site.prepare(t.Context(), j, written[j.input]))
	}
	return site
}

func (s *site) runJob(ctx context.Context, e engine, j job) (output, error) {
	if j.captures() {
		return s.follow(ctx, e, j)
	}
	if err := e(ctx, s.file(j)); err != nil {
		return nil, err
	}
	return s.collect(ctx, j)
}

// follow runs a job until its target has the snapshot, and then until it has the changes.
func (s *site) follow(ctx context.Context, e engine, j job) (out output, err error) {
	running, stop := context.WithCancelCause(ctx)
	var job sync.WaitGroup
	job.Go(func() { stop(e(running, s.file(j))) })
	defer job.Wait()
	defer stop(nil)
	until := func(arrived func(rows []string) bool) error {
		return errors.Join(wait.Poll(func() (err error) {
			out, err = s.collect(ctx, j)
			if arrived(out.rows()) || running.Err() != nil {
				return nil
			}
			return errors.Join(err, errors.New("rows are missing"))
		}), context.Cause(running))
	}
	if err := until(func(rows []string) bool { return len(rows) >= 3 }); err != nil {
		return nil, err
	}
	if err := s.change(j); err != nil {
		return nil, err
	}
	err = until(func(rows []string) bool { return strings.Contains(strings.Join(rows, ""), lastRow) })
	return out, err
}
