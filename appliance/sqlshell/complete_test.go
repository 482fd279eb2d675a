package sqlshell

import (
	"strings"
	"testing"

	"seikan/db/views"
)

// TestWordsAreCompleted has the cursor at the bar. The words are in the order of the list.
func TestWordsAreCompleted(t *testing.T) {
	t.Parallel()
	s := &Schema{views.Describe(), views.Questions()}
	for line, want := range map[string]string{
		"|":                               "",
		"sel|":                            "select ",
		"SEL|":                            "SELECT ",
		"select * from job_r|":            "job_runs ",
		"select * from jobs, job_r|":      "job_runs ",
		"select * from jobs join job_c|":  "job_configs ",
		"select queue| from job_runs":     "queue_ms",
		"select rej| from events":         "",
		"select r.queue| from job_runs r": "queue_ms",
		"select r.queue| from job_runs as r, jobs": "queue_ms",
		"select jobs.owner| from job_runs r, jobs": "owner",
		"select unixe| from jobs":                  "unixepoch(",
		"select a FROM|":                           "FROM ",
		"select JOB_NA|":                           "job_name ",
		"select * from edges where From|":          "from from_vertex_id",
		"select 'job_r|":                           "",
		"select * from schema_info where |":        "engine_version snapshot_at snapshot_ms version",
		".sch|":                                    ".schema ",
		".schema node_metrics_1|":                  "node_metrics_1m",
		".mode c|":                                 "csv",
		".questions 1|":                            "1 10 11 12 13 14 15 16 17",
	} {
		at := strings.IndexByte(line, '|')
		head, found, tail := s.complete("", line[:at]+line[at+1:], len([]rune(line[:at])))
		got := strings.Join(found, " ")
		if len(found) == 1 {
			got = found[0]
		}
		if strings.TrimSuffix(got, " ") != strings.TrimSuffix(want, " ") || tail != line[at+1:] || !strings.HasPrefix(line, head) {
			t.Errorf("%s: got %q (%q %q)", line, got, head, tail)
		}
	}
	if _, found, _ := s.complete("SELECT *\n", "FROM job_run", 12); len(found) != 1 {
		t.Errorf("in the second line: %q", found)
	}
}
