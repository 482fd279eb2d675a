package postgrescdc

import (
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/sshclient"
)

func init() { plugin.RegisterSourceFunc("Postgres-CDC", sourceFactory) }

func sourceFactory() *plugin.SourceFactory {
	return &plugin.SourceFactory{Spec: spec(), New: newSource, Connect: connect, Slot: replicationSlot, Exclusive: exclusiveSlot,
		Position: cdc.Position, KeepsInstants: true}
}

// The startup modes.
const (
	initial   = "initial"
	earliest  = "earliest"
	latest    = "latest"
	committed = "committed-offset"
)

// disabled is the value of publication.autocreate.mode for publications that somebody else manages.
const disabled = "disabled"

// The options for generated columns, and the values of the first.
const (
	generatedColumns = "generated-columns"
	withoutGenerated = "generated-columns-except"
	skipGenerated    = "skip"
	copyGenerated    = "copy"
)

func spec() *option.Spec {
	s := &option.Spec{
		Name:         "Postgres-CDC",
		ConnectionOf: "Jdbc",
		Unsupported: slices.Concat(cdc.Unsupported, option.Lacks("stop the job with seikan jobs stop", "stop.mode=never"),
			option.Lacks("set schema-changes.enabled = true", "debezium.include.schema.changes=false")),
		Summary: "Change data capture for PostgreSQL: takes a snapshot of tables, then streams their changes.",
		Doc: "The tables are copied while they change, without locks. Then the job reads their changes from the server's log, and each change arrives once.\n\n" +
			"The server must be PostgreSQL 14 or newer with `wal_level = logical`, and the user needs the attribute REPLICATION. " +
			"`seikan check` says what is missing, with the statement that adds it.\n\n" +
			"Updates have the old row only if the table has `REPLICA IDENTITY FULL`. Targets with a key do not need it.\n\n" +
			"The replication slot is dropped at a cutover, when the job is removed, and when it is canceled without a savepoint. " +
			"Otherwise it stays, so that the job can be restored. Drop it if you do not need such a job any more, because the server keeps its log for the slot: `SELECT pg_drop_replication_slot('seatunnel')`.",
		Rules: []option.Rule{option.Required("base-url", "username", "password"), option.OneOf("table-names", "table-pattern")},
		Example: `Postgres-CDC {
  base-url = "jdbc:postgresql://localhost:5432/shop"
  username = "seikan"
  password = "secret"
  table-names = ["shop.public.orders"]
  slot.name = "orders_copy"
}`,
	}
	return s.With(cdc.Options).With(sshclient.TunnelOptions).With([]option.Option{
		{Key: "schema-name", Aliases: []string{"schema-names"}, AnyName: true, KeyWins: true, Group: option.Table, Type: option.List, Doc: "Schemas of the tables. `table-names` without a schema are in the first one, by default `public`. `table-pattern` finds tables in all of them, by default in any schema."},
		{Key: "startup.mode", Group: option.Reading, Main: true, Type: option.Enum, Choices: []string{initial, earliest, latest, committed, cdc.SnapshotOnly}, Default: initial, Doc: "`initial` copies the tables first. `earliest` starts with the oldest change that the slot has, `latest` with the next change. `committed-offset` is `earliest` for a slot and a publication that must exist. `snapshot-only` copies the tables and ends, without a slot."},
		{Key: "slot.name", Group: option.Reading, Main: true, Default: "seatunnel", Doc: "Replication slot, for which the server keeps the changes that the job has not read. It is created if it does not exist. Each job needs its own."},
		{Key: generatedColumns, Group: option.Reading, Since: "0.4.0", Type: option.Enum,
			Choices: []string{skipGenerated, copyGenerated}, Default: skipGenerated,
			Doc: "What to do with generated columns, which the log lacks. `copy` gets their values from the server. " +
				"A job that began before this option existed skips them until it starts over."},
		{Key: withoutGenerated, Group: option.Reading, Since: "0.6.0", Type: option.List,
			Doc: "Tables whose generated columns are skipped despite `generated-columns = copy`, with their database and schema."},
		{Key: "decoding.plugin.name", Group: option.Reading, Default: "pgoutput", Doc: "Output plugin of the server.", NoEffect: "every server has pgoutput, which is always used."},
		{Key: "require-replica-identity-full", Group: option.Reading, Type: option.Any, NoEffect: "the plan checks whether the job needs old rows."},
		{Key: "server-time-zone", Group: option.Reading, Doc: "Time zone of the server.", NoEffect: "times are read as they are, with their time zone."},
		{Key: "debezium", Group: option.Reading, Type: option.Object, Doc: "Debezium properties.", Fields: append([]option.Option{
			{Key: "publication.name", Doc: "Publication with the tables of the job. Default: the name of the slot, or `dbz_publication` with `committed-offset`."},
			{Key: "publication.autocreate.mode", Type: option.Enum, Choices: []string{"filtered", "all_tables", disabled}, Default: "filtered", Doc: "`disabled`: the publication exists, and the job does not change it. Otherwise, it is created with the tables of the job, never with all tables."},
			{Key: "slot.drop.on.stop", Type: option.Bool, Default: false, Doc: "Drop the slot when the job stops.", NoEffect: "a job that was stopped could not be restored."},
			{Key: "heartbeat.interval.ms", Type: option.Int, Default: int64(0), Doc: "How often to write to the log.", NoEffect: "the position advances even if no table changes."},
		}, cdc.DebeziumOptions...)},
	})
}
