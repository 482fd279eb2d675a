package schema

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/generic"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

func TestKeysAreDeclaredAsEachDatabaseNeeds(t *testing.T) {
	db2 := generic.New(generic.Options{URL: "jdbc:db2://unused/b", Log: noLog})
	for _, c := range []struct {
		d        dialect.Dialect
		in, want string
	}{
		{db2, "int", `CREATE TABLE "t" ( "c" INTEGER ); CREATE UNIQUE INDEX "t_c" ON "t" ("c")`},
		{dialectOf(jdbcurl.Doris), "string", "CREATE TABLE `t` ( `c` VARCHAR(65533) ) UNIQUE KEY (`c`) DISTRIBUTED BY HASH (`c`) BUCKETS AUTO"},
		{inMySQL, `string//"Sink":"char(3)"`, "CREATE TABLE `t` ( `c` char(3), UNIQUE (`c`) )"},
		{inMySQL, `string//"Content":"uuid"`, "CREATE TABLE `t` ( `c` CHAR(36) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, UNIQUE (`c`) )"},
	} {
		s := oneColumn(t, c.d, c.in, 0)
		s.NativeTypes = true
		var known dialect.Collations
		if c.d.Traits().Collations != "" {
			known = dialect.Collations{"utf8mb4_nopad_bin": true}
		}
		statements, err := s.PortableCreateStatements(known)
		must(t, err)
		expect(t, "the table for the key "+c.in, strings.Join(strings.Fields(actions(c.d, statements)), " "), c.want)
	}
}

func TestOnlyParsedJSONBecomesJSONB(t *testing.T) {
	for from, want := range map[string]string{"MySQL json": "JSONB", "MySQL longtext": "JSON", "MongoDB ": "JSONB", "Kafka ": "JSON", "Other jsonb": "JSONB"} {
		catalog, source, _ := strings.Cut(from, " ")
		s := oneColumn(t, inPostgres, "string/"+source+`/"Content":"json"`)
		s.NativeTypes = true
		s.Input.Catalog = catalog
		got, err := s.DeclaredType(0)
		must(t, err)
		expect(t, "the type for "+from, strings.ToUpper(got), want)
	}
}

func TestInstantsAreMarkedIfTheirLocalTimesDiffer(t *testing.T) {
	east := time.FixedZone("east", 3600)
	for _, c := range []struct {
		zone       *time.Location
		inUTC      bool
		sink, want string
	}{
		{nil, false, "", "when"},
		{time.UTC, true, "", "when"},
		{time.UTC, false, "", "when [instants]"},
		{east, true, "", "when [instants]"},
		{east, true, "datetime", "when"},
	} {
		s := oneColumn(t, inMySQL, `timestamp_tz//"Comment":"when"`)
		s.InUTC = c.inUTC
		in := s.Input.Columns[0]
		in.LocalZone, in.Sink = c.zone, c.sink
		stored := record.Column{Comment: s.commentOf(in)}
		expect(t, fmt.Sprint("the comment for ", c), stored.Comment, c.want)
		expect(t, fmt.Sprint("the comment after a cutover for ", c), new(tableComparison).wantedComment(&columnPair{want: in, stored: stored}), c.want)
		expect(t, fmt.Sprint("local times may come for ", c), s.MayComeAsLocalTimes(in), c.want != "when")
		s.Input.Catalog = "Clickhouse"
		expect(t, fmt.Sprint("local times may come from ClickHouse for ", c), s.MayComeAsLocalTimes(in), c.want != "when" || c.zone == nil)
	}
}

func TestZonesDoNotRetypeColumns(t *testing.T) {
	s := oneColumn(t, inPostgres, "timestamp_tz")
	s.Input.Columns[0].LocalZone = time.UTC
	local := oneColumn(t, inPostgres, "timestamp/timestamp without time zone").Input
	expect(t, "the number of stricter columns for instants with a local form", len(s.Stricter(&dialect.TableInfo{Schema: local})), 0)
	in := replaytest.Column(t, "timestamp")
	in.Zone = time.FixedZone("east", 3600)
	statements, err := s.modification(replaytest.Column(t, "timestamp_tz/timestamp with time zone"), in, false)
	must(t, err)
	expect(t, "the change of a column of instants", actions(inPostgres, statements), "")
}

func TestLimitsOfStoredTypes(t *testing.T) {
	for _, c := range []struct {
		stored, in        string
		evolves, outgrown bool
	}{
		{`string/varchar(36)/"Length":36`, `string//"Content":"uuid"`, false, false},
		{`string/varchar(35)/"Length":35`, `string//"Content":"uuid"`, true, false},
		{"decimal(38,2)/decimal(38,2)", "decimal(9,3)", false, true},
		{"decimal(37,2)/decimal(37,2)", "decimal(9,3)", true, true},
		{"int/int", `bigint//"Sink":"int"`, true, false},
		{"int/int", `bigint//"Verbatim":true`, true, false},
		{`date/date/"NotNull":true`, "date", false, true},
		{`int/int/"NotNull":true`, "int", false, false},
	} {
		in := replaytest.Column(t, c.in)
		step := stepBetween(replaytest.Column(t, c.stored), in)
		_, evolves := tableFor(in).evolvedColumn(step)
		expect(t, c.stored+" evolves for "+c.in, evolves, c.evolves)
		expect(t, c.stored+" is outgrown by "+c.in, needsNewTable(step, false), c.outgrown)
	}
	for in, want := range map[string]bool{"decimal(15,2)": false, "decimal(16,2)": true, `string//"Numeral":{}`: true} {
		s := oneColumn(t, sqlite.New(), in)
		expect(t, in+" exceeds the numbers of SQLite", s.exceedsNumbers(s.Input.Columns[0]), want)
	}
}

func TestTruncatedNamesAreReportedAndMustDiffer(t *testing.T) {
	limit := strings.Repeat("n", 63)
	for _, c := range []struct {
		first, second, reported string
		fails                   bool
	}{
		{"A", limit, "", false},
		{"A", limit + "x", limit + "x", false},
		{limit, limit + "x", "", true},
	} {
		s := oneColumn(t, inPostgres, "int")
		s.NameCase = "LOWERCASE"
		s.Input.Columns = []record.Column{{Name: c.first}, {Name: c.second}}
		s.Columns = []string{s.ColumnName(c.first), s.ColumnName(c.second)}
		reported := ""
		err := s.CheckTruncatedNames(func(d report.Difference) { reported += d.Column })
		expect(t, fmt.Sprint("the reported columns of ", c), reported, c.reported)
		expect(t, fmt.Sprint("the check fails for ", c), err != nil, c.fails)
	}
}

func TestAWorkingTableHasItsTargetsNameAndNoFixes(t *testing.T) {
	s := oneColumn(t, inPostgres, "bigint")
	s.Info = &dialect.TableInfo{Schema: oneColumn(t, inPostgres, "int/integer").Input}
	s.StagedFor = "orders"
	widen, allowNull := s.Fixes("c")
	expect(t, "the fixes", widen+allowNull, "")
	expect(t, "the name", s.Name(), "orders")
}
