//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

// sourceSample is a batch job that was killed while it copied a source to files. The test fills a server with the same rows.
func sourceSample(name string) string { return "source-" + name + ".tar.zst" }

const (
	sourceRows = 1000
	// firstSplitRows is the size of the first of two splits, which the job has finished before it is killed.
	firstSplitRows = 100
	idSchema       = "schema { fields { id = bigint } }"
)

// continuedSource is a source whose only column, id, has the numbers up to sourceRows.
type continuedSource struct {
	// prepare fills the server, and returns the source's block.
	prepare func(s *site) string
	// once is the highest ID that must not be repeated. Some sources read an unfinished split again.
	once int
}

var continuedSources = map[string]continuedSource{
	"clickhouse": {clickHouseSource, firstSplitRows},
	"doris":      {func(s *site) string { return standInSource(s, "Doris") }, firstSplitRows},
	"http":       {httpSource, sourceRows},
	"iceberg":    {icebergSource, sourceRows},
	"influxdb":   {influxSource, firstSplitRows},
	"rabbitmq":   {rabbitSource, sourceRows},
	"redis":      {redisSource, 0},
	"starrocks":  {func(s *site) string { return standInSource(s, "StarRocks") }, firstSplitRows},
}

func TestSourcesContinueFromStoredCheckpoints(t *testing.T) {
	t.Parallel()
	for name, source := range continuedSources {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachSite(t, sourceSample(name), func(t *testing.T, s *site) {
				s.run("run", "-q", writeSourceJob(s, source.prepare(s), ""), "--restore", "501")
				sameRows(t, "the files", withoutRepeatsAbove(source.once, s.csvRows("out")), numbered("%d", 1, sourceRows))
			})
		})
	}
}

func withoutRepeatsAbove(once int, ids []string) []string {
	return slices.CompactFunc(slices.Sorted(slices.Values(ids)), func(a, b string) bool {
		id, _ := strconv.Atoi(a) // anything else is compared as it is
		return a == b && id > once
	})
}

func writeSourceJob(s *site, source, limit string) string {
	return s.writeMovableJob(`env { job.mode = BATCH, job.name = source, checkpoint.interval = 2000, ` + limit + ` }
source { ` + source + ` }
sink { LocalFile { path = out, tmp_path = tmp, file_format_type = csv, sink_columns = [id] } }`)
}

// interruptSource kills a job after it has committed more rows than the first split has, and long before its end.
func interruptSource(s *site, source, env string) {
	p := s.start("run", "-q", writeSourceJob(s, source, "read_limit.rows_per_second = 20, "+env), "--job-id", "501")
	wait.For(s.t, "the job has committed rows", func() bool {
		p.mustRun()
		return len(s.csvRows("out")) > firstSplitRows+50
	})
	p.stop(syscall.SIGKILL)
	if len(s.csvRows("out")) >= sourceRows {
		s.t.Fatal("the job was killed too late: record it again")
	}
}

func (c continuedSource) record(s *site, file string) {
	interruptSource(s, c.prepare(s), "")
	s.pack(file, homeDir, "job.conf")
}

// enumeratedSources are those of EachEnumeration. Each function fills a server and returns the source's block.
var enumeratedSources = map[string]func(*site) string{
	"elasticsearch": elasticsearchSource,
	"hive":          hiveSource,
}

func recordEnumeration(s *site, source, file string) {
	interruptSource(s, source, "parallelism = 2")
	_, body, _ := strings.Cut(s.newestManifest(localCheckpoints, "501"), `"enumeration":`)
	var enumeration json.RawMessage
	must(s.t, json.NewDecoder(strings.NewReader(body)).Decode(&enumeration))
	must(s.t, os.WriteFile(file, append(enumeration, '\n'), 0o644))
}

// fillWithRelease lets the site's program write the IDs of a range to a sink, with a column bucket.
func fillWithRelease(s *site, first, last int, sink string) {
	var rows string
	for id := first; id <= last; id++ {
		rows += fmt.Sprintf("%d,b%d\n", id, id%2)
	}
	s.run("run", "-q", s.write("fill.conf", `env { job.mode = BATCH }
source { LocalFile { path = `+s.write("fill.csv", rows)+`, file_format_type = csv, schema { fields { id = bigint, bucket = string } } } }
sink { `+sink+` }`))
}
