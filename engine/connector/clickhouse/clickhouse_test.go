//go:build connectors

package clickhouse

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestMain(m *testing.M) { contract.Main(m) }

// site is a server in the time zone of Berlin, which curl queries.
type site struct {
	*contract.Shell
	server *parts.Server
	addr   string
}

func newSite(t *testing.T) site {
	t.Parallel()
	server := parts.Own(t, "clickhouse", "CLICKHOUSE_TZ=Europe/Berlin")
	return site{contract.NewShell(t), server, strings.TrimPrefix(server.Env["CLICKHOUSE_HTTP"], "http://")}
}

func (s site) try(sql string) (string, error) {
	return contract.Client("curl", "-sS", "--fail-with-body", "http://"+s.addr+"/?database=parts&output_format_json_quote_64bit_integers=0", "--data-binary", sql)
}

func (s site) sql(statements ...string) (out string) {
	for _, sql := range statements {
		text, err := s.try(sql)
		s.Must(err)
		out = strings.Join(strings.Fields(text), " ")
	}
	return out
}

func (s site) returns(sql, want string) {
	if got := s.sql(sql); got != want {
		s.Must(fmt.Errorf("%s returns %q, want %q", sql, got, want))
	}
}

func (s site) block(more string) string {
	return fmt.Sprintf("Clickhouse { host = %q, database = parts\n%s\n}", s.addr, more)
}

func TestContract(t *testing.T) {
	s := newSite(t)
	const block = `Clickhouse { host = "@ADDR@", database = parts, username = parts, password = "@PASSWORD@", `
	c := contract.Case{Addr: s.addr, Password: s.server.Env["CLICKHOUSE_PASSWORD"], SaveModes: true, Sink: block + `table = "@TABLE@"`, Source: block + `table_path = "@TABLE@", @SCHEMA@`,
		Without: []string{"c_date", "c_array", "c_map", "c_row", "c_vector"}, // TestValues has their limits
		Restart: func() {
			s.server.Kill()
			s.server.Start()
		},
		Rows: func(table string) (string, error) {
			return s.try("SELECT * EXCEPT (_version, _is_deleted) REPLACE (base64Encode(c_bytes) AS c_bytes, replaceOne(toString(c_timestamp), ' ', 'T') AS c_timestamp) FROM " + table + " SETTINGS final = 1, date_time_output_format = 'iso' FORMAT JSONEachRow")
		},
		Refuse: func(table string) error {
			_, err := s.try("CREATE TABLE " + table + " (id Int64, name String, CONSTRAINT good CHECK name != 'bad') ENGINE = MergeTree ORDER BY id SETTINGS " + window)
			return err
		}}
	rows := c.Rows
	c.Rows = func(table string) (string, error) {
		if text, err := rows(table); err == nil || !strings.Contains(err.Error(), "UNKNOWN_TABLE") {
			return text, err
		}
		return "", nil
	}
	c.Tables = func() (string, error) { return s.try("SHOW TABLES") }
	c.Target = contract.InClickHouse(s.addr, "parts")
	c.Conditions = "primary_key = id, support_upsert = true"
	contract.Run(t, c)
	c.Sink += ", " + c.Conditions
	c.Keyed = true
	contract.Run(t, c, seeds.Plus([]string{"cut connection"}, "rejected row", "kill")...)
}

