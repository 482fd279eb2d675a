package mysqlcdc

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-mysql-org/go-mysql/mysql"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/cdctest"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

func (s *server) options(text string) *option.Values {
	tree, err := conf.Parse("job.conf", []byte(s.block(text)), conf.Options{})
	check(s.t, err)
	opts, problems := spec().Parse(tree)
	check(s.t, problems.Err())
	return opts
}

// mentions fails unless an error has a text, or is nil if that is empty.
func mentions(t *testing.T, what string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: got the error %v, want %q", what, err, want)
	}
}

func TestAMirrorNeedsACompleteLog(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", threeTables, "CREATE VIEW v AS SELECT * FROM t")
	for _, c := range []struct{ table, variable, value, query, answer, want string }{
		{table: "t"},
		{table: "v", want: "is a view"},
		{"t", "log_bin", "OFF", "", "", "binary logging is disabled"},
		{"t", "binlog_format", "MIXED", "", "", "binlog_format is MIXED"},
		{"t", "binlog_row_image", "NOBLOB", "", "", "binlog_row_image is NOBLOB"},
		{"t", "binlog_row_value_options", "PARTIAL_JSON", "", "", "parts of changed JSON"},
		{"t", "log_replica_updates", "OFF", "", "", ""},
		{"t", "log_replica_updates", "ON", "SHOW REPLICA STATUS", "SELECT 1", ""},
		{"t", "log_replica_updates", "OFF", "SHOW REPLICA STATUS", "SELECT 1", "lacks the replicated changes"},
		{"t", "", "", "SHOW BINARY LOG STATUS", "SELECT 'binlog.000001', 4, 'a,shop', 'shop'", ""},
		{"t", "", "", "SHOW BINARY LOG STATUS", "SELECT 'binlog.000001', 4, 'shops', ''", "binlog_do_db is shops"},
		{"t", "", "", "SHOW BINARY LOG STATUS", "SELECT 'binlog.000001', 4, '', 'a,shop'", "binlog_ignore_db is a,shop"},
		{"t", "", "", "SELECT table_type, COALESCE", "SELECT 'SYSTEM VERSIONED', 'InnoDB'", "is system-versioned"},
	} {
		r := s.record(c.table)
		r.db.mirror = true
		r.db.variables[c.variable] = c.value
		s.player.rewrite.Store(new(func(query string) string {
			if c.query != "" && strings.HasPrefix(query, c.query) {
				return c.answer
			}
			return query
		}))
		i := &inspection{db: r.db, Findings: cdc.FindingsOf(cdctest.Job, s.options("table-names = [t]"))}
		mentions(t, fmt.Sprint(c), i.all(t.Context(), r.tables), c.want)
	}
}

func TestAnInspectionFindsCascadesAndEnginesWithoutSnapshots(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb", parentAndChild,
		"CREATE TABLE plain (id int PRIMARY KEY) ENGINE = MyISAM; CREATE TABLE bare (id int) ENGINE = Aria; CREATE TABLE keyless (id int)")
	r := s.record("c", "plain")
	r.db.followsCascades = true
	job := cdctest.Job
	job.Differences = new(report.Set)
	i := &inspection{db: r.db, Findings: cdc.FindingsOf(job, s.options("table-names = [c]"))}
	check(t, i.all(t.Context(), r.tables))
	cdctest.WantError(t, i.Options.Unused(), "c_ibfk_1 (ON DELETE CASCADE)", "shop.plain has the engine MyISAM")
	check(t, i.differences(t.Context(), r.tables))
	equal(t, "rules of both inspections", len(i.Rules), 2)
	c := i.Rules[0].Cascade
	equal(t, "the rule", fmt.Sprintf("%v %s %v %s/%s", c.Columns, c.Parent, c.ParentColumns, c.OnDelete, c.OnUpdate), "[p] shop.p [id] CASCADE/")
	known, _ := cdc.ForeignKeysOf(r.tables[0])
	equal(t, "keys in the schema", len(known.Keys), 1)
	_, cascades := r.db.cascadesFrom.Load("shop.p")
	equal(t, "deletes of the parent cascade", cascades, true)
	for table, want := range map[string]bool{"plain": true, "keyless": true, "bare": false} {
		equal(t, "the job can follow table "+table, r.db.Unfollowable(r.describe(table)) == "", want)
	}
}

func TestOptionsChooseTheTypesOfASource(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb", "CREATE TABLE t (id int PRIMARY KEY, flag bool, at timestamp NULL)")
	for text, want := range map[string]string{"": "BOOLEAN TIMESTAMP_TZ", "int_type_narrowing = false, server-time-zone = UTC": "TINYINT TIMESTAMP"} {
		source, err := cdctest.New(t, cdctest.Job, "MySQL-CDC", s.block("table-names = [t]\n"+text))
		check(t, err)
		table := source.Tables()[0]
		equal(t, "the types with "+text, fmt.Sprint(table.Columns[1].Type, table.Columns[2].Type), want)
		equal(t, "the engine in the schema", factsOf(table).Engine, "innodb")
	}
}

