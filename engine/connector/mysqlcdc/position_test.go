package mysqlcdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/plugin"
)

const otherServer = "3e11fa47-71ca-11e1-9e33-c80aa9429562"

func offsetOf(t testing.TB, text cdc.Offset) offset {
	t.Helper()
	o, err := parseOffset(text)
	check(t, err)
	return o
}

// snapshot returns the position of a new snapshot of a table.
func (r *recording) snapshot(table string) (at string) {
	check(r.s.t, r.db.conn.Do(r.s.t.Context(), func(ctx context.Context, conn *sql.Conn) (err error) {
		at, err = r.db.Begin(ctx, conn, table)
		_, rollback := conn.ExecContext(ctx, "ROLLBACK")
		return errors.Join(err, rollback)
	}))
	return at
}

// transactions reads to the end of the log.
func (r *recording) transactions() (all []cdc.Transaction) {
	check(r.s.t, r.catchUp(func(_ *log, e *cdc.Event) {
		if e.Kind == cdc.Begin {
			all = append(all, e.Transaction)
		}
	}))
	return all
}

func (r *recording) contains(snapshot string, transaction cdc.Transaction) bool {
	contains, err := r.db.Contains(snapshot)
	check(r.s.t, err)
	return contains(&transaction)
}

func TestPositionsAreThoseOfTheServer(t *testing.T) {
	taped(t, func(t *testing.T, s *server) {
		s.exec(threeTables)
		r := s.record("u")
		s.exec("FLUSH BINARY LOGS; " + awaitCheckpoint) // the job learns the GTIDs there
		equal(t, "snapshots are exact", r.db.Exact(), s.part != "mysql56")
		const next = "gtid_next = '" + otherServer
		for i, setting := range map[string][]string{
			"mysql56": {"@a = 1", "@a = 2"},
			"mariadb": {"@a = 1", "gtid_domain_id = 70000, server_id = 4294967295, gtid_seq_no = 5000000000", "@a = 2"},
			"mysql": {"@a = 1", "binlog_transaction_compression = ON", next + ":5000000000'", next + ":tag:1'", next + ":tag:300'",
				next + ":" + strings.Repeat("t", 32) + ":9223372036854775806'"},
		}[s.part] {
			before, start := r.snapshot(""), offsetOf(t, r.end())
			s.exec(fmt.Sprintf("SET timestamp = 1700000000, %s; INSERT INTO u VALUES (%d); /*!80000 SET gtid_next = AUTOMATIC */", setting, i))
			after, transaction := r.snapshot(""), r.transactions()[0]
			got, want := offsetOf(t, r.from), offsetOf(t, cdc.Offset(after))
			equal(t, "the start of the transaction", offsetOf(t, transaction.At).place(), start.place())
			equal(t, "its time", transaction.Time.Unix(), 1700000000)
			equal(t, "its end", got.place(), want.place())
			equal(t, "its server", got.server, r.db.server())
			equal(t, "the GTIDs at its end", fmt.Sprint(parseGTIDs(got.gtids, r.db.mariadb)), fmt.Sprint(parseGTIDs(want.gtids, r.db.mariadb)))
			equal(t, "an earlier snapshot contains it", r.contains(before, transaction), false)
			equal(t, "a later snapshot contains it", r.contains(after, transaction), r.db.Exact())
		}
		read := offsetOf(t, r.from).gtids
		r.from = r.end()
		r.yields("FLUSH BINARY LOGS; "+awaitCheckpoint, "")
		equal(t, "the GTIDs at the start of a file", offsetOf(t, r.from).gtids, read)
	})
}

func TestGTIDsContinueALogWhoseFileIsGone(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(threeTables + "; /*!80300 SET gtid_next = 'AUTOMATIC:tag' */")
		r := s.record("u")
		first, err := r.db.Prepare(t.Context(), nil)
		check(t, err)
		r.from = first
		r.yields("INSERT INTO u VALUES (1)", "{ u insert(1) }")
		r.from = offset{file: "binlog.000001", pos: 4, server: otherServer, gtids: offsetOf(t, r.from).gtids}.text()
		r.yields("INSERT INTO u VALUES (2)", "{ u insert(2) }")
		r.yields("FLUSH BINARY LOGS; "+awaitCheckpoint+"; PURGE BINARY LOGS TO 'binlog.000002'; INSERT INTO u VALUES (3)", "{ u insert(3) }")
		r.db.endAtPlanning = first
		prepared, err := r.db.Prepare(t.Context(), nil)
		check(t, err)
		equal(t, "the log begins before the plan", prepared, first)
		ahead := map[string]string{"mysql": otherServer + ":1", "mariadb": "0-1-999"}[s.part]
		for from, reason := range map[cdc.Offset]string{
			first: "has deleted",
			offset{"binlog.000001", 4, r.db.server(), ""}.text():     "has deleted the file binlog.000001",
			offset{"binlog.000002", 4, otherServer, ""}.text():       "a different server",
			offset{"binlog.000002", 4, r.db.server(), ahead}.text():  "does not have all transactions",
			offset{"binlog.000002", 99999, r.db.server(), ""}.text(): "shorter than the position",
		} {
			r.from = from
			wantPermanent(t, r.catchUp(func(*log, *cdc.Event) {}), reason)
		}
	})
}

