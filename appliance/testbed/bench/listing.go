package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	objectText  = "value1\n" // of every listed object
	readObjects = 10_000     // of the listed ones, before the job is stopped
)

var january = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// listing measures the memory of a job whose path has many objects. They are not stored: a stand-in for S3 lists them, and the job
// is stopped after it has read some.
func (b *bench) listing(count int64) (cost, error) {
	bucket := &manyObjects{count: count, enough: make(chan struct{})}
	server := httptest.NewServer(bucket)
	defer server.Close()
	job, err := b.job("listing", fmt.Sprintf(`env { parallelism = 1 }
source { S3File { bucket = "s3a://many", fs.s3a.endpoint = %q, access_key = a, secret_key = b, path = "/in", file_format_type = text, schema { fields { id = string } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 1 } ] } } }
`, server.URL))
	if err != nil {
		return cost{}, err
	}
	c := exec.Command(b.bin, "run", "-q", job)
	c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+b.state())
	var out strings.Builder
	c.Stdout, c.Stderr = &out, &out
	if err := c.Start(); err != nil {
		return cost{}, err
	}
	began := time.Now()
	peak := watchMemory(c.Process.Pid)
	defer peak()
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	select {
	case err := <-ended:
		return cost{}, fmt.Errorf("the job ended after %d of %d objects: %w\n%s", bucket.read.Load(), count, err, out.String())
	case <-bucket.enough:
	}
	if err := c.Process.Kill(); err != nil {
		return cost{}, err
	}
	<-ended
	b.printf("| a path on S3 with %d objects | | | %.0f MiB |\n", count, float64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024)
	used := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	return cost{wall: time.Since(began).Seconds(), cpu: used.Seconds(), anon: peak()}, nil
}

// manyObjects answers requests to S3 as if a bucket had many equal objects in 1000 folders.
type manyObjects struct {
	count  int64
	read   atomic.Int64
	enough chan struct{} // closed once enough objects were read
}

func (m *manyObjects) key(i int64) string {
	return fmt.Sprintf("in/day=%03d/part-%08d-of-the-export.txt", i*1000/m.count, i)
}

// ServeHTTP implements http.Handler.
func (m *manyObjects) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	if query.Get("list-type") != "" {
		m.list(w, query.Get("continuation-token"), query.Get("max-keys"))
		return
	}
	if strings.Trim(r.URL.Path, "/") == "many" {
		return // the bucket exists
	}
	if !strings.HasSuffix(r.URL.Path, ".txt") { // a folder
		w.WriteHeader(http.StatusNotFound)
		return
	}
	w.Header().Set("ETag", `"1"`)
	http.ServeContent(w, r, "", january, strings.NewReader(objectText))
	if r.Method == http.MethodGet && m.read.Add(1) == min(readObjects, m.count) {
		close(m.enough)
	}
}

// list answers ListObjectsV2. The continuation token is the index of the next object.
func (m *manyObjects) list(w http.ResponseWriter, token, limit string) {
	from, _ := strconv.ParseInt(token, 10, 64) // the first page has none
	most, err := strconv.ParseInt(limit, 10, 64)
	if err != nil {
		most = 1000
	}
	to := min(from+most, m.count)
	page := fmt.Appendf(nil, "<ListBucketResult><IsTruncated>%t</IsTruncated>", to < m.count)
	if to < m.count {
		page = fmt.Appendf(page, "<NextContinuationToken>%d</NextContinuationToken>", to)
	}
	for i := from; i < to; i++ {
		page = fmt.Appendf(page, "<Contents><Key>%s</Key><LastModified>%s</LastModified><Size>%d</Size></Contents>", m.key(i), january.Format(time.RFC3339), len(objectText))
	}
	_, _ = w.Write(append(page, "</ListBucketResult>"...)) // without a client, there is nobody to tell
}