// Each type gets a value that the server must store exactly, and others that it would change silently.
func TestValues(t *testing.T) {
	s := newSite(t)
	cases := []struct{ declared, kind, good, stored, bad string }{
		{"Int32", "bigint", "-7", "-7", "3000000000|null"},
		{"UInt8", "boolean", "true", "1", ""},
		{"UInt32", "double", "4294967295", "4294967295", "-1|0.5"},
		{"UInt64", `"decimal(21,1)"`, "18446744073709551615", "18446744073709551615", "18446744073709551616|-1"},
		{"Nullable(Int128)", "string", `"1234567890123456"`, "1234567890123456", `"1e39"|"x"`},
		{"Decimal(50, 2)", "string", `"-1234567890123456789012345678.91"`, "-1234567890123456789012345678.91", `"0.001"`},
		{"Decimal(5, 2)", `"decimal(10,3)"`, "123.45", "123.45", "12345.67|1.001"},
		{"Float32", "double", "0.1", "0.1", "0.123456789012|1e300"},
		{"Bool", "int", "1", "true", "2"},
		{"Date", "date", `"2149-06-06"`, "2149-06-06", `"1960-01-01"`},
		{"Date32", "timestamp", `"1900-01-01T00:00:00"`, "1900-01-01", `"2024-01-01T10:00:00"|"9999-12-31T00:00:00"`},
		{"DateTime", "timestamp", `"2024-07-01T10:00:00"`, "2024-07-01 10:00:00", `"2024-03-31T02:30:00"|"1960-01-01T00:00:00"|"2024-07-01T10:00:00.5"`},
		{"DateTime64(3, 'Asia/Shanghai')", "timestamp_tz", `"1969-07-01T10:00:00.123Z"`, "1969-07-01 18:00:00.123", `"2024-07-01T10:00:00.1234Z"`},
		{"DateTime64(9)", "string", `"2024-07-01 10:00:00.123456789"`, "2024-07-01 10:00:00.123456789", `"soon"`},
		{"IPv6", "string", `"2001:db8::12:345"`, "2001:db8::12:345", `"no-such-address!"`},
		{"Nullable(IPv4)", "string", "null", `\N`, `"::1"`},
		{"UUID", "string", `"00000000-0000-0000-0000-00000000000a"`, "00000000-0000-0000-0000-00000000000a", `"g0000000-0000-0000-0000-00000000000a"`},
		{"Enum8('a, b' = 1)", "string", `"a, b"`, "a, b", `"2"`},
		{"Enum8('a' = -1, 'b' = 2)", "int", "-1", "a", "1"},
		{"Enum8('1' = 2, '2' = 1)", "int", "1", "1", "3"},
		{"FixedString(2)", "string", `"ü"`, "ü", `"abc"`},
		{"LowCardinality(Nullable(String))", "int", "5", "5", ""},
		{"JSON", "string", `"{\"a\":\"b\"}"`, `{"a":"b"}`, `"[1]"`},
		{"Array(UInt8)", `"array<int>"`, "[1,2]", "[1,2]", "[1,256]|[null]"},
		{"Array(Int32)", "string", "null", "[]", `"[1.5]"`},
		{"Map(String, Array(DateTime))", `"map<string,array<timestamp>>"`, `{"a":["2024-07-01T10:00:00"]}`, "{'a':['2024-07-01 10:00:00']}", `{"a":[],"b":["1960-01-01T00:00:00"]}`},
		{"Tuple(a Int8, b Nullable(String))", "{ a = int, b = string }", `{"a":1}`, "(1,NULL)", `{"a":300}`},
		{"Tuple(Int8, String)", "string", `"{\"1\":1,\"2\":\"x\"}"`, "(1,'x')", ""},
	}
	var columns, fields, good, stored, rows []string
	for i, c := range cases {
		columns = append(columns, fmt.Sprint("C", i, " ", c.declared))
		fields = append(fields, fmt.Sprint("c", i, " = ", c.kind))
		good = append(good, fmt.Sprintf(`"c%d":%s`, i, c.good))
		stored = append(stored, c.stored)
	}
	for i, c := range cases {
		for bad := range strings.FieldsFuncSeq(c.bad, func(r rune) bool { return r == '|' }) {
			rows = append(rows, "{"+strings.Join(slices.Replace(slices.Clone(good), i, i+1, fmt.Sprintf(`"c%d":%s`, i, bad)), ",")+"}")
		}
	}
	s.sql("CREATE TABLE typed ("+strings.Join(columns, ", ")+") ENGINE = MergeTree ORDER BY tuple()", "CREATE TABLE again AS typed")
	input := s.Input("schema { fields { "+strings.Join(fields, ", ")+" } }", strings.Join(slices.Insert(rows, len(rows)-1, "{"+strings.Join(good, ",")+"}"), "\n"))
	s.Must(s.Run("run", s.Job("dirty.max-count = 99", input, s.block("table = typed"))))
	s.returns("SELECT * FROM typed", strings.Join(stored, " "))
	s.Says("null is stored as an empty value.*column=c24")
	s.Must(s.Run("check", s.Job("", input, s.block("table = typed"))))
	s.Says("at least once.*ALTER TABLE .parts.\\..typed. MODIFY SETTING")
	for _, table := range []string{"again", "created"} {
		job := s.Job("", s.block("table_path = typed"), s.block("table = "+table))
		s.Must(cmp.Or(s.Run("run", job), s.Run("verify", job)))
	}
	s.returns("SELECT * FROM again", strings.Join(stored, " "))
}