// TestRowsTellWhatTheSnapshotOfABusyServerContains commits a transaction just before each snapshot, and one just after it.
func TestRowsTellWhatTheSnapshotOfABusyServerContains(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", "CREATE TABLE t (n int, id char(1) PRIMARY KEY); INSERT INTO t VALUES (0, 'a'); CREATE TABLE keyless (n int)")
	r := s.record("t", "keyless")
	r.db.tables = r.tables
	const starts, last = "START TRANSACTION WITH CONSISTENT SNAPSHOT", attempts + 1
	previous, snapshots := "", 0
	s.player.rewrite.Store(new(func(query string) string {
		if query == starts {
			snapshots++
		}
		table := map[bool]string{true: "INSERT INTO keyless VALUES (1)", false: "UPDATE t SET n = n + 1"}
		if query == starts || previous == starts {
			s.exec(table[snapshots < last])
		}
		previous = query
		return query
	}))
	snapshot := r.snapshot("shop.keyless")
	s.player.rewrite.Store(nil)
	all := r.transactions()
	equal(t, "transactions until the table without a key is unchanged", len(all), 2*last)
	for i, transaction := range all {
		equal(t, "the snapshot contains "+transaction.Name, r.contains(snapshot, transaction), i < len(all)-1)
	}
}

func TestASnapshotThatCannotBeComparedDefersATableWithoutAKey(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE keyless (n int)")
	r := s.record("t", "keyless")
	r.db.tables = r.tables
	r.db.followsKeyless = true
	s.player.rewrite.Store(new(func(query string) string {
		if strings.HasPrefix(query, "START TRANSACTION") {
			s.exec("ALTER TABLE t COMMENT 'changed'; ALTER TABLE t FORCE")
		}
		return query
	}))
	equal(t, "a table without a key has a position", r.snapshot("shop.keyless") != "", false)
	equal(t, "a table with a key has a position", r.snapshot("shop.t") != "", true)
}

func TestAJobStartsWithTheFirstTransactionOfASecond(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", threeTables+"; DO SLEEP(1)")
	r := s.record("u")
	s.exec("INSERT INTO u VALUES (1); FLUSH BINARY LOGS; DO SLEEP(1); INSERT INTO u VALUES (2); DO SLEEP(1)")
	all := r.transactions()
	for since, want := range map[time.Time]cdc.Offset{
		all[0].Time: all[0].At, all[1].Time.Add(999 * time.Millisecond): all[1].At, all[1].Time.Add(time.Second): r.end(),
	} {
		got, err := r.db.firstSince(t.Context(), since)
		check(t, err)
		equal(t, "the position of a time", offsetOf(t, got).place(), offsetOf(t, want).place())
	}
	for distance, reason := range map[time.Duration]string{time.Hour: "in the future", -time.Hour: "the binary log begins at"} {
		_, err := r.db.firstSince(t.Context(), all[0].Time.Add(distance))
		wantPermanent(t, err, reason)
	}
	earliest, err := r.db.earliest(t.Context())
	check(t, err)
	equal(t, "the start of the log", offsetOf(t, earliest), offset{"binlog.000001", 4, r.db.server(), ""})
}

