//go:build cdc

package postgrescdc

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/record"
)

// logReader reads the events of a slot, and keeps the definitions as the follower does.
type logReader struct {
	t      testing.TB
	db     *database
	tables []*record.Schema
	at     cdc.Offset
	// seen has, by schema name, the changes, the effects, and whatever else has come.
	seen map[string][]string
}

// readLog prepares the log for the tables t of all schemas.
func (s *server) readLog() *logReader {
	s.t.Helper()
	source, err := cdctest.New(s.t, cdctest.Job, "Postgres-CDC", s.block(`table-pattern = ".*[.]t"`))
	if err != nil {
		s.t.Fatal(err)
	}
	l := &logReader{t: s.t, db: s.database(), tables: source.Tables()}
	l.db.reading.whole = true
	l.db.job, l.db.publication.own = cdctest.Job.ID, true
	if l.at, err = l.db.Prepare(s.t.Context(), l.tables); err != nil {
		s.t.Fatal(err)
	}
	return l
}

// catchUp reads the log to its end, and so on for as long as it takes to publish a table and report that.
func (l *logReader) catchUp() {
	l.t.Helper()
	ctx := l.t.Context()
	log, err := l.db.Open(ctx, l.at, slices.Clone(l.tables))
	if err != nil {
		l.t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	l.seen = map[string][]string{}
	for range 5 {
		end, err := l.db.End(ctx)
		for deadline := time.Now().Add(wait.Timeout); err == nil && !l.db.Reached(l.at, end); {
			var e *cdc.Event
			e, err = log.Next(ctx, time.Second)
			if e != nil {
				l.note(e)
			} else if time.Now().After(deadline) {
				l.t.Fatal("the log does not reach its end")
			}
		}
		if err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *logReader) note(e *cdc.Event) {
	var seen []string
	switch e.Kind {
	case cdc.Commit, cdc.Idle:
		l.at = e.Offset
	case cdc.Cleared:
		seen = append(seen, "cleared")
	case cdc.Broken:
		seen = append(seen, "broken: "+e.Err.Error())
	case cdc.Altered: // it is repeated
		if name := l.tables[e.Table].Path.Schema; !slices.Contains(l.seen[name], "gap") {
			l.seen[name] = append(l.seen[name], "gap")
		}
		return
	case cdc.Insert:
		seen = append(seen, "row")
	case cdc.Columns:
		for _, c := range e.Changes {
			seen = append(seen, map[record.ChangeKind]string{record.AddColumn: "+", record.DropColumn: "-" + c.OldName, record.RenameColumn: c.OldName + ">", record.ModifyColumn: "~"}[c.Kind]+c.Column.Name)
			if c.Kind == record.AddColumn && c.Column.Default != nil {
				seen[len(seen)-1] += fmt.Sprint("=", c.Column.Default)
			}
		}
		if before, after := constraintsOf(l.tables[e.Table]), constraintsOf(e.Schema); before != after && len(e.Changes) == 0 {
			seen = append(seen, after)
		}
		l.tables[e.Table] = e.Schema
	}
	for i, name := range []string{"rewrites", "adds", "removes", "drops"} {
		if e.Effect&(1<<i) != 0 {
			seen = append(seen, name)
		}
	}
	if name := l.tables[e.Table].Path.Schema; len(seen) > 0 {
		l.seen[name] = append(l.seen[name], seen...)
	}
}

// constraintsOf shows the key, the unique keys, and the columns that are NOT NULL.
func constraintsOf(t *record.Schema) (out string) {
	if t.PrimaryKey != nil {
		out = "key(" + strings.Join(t.PrimaryKey.Columns, ",") + ")"
	}
	for _, k := range t.Constraints {
		out += "unique(" + k.Columns[0].Name + ")"
	}
	for _, c := range t.Columns {
		if c.NotNull {
			out += "!" + c.Name
		}
	}
	return out
}

// statementCase has a schema with a table t. Its statements are separated by " | " into transactions.
type statementCase struct{ name, create, change, want string }

const (
	plain       = "CREATE TABLE t (id int PRIMARY KEY, a int, b varchar(9)); INSERT INTO t VALUES (1, 1, 'x')"
	partitioned = `CREATE TABLE t (id int PRIMARY KEY, a int) PARTITION BY RANGE (id); CREATE TABLE p0 PARTITION OF t FOR VALUES FROM (0) TO (10);
CREATE TABLE other (id int PRIMARY KEY, a int); INSERT INTO t VALUES (1, 1)`
	enumerated = "CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TABLE t (id int PRIMARY KEY, a mood, b mood[]); INSERT INTO t VALUES (1, 'ok')"
	insert     = " | INSERT INTO t (id) VALUES (2)"
	create     = "CREATE TABLE p1 PARTITION OF t FOR VALUES FROM (10) TO (20)"
	attach     = "ALTER TABLE t ATTACH PARTITION other FOR VALUES FROM (10) TO (20)"
)

var statementCases = []statementCase{
	{"every_type", strings.ReplaceAll(everyType, "TABLE every", "TABLE t") + `; CREATE UNIQUE INDEX ON t (c DESC, b); ALTER TABLE t ADD co text COLLATE "C"`, "INSERT INTO t (a) VALUES (true)", "row"},
	{"maintenance", plain + "; ALTER TABLE t ADD c int DEFAULT 5", "VACUUM FULL t | CLUSTER t USING t_pkey | ANALYZE t | REINDEX TABLE t" + insert, "row"},
	{"truncate", plain, "TRUNCATE t" + insert, "cleared row"},
	{"converted", plain, "ALTER TABLE t ALTER a TYPE bigint USING a * 100" + insert, "~a rewrites row"},
	{"using_same_type", plain, "ALTER TABLE t ALTER a TYPE int USING a * 100" + insert, "row rewrites"},
	{"using_with_default", plain + "; ALTER TABLE t ALTER a SET DEFAULT 3", "ALTER TABLE t ALTER a TYPE int USING a * 100", "rewrites"},
	{"key_rewritten_later", plain, "ALTER TABLE t ADD c int DEFAULT 3" + insert + " | ALTER TABLE t ALTER id TYPE int USING id + 5", "+c rewrites row rewrites removes"},
	{"longer", plain, "ALTER TABLE t ALTER b TYPE varchar(20)", "~b"},
	{"collated", plain, `ALTER TABLE t ALTER b TYPE varchar(9) COLLATE "C"`, "~b"},
	{"enum_added", enumerated, "ALTER TYPE mood ADD VALUE 'glad' BEFORE 'sad' | INSERT INTO t VALUES (2, 'glad', '{glad}')", "row"},
	{"enum_renamed", enumerated, "ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'", "rewrites"},
	{"enum_renamed_in_array", enumerated, "INSERT INTO t VALUES (2, NULL, '{ok}') | ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'", "row rewrites"},
	{"enum_short_lived", enumerated, "ALTER TYPE mood ADD VALUE 'x' | INSERT INTO t VALUES (2, 'x') | ALTER TYPE mood RENAME VALUE 'x' TO 'y'", "row rewrites"},
	{"field_added", "CREATE TYPE pair AS (x int); CREATE TABLE t (id int PRIMARY KEY, a pair)", "INSERT INTO t VALUES (2, '(1)') | ALTER TYPE pair ADD ATTRIBUTE y int", "broken: does not fit its type"},
	{"enum_dropped", enumerated, "INSERT INTO t VALUES (2, 'ok') | ALTER TABLE t ALTER a TYPE text, DROP b | DROP TYPE mood", "row -b ~a rewrites"},
	{"added", plain, "ALTER TABLE t ADD c int | ALTER TABLE t ALTER c SET DEFAULT 7", "+c"},
	{"added_default", plain, "ALTER TABLE t ADD c boolean NOT NULL DEFAULT true | ALTER TABLE t ALTER c SET DEFAULT false" + insert, "+c=true row"},
	{"added_default_lost", plain, "ALTER TABLE t ADD c int DEFAULT 5 | ALTER TABLE t ALTER c DROP DEFAULT | VACUUM FULL t", "+c rewrites"},
	{"added_volatile", plain, "ALTER TABLE t ADD c float DEFAULT random()" + insert, "+c rewrites row"},
	{"added_identity", plain, "ALTER TABLE t ADD c int GENERATED ALWAYS AS IDENTITY", "+c rewrites"},
	{"added_generated", plain, "ALTER TABLE t ADD c int GENERATED ALWAYS AS (a) STORED" + insert, "row"},
	{"expression_dropped", plain + "; ALTER TABLE t ADD c int GENERATED ALWAYS AS (a) STORED", "ALTER TABLE t ALTER c DROP EXPRESSION" + insert, "+c rewrites row"},
	{"added_again", plain, "ALTER TABLE t DROP b | ALTER TABLE t ADD b varchar(9)" + insert, "row rewrites"},
	{"renamed", plain, "ALTER TABLE t RENAME a TO c" + insert + " | ALTER TABLE t RENAME c TO d", "a>c row c>d"},
	{"names_swapped", plain, "ALTER TABLE t RENAME a TO c; ALTER TABLE t RENAME id TO a; ALTER TABLE t RENAME c TO id", "key(a)!a rewrites"},
	{"null_allowed", plain + "; ALTER TABLE t ALTER a SET NOT NULL", "ALTER TABLE t ALTER a DROP NOT NULL" + insert, "key(id)!id row"},
	{"null_forbidden", plain, "INSERT INTO t VALUES (2) | UPDATE t SET a = id | ALTER TABLE t ALTER a SET NOT NULL, ADD UNIQUE (a)", "row key(id)unique(a)!id!a"},
	{"unique_dropped", plain + "; ALTER TABLE t ADD UNIQUE (a)", "ALTER TABLE t DROP CONSTRAINT t_a_key" + insert, "key(id)!id row"},
	{"key_changed", plain, "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (a, id) | INSERT INTO t VALUES (1, 2)", "key(a,id)!id!a row"},
	{"identity_changed", plain + "; ALTER TABLE t ALTER a SET NOT NULL, ADD UNIQUE (a)", "ALTER TABLE t REPLICA IDENTITY USING INDEX t_a_key | UPDATE t SET id = 2", "broken: column id is not in the replica identity"},

	{"partition_created", partitioned, create + "; INSERT INTO t VALUES (11)", "row"},
	{"partition_empty", partitioned, attach, ""},
	{"partition_attached", partitioned, "INSERT INTO other VALUES (11) | " + attach, "adds"},
	{"partition_loaded", partitioned, "CREATE TABLE p1 (LIKE t INCLUDING ALL); INSERT INTO p1 VALUES (11); " + strings.Replace(attach, "other", "p1", 1), "adds"},
	{"partition_detached", partitioned, "ALTER TABLE t DETACH PARTITION p0", "removes"},
	{"partition_back", partitioned, "ALTER TABLE t DETACH PARTITION p0; DELETE FROM p0; ALTER TABLE t ATTACH PARTITION p0 DEFAULT", "adds removes"},
	{"partition_truncated", partitioned, "TRUNCATE p0", "adds removes"},
	{"partition_short_lived", partitioned, create + " | INSERT INTO t VALUES (11) | DROP TABLE p1", "row removes"},
	{"partition_unlogged", partitioned, "ALTER TABLE p0 SET UNLOGGED", "gap adds removes"},
	{"partitions_truncated", partitioned, "TRUNCATE t" + insert, "cleared row"},
	{"partitions_added_to", partitioned, "ALTER TABLE t ADD c int DEFAULT 5" + insert, "+c=5 row"},

	{"dropped", plain, "DROP TABLE t", "drops"},
	{"moved", plain, "ALTER TABLE t RENAME TO u; INSERT INTO u VALUES (2)", "drops"},
	{"moved_back", plain, "ALTER TABLE t RENAME TO u | INSERT INTO u VALUES (2) | ALTER TABLE u RENAME TO t", "row"},
	{"swapped", plain, "CREATE TABLE u (id int PRIMARY KEY, a int) | ALTER TABLE t RENAME TO old; ALTER TABLE u RENAME TO t", "-b rewrites adds removes"},
	{"created_again", plain, "DROP TABLE t | " + plain, "rewrites adds removes"},
	{"created_without_key", plain, "DROP TABLE t; CREATE TABLE t (id int)", "broken: UPDATE and DELETE on it fail"},
	{"unpublished", plain, "ALTER PUBLICATION $ DROP TABLE t" + insert, "adds removes"},
	{"published_again", plain, "ALTER PUBLICATION $ DROP TABLE t" + insert + " | ALTER PUBLICATION $ ADD TABLE t", "adds removes"},
}

// TestWhatStatementsDo runs DDL while the job is stopped, so the catalog is ahead of the log.
func TestWhatStatementsDo(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		for _, c := range statementCases {
			s.exec("CREATE SCHEMA " + c.name + "; SET search_path = " + c.name + "; " + c.create)
		}
		l := s.readLog()
		planned := slices.Clone(l.tables)
		l.catchUp()
		if !slices.Equal(planned, l.tables) {
			t.Errorf("tables have changed without a statement: %q", l.seen)
		}
		for _, c := range statementCases {
			s.exec(append([]string{"SET search_path = " + c.name}, strings.Split(strings.ReplaceAll(c.change, "$", s.name), " | ")...)...)
		}
		l.catchUp()
		for _, c := range statementCases {
			got := strings.Join(l.seen[c.name], " ")
			if part, broken := strings.CutPrefix(c.want, "broken: "); got != c.want && !(broken && strings.Contains(got, part)) {
				t.Errorf("%s: %q, want %q", c.name, got, c.want)
			}
		}
		l.catchUp()
		for name, seen := range l.seen {
			if name != "created_without_key" && name != "partition_unlogged" {
				t.Errorf("%s is reported twice: %q", name, seen)
			}
		}
	})
}

