//go:build cdc

package differential

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
	runreport "seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
)

// mirror is a job that follows the table orders into a store.
type mirror struct {
	*contract.Shell
	t    *testing.T
	from server
	to   store
}

func newMirror(t *testing.T, to store) mirror {
	m := mirror{contract.NewShell(t), t, newServer(t, "postgres", fmt.Sprint("m", streamDatabases.Add(1))), to}
	m.from.run(t, "CREATE TABLE orders (id int PRIMARY KEY, title text); INSERT INTO orders VALUES (1, 'shoe'), (2, 'hat')")
	return m
}

// holds waits until the target has these documents.
func (m mirror) holds(want string) {
	m.t.Helper()
	m.Must(wait.Poll(func() error {
		got, err := m.to.read("orders")
		return cmp.Or(err, contract.Equal(got, want))
	}))
}

// jobText returns the job file of seikan copy --follow.
func (m mirror) jobText() string {
	printed, err := testbed.Command(m.t, m.Dir, "copy", m.from.url(), m.to.address, "--follow", "--yes", "--print").Output()
	return must(m.t, string(printed), err) + "env { checkpoint.interval = 200 }"
}

func (m mirror) newestJob() string {
	return slices.Max(append(jobID.FindAllString(m.Output(), -1), "")) // IDs grow
}

func (m mirror) stop(running *exec.Cmd) {
	m.Must(running.Process.Signal(syscall.SIGTERM))
	_ = running.Wait() // it ends with a savepoint
}

// differences waits until the report of the newest job has a code, or with !present until it lacks that code.
func (m mirror) differences(code runreport.Code, present bool) []runreport.Difference {
	var shown struct{ Report runreport.Report }
	m.Must(wait.Poll(func() error {
		out, err := testbed.Command(m.t, m.Dir+"/state", "job", "report", m.newestJob(), "-m", "local", "-o", "json").Output()
		if err == nil && strings.Contains(string(out), `"`+string(code)+`"`) != present {
			err = fmt.Errorf("waiting for a change of %s in %s", code, out)
		}
		shown.Report = runreport.Report{}
		return cmp.Or(err, json.Unmarshal(out, &shown))
	}))
	return shown.Report.Differences
}

// mirrorAndRepair takes one command through its first copy, TRUNCATE, new names and keys, a resync, a repair and the cutover.
func mirrorAndRepair(t *testing.T, to store) {
	m := newMirror(t, to)
	const stale, rows = `{"id": 9, "title": "stale"}`, `{"id":3,"name":"cap"} {"id":4,"name":"bag"}`
	m.Must(to.put("orders", 9, stale))
	if to.repeat != nil {
		m.Must(cmp.Or(to.repeat("orders", 1), to.repeat("orders", 1)))
	}
	command := []string{"copy", m.from.url(), to.address, "--follow", "--yes", "--set", "checkpoint.interval=200"}
	m.Must(m.KilledAt("writer.prepared", 1, command...))
	running := m.Start(command...)
	m.holds(`{"id":1,"title":"shoe"} {"id":2,"title":"hat"}`)
	m.Says("already have rows")
	m.from.run(t, "TRUNCATE orders; INSERT INTO orders VALUES (3, 'cap'), (4, 'bag')")
	m.holds(`{"id":3,"title":"cap"} {"id":4,"title":"bag"}`)
	m.from.run(t, "ALTER TABLE orders RENAME title TO name; UPDATE orders SET name = name WHERE id = 3")
	m.holds(rows)
	if to.followsKeys {
		m.from.run(t, "ALTER TABLE orders RENAME id TO number; UPDATE orders SET name = name WHERE number = 3")
		m.holds(`{"number":3,"name":"cap"} {"number":4,"name":"bag"}`)
		m.from.run(t, "ALTER TABLE orders RENAME number TO id; UPDATE orders SET name = name WHERE id = 3")
		m.holds(rows)
	}

	m.Must(to.put("orders", 9, stale))
	m.Must(m.Run("job", "resync", jobID.FindString(m.Output()), "orders", "-m", "local", "--yes"))
	m.holds(rows)
	wait.For(t, "the keys of the resync are dropped", func() bool {
		sets, err := to.bookkeeping()
		return err == nil && strings.TrimSpace(sets) == ""
	})
	m.stop(running)

	job := m.File(".conf", m.jobText())
	m.Must(m.Run("verify", job, "--wait", "1ms"))
	m.Must(to.put("orders", 3, `{"id": 3, "name": "cap", "leftover": 1}`))
	m.Fails("(?s)other fields.*leftover", m.Run("verify", job, "--wait", "1ms"))
	m.Must(cmp.Or(to.put("orders", 9, stale), to.put("orders", 4, `{"id": 4, "name": "tampered"}`)))
	m.Must(m.Run("verify", job, "--wait", "1ms", "--repair", "--yes"))
	m.holds(rows)
	m.Must(m.Run(append(command, "--cutover")...))
}

