//go:build databases

package sink

import (
	"cmp"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const (
	constraintsOfT = "SELECT conname FROM pg_constraint WHERE conrelid = 't'::regclass AND contype <> 'n' ORDER BY 1"
	countMarks     = "SELECT count(*) FROM pg_constraint WHERE conname = 'seikan_incomplete_key' " +
		"AND connamespace = current_schema()::regnamespace"
)

// keyedSource returns a schema with the tables large and small.
func keyedSource(t *testing.T) string {
	return jdbctest.PostgresDB(t, "CREATE TABLE large (id int PRIMARY KEY, name text)", "CREATE TABLE small (LIKE large INCLUDING ALL)",
		"INSERT INTO large SELECT generate_series(1, 10000)")
}

// loadOf returns the job of a sink that gets the only table of a source.
func loadOf(t *testing.T, from plugin.Source) plugin.Job {
	job := jdbctest.Job(t)
	job.Source, job.Origin = from, from
	job.Replayable = true
	job.Derivation = &plugin.Derivation{Source: from.Tables()[0]}
	job.Key = plugin.Key{Columns: []string{"id"}, Origin: plugin.DeclaredKey, Primary: true}
	return job
}

func sinkOfLoad(t *testing.T, job plugin.Job, db, text string) *sink {
	t.Helper()
	s, err := factory.New(t.Context(), job, job.Derivation.Source, jdbctest.Options(t, Spec(), db, text))
	if err != nil {
		t.Fatal(err)
	}
	return s.(*sink)
}

func taskOfRun(t *testing.T, run string, attempt int64) plugin.Task {
	task := plugintest.Task(t, attempt)
	task.RunID = run
	task.Completes = true
	return task
}

// writeSplit writes rows without applying the save modes, and returns the commits.
func writeSplit(t *testing.T, s *sink, task plugin.Task, split string, lines ...string) []plugin.State {
	t.Helper()
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	noError(t, err)
	defer w.Close()
	b := batch(t, s.Input, lines...)
	defer b.Release()
	b.Split = split
	noError(t, w.Write(t.Context(), 0, b))
	prepared, err := plugintest.Prepare(t.Context(), w, record.Barrier{Kind: record.CompletedPoint})
	noError(t, err)
	return prepared.Commits
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyAKeyThatArrivesOnceIsDeferred(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	from := keyedSource(t)
	const replacing = "data_save_mode = DROP_DATA"
	converted := map[string]plugin.DerivedColumn{"id": {Name: "id", Values: plugin.Converted}}
	for name, c := range map[string]struct {
		source, sink, existing string
		job                    func(*plugin.Job)
		marks                  string
	}{
		"created":              {marks: "1"},
		"staged":               {sink: replacing, existing: "id bigint PRIMARY KEY, name text", marks: "1"},
		"recreated":            {sink: "schema_save_mode = RECREATE_SCHEMA", existing: "other int", marks: "1"},
		"existing":             {existing: "id int PRIMARY KEY, name text"},
		"staged as real":       {sink: replacing, existing: "id real PRIMARY KEY, name text"},
		"staged with options":  {sink: replacing, existing: "id int PRIMARY KEY WITH (fillfactor = 70), name text"},
		"small":                {source: "table_path = small"},
		"split by another":     {source: "table_path = large\n partition_column = name"},
		"without a ledger":     {sink: "is_exactly_once = false"},
		"another key":          {sink: "primary_keys = [name]"},
		"converted":            {job: func(j *plugin.Job) { j.Derivation.Columns = converted }},
		"not enforced":         {job: func(j *plugin.Job) { j.Key.Origin = plugin.NamedKey }},
		"captured":             {job: func(j *plugin.Job) { j.Captured = true }},
		"beside an older node": {job: func(j *plugin.Job) { j.OldestRelease = "0.3.0" }},
	} {
		t.Run(name, func(t *testing.T) {
			db := jdbctest.PostgresDB(t)
			if c.existing != "" {
				jdbctest.Exec(t, db, "CREATE TABLE t ("+c.existing+")")
			}
			job := loadOf(t, mustSource(t, from, cmp.Or(c.source, "table_path = large")))
			if c.job != nil {
				c.job(&job)
			}
			s, task := sinkOfLoad(t, job, db, generated+c.sink), taskOfRun(t, "first", 1)
			noError(t, s.PrepareTable(t.Context(), task))
			commits := writeSplit(t, s, task, "a", "+I|1|a")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, countMarks), cmp.Or(c.marks, "0"))
			if s.stages() {
				noError(t, committer{s, task}.Commit(t.Context(), commits))
			} else {
				noError(t, s.alone().Complete(t.Context(), task))
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, constraintsOfT), "t_pkey")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT name FROM t"), "a")
		})
	}
}

