//go:build cdc

package differential

import (
	"fmt"
	"net/url"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// TestChangesKeepInstantsAndHistory reads the instants of MySQL as local times of Shanghai, from the snapshot and from the log.
func TestChangesKeepInstantsAndHistory(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const instant, shifted = "1750212000", "1750240800"
	from := newServer(t, "MySQL", "meaning")
	pg := newServer(t, "postgres", "meaning")
	s := contract.NewShell(t)
	to := lake{session: startLakeReaders(t, ""), dir: t.TempDir()}
	from.run(t, "CREATE TABLE orders (id int PRIMARY KEY, state varchar(9), paid timestamp NULL); INSERT INTO orders VALUES (1, 'new', from_unixtime("+instant+"))")
	pg.run(t, "CREATE TABLE orders (id int PRIMARY KEY, state text, paid timestamptz)")
	iceberg := func(input, table, options string) string {
		cut := strings.LastIndex(to.dir, "/")
		return fmt.Sprintf("Iceberg { plugin_input = %s, iceberg.catalog.config { type = hadoop, warehouse = \"file://%s\" }, namespace = %q, table = %s, %s }\n",
			input, to.dir[:cut], to.dir[cut+1:], table, options)
	}
	const byTime = `iceberg.table.primary-keys = "id, paid"`
	empty := "FakeSource { plugin_output = none, row.num = 0, schema { fields { id = int, state = string, paid = timestamp_tz } } }"
	s.Must(s.Run("run", s.Job("", empty, iceberg("none", "orders", "")+iceberg("none", "keyed", byTime))))

	my := from.(mysql)
	source := fmt.Sprintf(`MySQL-CDC { plugin_output = changes, url = "jdbc:mysql://%s/%s", username = %q, password = %q, table-names = ["%[2]s.orders"], server-time-zone = "Asia/Shanghai" }`,
		my.address, my.name, my.user, my.password)
	mirrors := iceberg("changes", "orders", "") + postgresSink(t, pg, "changes", "orders")
	sinks := mirrors + iceberg("changes", "keyed", byTime) + iceberg("log", "history", "") + iceberg("log", "latest", "iceberg.table.upsert-mode-enabled = true")
	running := s.Start("run", s.File(".conf", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 200 }
source { %s }
transform { RowKindExtractor { plugin_input = changes, plugin_output = log } }
sink { %s }`, source, sinks)))
	holds := func(d server, query, want string) {
		t.Helper()
		s.Must(wait.Poll(func() error {
			got, err := d.try(query)
			got = strings.Join(strings.Fields(got), " ")
			if err == nil && got != want {
				err = fmt.Errorf("%s returns %q, want %q", query, got, want)
			}
			return err
		}))
	}
	holds(to, "SELECT state, epoch(paid)::bigint FROM orders", "new,"+instant)
	from.run(t, "BEGIN; UPDATE orders SET state = 'paid'; UPDATE orders SET state = 'sent'; COMMIT")
	holds(to, "SELECT state, epoch(paid)::bigint FROM orders", "sent,"+instant)
	holds(pg, "SELECT state || ' ' || extract(epoch FROM paid)::bigint FROM orders", "sent "+instant)
	holds(to, "SELECT state, epoch(paid)::bigint FROM keyed", "sent,"+shifted)
	holds(to, "SELECT row_kind, state FROM history ORDER BY ALL", "+I,new +U,paid +U,sent -U,new -U,paid")
	holds(to, "SELECT state FROM latest", "sent")
	s.Says("instants in a key column are shifted.*keyed")
	s.Must(running.Process.Signal(syscall.SIGTERM))
	_ = running.Wait() // it ends with a savepoint

	s.Must(s.Run("verify", s.Job("job.mode = STREAMING", source, mirrors), "--wait", "1ms"))
	s.Fails("only in the source", s.Run("verify", s.Job("job.mode = STREAMING", source, iceberg("changes", "keyed", byTime)), "--wait", "1ms"))
	pg.run(t, "UPDATE orders SET paid = to_timestamp("+shifted+")")
	job := s.Job("job.mode = STREAMING", source, postgresSink(t, pg, "changes", "orders"))
	s.Fails("paid", s.Run("verify", job, "--wait", "1ms"))
	s.Must(s.Run("verify", job, "--wait", "1ms", "--repair", "--yes"))
	holds(pg, "SELECT extract(epoch FROM paid)::bigint FROM orders", instant)
}

func postgresSink(t *testing.T, d server, input, table string) string {
	u, err := url.Parse(d.url())
	must(t, "", err)
	password, _ := u.User.Password()
	return fmt.Sprintf("Jdbc { plugin_input = %s, url = \"jdbc:postgresql://%s%s\", user = %q, password = %q, generate_sink_sql = true, table = \"public.%s\" }\n",
		input, u.Host, u.Path, u.User.Username(), password, table)
}