// redisDatabase is one database of a Redis server.
type redisDatabase struct {
	env    map[string]string
	number string
}

func (d redisDatabase) cli(args ...string) (string, error) {
	host, port, _ := strings.Cut(d.env["REDIS_ADDR"], ":")
	login := []string{"-e", "--raw", "-h", host, "-p", port, "-n", d.number}
	return tryClient("", []string{"REDISCLI_AUTH=" + d.env["REDIS_PASSWORD"]}, "redis-cli", append(login, args...)...)
}

// redisRows returns the strings and hashes whose keys end in a number, as JSON.
const redisRows = `local out = {}
for _, key in ipairs(redis.call('KEYS', ARGV[1] .. ':[0-9]')) do
  local kind = redis.call('TYPE', key).ok
  if kind == 'string' then out[#out+1] = redis.call('GET', key) end
  if kind == 'hash' then
    local row, all = {}, redis.call('HGETALL', key)
    for i = 1, #all, 2 do row[all[i]] = tonumber(all[i+1]) or all[i+1] end
    out[#out+1] = cjson.encode(row)
  end
end
return out`

func (d redisDatabase) store() store {
	s := store{name: "Redis", address: fmt.Sprintf("redis://:%s@%s/%s", d.env["REDIS_PASSWORD"], d.env["REDIS_ADDR"], d.number)}
	s.read = func(table string) (string, error) { return d.cli("EVAL", redisRows, "0", table) }
	s.put = func(table string, id int, document string) error {
		_, err := d.cli("SET", fmt.Sprint(table, ":", id), document)
		return err
	}
	s.bookkeeping = func() (string, error) { return d.cli("KEYS", "seikan*") }
	return s
}

// run returns the output of a command that must succeed.
func (d redisDatabase) run(t *testing.T, args ...string) string {
	out, err := d.cli(args...)
	return strings.TrimSpace(must(t, out, err))
}

// hashJob returns a job that mirrors into hashes. options replace exclusive = true.
func (m mirror) hashJob(options, more string) string {
	text := strings.NewReplacer(`data_type = "string"`, "data_type = hash", "exclusive = true", options).Replace(m.jobText())
	return m.File(".conf", text+"\n"+more)
}

func TestRedisMirrorsATable(t *testing.T) {
	t.Parallel()
	env := parts.Own(t, "redis").Env
	t.Run("and keeps the keys of others", func(t *testing.T) {
		t.Parallel()
		d := redisDatabase{env, "1"}
		d.run(t, "MSET", "orders:1:note", "x", "orders:07", "x", "orders", "x")
		d.run(t, "LPUSH", "orders:8", "x")
		mirrorAndRepair(t, d.store())
		if left := d.run(t, "EXISTS", "orders:1:note", "orders:07", "orders", "orders:8"); left != "4" {
			t.Errorf("%s of 4 foreign keys are left", left)
		}
	})
	t.Run("and deletes nothing unless it is exclusive", func(t *testing.T) {
		t.Parallel()
		keepsOldFields(t, redisDatabase{env, "2"})
	})
	t.Run("and needs a new start for another key", func(t *testing.T) {
		t.Parallel()
		changesItsKey(t, redisDatabase{env, "4"})
	})
	t.Run("and retries the present version of a rejected row", func(t *testing.T) {
		t.Parallel()
		d := redisDatabase{env, "3"}
		m := newMirror(t, d.store())
		d.run(t, "LPUSH", "orders:2", "another type")
		job := m.hashJob("", "env { dirty.max-count = 5, dirty.keep-all = true }")
		running := m.Start("run", job)
		m.differences(runreport.RowsRejected, true)
		m.stop(running)
		d.run(t, "DEL", "orders:2")
		m.from.run(t, "UPDATE orders SET title = 'newer' WHERE id = 2")
		m.Must(m.Run("job", "rejected", m.newestJob(), "-m", "local", "--retry", "--file", job))
		m.holds(`{"id":1,"title":"shoe"} {"id":2,"title":"newer"}`)
	})
}