func TestADeferredKeyPrecedesAllOtherWriters(t *testing.T) {
	t.Parallel()
	from := mustSource(t, keyedSource(t), "table_path = large")
	unfinished := func(t *testing.T) (string, *sink) {
		db := jdbctest.PostgresDB(t)
		s, task := sinkOfLoad(t, loadOf(t, from), db, generated), taskOfRun(t, "first", 1)
		noError(t, s.PrepareTable(t.Context(), task))
		writeSplit(t, s, task, "a", "+I|1|old")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, constraintsOfT), "seikan_incomplete_key")
		return db, s
	}
	for name, next := range map[string]func(t *testing.T, db string, s *sink){
		"a later attempt":        func(t *testing.T, _ string, s *sink) { writeSplit(t, s, taskOfRun(t, "first", 2), "b", "+I|1|new") },
		"a restore of other run": func(t *testing.T, _ string, s *sink) { writeSplit(t, s, taskOfRun(t, "other", 1), "b", "+I|1|new") },
		"changes, during the load": func(t *testing.T, db string, s *sink) {
			job := loadOf(t, from)
			job.Captured = true
			noError(t, sinkOfLoad(t, job, db, generated).PrepareTable(t.Context(), taskOfRun(t, "other", 1)))
			writeSplit(t, s, taskOfRun(t, "first", 1), "b", "+I|1|new")
		},
		"a query": func(t *testing.T, db string, s *sink) {
			own := mustSink(t, db, s.Input, `query = "update t set name = :name where id = :id"`)
			noError(t, write(t, own, taskOfRun(t, "other", 1), batch(t, s.Input, "+I|1|new")))
		},
		"the user": func(t *testing.T, db string, s *sink) {
			jdbctest.Exec(t, db, "ALTER TABLE t ADD PRIMARY KEY (id)")
			writeSplit(t, s, taskOfRun(t, "first", 2), "b", "+I|1|new")
		},
		"the load, if it must upsert": func(t *testing.T, db string, s *sink) {
			jdbctest.Exec(t, db, "CREATE RULE forbids_copy AS ON DELETE TO t DO INSTEAD NOTHING")
			writeSplit(t, s, taskOfRun(t, "first", 1), "b", "+I|1|new")
		},
	} {
		t.Run(name, func(t *testing.T) {
			db, s := unfinished(t)
			next(t, db, s)
			jdbctest.WantRows(t, jdbctest.Rows(t, db, constraintsOfT), "t_pkey")
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT * FROM t"), "1|new")
		})
	}
	t.Run("a dry run changes nothing", func(t *testing.T) {
		db, s := unfinished(t)
		task := taskOfRun(t, "other", 1)
		task.DryRun = true
		noError(t, s.PrepareTable(t.Context(), task))
		jdbctest.WantRows(t, jdbctest.Rows(t, db, constraintsOfT), "seikan_incomplete_key")
	})
	t.Run("a repeated key fails every run", func(t *testing.T) {
		db, s := unfinished(t)
		jdbctest.Exec(t, db, "INSERT INTO t VALUES (1, 'again')", "CREATE TABLE t_pkey ()")
		jdbctest.WantError(t, s.alone().Complete(t.Context(), taskOfRun(t, "first", 1)), "the same key twice", `"t"`)
		jdbctest.WantError(t, s.PrepareTable(t.Context(), taskOfRun(t, "other", 1)), "delete the repeated rows")
		jdbctest.Exec(t, db, "DELETE FROM t WHERE name = 'again'")
		noError(t, s.PrepareTable(t.Context(), taskOfRun(t, "other", 1)))
		jdbctest.WantRows(t, jdbctest.Rows(t, db, constraintsOfT), "t_pkey1")
	})
}

func TestKeysOfMySQLCompareAlike(t *testing.T) {
	t.Parallel()
	in := mustSource(t, jdbctest.MySQLDB(t, "mariadb", `CREATE TABLE t (a int unsigned, b char(36), c varbinary(16), d decimal(9,2),
e varchar(700), f varchar(9), g varchar(9), h varchar(9) CHARSET cp932, i decimal(9,2), j datetime) CHARSET utf8mb4`), "table_path = t")
	stored := mustSource(t, jdbctest.PostgresDB(t, `CREATE TABLE t (a bigint, b varchar(36), c bytea, d numeric(9,2),
e text, f char(9), g varchar(8), h text, i numeric(9,1), j timestamptz)`), "table_path = t")
	var alike []string
	for i, c := range in.Tables()[0].Columns {
		if comparesAlike(c, stored.Tables()[0].Columns[i], false, longestDeferredKey) {
			alike = append(alike, c.Name)
		}
	}
	jdbctest.WantRows(t, alike, "a", "b", "c", "d")
}