func TestDottedArraysAndEnumNumbers(t *testing.T) {
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	arrays := s.File(".jsonl", `{"id":1,"a.x":[1,2],"a.y":["p"]}`+"\n")
	s.Must(cmp.Or(s.Run("copy", arrays, url+"added"), s.Run("copy", arrays, url+"keyed", "--key", "id"), s.Run("copy", url+"added", url+"again")))
	for _, table := range []string{"added", "keyed", "again"} {
		s.returns("SELECT `a.x`, `a.y` FROM "+table, "[1,2] ['p']")
	}
	s.sql("CREATE TABLE levels (id Int8, level Nullable(Enum8('low' = 1, 'high' = 2))) ENGINE = MergeTree ORDER BY id")
	numbers := s.File(".csv", "id,level\n1,2\n2,\n")
	s.Must(cmp.Or(s.Run("copy", numbers, url+"levels"), s.Run("verify", numbers, url+"levels")))
	s.returns("SELECT level FROM levels ORDER BY id", `high \N`)
}

func TestChangesInExistingTables(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.sql("CREATE TABLE shard (id Int32, name String) ENGINE = MergeTree ORDER BY id")
	for table, engine := range map[string]string{"plain": "MergeTree ORDER BY id", "sorted": "ReplacingMergeTree ORDER BY (name, id)",
		"replacing": "ReplacingMergeTree ORDER BY id", "partitioned": "ReplacingMergeTree PARTITION BY name ORDER BY id", "spread": "Distributed(parts, parts, shard, id)"} {
		s.sql("CREATE TABLE " + table + " (id Int32, name String) ENGINE = " + engine)
		sink := s.block("primary_key = id, table = " + table)
		s.Must(s.Writes(contract.Numbered(1, 4), sink))
		s.Must(s.Run("run", s.Job("", contract.Changes("-U 1 1", "+U 1 new", "-D 2 null", "-U 3 3", "+U 30 moved", "-D 4 4", "+I 4 back"), sink)))
		s.returns("SELECT * FROM "+table+" ORDER BY id SETTINGS final = 1", "1 new 4 back 30 moved")
		s.returns("SELECT count() FROM system.mutations WHERE table = '"+strings.Replace(table, "spread", "shard", 1)+"'", "1")
	}
	s.Fails("need a key; set primary_key", s.Run("run", s.Job("", contract.Changes("-D 1 new"), s.block("table = plain"))))
	s.Fails("cannot deduplicate", s.Writes(contract.Numbered(1, 1), s.block("table = spread, is_exactly_once = true")))
	s.Must(s.Writes(contract.Numbered(9, 9), s.block("split_mode = true, sharding_key = id, allow_experimental_lightweight_delete = true, table = spread, data_save_mode = DROP_DATA")))
	s.returns("SELECT * FROM shard", "9 9")
}

func TestARefusedRowOfALaterBatch(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t (id Int64, name String, CONSTRAINT good CHECK id != 70000) ENGINE = MergeTree ORDER BY -id SETTINGS " + window)
	s.Must(s.Run("run", s.Job("dirty.max-count = 1", s.Input(contract.SimpleSchema, contract.Numbered(1, 80_000)), s.block("table = t"))))
	s.returns("SELECT count(), uniqExact(id) FROM t", "79999 79999")
}

