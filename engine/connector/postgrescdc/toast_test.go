//go:build cdc

package postgrescdc

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/retry"
)

// documents creates a table whose long bodies are TOAST values.
const documents = "CREATE TABLE t (id int PRIMARY KEY, state text, body text); ALTER TABLE t ALTER body SET STORAGE EXTERNAL"

// shortened replaces each body of 9000 equal letters by its letter.
func shortened(rows []string) []string {
	for i, row := range rows {
		rows[i] = strings.Replace(row, strings.Repeat(row[len(row)-1:], 8999), "", 1)
	}
	return rows
}

// signalWriter reports each line of a log that has a text.
type signalWriter struct {
	text string
	seen func()
}

func (w signalWriter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), w.text) {
		w.seen()
	}
	return len(line), nil
}

// TestTOASTOfACommitThatIsNotYetVisible needs its own server, whose synchronous standby never answers: the commit is in the log, and
// other sessions see it only when the wait is canceled.
func TestTOASTOfACommitThatIsNotYetVisible(t *testing.T) {
	t.Parallel()
	own := parts.Own(t, "postgres17")
	s := databaseOn(t, "POSTGRES17", own.Env, documents, "INSERT INTO t VALUES (1, 'new', repeat('x', 9000))",
		"ALTER SYSTEM SET synchronous_commit = local", "ALTER SYSTEM SET synchronous_standby_names = 'absent'")
	own.Kill()
	own.Start()
	s.conn = s.connect(s.name)

	waits, seen := context.WithCancel(t.Context())
	defer seen()
	job := cdctest.Job
	job.Log = slog.New(slog.NewTextHandler(signalWriter{"not yet visible", seen}, nil))
	r := cdctest.StartJob(t, job, "Postgres-CDC", s.block(one), nil)
	r.Rows(1)

	writer := s.connect(s.name)
	defer func() { _ = writer.Close(context.Background()) }()
	commit := writer.Exec(t.Context(), `SET synchronous_commit = on; BEGIN; INSERT INTO t VALUES (2, 'new', repeat('y', 9000));
UPDATE t SET body = repeat('z', 9000) WHERE id = 1; UPDATE t SET state = 'ready' WHERE id = 1; UPDATE t SET state = 'ready' WHERE id = 2; COMMIT`)
	var got []string
	wait.For(t, "the job waits for the commit, or has passed it on", func() bool {
		rows, err := r.Step()
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, rows...)
		return waits.Err() != nil || len(got) == 4
	})
	s.exec(fmt.Sprintf("SELECT pg_cancel_backend(%d)", writer.PID()))
	if _, err := commit.ReadAll(); err != nil {
		t.Fatal(err)
	}
	got = append(got, r.Rows(4-len(got))...)
	same(t, "changes", shortened(got), "+I|2|new|y", "+U|1|new|z", "+U|1|ready|z", "+U|2|ready|y")

	// The job does not wait for a commit that may be waiting for the job.
	s.exec("ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()")
	xid, err := strconv.ParseUint(run(t, writer, "BEGIN; SELECT pg_current_xact_id()")[0], 10, 32)
	if err != nil {
		t.Fatal(err)
	}
	catalog := &session{db: s.database(), conn: s.conn}
	wait.For(t, "the setting is in effect", func() bool { return s.rows("SHOW synchronous_standby_names")[0] == "*" })
	cdctest.WantError(t, catalog.awaitVisible(t.Context(), []incompleteUpdate{{xid: uint32(xid)}}), "may be waiting for this job")
}

