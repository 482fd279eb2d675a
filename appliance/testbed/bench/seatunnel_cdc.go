package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/clock"
)

// changeBlock is the number of rows that get 400 updates, 100 deletes and 500 inserts.
const changeBlock = 1000

// captureJob follows a table of MySQL into one of PostgreSQL.
func (v *versus) captureJob(user, from, to string, parallelism, batchSize int) string {
	v.captures++
	firstID := 100 * v.captures
	return fmt.Sprintf(`{"env": {"job.mode": "STREAMING", "checkpoint.interval": 1000, "parallelism": %d}, "sink": [%s],
"source": [{"plugin_name": "MySQL-CDC", "base-url": "jdbc:mysql://%s/%s?useSSL=false", "table-names": ["%[4]s.%s"], "username": %q, "password": %q,
"server-id": "%d-%d", "server-time-zone": "UTC", "snapshot.split.size": 50000, "snapshot.fetch.size": 10000}]}`,
		parallelism, v.jdbcSink(to, batchSize, `"primary_keys": ["id"]`), v.mySQL.addr, v.mySQL.name, from, user, v.mySQL.password, firstID, firstID+40)
}

// compareTables lets each server sum up some columns of its table.
func (v *versus) compareTables(from, to, columns string) error {
	hash := "substr(md5(concat_ws('|', " + columns + ")), 1, 8)"
	want, err := v.mySQL.query("SELECT concat(count(*), '|', sum(cast(conv(" + hash + ", 16, 10) AS unsigned))) FROM " + from)
	return cmp.Or(err, expect(want)(v.postgres.query("SELECT count(*), sum(('x' || "+hash+")::bit(32)::bigint) FROM "+to)))
}

// awaitTarget waits until a query of PostgreSQL returns true.
func (v *versus) awaitTarget(format string, args ...any) error {
	return v.poll(func() (holds bool, err error) {
		err = v.pg.QueryRowContext(v.ctx, fmt.Sprintf(format, args...)).Scan(&holds)
		return holds, err
	})
}

// createOrders fills a new table in MySQL, creates its target, and returns the statements that make as many changes as it has rows.
func (v *versus) createOrders(table string, rows int64) (string, error) {
	const create = "CREATE TABLE %s (id bigint PRIMARY KEY, n int, amount decimal(12,2), name varchar(64), made %s); %s"
	var fill, changes strings.Builder
	for low := int64(0); low < rows; low += changeBlock {
		var values []string
		for id := low; id < low+changeBlock; id++ {
			values = append(values, fmt.Sprintf("(%d, %[1]d %% 997, %[1]d.25, md5(%[1]d), '2024-05-06 07:08:09')", id))
		}
		fmt.Fprintf(&fill, "INSERT INTO %s VALUES %s;\n", table, strings.Join(values, ","))
		fmt.Fprintf(&changes, `UPDATE %[1]s SET n = n + 1, amount = -amount WHERE id BETWEEN %[2]d AND %[2]d + 399;
DELETE FROM %[1]s WHERE id BETWEEN %[2]d + 400 AND %[2]d + 499;
INSERT INTO %[1]s SELECT id + %[3]d, n, amount, name, made FROM %[1]s WHERE id BETWEEN %[2]d + 500 AND %[2]d + 999;
`, table, low, 2*rows)
	}
	return changes.String(), errors.Join(v.mySQL.exec(create, table, "datetime", &fill), v.postgres.exec(create, table, "timestamp", "CHECKPOINT"))
}

// capture returns the costs of a snapshot, and of as many changes.
func (v *versus) capture(n *engineNode, rows int64) ([]cost, error) {
	const columns = "id, n, amount, name, made"
	table := fmt.Sprint("orders", v.captures)
	statements, err := v.createOrders(table, rows)
	if err != nil {
		return nil, err
	}
	deliver := func(statements string, marker int) error {
		if err := v.mySQL.exec("%s INSERT INTO %s (id) VALUES (%d)", statements, table, marker); err != nil {
			return err
		}
		return v.awaitTarget("SELECT count(*) = 1 FROM %s WHERE id = %d", table, marker)
	}
	var id string
	snapshot, err := n.during(func() (err error) {
		if id, err = n.submit(v.captureJob(v.mySQL.user, table, table, versusParallelism, 10_000)); err != nil {
			return err
		}
		// Counting costs the server time, so it begins when the last row is there.
		return v.awaitTarget("SELECT count(*) = %d FROM %s WHERE EXISTS (SELECT FROM %[2]s WHERE id = %[1]d - 1)", rows, table)
	})
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(v.compareTables(table, table, columns), deliver("", -1)); err != nil { // the job now reads the log
		return nil, err
	}
	changes, err := n.during(func() error { return deliver(statements, -2) })
	if err = cmp.Or(err, v.compareTables(table, table, columns), n.call("stop-job", `{"jobId": `+id+`}`, new(any))); err != nil {
		return nil, err
	}
	_, err = n.awaitEnd(id) // the rows are checked, so it may end as FAILED, too
	return []cost{snapshot, changes}, cmp.Or(err, v.postgres.exec("DROP TABLE %s", table))
}