func TestTemplatesAndClickhouseFile(t *testing.T) {
	s := newSite(t)
	s.Must(s.Writes(contract.Numbered(1, 3), strings.Replace(s.block(`table = "it's", primary_key = name, data_save_mode = CUSTOM_PROCESSING, custom_sql = "CREATE VIEW parts.ran AS SELECT 1"
	save_mode_create_template = "CREATE TABLE ${database}.${table} (${rowtype_primary_key}, loaded UInt8 DEFAULT if(1, 7, 0), ${rowtype_fields}) ENGINE = MergeTree ORDER BY (${rowtype_primary_key})"
	clickhouse_local_path = /none, copy_method = rsync, key_path = /none, file_fields_delimiter = ",", file_temp_path = /none, node_free_password = true, compatible_mode = true
	node_pass = [{ node_address = a, username = b, password = c }], multi_table_sink_replica = 2`), pluginName, "ClickhouseFile", 1)))
	s.returns("SELECT * FROM `it's`, ran ORDER BY id", "1 7 1 1 2 7 2 1 3 7 3 1")
}

func TestSource(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t ENGINE = MergeTree PARTITION BY intDiv(id, 10) ORDER BY id AS SELECT toInt64(number) AS id, toString(id) AS name FROM numbers(100)")
	s.Must(s.Reads("parallelism = 2", s.block(`table_list = [{ table_path = "parts.t", partition_list = [1, 2], filter_query = "id > 14", split_size = 1, batch_size = 1 }]`), contract.Numbered(15, 29)))
	s.Must(s.Reads("", s.block(`sql = "SELECT toDateTime(0) AS at, getSetting('max_threads') AS n;", server_time_zone = "Asia/Shanghai", split.size = 1, clickhouse.config { max_threads = 7, socket_timeout = 1 }
	host = "127.0.0.1:1,`+s.addr+`"`), `{"at":"1970-01-01T08:00:00","n":7}`))
	s.Must(s.Reads("", s.block(`sql = "SELECT * FROM t WHERE 0"`), ""))
	s.Fails("declare binary strings", s.Reads("", s.block(`sql = "SELECT unhex('ff') AS b"`), ""))
	s.Must(s.Reads("", s.block(`sql = "SELECT toFixedString(unhex('ff'), 2) AS b", schema { fields { b = bytes } }`), `{"b":"/wA="}`))
	s.Fails("late failure", s.Reads("", s.block(`sql = "SELECT rand() AS r, throwIf(number = 900000, concat('late ', 'failure')) AS n FROM numbers(1000000)"`), ""))
	s.Fails("partial result", s.Reads("", s.block("table_path = t, clickhouse.config { result_overflow_mode = break }"), ""))
	s.Must(s.Reads("", s.block(`sql = "SELECT toDateTime(1729989000, 'Europe/Berlin') AS at"`), `{"at":"2024-10-27T02:30:00"}`))
	s.Says("repeats an hour")
	s.sql("CREATE VIEW v AS SELECT * FROM t")
	for _, source := range []string{`sql = "select * from parts.t"`, "table_path = v"} {
		s.Fails("table parts.t", s.Run("run", s.Job("", s.block(source), s.block("table = t, data_save_mode = DROP_DATA"))))
	}
	url := "clickhouse://" + s.addr + "/parts"
	s.Must(cmp.Or(s.Run("look", url+"/t"), s.Run("copy", url+"/t", "sqlite:shop.db/items", "--key", "id"), s.Run("copy", "sqlite:shop.db", url), s.Run("copy", "sqlite:shop.db", url)))
	s.returns("SELECT count(), sum(id) FROM items FINAL", "100 4950")
	s.Must(s.Run("run", s.Job("", s.block("table_path = items"), contract.Example(t, "clickhouse.md", 0, "localhost:8123", s.addr))))
	s.returns("SELECT count(), sum(id) FROM shop.items", "100 4950")
	s.cancels(t)
}

// cancels interrupts a process whose query would send nothing for hours.
func (s site) cancels(t *testing.T) {
	const endless = `sql = "SELECT sum(sleepEachRow(0.1)) AS endless FROM numbers(100000) SETTINGS max_block_size = 1"`
	await := func(want string) {
		wait.For(t, want+" queries in the process list", func() bool {
			return s.sql("SELECT count() FROM system.processes WHERE query LIKE '%endless%Arrow' || 'Stream%' AND elapsed > 0.5") == want
		})
	}
	process := s.Start("run", s.Job("", s.block(endless), "Console {}"))
	await("1")
	s.Must(process.Process.Signal(os.Interrupt))
	_ = s.Wait(process) // its exit code is that of the signal
	await("0")
}

