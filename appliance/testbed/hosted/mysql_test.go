//go:build kafka

package hosted

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

var tables = []string{"a", "b"}

// shop is a database of a MySQL that SeaTunnel 2.3.8 can read.
type shop struct {
	t      *testing.T
	env    map[string]string
	size   int // the initial rows of each table
	newest int // the highest ID
}

// newShop uses READ COMMITTED, because the connector otherwise reads stale rows in the later chunks of a snapshot.
func newShop(t *testing.T, size int) *shop {
	server := parts.Own(t, "mysql", "MYSQL_VERSION=8.0", "MYSQL_DB=shop", "MYSQL_ARGS=--transaction-isolation=READ-COMMITTED")
	s := &shop{t: t, env: server.Env, size: size, newest: size}
	values := strings.Join(numbered(asSQL, 0, size), ",")
	for _, table := range tables {
		s.run(fmt.Sprintf("CREATE TABLE %s (id bigint PRIMARY KEY, v varchar(20)); INSERT INTO %[1]s VALUES %s", table, values))
	}
	return s
}

func (s *shop) try(statements string) (string, error) {
	host, port, _ := strings.Cut(s.env["MYSQL_ADDR"], ":")
	c := exec.Command(s.env["MYSQL_CLIENT"], "--no-defaults", "-h"+host, "-P"+port, "-u"+s.env["MYSQL_USER"], "-N", "shop")
	c.Env = append(os.Environ(), "MYSQL_PWD="+s.env["MYSQL_PASSWORD"])
	c.Stdin = strings.NewReader(statements)
	out, err := c.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (s *shop) run(statements string) string {
	s.t.Helper()
	out, err := s.try(statements)
	check(s.t, err)
	return out
}

func (s *shop) rows(table string) []string {
	return strings.Split(s.run("SELECT id, v FROM "+table), "\n")
}

func (s *shop) source(options string) string {
	return fmt.Sprintf("MySQL-CDC { base-url = %q, username = %q, password = %q, table-names = [shop.a, shop.b]\n%s }",
		s.env["MYSQL_JDBC_URL"], s.env["MYSQL_USER"], s.env["MYSQL_PASSWORD"], options)
}

// keepChanging inserts, updates and deletes rows of both tables until stop is called. Each statement changes one row, because
// the connector can lose the rest of a statement in which it is restored.
func (s *shop) keepChanging() (stop func()) {
	const change = `BEGIN; INSERT INTO %s VALUES (%d, 'new'); UPDATE %[1]s SET v = 'u%[2]d' WHERE id = %[2]d * 7919 %% %[3]d;
DELETE FROM %[1]s WHERE id = %[2]d * 613 %% %[3]d AND id %% 3 = 0; COMMIT;`
	var stopped atomic.Bool
	var writer sync.WaitGroup
	writer.Go(func() {
		for !stopped.Load() {
			var changes strings.Builder
			for _, table := range slices.Repeat(tables, 2) {
				s.newest++
				fmt.Fprintf(&changes, change, table, s.newest, s.size)
			}
			if _, err := s.try(changes.String()); err != nil {
				s.t.Error(err)
				return
			}
		}
	})
	stop = func() {
		stopped.Store(true)
		writer.Wait()
	}
	s.t.Cleanup(stop)
	return stop
}

// netRows adds up the changes of a table. Unlike in a target with a key, a lost or repeated change leaves a surplus row.
func (f folder) netRows(table string) (rows []string) {
	counts := map[row]int{}
	for _, line := range f.lines() {
		var change struct {
			Before, After *row
			Source        struct{ Table string }
		}
		check(f.t, json.Unmarshal([]byte(line), &change))
		if change.Source.Table != table {
			continue
		}
		if change.Before != nil {
			counts[*change.Before]--
		}
		if change.After != nil {
			counts[*change.After]++
		}
	}
	for r, count := range counts {
		if count < 0 {
			rows = append(rows, "removed too often: "+r.String())
			continue
		}
		rows = append(rows, slices.Repeat([]string{r.String()}, count)...)
	}
	return rows
}

func TestHostedMySQLCDCDeliversEachChangeOnceInKillsAndStopsAtDDL(t *testing.T) {
	useHome(t, currentHome)
	t.Setenv("SEIKAN_FORCE_HOSTED", "MySQL-CDC")
	s := newShop(t, 6000)
	target := newFolder(t)
	source := s.source(`exactly_once = true, snapshot.split.size = 500, server-id = "5400-5410", server-time-zone = UTC`)
	j := newJob(t, streaming+", parallelism = 2", source, target.sink("debezium_json", ""))
	for _, phase := range []string{"snapshot", "log"} {
		j.Kill()
		stop := s.keepChanging()
		j.killRepeatedly(func() { j.awaitGrowth(target) })
		j.awaitGrowth(target)
		stop()
		for _, table := range tables {
			j.awaitRowsOf(phase+" of "+table, func() []string { return target.netRows(table) }, s.rows(table))
		}
	}

	s.run("ALTER TABLE a ADD COLUMN note text; INSERT INTO a VALUES (-1, 'late', 'noted')")
	wait.For(t, "the job to stop", func() bool { return !j.Running() })
	if j.ProcessState.Success() || !strings.Contains(j.output(), "start the job anew") {
		t.Error("the schema change has not failed the job with a remedy")
	}
}
