//go:build databases

package wholedatabase

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
)

const (
	people      = "CREATE TABLE people (id int PRIMARY KEY, mail varchar(70)); INSERT INTO people VALUES (1, 'a@example.com')"
	readsItself = "would overwrite what it reads"
)

// maskedCopy copies people without their addresses.
func maskedCopy(t *testing.T, code int, from, to string) string {
	t.Helper()
	return seikan(t, t.TempDir(), code, "copy", from+"/people", to+"/people", "--mask", "mail=null")
}

// at returns the same database on a server with the same accounts.
func (d database) at(address string) database {
	_, rest, _ := strings.Cut(d.url, "@")
	old, _, _ := strings.Cut(rest, "/")
	_, oldPort, _ := net.SplitHostPort(old)
	_, port, _ := net.SplitHostPort(address)
	d.url = strings.Replace(d.url, old, address, 1)
	d.client = slices.Clone(d.client)
	for i, word := range d.client {
		d.client[i] = strings.Replace(word, old, address, 1)
		if word == oldPort {
			d.client[i] = port
		}
	}
	return d
}

func TestP15ATableIsRecognizedAtAnotherAddress(t *testing.T) {
	t.Parallel()
	for _, kind := range seeds.Plus(kinds[:2], kinds[2:]...) {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, people+"; CREATE VIEW everyone AS SELECT * FROM people")
			direct, _, _ := strings.Cut(d.url, "?")
			var other string
			switch kind {
			case "postgres":
				other = d.at(parts.Env(t, "pgbouncer", "PGBOUNCER_ADDR")["PGBOUNCER_ADDR"]).url
			case "sqlite":
				link := filepath.Join(t.TempDir(), "link.db")
				if err := os.Symlink(strings.TrimPrefix(direct, "sqlite:"), link); err != nil {
					t.Fatal(err)
				}
				other = "sqlite:" + link
			default:
				other, _ = jdbctest.CountRoundTrips(t, d.url)
			}
			contains(t, maskedCopy(t, 3, direct, direct), readsItself)
			contains(t, maskedCopy(t, 3, other, direct), readsItself)
			contains(t, seikan(t, t.TempDir(), 3, "copy", direct+"/everyone", other+"/people", "--key", "id", "--mask", "mail=null"), readsItself)
			onItself := []string{direct + "/people", other + "/people", "--mask", "mail=null"}
			contains(t, seikan(t, t.TempDir(), 3, "run", printedJob(t, "", append(onItself, "--replace")...)), "reads")
			seikan(t, t.TempDir(), 0, "copy", direct+"/people", other+"/second")
			const onlyNew = "SELECT * FROM people WHERE id > (SELECT max(id) FROM second)"
			seikan(t, t.TempDir(), 0, "copy", direct, other+"/second", "--query", onlyNew)
			const missing = "SELECT p.* FROM people p LEFT JOIN second s ON s.id = p.id WHERE s.id IS NULL"
			seikan(t, t.TempDir(), 0, "copy", direct, other+"/second", "--query", missing)
			emptying := []string{direct + "/people", other + "/second",
				"--set", "data_save_mode=CUSTOM_PROCESSING", "--set", "custom_sql=DELETE FROM people"}
			contains(t, seikan(t, t.TempDir(), 3, "run", printedJob(t, "", emptying...)), readsItself)
			d.expect("SELECT mail FROM people; SELECT mail FROM second", "a@example.com, a@example.com")

			seikan(t, t.TempDir(), 0, "run", printedJob(t, "", onItself...)) // a batch job file may update its source
			d.expect("SELECT count(*), count(mail) FROM people", "1 0")
		})
	}
}

func TestP15AStandbyCountsAsItsPrimaryUntilItIsPromoted(t *testing.T) {
	t.Parallel()
	own := parts.Own(t, "postgres").Env
	primary := databaseAt(t, "postgres", own, own["POSTGRES_DB"])
	primary.run(people + "; CREATE USER plain PASSWORD 'plain'; GRANT ALL ON people TO plain")
	standby := primary.at(parts.Own(t, "postgres", "POSTGRES_PRIMARY="+own["POSTGRES_ADDR"]).Env["POSTGRES_ADDR"])
	unprivileged := strings.NewReplacer(own["POSTGRES_USER"]+":"+own["POSTGRES_PASSWORD"], "plain:plain")
	wait.For(t, "the standby streams", func() bool { return primary.run("SELECT state FROM pg_stat_replication") == "streaming" })
	contains(t, maskedCopy(t, 3, unprivileged.Replace(standby.url), unprivileged.Replace(primary.url)), readsItself)

	refusal := seikan(t, t.TempDir(), 3, "copy", standby.url, newDatabase(t, "sqlite", "").url, "--follow")
	contains(t, refusal, "the server is a standby")
	lacksAll(t, refusal, "--exclude")

	standby.run("SELECT pg_promote()")
	maskedCopy(t, 0, primary.url, standby.url)
	standby.expect("SELECT count(mail) FROM people", "0")
	primary.expect("SELECT mail FROM people", "a@example.com")
}

func TestP15AReplicaCountsAsItsPrimaryUntilItIsDetached(t *testing.T) {
	t.Parallel()
	for kind, attach := range map[string]string{
		"mysql": "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %s, SOURCE_USER = '%s', SOURCE_PASSWORD = '%s', " +
			"SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1",
		"mariadb": "RESET MASTER; CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = '%s', MASTER_PASSWORD = '%s', " +
			"MASTER_USE_GTID = slave_pos",
	} {
		t.Run(kind, func(t *testing.T) {
			if kind == "mysql" {
				seeds.Variation(t)
			}
			t.Parallel()
			prefix := strings.ToUpper(kind)
			own := parts.Own(t, kind).Env
			primary := databaseAt(t, kind, own, own[prefix+"_DB"])
			replica := primary.at(parts.Own(t, kind).Env[prefix+"_ADDR"])
			_, port, _ := net.SplitHostPort(own[prefix+"_ADDR"])
			replica.run("SET GLOBAL server_id = 2; " + fmt.Sprintf(attach, port, own[prefix+"_USER"], own[prefix+"_PASSWORD"]) + "; START REPLICA")
			primary.run(people)
			wait.For(t, "the replica has the row", func() bool {
				ids, _ := replica.try("SELECT id FROM people") // the table may still be missing
				return ids == "1"
			})
			contains(t, maskedCopy(t, 3, replica.url, primary.url), readsItself)
			contains(t, maskedCopy(t, 3, primary.url, replica.url), readsItself)

			replica.run("STOP REPLICA")
			maskedCopy(t, 0, primary.url, replica.url)
			replica.expect("SELECT count(mail) FROM people", "0")
			primary.expect("SELECT mail FROM people", "a@example.com")
		})
	}
}
