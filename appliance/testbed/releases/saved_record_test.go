//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"strings"
	"syscall"

	"seikan/appliance/testbed/wait"
)

// savedListings are the commands whose output a later release must repeat.
var savedListings = []string{
	"job saved", "job versions orders", "connection list -m cluster", "alert list", "alert channel list", "alert rule list",
	"job rejected prices", "job show 601",
}

// recordSaved leaves a personal connection, and a stopped node with the saved jobs that savedSample describes.
func recordSaved(s *site, file string) {
	web := newWebServices(s, 3)
	setConnection(s, "local")

	s = s.onNode()
	node := s.startNode()
	setConnection(s, "cluster")
	s.run("alert", "channel", "set", "team", "--kind", "webhook", "url="+webhookURL, "secret="+webhookSecret)
	recordTriggers(s)
	s.run("alert", "rule", "set", "slow", "--kind", "lag", "--job", "stream", "--threshold", "30m", "--channel", "team")
	s.run("job", "save", writePricesJob(s))
	runSaved(s, "prices", "FINISHED")
	recordAlerts(s, web)
	recordTableStates(s)

	recordListings(s, savedListings...)
	s.write("version-1", s.run("job", "versions", "orders", "--show", "1"))
	node.stop(syscall.SIGTERM)
	s.pack(file, homeDir, "live.conf")
}

// recordListings stores the output of commands for checkListings.
func recordListings(s *site, commands ...string) {
	listings := map[string]json.RawMessage{}
	for _, command := range commands {
		var listing json.RawMessage
		s.decode(&listing, strings.Fields(command)...)
		listings[command] = listing
	}
	text, err := json.Marshal(listings)
	must(s.t, err)
	s.write("listings.json", string(text))
}

func setConnection(s *site, mode string) {
	s.run("connection", "set", "api", "--type", "Http", "url="+apiURL, "headers={X-Api-Key="+apiKey+"}", "-m", mode)
}

// writeAPIJob writes a job that copies the new IDs of the connection api to the folder of its name.
func writeAPIJob(s *site, name, env string) string {
	return s.write(name+".conf", fmt.Sprintf(`env { job.name = %[1]s, %[2]s }
source { Http { connection = api, incremental { field = id, parameter = after }, poll_interval_millis = 200, %[3]s } }
sink { LocalFile { path = %[1]s, tmp_path = tmp, file_format_type = csv } }`, name, env, idSchema))
}

func recordTriggers(s *site) {
	s.run("job", "save", writeAPIJob(s, "orders", "job.mode = BATCH, job.retry.times = 1"))
	s.run("job", "save", writeAPIJob(s, "orders", "job.mode = BATCH, job.retry.times = 2"))
	runSaved(s, "orders", "FINISHED")

	s.run("job", "save", writeAPIJob(s, "nightly", "job.mode = BATCH"), "--schedule", "0 2 * * *", "--timezone", "Europe/Berlin",
		"--after-failure", "resume", "--verify", "0 3 * * *")
	s.run("job", "pause", "nightly")

	s.run("job", "save", writeAPIJob(s, "stream", "job.mode = STREAMING, checkpoint.interval = 1000"), "--trigger", "continuous")
	wait.Equal(s.t, "the files of stream", func() string { return difference(s.csvRows("stream"), numbered("%d", 1, 3)) })
}

// writePricesJob writes a job whose target refuses two rows.
func writePricesJob(s *site) string {
	db := s.sqlite("prices.db")
	db.exec(`CREATE TABLE source (id INTEGER PRIMARY KEY, price INTEGER);
		INSERT INTO source VALUES (1, 10), (2, -20), (3, 30), (4, -40);
		CREATE TABLE target (id INTEGER PRIMARY KEY, price INTEGER CHECK (price > 0))`)
	must(s.t, db.Close())
	return s.write("prices.conf", `env { job.mode = BATCH, job.name = prices, dirty.max-count = 5 }
source { Jdbc { url = "jdbc:sqlite:prices.db", table_path = source } }
sink { `+db.sink("target", "primary_keys = [id]")+` }`)
}

// recordAlerts leaves a resolved and a firing alert of the job flaky.
func recordAlerts(s *site, web *webServices) {
	s.write("flaky.csv", "1\n")
	s.run("job", "save", s.write("flaky.conf", `env { job.mode = BATCH, job.name = flaky, job.retry.times = 0 }
source { LocalFile { path = flaky.csv, file_format_type = csv, `+idSchema+` } }
sink { Console {} }`))
	for i, run := range []struct{ input, status string }{{"one", "FAILED"}, {"1", "FINISHED"}, {"one", "FAILED"}} {
		s.write("flaky.csv", run.input+"\n")
		runSaved(s, "flaky", run.status)
		wait.For(s.t, "the notification has arrived", func() bool { return len(web.notifications("flaky")) > i })
	}
	s.write("firing", web.notifications("flaky")[2].Alert.ID)
}

// recordTableStates leaves the stopped CDC job 601, with a table that is out of sync and a request to copy it again.
func recordTableStates(s *site) {
	source := s.newDatabase("postgres")
	target := s.newDatabase("postgres")
	s.run("job", "submit", writeCDCJob(s, "postgres", source, target), "--job-id", "601")
	s.waitForJob("601", "follows changes", hasTable("items", following))
	source.exec("TRUNCATE items")
	s.waitForJob("601", "reports the table", hasTable("items", outOfSync))
	s.run("job", "savepoint", "601")
	s.waitForJob("601", "has ended", job.ended)
	s.run("job", "resync", "601", "items", "--yes")
}