func TestOptionsChooseTablesAndPositions(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb", threeTables)
	r := s.record()
	o := jdbcsource.CaptureOptions{URL: "jdbc:mysql://" + s.address + "/shop", User: s.user, Timeout: time.Minute, Properties: map[string]string{}}
	for text, want := range map[string]string{
		"table-names = [t]": "",
		`table-pattern = ".*[.]t", database-pattern = "sho."`: "",
		`table-pattern = ".*[.]t", database-pattern = "sho"`:  "matches the database of none",
		"table-names = [shop.t], database-names = [other]":    "none of the tables is in other",
	} {
		tables, err := r.db.chooseTables(t.Context(), cdctest.Job, s.options(text), o)
		mentions(t, text, err, want)
		equal(t, "only t is chosen by "+text, len(tables) == 1 && tables[0].Path == shopTable("t"), want == "")
	}
	end := offsetOf(t, r.end()).place()
	for text, want := range map[string]string{
		"": "",
		"startup.mode = earliest, stop.mode = latest":                                            "start binlog.000001:4 stop " + end,
		"startup.mode = latest, stop { mode = specific, specific-offset { file = b, pos = 9 } }": "start " + end + " stop b:9",
		"startup { mode = specific, specific-offset { file = a, pos = 7 } }":                     "start a:7",
	} {
		opts := s.options("table-names = [t]\n" + text)
		var got []string
		for i, find := range []offsetFunc{r.db.startOffset(opts), r.db.stopOffset(opts)} {
			if find != nil {
				at, err := find(t.Context())
				check(t, err)
				got = append(got, []string{"start", "stop"}[i], offsetOf(t, at).place())
			}
		}
		equal(t, "the positions of "+text, strings.Join(got, " "), want)
	}
}

func TestAJobAsksForTheLogWithAFreeID(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb", "DO GET_LOCK('seikan server-id 2', 0), GET_LOCK('seikan server-id 3 of a range', 0)")
	for _, c := range []struct {
		ids, problem string
		want         uint32
	}{{"1-4", "", 4}, {"2-3", "", 3}, {"4294967295", "", 1<<32 - 1}, {"2", "in use by another Seikan job", 0}} {
		r := s.record()
		s.exec("CREATE OR REPLACE TABLE t (id int)")
		r.db.locksID = true
		var err error
		r.db.ids, err = replicaIDs(s.options("table-names = [t], server-id = " + c.ids))
		check(t, err)
		holder, err := r.db.idHolder(t.Context())
		check(t, err)
		equal(t, "another job holds all of "+c.ids, holder != "", c.problem != "")
		mentions(t, c.ids, r.catchUp(func(*log, *cdc.Event) {}), c.problem)
		equal(t, "the ID from "+c.ids, s.player.replica.Swap(0), c.want)
	}
	for _, ids := range []string{"0", "5-4", "1-x", "4294967296"} {
		_, err := replicaIDs(s.options("table-names = [t], server-id = " + ids))
		mentions(t, ids, err, "not a valid server ID")
	}
	for _, ids := range [][]uint32{{1}, {1, 2}} {
		err := (&database{ids: ids}).explain(&mysql.MyError{Code: 4052})
		equal(t, fmt.Sprint("a conflict ends a job with the IDs ", ids), retry.IsPermanent(err), len(ids) == 1)
	}
}

func TestVersionsAndSettingsSayWhatAServerDoes(t *testing.T) {
	for version, want := range map[string]string{
		"8.0.18-log": "true false SHOW MASTER STATUS", "8.0.19": "false false SHOW MASTER STATUS", "8.2.0": "false false SHOW BINARY LOG STATUS",
		"9.5.0": "false false SHOW BINARY LOG STATUS", "9.6.0-1": "false true SHOW BINARY LOG STATUS",
	} {
		db := &database{variables: map[string]string{"version": version}}
		equal(t, "widths, cascades and the query of "+version, fmt.Sprintln(db.showsWidths(), db.logsCascades(), db.statusQuery()), want+"\n")
	}
	db := &database{variables: map[string]string{"expire_logs_days": "1.5", "lower_case_table_names": "2"}}
	equal(t, "the retention in days", db.logRetention(), 36*time.Hour)
	db.variables["binlog_expire_logs_seconds"] = "60"
	equal(t, "the retention in seconds", db.logRetention(), time.Minute)
	equal(t, "a name without case", db.parse(loggedQuery{text: "TRUNCATE Shop.T"}).tables[0], shopTable("t"))
	equal(t, "a quoted name", sqlName(shopTable("a`b")), "`shop`.`a``b`")
}