func TestTOASTWithConcurrentWriters(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		const writers, transactions = 4, 150
		s.exec(documents, "INSERT INTO t VALUES (-1, 'new', 'x')")
		r := s.follow(one, nil)
		rows := r.Rows(1)
		var wrote sync.WaitGroup
		defer wrote.Wait()
		for w := range writers {
			conn := s.connect(s.name)
			wrote.Go(func() {
				defer func() { _ = conn.Close(context.Background()) }()
				for i := range transactions {
					const write = `INSERT INTO t VALUES (%[1]d, 'new', repeat('a', 9000)); UPDATE t SET body = repeat('%[2]c', 9000) WHERE id = %[1]d;
UPDATE t SET state = 'ready' WHERE id = %[1]d`
					if _, err := conn.Exec(context.Background(), fmt.Sprintf(write, w*transactions+i, 'b'+i%20)).ReadAll(); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
		target := map[string]string{}
		for _, row := range shortened(append(rows, r.Rows(3*writers*transactions)...)) {
			kind, values, _ := strings.Cut(row, "|")
			id, _, _ := strings.Cut(values, "|")
			target[id] = values
			if kind == "-D" {
				t.Errorf("row %s was deleted", id)
			}
		}
		wrote.Wait()
		if source := slices.Sorted(slices.Values(shortened(s.rows("SELECT * FROM t")))); !slices.Equal(slices.Sorted(maps.Values(target)), source) {
			t.Error("the target differs from the source")
		}
	})
}

func TestTOASTUnderRowLevelSecurity(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec(documents, "INSERT INTO t VALUES (1, 'new', repeat('x', 9000))", "CREATE PUBLICATION "+s.name+" FOR TABLE t")
		reader := s.reader("t")
		options := one + ", debezium { publication.autocreate.mode = disabled }"
		r := reader.follow(options, nil)
		r.Rows(1)
		s.exec("INSERT INTO t VALUES (0, 'new', '')") // so that the checkpoint is behind the snapshot
		r.Rows(1)
		saved := r.Checkpoint()
		s.exec("ALTER TABLE t ENABLE ROW LEVEL SECURITY", "UPDATE t SET state = 'ready' WHERE id = 1")
		err := r.Err()
		cdctest.WantError(t, err, "row-level security", "BYPASSRLS")
		if !retry.IsPermanent(err) {
			t.Error("another attempt cannot help")
		}
		r.Stop()
		cdctest.WantError(t, reader.warnings(options), "row-level security", `ALTER ROLE "`+reader.user+`" BYPASSRLS`)

		// A policy that shows all rows is as good: a row that is not found is gone.
		s.exec("CREATE POLICY everything ON t FOR SELECT TO "+reader.user+" USING (true)", "UPDATE t SET id = 2 WHERE id = 1")
		same(t, "changes", shortened(reader.follow(options, saved).Rows(2)), "-D|1|∅|∅", "+I|2|ready|x")
	})
}

func TestTOASTFromTheOldRow(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id text PRIMARY KEY, n int); ALTER TABLE t ALTER id SET STORAGE EXTERNAL", "INSERT INTO t VALUES (repeat('k', 2500), 0)",
			"CREATE TABLE u (id int PRIMARY KEY, n int, words tsvector); ALTER TABLE u ALTER words SET STORAGE EXTERNAL, REPLICA IDENTITY FULL",
			"INSERT INTO u SELECT 1, 0, string_agg(md5(i::text), ' ')::tsvector FROM generate_series(1, 200) i")
		r := s.follow("table-names = [t, u]", nil)
		r.Rows(2)
		for _, table := range []string{"t", "u"} { // a key, and a type that the server converts to text
			s.exec("UPDATE " + table + " SET n = 1")
			if got := r.Rows(2)[1]; got != "+U|"+s.rows("SELECT * FROM " + table)[0] {
				t.Errorf("table %s: %.80q", table, got)
			}
		}
	})
}

func TestTOASTAfterRenames(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id inet PRIMARY KEY, state text, body text); ALTER TABLE t ALTER body SET STORAGE EXTERNAL", "INSERT INTO t VALUES ('10.0.0.1', 'new', repeat('x', 9000))")
	r := s.follow(one, nil)
	r.Rows(1)
	s.exec("INSERT INTO t VALUES ('10.0.0.2', 'new', '')") // so that the log has begun
	r.Rows(1)
	s.exec("UPDATE t SET state = 'ready' WHERE body <> ''; ALTER TABLE t RENAME body TO text; ALTER TABLE t RENAME id TO address")
	same(t, "changes", shortened(r.Rows(1)), "+U|10.0.0.1|ready|x")
}
