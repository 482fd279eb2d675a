package mysql

import (
	"database/sql"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestValuesAreReadMatchedAndSummed(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		s.Exec(`CREATE TABLE t (a tinyint PRIMARY KEY, b tinyint unsigned, c year, d int unsigned, e bigint unsigned, f bool, g float, h double(4,1),
			i decimal(4,2) unsigned, j char(3), k varchar(3), l text, m set('x'), n json, o bit(9), p varbinary(3), q blob, r date, s time(3), t datetime(6),
			u timestamp(1) NULL)`)
		values := []any{-128, 255, 2026, int64(4294967295), "18446744073709551615", true, 1.2345678, -0.1, "1.5", "a ", "é ", `'\`, "x", "[1]", []byte{1, 2},
			[]byte{0, '\'', 255}, []byte{}, "1969-12-31", "23:59:59.5", "2026-01-02 03:04:05.000006", "2026-01-02 03:04:05.5"}
		s.Rows("INSERT INTO t VALUES (?"+strings.Repeat(", ?", len(values)-1)+")", values...)
		s.Exec("INSERT INTO t (a) VALUES (1), (2)", "DELETE FROM t WHERE "+d.OneRow("t", "a > 0"))
		ctx, target := t.Context(), s.Target("t")
		var selected []string
		for i, c := range target.Input.Columns {
			selected = append(selected, d.Selected(c.Name, c))
			holds, uses := d.Holds(c, 1)
			s.Want("-128", "SELECT a FROM t WHERE "+holds, slices.Repeat(values[i:i+1], uses)...)
			stores, uses, inUTC := d.Stores(c, 1)
			if stores != "" {
				stores = s.Rows("SELECT "+stores+" AS v", slices.Repeat(values[i:i+1], uses)...)
			}
			s.Check("%s", d.ChecksumForm(c))(c.Type, d.ComparedType(c), stores, inUTC, checksumPieces(c.Name, c))
		}
		rows := s.Read(target.Input, "SELECT "+strings.Join(selected, ", ")+" FROM t WHERE a <> ?", int64(0))
		some := &record.Schema{Path: target.Path, Columns: target.Input.Columns[:7], PrimaryKey: &record.PrimaryKey{Columns: []string{"b", "a"}}}
		for _, key := range []int64{-128, 0} {
			s.Check("row with key %d", key)(Row(ctx, s.Conn, d.target, some, []any{int64(255), key}))
		}
		checksum := "SELECT " + d.Checksum("t", target.Input.Columns, 7) + " FROM t"
		before := s.Rows(checksum)
		s.Exec(d.Truncate("t"), d.Begin())
		s.Check("written again")(s.Bulk(target).Put(ctx, rows, s.Refuse))
		s.Want(before, checksum)
		numeral := columnOf(t, `string/decimal(50,3)/"Numeral":{"Places":2}`)
		s.Want("1.50|1.234", "SELECT "+d.Selected("1.500", numeral)+", "+d.Selected("1.234", numeral))
	})
}

func TestValuesBeyondTheirTypesAreFound(t *testing.T) {
	s, d := replay(t, "mariadb", "CREATE TABLE t (a date PRIMARY KEY, b bool, c time, d time UNIQUE, e date, f date NOT NULL DEFAULT 0, fine bool, n int)",
		"INSERT INTO t VALUES (0, 2, '24:00', '-1:00', '2026-02-00', '2026-01-01', 1, 0)")
	schema := s.Describe("t").Schema
	tables := []dialect.ExaminedTable{{Schema: &record.Schema{}}, {Schema: schema, From: "t tmp"}}
	s.Check("misfits")(d.Misfits(t.Context(), s.Conn, tables))
	for _, target := range []jdbcurl.Target{
		{ZeroDates: jdbcurl.ZeroIsNull}, {ZeroDates: jdbcurl.ZeroIsFirst}, {Sentinels: true}, {Coerced: func(report.Difference) {}},
	} {
		misfits, err := New(&target).(server).Misfits(t.Context(), s.Conn, tables)
		columns := ""
		for _, m := range misfits {
			columns += m.Column
		}
		s.Check("options and misfits")(target, columns, err)
	}
}

func TestTimestampsAreInUTCInEverySession(t *testing.T) {
	s, _ := replay(t, "mariadb", "CREATE TABLE t (a timestamp(1), b datetime, c timestamp NULL)", "INSERT INTO t VALUES (20260101000000.5, 20260101, 0)")
	e := replaytest.Endpoint(t, s.Endpoint.URL)
	e.Target.Zone, e.Target.OwnSQL = time.FixedZone("Un'known", 19800), true
	e.Verbatim, e.Generated = true, false
	d := New(e.Target)
	zoned := replaytest.Connect(t, s.Golden, d, e)
	zoned.Want("2026-01-01 00:00:00.5|2026-01-01 00:00:00|0000-00-00 00:00:00|+05:30",
		"SELECT *, @@time_zone FROM t WHERE a = "+d.Compared(1, columnOf(t, "timestamp/timestamp(1)")), "2026-01-01 00:00:00.5")
	s.Check("pipelines with SQL of the job")(dialect.Pipelines(zoned.Conn), dialect.ZoneError(zoned.Conn))
}

func TestASnapshotOutlastsItsLocks(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		s.Exec("CREATE TABLE t (id int); INSERT INTO t VALUES (1); CREATE TABLE emptied LIKE t; CREATE TABLE blank LIKE t")
		ctx, reader := t.Context(), replaytest.Connect(t, s.Golden, d, s.Endpoint)
		s.Check("two sessions")(d.OpenSnapshot(ctx, []*sql.Conn{s.Conn, reader.Conn}))
		s.Check("one session")(d.OpenSnapshot(ctx, []*sql.Conn{reader.Conn}))
		s.Exec("INSERT INTO t VALUES (2); TRUNCATE emptied")
		s.Check("t is intact")(d.InSnapshot(ctx, reader.Conn, pathOf("t")))
		reader.Read(&record.Schema{Columns: []record.Column{columnOf(t, "int")}}, "SELECT * FROM t")
		for _, table := range pathsOf("blank", "emptied", "missing") {
			s.Check("unlock")(d.UnlockTables(ctx, reader.Conn))
			s.Check("%s is intact", table)(d.InSnapshot(ctx, reader.Conn, table))
		}
	})
}

func TestSessionsShareASnapshot(t *testing.T) {
	s, d := replay(t, "mariadb", "CREATE TABLE t SELECT 1 AS id; CREATE TABLE u LIKE t")
	ctx, reader := t.Context(), replaytest.Connect(t, s.Golden, d, s.Endpoint)
	var task plugin.Task
	task.Parallelism, task.Attempt = 1, 2
	s.Check("gather twice")(d.Gather(ctx, s.Conn, task), d.Gather(ctx, reader.Conn, task))
	joined := make(chan error)
	go func() { joined <- d.Join(ctx, reader.Conn, "", task) }()
	s.Check("share")(d.Share(ctx, s.Conn, []string{"t", "u"}, task))
	s.Check("join")(<-joined)
	s.Exec("DELETE FROM t")
	reader.Want("1", "SELECT * FROM t")
}

func TestOtherSessionsAreIdentifiedAndEnded(t *testing.T) {
	s, d := replay(t, "mariadb", "CREATE TABLE t (id int)")
	ctx, writer := t.Context(), replaytest.Connect(t, s.Golden, d, s.Endpoint)
	writer.Exec("BEGIN; INSERT INTO t VALUES (1)")
	s.Check("session")(d.Session(ctx, writer.Conn))
	s.Check("activity")(d.Activity(ctx, s.Conn))
	s.Check("same server")(d.SameServer(ctx, s.Conn, writer.Conn))
	s.Check("is a replica")(d.isReplicaOf(ctx, s.Conn, writer.Conn))
	s.Check("table IDs")(d.TableIDs(ctx, s.Conn, pathsOf("T", "other.t")))
	s.Check("database IDs")(d.DatabaseIDs(ctx, s.Conn))
	s.Check("claim")(d.Claim(ctx, writer.Conn, "writer"))
	s.Check("second claim")(d.Claim(ctx, s.Conn, "writer"))
	s.Check("evict")(d.Evict(ctx, s.Conn, "nobody"), d.Evict(ctx, s.Conn, "writer"))
	canceled := driverOf(t, replaytest.Connect(t, s.Golden, d, s.Endpoint)).scripts
	otherClient, otherServer := canceled.process, canceled.process
	otherClient.client, otherServer.server = "other", "other"
	s.Check("kill behind a proxy")(kill(ctx, canceled.host, process{}))
	s.Check("kill after a restart")(kill(ctx, canceled.host, otherClient))
	s.Check("kill on another server")(killThrough(ctx, canceled.host, otherServer))
	s.Check("still alive, and killed")(canceled.Ping(ctx), kill(ctx, canceled.host, canceled.process))
}

func TestADecimalIsComparedWithAllItsDigits(t *testing.T) {
	s, d := replay(t, "mariadb")
	for _, scale := range []int{0, 1, 2, 3, 30, 31} {
		value := strings.TrimSuffix(strings.Repeat("1", 38-scale)+"."+strings.Repeat("1", scale), ".")
		s.Want("1", "SELECT "+value+" = "+d.Compared(1, record.Column{Type: record.DecimalOf(38, scale)}), value)
	}
}

func TestAnEnumOfAQueryCanBeDeclared(t *testing.T) {
	s, d := replay(t, "mysql", "CREATE TABLE t (e enum('a'), s set('a'))")
	columns, err := d.DescribeQuery(t.Context(), s.Conn, "SELECT * FROM (SELECT DISTINCT * FROM t) tmp")
	s.Check("columns")(columns, err)
	for _, c := range columns {
		typ, err := d.Declare(c.Column, false)
		s.Check("type of %s", c.Name)(typ, err)
		s.Exec("ALTER TABLE t MODIFY " + c.Name + " " + typ)
	}
}
