//go:build releases

package releases

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"syscall"
)

// recordState leaves jobs in every state: on a node 201 to 206, and as local jobs 101 to 105. config is the folder
// with the configuration that the release ships.
func recordState(s *site, config, file string) {
	must(s.t, os.RemoveAll(s.path(homeDir)))
	must(s.t, os.CopyFS(s.path(homeDir, "config"), os.DirFS(config)))
	must(s.t, os.Chmod(s.path(s.write(homeDir+"/config/seikan-cluster.key", fmt.Sprintf("%x\n", randomKey()))), 0o600))
	s.set("hazelcast.yaml", "hazelcast/map/engine*/map-store", map[string]any{
		"enabled": true, "initial-mode": "EAGER", "factory-class-name": "org.apache.seatunnel.engine.server.persistence.FileMapStoreFactory",
		"properties": map[string]any{"type": "hdfs", "clusterName": "kept", "storage.type": "hdfs", "fs.defaultFS": "file:///"},
	})
	must(s.t, os.Mkdir(s.path("backups"), 0o700))
	s.configure()
	writeStateJobs(s)
	recordClusterJobs(s.onNode())
	recordLocalJobs(s)

	s.write("jobs/shade.key", base64.StdEncoding.EncodeToString(randomKey()))
	plain := s.write("jobs/plain.conf", `env { shade.identifier = aes, shade.key-file = "shade.key" }
source { FakeSource { schema { fields { n = int } } } }
sink { Jdbc { url = "jdbc:sqlite:out/none.db", user = writer, password = stored-secret, generate_sink_sql = true, database = main, table = n } }`)
	s.write("jobs/sealed.conf", s.run("encrypt", plain))
	must(s.t, os.Remove(s.path(plain)))
	s.pack(file, homeDir+"/logs")
}

func randomKey() []byte {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails
	return key
}

func writeStateJobs(s *site) {
	rows := []string{"id,city,amount"}
	for i := 1; i <= orderCount; i++ {
		rows = append(rows, fmt.Sprintf("%d,city-%d,%.2f", i, i%97, float64(i*37%10007)/100))
	}
	s.writeInput("in/orders.csv", strings.Join(rows, "\n")+"\n")
	s.writeInput("in/broken.csv", strings.Join(rows[:50], "\n")+"\nnot-a-number,nowhere,1.00\n")

	source := func(file string) string {
		return `LocalFile { path = "in/` + file + `", file_format_type = csv, skip_header_row_number = 1, plugin_output = a
  schema { fields { id = bigint, city = string, amount = "decimal(10,2)" } } }`
	}
	sink := func(input, folder, format string) string {
		return fmt.Sprintf(`LocalFile { plugin_input = %s, path = "out/${by}/%s", tmp_path = tmp, file_format_type = %s }`, input, folder, format)
	}
	write := func(name, env, sources, transforms, sinks string) {
		s.write("jobs/"+name+".conf", fmt.Sprintf("env { job.name = %s, %s }\nsource { %s }\ntransform { %s }\nsink { %s }\n", name, env, sources, transforms, sinks))
	}
	const slow = "checkpoint.interval = 1000, read_limit.rows_per_second = 400"
	write("done", "job.mode = BATCH", source("orders.csv"),
		`Sql { plugin_input = a, plugin_output = b, query = "select id, upper(city) as city, amount from a where id <= 3000" }`, sink("b", "done", "parquet"))
	write("broken", "job.mode = BATCH", source("broken.csv"), "", sink("a", "broken", "csv"))
	for _, name := range []string{"cancelled", "stopped", "killed"} {
		write(name, "job.mode = STREAMING, "+slow, source("orders.csv"), "", sink("a", name, "csv"))
	}
	// Two pipelines: a file into a table with a ledger, and so many splits that their list is stored beside the manifest.
	write("killed_tables", "job.mode = BATCH, "+slow,
		source("orders.csv")+fmt.Sprintf("\nFakeSource { plugin_output = f, row.num = %d, split.num = %[1]d, schema { fields { word = string, n = int } } }", orderCount), "",
		`Jdbc { plugin_input = a, url = "jdbc:sqlite:out/orders.db", user = writer, password = stored-secret, generate_sink_sql = true
  database = main, table = orders, primary_keys = [id], is_exactly_once = true }`+"\n"+sink("f", "fake", "csv"))
}

// waitForProgress returns when a job has written rows and has a checkpoint.
func waitForProgress(s *site, id string) {
	s.t.Helper()
	s.waitForJob(id, "is under way", func(j job) bool { return j.Written >= 800 && j.checkpoint() > 1 })
}

func recordClusterJobs(s *site) {
	node := s.startNode()
	submit := func(name, id string) { s.run("job", "submit", "jobs/"+name+".conf", "--job-id", id, "-i", "by=node") }
	submit("done", "201")
	s.waitForJob("201", "has ended", job.ended)
	s.try("", "job", "submit", "jobs/broken.conf", "--job-id", "202", "-i", "by=node", "--wait")
	submit("cancelled", "203")
	waitForProgress(s, "203")
	s.run("job", "stop", "203")
	submit("stopped", "204")
	waitForProgress(s, "204")
	s.run("job", "savepoint", "204")
	submit("killed", "205")
	submit("killed_tables", "206")
	waitForProgress(s, "205")
	waitForProgress(s, "206")
	s.run("backup", "now")
	recordEndedJobs(s, "expected-node")
	node.stop(syscall.SIGKILL)
}

func recordLocalJobs(s *site) {
	start := func(name, id string) *process {
		return s.start("run", "-q", "jobs/"+name+".conf", "--job-id", id, "-i", "by=local")
	}
	start("done", "101").exitCode()
	start("broken", "102").exitCode()
	for _, j := range []struct{ name, id, end string }{{"cancelled", "103", "cancel"}, {"stopped", "104", "savepoint"}} {
		p := start(j.name, j.id)
		waitForProgress(s, j.id)
		s.run("jobs", j.end, j.id)
		p.exitCode()
	}
	recordEndedJobs(s, "expected-local")
	p := start("killed", "105")
	waitForProgress(s, "105")
	p.stop(syscall.SIGKILL)
}

func recordEndedJobs(s *site, file string) {
	var ended, statuses []string
	for _, j := range s.jobs() {
		if j.ended() {
			ended = append(ended, j.String())
			statuses = append(statuses, j.Status)
		}
	}
	if d := difference(statuses, []string{"FINISHED", "FAILED", "CANCELED", "SAVEPOINT_DONE"}); d != "" {
		s.t.Fatalf("the jobs have not ended as planned: %q", ended)
	}
	s.write(file, strings.Join(ended, "\n")+"\n")
}
