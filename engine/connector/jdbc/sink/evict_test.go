//go:build databases

package sink

import (
	"context"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// TestALostWriterBlocksNobody pauses a writer in the middle of a transaction, before and after it has changed the ledger. The next
// attempt must not wait for it, and must write the same rows.
func TestALostWriterBlocksNobody(t *testing.T) {
	t.Parallel()
	for server, create := range map[string]func(t *testing.T) string{
		"postgres": func(t *testing.T) string { return jdbctest.PostgresDB(t) },
		"mysql":    func(t *testing.T) string { return jdbctest.MySQLDB(t, "mysql") },
		"mariadb":  func(t *testing.T) string { return jdbctest.MySQLDB(t, "mariadb") },
	} {
		for name, after := range map[string]bool{"Rows": false, "RowsAndLedger": true} {
			t.Run(server+"/"+name, func(t *testing.T) {
				t.Parallel()
				db := create(t)
				jdbctest.Exec(t, db, "CREATE TABLE t (id BIGINT PRIMARY KEY, name VARCHAR(50))")
				s := mustSink(t, db, plugintest.Schema(), exactlyOnce)
				write := func(attempt int64, from, to int64) resumer {
					w, err := plugin.OpenWriter(t.Context(), s, plugintest.Task(t, attempt), nil)
					if err != nil {
						t.Fatal(err)
					}
					at, _, err := w.(plugin.Resumer).Resume(t.Context(), 0, "s")
					if err != nil || at.Rows != from {
						t.Fatalf("attempt %d resumes at %d, expected %d: %v", attempt, at.Rows, from, err)
					}
					b := plugintest.Batch(plugintest.Schema(), "s", from, to)
					defer b.Release()
					if err := w.Write(t.Context(), 0, b); err != nil {
						t.Fatal(err)
					}
					return w.(resumer)
				}
				prepare := func(w resumer) error {
					_, err := w.Prepare(t.Context(), record.Barrier{Kind: record.Checkpoint})
					return err
				}
				first := write(1, 0, 10)
				if err := prepare(first); err != nil {
					t.Fatal(err)
				}
				if err := first.Close(); err != nil {
					t.Fatal(err)
				}

				lost := write(2, 10, 20)
				inside := make(chan struct{})
				awake := make(chan struct{})
				ended := make(chan error, 1)
				store := lost.record
				lost.record = func(ctx context.Context) error {
					if after {
						if err := store(ctx); err != nil {
							return err
						}
					}
					close(inside)
					<-awake
					if after {
						return nil
					}
					return store(ctx)
				}
				go func() { ended <- prepare(lost) }()
				<-inside
				next := write(3, 10, 20)
				if err := prepare(next); err != nil {
					t.Fatal(err)
				}
				close(awake)
				if err := <-ended; err == nil {
					t.Error("the lost writer has committed")
				}
				for _, w := range []resumer{lost, next} {
					if err := w.Close(); err != nil {
						t.Error(err)
					}
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT COUNT(*), COUNT(DISTINCT name) FROM t"), "20|20")
			})
		}
	}
}

// TestServersEndWhatIsLeftOpen compares settings of a writer's session.
func TestServersEndWhatIsLeftOpen(t *testing.T) {
	t.Parallel()
	jdbctest.WantRows(t, jdbctest.Rows(t, jdbctest.PostgresDB(t), "SELECT current_setting('idle_in_transaction_session_timeout'), current_setting('tcp_keepalives_idle')"), "1min|30")
	jdbctest.WantRows(t, jdbctest.Rows(t, jdbctest.MySQLDB(t, "mariadb"), "SELECT @@idle_write_transaction_timeout"), "60")
}
