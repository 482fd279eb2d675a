//go:build releases

package releases

import (
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"seikan/appliance/testbed/wait"
)

// fakeJob returns a job of five rows as JSON, which is valid HOCON too. In STREAMING mode it runs until it is stopped.
func fakeJob(mode string) string {
	return `{"env": {"job.mode": "` + mode + `", "job.name": "surface", "checkpoint.interval": 500},
"source": [{"plugin_name": "FakeSource", "plugin_output": "f", "row.num": 5, "schema": {"fields": {"n": "int"}}}],
"transform": [], "sink": [{"plugin_name": "Console", "plugin_input": "f"}]}`
}

// restAPI is a version of SeaTunnel's REST API.
type restAPI struct {
	*site
	found         surface
	version, base string
}

var (
	restReads = []string{"/overview", "/running-jobs", "/finished-jobs", "/finished-jobs/FINISHED", "/job-info/1", "/job-info/2",
		"/running-job/2", "/job-info/9", "/job-info/x", "/system-monitoring-information", "/thread-dump", "/running-threads",
		"/logs?format=json", "/get-all-log-name"}
	// liveLine matches the lines that come from restReads and from the metrics.
	liveLine = regexp.MustCompile(`^(metric|(rest|status) V\d GET) `)
)

// addNode adds what a node answers: the statuses and fields of REST V1 and V2, the metrics, and /api/v1.
func addNode(s *site, found surface) {
	s = s.onNode()
	s.set("seatunnel.yaml", "seatunnel/engine/telemetry/metric/enabled", true)
	s.set("hazelcast.yaml", "hazelcast/network/rest-api/endpoint-groups/CLUSTER_WRITE/enabled", true)
	s.startNode()
	v1 := restAPI{s, found, "V1", address(s.port, "/hazelcast/rest/maps")}
	v2 := restAPI{s, found, "V2", address(s.http, "")}

	v2.add("/submit-job?jobId=1", fakeJob("BATCH"))
	v2.add("/submit-job?jobId=2", fakeJob("STREAMING"))
	v2.add("/submit-jobs", `[{"params": {"jobId": "3"}, `+fakeJob("BATCH")[1:]+`]`)
	v1.add("/submit-job?jobId=4", fakeJob("BATCH"))
	for _, id := range []string{"1", "3", "4"} {
		s.waitForJob(id, "has finished", func(j job) bool { return j.Status == "FINISHED" })
	}
	s.waitForJob("2", "has a checkpoint", func(j job) bool { return j.checkpoint() > 0 })

	// The counters of a running job appear late, and a busy node leaves them out of an answer. The comparison with the
	// samples reports what is still missing after the wait.
	samples, err := filepath.Glob(filepath.Join("testdata", "*", surfaceSample))
	must(s.t, err)
	var expected []string
	for _, file := range samples {
		expected = append(expected, readSurface(s.t, file)...)
	}
	expected = slices.DeleteFunc(expected, func(line string) bool { return !liveLine.MatchString(line) })
	_ = wait.Poll(func() error {
		for _, api := range []restAPI{v2, v1} {
			for _, path := range restReads {
				api.add(path, "")
			}
		}
		addMetrics(s, found, s.port, "/hazelcast/rest/instance/metrics")
		addMetrics(s, found, s.http, "/metrics")
		if slices.ContainsFunc(expected, func(line string) bool { return !found[line] }) {
			return errors.New("incomplete")
		}
		return nil
	})
	for _, api := range []restAPI{v2, v1} {
		api.add("/submit-job", "{}")
		api.add("/encrypt-config", fakeJob("BATCH"))
		api.add("/update-tags", `{"a": "b"}`)
		api.add("/stop-job", `{"jobId": 9}`)
		api.add("/stop-job", `{"jobId": 2}`)
		api.add("/stop-jobs", `[{"jobId": 2}]`)
	}
	if status, document := s.call(nil, "", address(s.http, "/api/v1/openapi.json"), ""); status == http.StatusOK {
		must(s.t, addOpenAPI(found, document))
	}
}

// add sends a request and adds the status and the fields of the answer.
func (r restAPI) add(path, body string) {
	r.t.Helper()
	status, answer := r.call(nil, "", r.base+path, body)
	request := r.version + " GET " + path
	if body != "" {
		request = r.version + " POST " + path
	}
	r.found.add("status %s %d", request, status)
	decoder := json.NewDecoder(strings.NewReader(answer))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		r.t.Fatalf("%s: %v: %s", request, err, answer)
	}
	addFields(r.found, "rest "+request+" ", value)
}

// dataKey matches keys that are data instead of field names: numbers, and the table and the name of fakeJob.
var dataKey = regexp.MustCompile(`^(\d+|f|surface)$`)

// addFields adds the path and the type of each scalar in a JSON value.
func addFields(found surface, path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			addFields(found, path+"."+dataKey.ReplaceAllString(key, "*"), field)
		}
	case []any:
		for _, element := range v {
			addFields(found, path+"[]", element)
		}
	case json.Number:
		if _, err := v.Int64(); err == nil {
			found.add("%s integer", path)
		} else {
			found.add("%s number", path)
		}
	case string, bool:
		found.add("%s %T", path, v)
	}
}

var (
	metricSample = regexp.MustCompile(`(?m)^([a-zA-Z_]\w*)(?:\{(.*)\})? `)
	metricLabel  = regexp.MustCompile(`(?:^|",)(\w+)="`)
)

// addMetrics adds the names and labels of the metrics at a path.
func addMetrics(s *site, found surface, port int, path string) {
	_, text := s.call(nil, "", address(port, path), "")
	for _, sample := range metricSample.FindAllStringSubmatch(text, -1) {
		found.add("metric %s %s", path, sample[1])
		for _, label := range metricLabel.FindAllStringSubmatch(sample[2], -1) {
			found.add("metric %s %s %s", path, sample[1], label[1])
		}
	}
}
