//go:build kafka

package hosted

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// writeWithKills copies rowCount rows into a sink.
func writeWithKills(t *testing.T, sink string) {
	j := newJob(t, batch, fileSource(t, asJSON, 0), sink)
	j.killRepeatedly(j.awaitProgress)
	j.awaitEnd()
}

// readWithKills returns the rows of a source that has no position, and so takes no checkpoint while it reads.
func readWithKills(t *testing.T, source string) []string {
	target := newFolder(t)
	j := newJob(t, batch, source, target.sink("json", ""))
	j.killRepeatedly(j.awaitRows)
	j.awaitEnd()
	return target.rows()
}

func TestHostedPulsarLosesNoMessageInKills(t *testing.T) {
	useHome(t, oldHome)
	env := parts.Own(t, "pulsar").Env
	topics := startClient(t, "pulsar", env["PULSAR_URL"])
	block := func(options string) string {
		return fmt.Sprintf("Pulsar { client.service-url = %q, admin.service-url = %q\n%s }", env["PULSAR_URL"], env["PULSAR_ADMIN"], options)
	}
	want := numbered(asText, 0, rowCount)
	t.Run("sink", func(t *testing.T) {
		writeWithKills(t, block("topic = written"))
		atLeastOnce(t, decodeRows(t, topics.ask(t, "read", "written")), want)
	})
	t.Run("source", func(t *testing.T) {
		target := newFolder(t)
		source := block("topic = sent, subscription.name = seikan, cursor.startup.mode = EARLIEST, " + schema)
		j := newJob(t, streaming, source, target.sink("json", ""))
		sent := 0
		send := func() {
			topics.ask(t, append([]string{"send", "sent"}, numbered(asJSON, sent, 1000)...)...)
			sent += 1000
		}
		delivered := func() bool { return j.finished() || compare(target.rows(), want[:sent]).lost == nil }
		send()
		j.killRepeatedly(func() {
			wait.Arrived(t, "all messages", delivered)
			send()
		})
		send()
		wait.Arrived(t, "all messages", delivered)
		atLeastOnce(t, target.rows(), want[:sent])
	})
}

func TestHostedCassandraLosesNoRowUnreported(t *testing.T) {
	useHome(t, currentHome)
	address := parts.Own(t, "cassandra").Env["CASSANDRA_ADDR"]
	cql := startClient(t, "cassandra", address)
	cql.ask(t, "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
	block := func(options string) string {
		return fmt.Sprintf("Cassandra { host = %q, keyspace = shop, datacenter = datacenter1\n%s }", address, options)
	}
	create := func(t *testing.T, table string) {
		cql.ask(t, "CREATE TABLE shop."+table+" (id bigint PRIMARY KEY, v text)")
	}
	want := numbered(asText, 0, rowCount)
	t.Run("synchronous sink", func(t *testing.T) {
		create(t, "written")
		writeWithKills(t, block("table = written, async_write = false, batch_size = 170"))
		exactlyOnce(t, cql.ask(t, "SELECT id, v FROM shop.written"), want)
	})
	t.Run("default sink", func(t *testing.T) { // it only logs the writes that fail
		create(t, "hurried")
		j := newJob(t, batch, fileSource(t, asJSON, 0), block("table = hurried"))
		j.start(fullSpeed)
		j.awaitEnd()
		lost := len(compare(cql.ask(t, "SELECT id, v FROM shop.hurried"), want).lost)
		t.Logf("the connector has lost %d of %d rows", lost, rowCount)
		if lost > 0 && !slices.Contains(j.status().Report.Differences, difference{Code: "connector_error"}) {
			t.Error("the report does not show the loss")
		}
	})
	t.Run("source", func(t *testing.T) {
		create(t, "filled")
		for inserts := range slices.Chunk(numbered("INSERT INTO shop.filled (id, v) VALUES "+asSQL, 0, rowCount), 200) {
			cql.ask(t, "BEGIN UNLOGGED BATCH", strings.Join(inserts, ";"), "APPLY BATCH")
		}
		exactlyOnce(t, readWithKills(t, block(`cql = "SELECT id, v FROM filled"`)), want)
	})
}

func TestHostedNeo4jLosesNoRowInKills(t *testing.T) {
	useHome(t, currentHome)
	env := parts.Own(t, "neo4j").Env
	block := func(query, options string) string {
		return fmt.Sprintf("Neo4j { uri = %q, database = neo4j, username = parts, password = parts-secret, query = %q\n%s }",
			env["NEO4J_URL"], query, options)
	}
	want := numbered(asText, 0, rowCount)
	t.Run("sink", func(t *testing.T) { // it does not flush at a checkpoint by itself
		writeWithKills(t, block("UNWIND $batch AS r CREATE (:Written {id: r.id, v: r.v})", "write_mode = BATCH, max_batch_size = 170"))
		atLeastOnce(t, cypher(t, env["NEO4J_HTTP"], "MATCH (n:Written) RETURN n"), want)
	})
	t.Run("source", func(t *testing.T) {
		cypher(t, env["NEO4J_HTTP"], fmt.Sprintf("UNWIND range(0, %d) AS id CREATE (:Filled {id: id, v: 'v' + id})", rowCount-1))
		exactlyOnce(t, readWithKills(t, block("MATCH (n:Filled) RETURN n.id AS id, n.v AS v", schema)), want)
	})
}

// cypher runs a statement through Neo4j's HTTP API, and returns the nodes of its result.
func cypher(t *testing.T, server, statement string) (rows []string) {
	body := fmt.Sprintf(`{"statements": [{"statement": %q}]}`, statement)
	response, err := http.Post(server+"/db/neo4j/tx/commit", "application/json", strings.NewReader(body))
	check(t, err)
	defer response.Body.Close()
	var answer struct {
		Results []struct{ Data []struct{ Row [1]row } }
		Errors  []struct{ Message string }
	}
	check(t, json.NewDecoder(response.Body).Decode(&answer))
	if len(answer.Errors) > 0 {
		t.Fatal(statement, answer.Errors)
	}
	for _, record := range answer.Results[0].Data {
		rows = append(rows, record.Row[0].String())
	}
	return rows
}