// failover is a cluster whose jobs all follow one table, which gets ten rows a second.
type failover struct {
	*versus
	table string
	jobs  []*watchedJob
}

// watchedJob is a job of a failover.
type watchedJob struct {
	id, name string // the name of its target and of its user in MySQL
	onMaster bool   // it has a task there
	// reader is the connection that reads the binary log. A job that restarts gets another one.
	reader, readerBefore int64
	newest               int64     // row in the target
	arrived              time.Time // that row
	gap                  float64   // longest time without a new row, in seconds
}

func (j *watchedJob) restarted() bool { return j.reader != 0 && j.reader != j.readerBefore }

// failovers kills the master of each engine once.
func (v *versus) failovers() (failed error) {
	v.printf("\nThe master of %d hybrid nodes is killed once. Their CDC jobs have `batch_size = 1`, so that rows do not wait for a checkpoint. "+
		"A pause is a job's longest time without a new row. An engine is only listed if all rows have arrived.\n\n"+
		"| Engine | Memory of all nodes | Longest pause before | Jobs | Number | Restarted | Pause in seconds |\n|---|---|---|---|---|---|---|\n", clusterSize)
	for i, engine := range engines {
		nodes, err := v.engineNodes(engine, v.ports[i*clusterSize:][:clusterSize]...)
		if err == nil {
			err = (&failover{versus: v, table: fmt.Sprint("ticks", i)}).measureOn(nodes)
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("failover, %s: %w", engine, err))
		}
	}
	return failed
}

func (f *failover) measureOn(nodes []*engineNode) error {
	defer killNodes(nodes)
	if err := f.startNodes(nodes); err != nil {
		return err
	}
	if err := f.submitJobs(nodes[0]); err != nil {
		return err
	}
	writing, stop := context.WithCancel(f.ctx)
	var writer errgroup.Group
	writer.Go(func() (err error) {
		for err == nil && clock.Sleep(writing, 100*time.Millisecond) == nil {
			_, err = f.my.ExecContext(f.ctx, "INSERT INTO "+f.table+" (n) VALUES (0)")
		}
		return err
	})
	before, err := f.killMaster(nodes)
	stop()
	if err = errors.Join(err, writer.Wait()); err != nil {
		return err
	}
	for _, j := range f.jobs {
		var differs error
		err := f.wait(time.Second, func() (bool, error) {
			differs = f.compareTables(f.table, j.name, "id, n")
			return differs == nil, nil
		})
		if err != nil {
			return errors.Join(err, differs)
		}
	}
	f.printJobs(before+" With a task on the master", true)
	f.printJobs(before+" Others", false)
	return nil
}

func (f *failover) submitJobs(n *engineNode) error {
	if err := f.mySQL.exec("CREATE TABLE %s (id int PRIMARY KEY AUTO_INCREMENT, n int); INSERT INTO %[1]s (n) VALUES (0)", f.table); err != nil {
		return err
	}
	for i := range min(max(int(12*f.scale), clusterSize), 12) {
		j := &watchedJob{name: fmt.Sprint(f.table, "_", i)}
		err := errors.Join(f.postgres.exec("CREATE TABLE %s (id int PRIMARY KEY, n int)", j.name),
			f.mySQL.exec("GRANT ALL ON *.* TO %s@'127.0.0.1' IDENTIFIED BY '%s'", j.name, f.mySQL.password))
		if err != nil {
			return err
		}
		if j.id, err = n.submit(f.captureJob(j.name, f.table, j.name, 1, 1)); err != nil {
			return err
		}
		f.jobs = append(f.jobs, j)
	}
	return nil
}