func TestAHandoverSkipsTheRowsThatWereDelivered(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", threeTables)
	r := s.record("t")
	start := offsetOf(t, r.from)
	s.exec("SET timestamp = 1700000000, binlog_rows_query_log_events = OFF; " +
		"BEGIN; INSERT INTO t VALUES (1, ''), (2, ''); UPDATE t SET v = 'x'; UPDATE t SET id = id + 2; COMMIT")
	listed, err := r.db.rows(t.Context(), fmt.Sprint("SHOW BINLOG EVENTS FROM ", start.pos))
	check(t, err)
	begin, end := listed[1][1], strconv.FormatUint(offsetOf(t, r.end()).pos, 10)
	type values = map[string]string
	locate := func(changed values) (cdc.Handover, error) {
		saved := values{"file": start.file, "pos": begin, "event": "2", "row": "1", "ts_sec": "1700000000", "server_id": "1", "gtids": r.db.server() + ":1-5"}
		maps.Copy(saved, changed)
		return r.db.Locate(t.Context(), saved, r.tables)
	}
	for want, saved := range map[string]values{
		fmt.Sprint(start.pos, " 1 false"): nil,
		fmt.Sprint(start.pos, " 6 false"): {"event": "4", "row": "2"},
		fmt.Sprint(start.pos, " 7 true"):  {"event": "6"},
		end + " 0 false":                  {"pos": end, "event": "", "row": ""},
	} {
		h, err := locate(saved)
		check(t, err)
		equal(t, "the position, the skipped rows, and whether one may repeat", fmt.Sprint(offsetOf(t, h.Offset).pos, h.Skip, h.MayRepeat), want)
	}
	for want, cases := range map[error][]values{
		plugin.ErrPositionGone: {{"pos": "x"}, {"file": "binlog.000009"}},
		plugin.ErrOtherSchema:  {{"pos": "4", "gtids": ""}},
		plugin.ErrOtherSource: {{"row": "3"}, {"row": "0"}, {"event": "9"}, {"ts_sec": "1"}, {"server_id": "2"}, {"gtids": r.db.server() + ":1-6"},
			{"pos": fmt.Sprint(start.pos + 1)}, {"pos": "99999"}},
	} {
		for _, saved := range cases {
			if _, err := locate(saved); !errors.Is(err, want) {
				t.Errorf("a position with %v has the error %v, want %v", saved, err, want)
			}
		}
	}
}

func TestPositionsAreOrderedByFilesOrElseByGTIDs(t *testing.T) {
	for _, c := range []struct {
		at, end cdc.Offset
		want    bool
	}{
		{"b.000001:9 a ", "b.000001:9 a ", true},
		{"b.000001:9 a ", "b.000001:10 a ", false},
		{"b.000002:4 a ", "b.000001:10  ", true},
		{"b.000002:4  ", "b.000001:10 a ", true},
		{"b.1000000:4 a ", "b.999999:5000000000 a ", true},
		{"b.999999:9 a ", "b.1000000:4 a ", false},
		{"b:c.000001:9 a ", "b:c.000001:4 a ", true},
		{"b.000002:4 a 0-1-5", "b.000001:4 z ", false},
		{"b.000002:4 a 0-1-5", "b.000001:4 z 0-1-6", false},
		{"b.000001:4 a 0-1-7", "b.000002:4 z 0-1-6", true},
		{"b.000001:4 a ", "", false},
	} {
		equal(t, fmt.Sprintf("%q has reached %q", c.at, c.end), offline(t, true).Reached(c.at, c.end), c.want)
	}
	equal(t, "the stored text", offset{"b.000001", 4, "a", "0-1-5"}.text(), "b.000001:4 a 0-1-5")
	equal(t, "where MariaDB continues", resumePoint("0-1-5,0-2-9,0-3-7,1-1-2", true).String(), "0-2-9,1-1-2")
	db := &database{mariadb: true, hasSnapshotPositions: true}
	contains, err := db.Contains("b.000005:4 a 0-1-5")
	check(t, err)
	equal(t, "a snapshot contains an earlier GTID on another server", contains(&cdc.Transaction{Name: "0-1-5", At: "b.000009:4 z "}), true)
	equal(t, "a snapshot contains a later GTID on another server", contains(&cdc.Transaction{Name: "0-1-6", At: "b.000001:4 z "}), false)
}

func TestTagsSeparateGTIDs(t *testing.T) {
	set := parseGTIDs(otherServer+":1-5:Tag:7:9,"+otherServer+":11", false)
	check(t, set.Clone().Update(otherServer+":6"))
	for rest, want := range map[string]bool{"5": true, "6": false, "7": false, "11": true, "tag:9": true, "tag:1": false, "x:1": false, "6:tag:7": false} {
		some := parseGTIDs(otherServer+":"+rest, false)
		equal(t, "the set contains "+rest, set.Contain(some), want)
		equal(t, "the set equals "+rest, set.Equal(some), false)
	}
}