// TestSchemasWithoutFacts has tables as they are stored in format 2.
func TestSchemasWithoutFacts(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres")
	cases := []statementCase{
		{"same", plain + "; ALTER TABLE t DROP a", "VACUUM FULL t" + insert, "row"},
		{"parts", partitioned, "SELECT" + insert, "row"},
		{"renamed", plain, "ALTER TABLE t RENAME a TO c" + insert, "a>c row"},
		{"added", plain, "ALTER TABLE t ADD c int", "+c"},
		{"serial", plain, "ALTER TABLE t ADD c serial", "+c rewrites"},
	}
	for _, c := range cases {
		s.exec("CREATE SCHEMA " + c.name + "; SET search_path = " + c.name + "; " + c.create)
	}
	l := s.readLog()
	for _, table := range l.tables {
		table.Options = map[string]string{"pg_attribute.attnum": table.Options["pg_attribute.attnum"]}
	}
	for _, c := range cases {
		s.exec(append([]string{"SET search_path = " + c.name}, strings.Split(c.change, " | ")...)...)
	}
	l.catchUp()
	for _, c := range cases {
		same(t, c.name, l.seen[c.name], strings.Fields(c.want)...)
	}
	s.exec("ALTER TABLE same.t ALTER b TYPE varchar(9) USING 'y'")
	l.catchUp()
	same(t, "with facts", l.seen["same"], "rewrites")
}
