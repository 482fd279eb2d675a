//go:build connectors

package clickhouse

import (
	"cmp"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const (
	native = "types = native"
	strict = native + ", strict = true"
	first  = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5a"
	second = "ffffffff-0000-0000-0000-000000000002"
	wide   = "1234567890123456789012345678901234567890.5"
)

func TestNativeTypes(t *testing.T) {
	s := newSite(t)
	// Berlin shows 02:30 at both of these instants.
	s.sql("CREATE TABLE origin (id UUID, others Array(UUID), at DateTime, n Decimal(50, 2), doc JSON) "+
		"ENGINE = ReplacingMergeTree ORDER BY id",
		"INSERT INTO origin VALUES ('"+first+"', ['"+second+"'], 1729989000, '"+wide+`', '{"n":1}'), `+
			"('"+second+"', [], 1729992600, '-1', '{}')")
	s.newTablesAreNative()
	s.oldTablesKeepTheirTypes()
	s.schemaChangesKeepTheEncoding(t)
	s.valuesBeyondTheRange()
}

func TestWideNumbersAreNumerals(t *testing.T) {
	t.Parallel()
	for declared, want := range map[string]record.Numeral{
		"Nullable(Decimal(60, 5))": {Precision: 60, Scale: 5, Places: 5, OnlyText: true},
		"UInt256":                  {Precision: 78, OnlyText: true},
		"Int128":                   {Precision: 39, OnlyText: true},
		"Decimal(38, 5)":           {},
		"String":                   {},
	} {
		if got := cmp.Or(numeralOf(parseColumn("n", declared, "UTC")), &record.Numeral{}); *got != want {
			t.Errorf("%s: got %+v, want %+v", declared, *got, want)
		}
	}
}

func TestNestedWideNumbersAreFound(t *testing.T) {
	t.Parallel()
	for declared, want := range map[string]bool{
		"Array(Nullable(Decimal(60, 5)))": true,
		"Map(String, Array(UInt256))":     true,
		"Array(Decimal(38, 5))":           false,
		"Decimal(60, 5)":                  false,
	} {
		if got := nestsNumerals(parseColumn("n", declared, "UTC")); got != want {
			t.Errorf("%s: got %t", declared, got)
		}
	}
}

func (s site) hasTypes(table, want string) {
	s.returns("SELECT type FROM system.columns WHERE database = 'parts' AND table = '"+table+"' AND NOT startsWith(name, '_') "+
		"ORDER BY position FORMAT TSVRaw", want)
}

func (s site) newTablesAreNative() {
	source := s.block("table_path = origin, clickhouse.config { output_format_json_quote_64bit_integers = 1 }")
	keyed := s.Job(strict, source, s.block("table = keyed, support_upsert = true"))
	s.Must(s.Run("run", keyed))
	s.hasTypes("keyed", "UUID Array(Nullable(UUID)) DateTime64(6, 'UTC') Decimal(50, 2) String")
	s.returns("SELECT id, others[1], toUnixTimestamp(at), n, doc FROM keyed FINAL ORDER BY at",
		first+" "+second+" 1729989000 "+wide+` {"n":1} `+second+` \N 1729992600 -1 {}`)

	s.sql("INSERT INTO keyed (id) VALUES (generateUUIDv4())")
	s.Must(s.Run("verify", keyed, "--repair", "--yes"))
	s.returns("SELECT count() FROM keyed FINAL", "2")

	// A compatible job replaces the rows, through a staging table and the ledger.
	s.sql("CREATE TABLE plain AS keyed ENGINE = MergeTree ORDER BY id SETTINGS " + window)
	s.Must(s.Run("run", s.Job("", s.block("table_path = origin"), s.block("table = plain, data_save_mode = DROP_DATA"))))
	s.hasTypes("plain", "UUID Array(Nullable(UUID)) DateTime64(6, 'UTC') Decimal(50, 2) String")
	s.Must(s.Run("run", s.Job(strict, source, s.block("table = plain, support_upsert = true"))))
	s.returns("SELECT id FROM plain ORDER BY at", first+" "+second)
}

func (s site) oldTablesKeepTheirTypes() {
	copyAs := func(env, options string) error {
		return s.Run("run", s.Job(env, s.block(`sql = "SELECT id, others FROM origin"`),
			s.block("table = old, primary_key = id, support_upsert = true"+options)))
	}
	s.Must(cmp.Or(copyAs("", ""), copyAs(native, ", data_save_mode = DROP_DATA")))
	s.Says("UUIDs are stored as String.*give the column the type UUID")
	s.hasTypes("old", "String Array(Nullable(String))")
	s.returns("SELECT id FROM old FINAL ORDER BY id", first+" "+second)

	// Another run may deliver the instants of a key as local times.
	for _, instants := range []string{"auto", "local"} {
		source := s.block(`sql = "SELECT toDateTime(1714528800, 'Asia/Shanghai') AS at", instants = ` + instants)
		s.Must(s.Run("run", s.Job(strict, source, s.block("table = timed, primary_key = at, support_upsert = true"))))
	}
	s.returns("SELECT toUnixTimestamp(at) FROM timed FINAL", "1714528800")

	// A key that was not created for instants has local times.
	s.sql("CREATE TABLE shifted (at DateTime('UTC')) ENGINE = ReplacingMergeTree ORDER BY at",
		"INSERT INTO shifted VALUES ('2024-05-01 10:00:00')")
	upsertWith := func(instants string) error {
		source := s.block(`sql = "SELECT toDateTime(1714528800, 'Asia/Shanghai') AS at", instants = ` + instants)
		return s.Run("run", s.Job(native, source, s.block("table = shifted, support_upsert = true")))
	}
	s.Fails("would duplicate the rows.*set instants = local", upsertWith("auto"))
	s.Must(upsertWith("local"))
	s.returns("SELECT count() FROM shifted FINAL", "1")
}

func (s site) schemaChangesKeepTheEncoding(t *testing.T) {
	id := record.Column{Name: "id", Type: record.Of(record.String), NotNull: true, Meaning: record.Meaning{Content: record.UUID}}
	other := id
	other.Name = "other"
	keyedBy := func(key ...string) *record.Schema {
		return (&record.Schema{Path: simple.Path, Columns: []record.Column{id, other},
			PrimaryKey: &record.PrimaryKey{Columns: key}}).Freeze()
	}
	for stored, nativeJob := range map[string]bool{"String": true, "UUID": false} {
		table := "rekeyed" + stored
		s.sql("CREATE TABLE " + table + " (id " + stored + ", other " + stored + ", _version UInt64, _is_deleted UInt8) " +
			"ENGINE = " + replacingEngine + " ORDER BY id")
		sink, _ := s.open(t, plugin.Job{NativeTypes: nativeJob}, keyedBy("id"), "support_upsert = true, table = "+table)
		w, err := sink.Join([]plugin.Sink{sink}).Writer(t.Context(), plugintest.Task(t, 1), nil)
		s.Must(err)
		change := &record.SchemaChange{Before: keyedBy("id"), After: keyedBy("id", "other"),
			Changes: []record.ColumnChange{{Kind: record.ChangeKey}}}
		s.Must(cmp.Or(w.(plugin.SchemaChanger).ChangeSchema(t.Context(), 0, change), w.Close()))
		s.returns("SELECT sorting_key FROM system.tables WHERE name = '"+table+"'", "id, other")
		s.hasTypes(table, stored+" "+stored)
	}
}

func (s site) valuesBeyondTheRange() {
	s.sql("CREATE TABLE ends (day Date32, at DateTime, small UInt8) ENGINE = MergeTree ORDER BY tuple()")
	write := func(options string) error {
		input := s.Input("schema { fields { day = date, at = timestamp, small = int } }",
			`{"day":"9999-12-31","at":"1960-01-01T00:00:00.5","small":300}`)
		return s.Run("run", s.Job("job.retry.times = 0", input, s.block("table = ends"+options)))
	}
	s.Fails("whose range is 1900-01-01 to 2299-12-31.*out_of_range", write(""))
	s.Must(write(", out_of_range = clamp, rounding = allow"))
	s.returns("SELECT day, toUnixTimestamp(at), small FROM ends", "2299-12-31 0 255")
}