func TestCopyKeepsTextInTextColumns(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t (id Int64, day String, price String, flag String, due Date) ENGINE = MergeTree ORDER BY id")
	file := s.File(".csv", "id;day;price;flag;due\n1;31.12.2026;1,5;TRUE;31.12.2026\n2;01.01.2027;2,25;FALSE;01.01.2027\n")
	s.Must(s.Run("copy", file, "clickhouse://"+s.addr+"/parts/t"))
	s.returns("SELECT * FROM t WHERE id = 1", "1 31.12.2026 1,5 TRUE 2026-12-31")
}

func TestCopyGivesATargetOneFormOfInstants(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t (at DateTime('Asia/Shanghai'), n Int32) ENGINE = MergeTree ORDER BY at",
		"INSERT INTO t VALUES ('2024-03-01 02:00:00', 1)",
		"CREATE TABLE old (at DateTime64(6, 'UTC'), n Int32) ENGINE = ReplacingMergeTree ORDER BY at",
		"INSERT INTO old VALUES ('2024-03-01 02:00:00', 0)") // as release 0.2.0 has written it
	url := "clickhouse://" + s.addr + "/parts/"
	for _, target := range []string{"old", "new", "new"} {
		s.Must(s.Run("copy", url+"t", url+target, "--key", "at", "--type", "n=bigint"))
	}
	s.returns("SELECT toString(at, 'UTC'), n FROM old FINAL", "2024-03-01 02:00:00.000000 1")
	s.returns("SELECT toString(toDateTime(at), 'UTC'), n FROM new FINAL", "2024-02-29 18:00:00 1")
}

func TestKillsNeitherLoseNorDoubleRows(t *testing.T) {
	s, kills := newSite(t), seeds.Count(2, 50)
	rows := (kills + 1) * 4 * plugin.BatchRows
	s.sql("CREATE TABLE t (id Int64, name String) ENGINE = MergeTree PARTITION BY id % 3 ORDER BY id SETTINGS " + window)
	args := []string{"run", s.Job("checkpoint.interval = 100", s.Input(contract.SimpleSchema, contract.Numbered(1, rows)), s.block("table = t, bulk_size = 1, is_exactly_once = true, ledger_table = log")), "--restore", "last"}
	r := rand.New(rand.NewPCG(1, 2))
	for i := range kills {
		s.Must(s.KilledAt(failpoint.ClickHousePoints[i%2], 1+r.IntN(2), args...))
	}
	s.Must(s.Run(args...))
	s.returns("SELECT count(), uniqExact(id), (SELECT count() FROM log) FROM t", fmt.Sprint(rows, rows, 0))
}

func TestASupersededAttemptInsertsNothing(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t (id Int64) ENGINE = MergeTree ORDER BY id SETTINGS " + window)
	opts, _ := (&option.Spec{Options: connectionOptions}).Parse(conf.ObjectOf("host", s.addr))
	c, err := newClient(plugin.Job{}, opts)
	s.Must(err)
	attempt := func(n int64) *ledger {
		l := &ledger{c, record.TablePath{Database: "parts", Table: "log"}, "run", plugin.Task{Attempt: n}}
		s.Must(l.Recover(t.Context(), nil))
		return l
	}
	row := func(n int64) intent {
		return intent{SQL: "INSERT INTO parts.t FORMAT CSV",
			Positions: map[string]position{"split": {record.Position{Rows: n}, n}}}
	}
	old := attempt(1)
	s.Must(old.begin(t.Context(), "a", row(1), []byte("1")))
	attempt(2)
	s.Must(old.complete(t.Context(), "a", row(1), []byte("1")))
	if old.begin(t.Context(), "b", row(2), []byte("2")) == nil {
		t.Error("the old attempt has passed the fence")
	}
	attempt(3)
	s.returns("SELECT * FROM t", "1")
	s.recoversUploads(t, c)
	s.needsTheData(t, c)
}
