package mysqlcdc

import (
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/sshclient"
)

func init() { plugin.RegisterSourceFunc("MySQL-CDC", sourceFactory) }

func sourceFactory() *plugin.SourceFactory {
	return &plugin.SourceFactory{Spec: spec(), New: newSource, Connect: connect, Exclusive: exclusiveID, Position: cdc.Position}
}

// The startup modes and stop modes.
const (
	initial   = "initial"
	earliest  = "earliest"
	latest    = "latest"
	specific  = "specific"
	timestamp = "timestamp"
	never     = "never"
)

func spec() *option.Spec {
	s := &option.Spec{
		Name:         "MySQL-CDC",
		ConnectionOf: "Jdbc",
		Unsupported:  cdc.Unsupported,
		Summary:      "Change data capture for MySQL and MariaDB: takes a snapshot of tables, then streams their changes.",
		Doc: "The tables are copied while they change, without locks. Then the job reads their changes from the binary log of the server, and each change arrives once. " +
			"With MySQL, that needs GTIDs (`gtid_mode = ON`); without them, changes may arrive again, which is harmless for targets with a key.\n\n" +
			"The server must be MySQL 5.6 or newer, or MariaDB, with `binlog_format = ROW` and `binlog_row_image = FULL`. `binlog_row_metadata = FULL` is recommended: the log then has the names of the columns. " +
			"The user needs SELECT, REPLICATION SLAVE and REPLICATION CLIENT. " +
			"`seikan check` says what is missing, with the statement that adds it.\n\n" +
			"The server deletes old files of its log (`binlog_expire_logs_seconds`). A job that was stopped for longer has to copy the tables again.",
		Rules: []option.Rule{option.Required("base-url", "username", "password"), option.OneOf("table-names", "table-pattern"),
			option.RequiredIf("startup.mode", []string{timestamp}, "startup.timestamp"),
			option.RequiredIf("stop.mode", []string{specific}, "stop.specific-offset.file", "stop.specific-offset.pos")},
		Example: `MySQL-CDC {
  base-url = "jdbc:mysql://localhost:3306/shop"
  username = "seikan"
  password = "secret"
  table-names = ["shop.orders"]
}`,
	}
	return s.With(cdc.Options).With(sshclient.TunnelOptions).With([]option.Option{
		{Key: "startup.mode", Group: option.Reading, Main: true, Type: option.Enum, Choices: []string{initial, earliest, latest, specific, timestamp, cdc.SnapshotOnly}, Default: initial, Doc: "`initial` copies the tables first. `earliest` starts with the oldest change in the log, `latest` with the next change, `specific` at a position, and `timestamp` at a time. `snapshot-only` copies the tables and ends."},
		{Key: "startup.timestamp", Decides: true, Group: option.Reading, OnlyWith: "startup.mode = timestamp", Type: option.Long, Min: 0, Max: 1 << 50, Doc: "Time to start from, in milliseconds since 1970. The log has whole seconds, so the job starts with the first transaction of that second."},
		{Key: "startup.specific-offset.file", Decides: true, Group: option.Reading, OnlyWith: "startup.mode = specific", Doc: "Binary log file to start from.", Example: "binlog.000012"},
		{Key: "startup.specific-offset.pos", Decides: true, Group: option.Reading, OnlyWith: "startup.mode = specific", Type: option.Long, Min: 4, Max: 1 << 50, Doc: "Position in that file. A transaction must begin there."},
		{Key: gtidSetKey, Decides: true, Group: option.Reading, OnlyWith: "startup.mode = specific", OnceIgnored: true, Example: "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10",
			Doc: "All transactions before the start, as in `gtid_executed` of MySQL. It replaces the file and the position, or must agree with them."},
		{Key: skipEventsKey, Decides: true, Group: option.Reading, OnlyWith: "startup.mode = specific", OnceIgnored: true, Type: option.Long, Default: int64(0), Max: 1 << 50,
			Doc: "Number of events to leave out of the first transaction, counted from its BEGIN."},
		{Key: skipRowsKey, Decides: true, Group: option.Reading, OnlyWith: "startup.mode = specific", OnceIgnored: true, Type: option.Long, Default: int64(0), Max: 1 << 50,
			Doc: "Number of rows to leave out of the next event that changes a table of the job."},
		{Key: "stop.mode", Group: option.Reading, Type: option.Enum, Choices: []string{never, latest, specific}, Default: never, Doc: "`latest` ends the job when it has read the changes up to its start, `specific` at a position. Such a job may run in BATCH mode."},
		{Key: "stop.specific-offset.file", Decides: true, Group: option.Reading, OnlyWith: "stop.mode = specific", Doc: "Binary log file to stop at.", Example: "binlog.000012"},
		{Key: "stop.specific-offset.pos", Decides: true, Group: option.Reading, OnlyWith: "stop.mode = specific", Type: option.Long, Min: 4, Max: 1 << 50, Doc: "Position in that file."},
		{Key: "database-pattern", Decides: true, Group: option.Table, Doc: "Regular expression for the databases in which `table-pattern` looks for tables."},
		{Key: "int_type_narrowing", Group: option.Reading, Type: option.Bool, Default: true, Doc: "Whether TINYINT(1) is a BOOLEAN. If false, it is a TINYINT."},
		{Key: "server-id", PerJob: true, Group: option.Connection, Doc: "ID of the job among the replicas of the server, or a range of IDs. No other replica and no other job may have it. Default: a random one.", Example: "5400-5408"},
		{Key: "server-time-zone", Group: option.Reading, Doc: "Time zone for TIMESTAMP columns, which then become a TIMESTAMP. Without it, they are a TIMESTAMP_TZ.", Example: "Asia/Shanghai"},
		{Key: "debezium", Group: option.Reading, Type: option.Object, Doc: "Debezium properties.", Fields: append([]option.Option{
			{Key: "include.schema.changes", Type: option.Bool, Default: false, Doc: "The same as `schema-changes.enabled`."},
			{Key: "heartbeat.interval.ms", Type: option.Int, Default: int64(0), Doc: "How often to save the position.", NoEffect: "the position advances even if no table changes."},
		}, cdc.DebeziumOptions...)},
	})
}