// keepsOldFields runs a job file as an earlier release took it, and follows the remedies of its differences.
func keepsOldFields(t *testing.T, d redisDatabase) {
	m := newMirror(t, d.store())
	d.run(t, "HSET", "orders:9", "id", "9")
	running := m.Start("run", m.hashJob("", ""))
	m.holds(`{"id":1,"title":"shoe"} {"id":2,"title":"hat"} {"id":9}`)
	m.from.run(t, "ALTER TABLE orders RENAME title TO name; UPDATE orders SET name = 'boot' WHERE id = 1")
	m.holds(`{"id":1,"title":"shoe","name":"boot"} {"id":2,"title":"hat"} {"id":9}`)

	before := m.differences(runreport.OutOfSync, true)
	reporttest.Remedy(t, runreport.OutOfSync, before, func(runreport.Difference) []runreport.Difference {
		m.Must(m.Run("job", "resync", m.newestJob(), "orders", "-m", "local", "--yes"))
		m.holds(`{"id":1,"title":"shoe","name":"boot"} {"id":2,"title":"hat","name":"hat"} {"id":9}`)
		return m.differences(runreport.OutOfSync, false)
	})
	m.from.run(t, "TRUNCATE orders; INSERT INTO orders VALUES (1, 'boot'), (2, 'hat')")
	truncated := reporttest.Find(t, runreport.OutOfSync, m.differences(runreport.OutOfSync, true))
	if !strings.Contains(truncated.Remedy, "exclusive") {
		t.Errorf("a resync deletes nothing, but the remedy is %q", truncated.Remedy)
	}
	m.Must(m.Run("job", "resync", m.newestJob(), "orders", "-m", "local", "--yes"))
	m.differences(runreport.OutOfSync, false)
	reporttest.Find(t, runreport.RowsExtra, m.differences(runreport.RowsExtra, true))

	before = m.differences(runreport.SchemaDiffers, true)
	reporttest.Remedy(t, runreport.SchemaDiffers, before, func(runreport.Difference) []runreport.Difference {
		m.Must(m.Run("job", "cancel", m.newestJob(), "-m", "local"))
		_ = running.Wait() // it is canceled
		m.Start("run", m.hashJob("exclusive = true", ""))
		m.holds(`{"id":1,"name":"boot"} {"id":2,"name":"hat"}`)
		m.differences(runreport.RowsExtra, false)
		return m.differences(runreport.SchemaDiffers, false)
	})
}

// changesItsKey restarts a copy after a change of the primary key, first with the old keys and then as the remedy says.
func changesItsKey(t *testing.T, d redisDatabase) {
	m := newMirror(t, d.store())
	command := []string{"copy", m.from.url(), m.to.address, "--follow", "--yes", "--set", "checkpoint.interval=200"}
	running := m.Start(command...)
	m.holds(`{"id":1,"title":"shoe"} {"id":2,"title":"hat"}`)
	m.from.run(t, "ALTER TABLE orders DROP CONSTRAINT orders_pkey, ADD PRIMARY KEY (id, title)")
	m.from.run(t, "INSERT INTO orders VALUES (1, 'cap')")
	failed := reporttest.Find(t, runreport.OutOfSync, m.differences(runreport.OutOfSync, true))
	if failed.Remedy != plugin.StartAnew {
		t.Errorf("the table fails with %+v", failed)
	}
	restart := func() {
		m.stop(running)
		d.run(t, "DEL", "orders:1:cap")
		running = m.Start(append(command, "--restart")...)
		wait.For(t, "the row has its new key", func() bool { return d.run(t, "EXISTS", "orders:1:cap") == "1" })
	}
	restart()
	before := m.differences(runreport.RowsExtra, true)
	reporttest.Remedy(t, runreport.RowsExtra, before, func(runreport.Difference) []runreport.Difference {
		d.run(t, "FLUSHDB")
		restart()
		return m.differences(runreport.RowsExtra, false)
	})
}