// killMaster watches the jobs before and after the kill, and returns the table cells about the time before.
func (f *failover) killMaster(nodes []*engineNode) (string, error) {
	delivers := func(j *watchedJob) bool { return j.reader != 0 && time.Since(j.arrived) < 2*time.Second }
	if err := f.watch(3*time.Second, delivers); err != nil {
		return "", err
	}
	master, err := f.findMaster(nodes)
	if err != nil {
		return "", err
	}
	for _, n := range nodes {
		err = errors.Join(err, resetPeak(n.pid))
	}
	if err = cmp.Or(err, f.watch(8*time.Second, delivers)); err != nil {
		return "", err
	}
	var memory, usual float64
	for _, n := range nodes {
		memory += n.peak()
	}
	for _, j := range f.jobs {
		usual = max(usual, j.gap)
		j.readerBefore = j.reader
	}
	master.kill()
	// In SeaTunnel, a job that has lost another task than its reader delivers for a while before it restarts.
	recovered := func(j *watchedJob) bool { return delivers(j) && (j.restarted() || !j.onMaster) }
	return fmt.Sprintf("| %s | %.0f MiB | %.1f s |", master.engine, memory, usual), f.watch(20*time.Second, recovered)
}

// watch measures the gaps of the jobs for at least some time, and until a condition holds for all of them.
func (f *failover) watch(atLeast time.Duration, holds func(*watchedJob) bool) error {
	const reader = "SELECT coalesce(max(id), 0) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%%' AND user = '%s'"
	began := time.Now()
	for _, j := range f.jobs {
		j.gap, j.arrived = 0, began
	}
	return f.wait(100*time.Millisecond, func() (bool, error) {
		done := time.Since(began) > atLeast
		for _, j := range f.jobs {
			previous := j.newest
			err := f.pg.QueryRowContext(f.ctx, "SELECT coalesce(max(id), 0) FROM "+j.name).Scan(&j.newest)
			if err == nil && done {
				err = f.my.QueryRowContext(f.ctx, fmt.Sprintf(reader, j.name)).Scan(&j.reader)
			}
			if err != nil {
				return false, err
			}
			j.gap = max(j.gap, time.Since(j.arrived).Seconds())
			if j.newest != previous {
				j.arrived = time.Now()
			}
			done = done && holds(j)
		}
		return done, nil
	})
}

// findMaster also marks the jobs that have a task on the master.
func (f *failover) findMaster(nodes []*engineNode) (*engineNode, error) {
	type member struct{ IsMaster, Port string }
	var members []member
	if err := nodes[0].call("system-monitoring-information", "", &members); err != nil {
		return nil, err
	}
	i := slices.IndexFunc(nodes, func(n *engineNode) bool { return slices.Contains(members, member{"true", strconv.Itoa(n.port)}) })
	if i < 0 {
		return nil, fmt.Errorf("none of these members is the master: %v", members)
	}
	ids, err := nodes[i].jobsWithTasks()
	for _, j := range f.jobs {
		j.onMaster = slices.Contains(ids, json.Number(j.id))
	}
	return nodes[i], err
}

// jobsWithTasks returns the IDs of the jobs that have a task on the node. SeaTunnel only says so in its log.
func (n *engineNode) jobsWithTasks() (ids []json.Number, err error) {
	if n.engine != ourName {
		log, err := os.ReadFile(n.log)
		for _, match := range regexp.MustCompile(`TaskExecutionService .*deploying .*?jobId=(\d+)`).FindAllSubmatch(log, -1) {
			ids = append(ids, json.Number(match[1]))
		}
		return ids, err
	}
	var answer struct {
		Workers []struct {
			Address       string
			RunningJobIDs []json.Number
		}
	}
	err = n.call("resource/workers", "", &answer)
	for _, w := range answer.Workers {
		if strings.HasSuffix(w.Address, fmt.Sprint(":", n.port)) {
			ids = w.RunningJobIDs
		}
	}
	return ids, err
}

func (f *failover) printJobs(cells string, onMaster bool) {
	var gaps []float64
	restarted := 0
	for _, j := range f.jobs {
		if j.onMaster != onMaster {
			continue
		}
		gaps = append(gaps, j.gap)
		if j.restarted() {
			restarted++
		}
	}
	if len(gaps) > 0 {
		f.printf("%s | %d | %d | %s |\n", cells, len(gaps), restarted, spread(gaps))
	}
}
