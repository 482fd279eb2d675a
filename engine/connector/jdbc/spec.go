// Package jdbc is the Jdbc source and sink, which read and write tables of SQL databases. Everything specific to one
// database is in its dialect: see packages dialect, postgres, mysql and sqlite.
package jdbc

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{Spec: sourceSpec(), New: newSource, Connect: connector(false)})
	plugin.RegisterSink(&plugin.SinkFactory{Spec: sinkSpec(), Guarantee: guarantee, MultiTable: true, System: sinkSystem, New: newSink, Connect: connector(true)})
}

// databases is the end of both Docs.
const databases = "This build supports MySQL and MariaDB (`jdbc:mysql://<host>:<port>/<database>`), PostgreSQL (`jdbc:postgresql://<host>:<port>/<database>`) and SQLite (`jdbc:sqlite:<file>`). TiDB, OceanBase, Doris, StarRocks, CockroachDB, Greenplum, openGauss, Kingbase and Redshift are supported, too, but not tested against a server. Other databases, such as Oracle, SQL Server, Dameng and Db2, need Java and their JDBC driver."

var connectionOptions = []option.Option{
	{Key: "url", Group: option.Connection, Main: true, Doc: "JDBC URL of the database.", Example: "jdbc:sqlite:/data/shop.db"},
	{Key: "driver", Group: option.Connection, Doc: "Class of the JDBC driver, for a database that needs one. By default, the URL chooses it.", Example: "org.sqlite.JDBC"},
	{Key: "user", Group: option.Connection, Main: true, Aliases: []string{"username"}, AnyName: true, KeyWins: true, Doc: "User name."},
	{Key: "password", Group: option.Connection, Main: true, Sensitive: true, Doc: "Password."},
	{Key: "properties", Group: option.Connection, Type: option.Map, Secrets: []string{"password"}, Doc: "Driver properties, as in the URL. SQLite: pragmas such as cache_size or foreign_keys."},
	{Key: "connection_check_timeout_sec", PerJob: true, Group: option.Connection, Type: option.Int, Default: int64(30), Min: 1, Max: 86400, Doc: "Seconds to wait for a connection. SQLite: for a lock, by default 60."},
	{Key: "compatible_mode", Group: option.Connection, Aliases: []string{"dialect"}, AnyName: true, Doc: "Database product, if `url` does not identify it: a MySQL URL can also point to TiDB, OceanBase, Doris and StarRocks, and a PostgreSQL URL to CockroachDB, Greenplum, openGauss, Kingbase and Redshift.", Example: "StarRocks"},
	{Key: "use_kerberos", Group: option.Connection, Type: option.Bool, Default: false, Doc: "Hive only.", NoEffect: "Hive is not supported."},
	{Key: "kerberos_principal", Group: option.Connection, Doc: "Hive only.", NoEffect: "Hive is not supported."},
	{Key: "kerberos_keytab_path", Group: option.Connection, Doc: "Hive only.", NoEffect: "Hive is not supported."},
	{Key: "krb5_path", Group: option.Connection, Doc: "Hive only.", NoEffect: "Hive is not supported."},
}

var tableOptions = []option.Option{
	{Key: "table_path", Group: option.Table, Main: true, Doc: "Table to read, with its database and schema if there are any.", Example: "main.orders"},
	{Key: "use_regex", Group: option.Table, Type: option.Bool, Default: false, Doc: "`table_path` is a regular expression for table names, with or without schema and database. All tables that match are read."},
	{Key: "query", Group: option.Table, Main: true, Doc: "SELECT statement to read instead of the whole table.", Example: "select id, name from orders"},
	{Key: "partition_column", Group: option.Reading, Main: true, Doc: "Column by which the table is split into ranges that are read in parallel. Default: the primary key."},
	{Key: "partition_num", Group: option.Reading, Type: option.Int, Min: 1, Max: 1 << 20, Doc: "Number of ranges if `query` and `partition_column` are set. Default: 10."},
	{Key: "partition_lower_bound", Group: option.Reading, Doc: "Minimum value of `partition_column` to read. Default: the minimum in the table."},
	{Key: "partition_upper_bound", Group: option.Reading, Doc: "Maximum value of `partition_column` to read. Default: the maximum in the table."},
	{Key: "incremental_column", Group: option.Reading, Main: true, Doc: "Column that grows with each new or changed row, such as an ID or the time of the last change. Each run reads only the rows above the greatest value that earlier runs of the same job delivered. Runs belong to the same job if `job.name` is the same or, without one, the job file. `seikan jobs forget NAME` starts over."},
	{Key: "incremental_overlap", Group: option.Reading, Type: option.Long, Min: 0, Max: 1 << 40, Default: int64(0), Doc: "How far below that value to read again, for rows that were committed late: in seconds for times and dates, otherwise as a number. The target needs a key, so that rows are replaced and not added."},
}

func sourceSpec() *option.Spec {
	s := &option.Spec{
		Name:    "Jdbc",
		Summary: "Reads tables and queries of SQL databases.",
		Doc: "Large tables are split into key ranges that are read in parallel. Rows whose key is null are read, too. " +
			"Within a range, rows are read in key order, so that a restored job continues where it stopped. " +
			"The result of a query without a key (a view, a join, GROUP BY) has no such order unless `partition_column` is set: after a failure, it is read again from the start.\n\n" +
			"MySQL: TINYINT(1) is a BOOLEAN, see `int_type_narrowing`. A TIMESTAMP is a TIMESTAMP_TZ or, with `serverTimezone`, a TIMESTAMP in that zone. " +
			"A row with a date such as 0000-00-00 is rejected, unless `url` has `zeroDateTimeBehavior`. A copy to MySQL or MariaDB without transforms keeps such values.\n\n" +
			databases,
		Rules: []option.Rule{option.Required("url")},
		Example: `Jdbc {
  url = "jdbc:sqlite:/data/shop.db"
  driver = "org.sqlite.JDBC"
  table_path = "orders"
}`,
	}
	return s.With(connectionOptions).With(tableOptions).With([]option.Option{
		{Key: "table_list", Aliases: []string{"tables_configs"}, AnyName: true, Group: option.Table, Type: option.Objects, Fields: tableOptions, Doc: "Several tables, each with the options for one table."},
		{Key: "exclude_tables", Group: option.Table, Type: option.List, Doc: "Regular expressions for tables that `use_regex` finds and that are not read."},
		{Key: "where_condition", Group: option.Table, Main: true, Doc: "Condition for every table. It starts with `where`.", Example: "where id > 100"},
		{Key: "split.size", Group: option.Reading, Type: option.Int, Default: int64(8096), Min: 1, Max: 1 << 30, Doc: "Number of rows per range. If not set, ranges of databases on a server have 100000 rows or more."},
		{Key: "split.even-distribution.factor.upper-bound", Group: option.Reading, Type: option.Double, Default: 100.0, Doc: "Maximum ratio of key range to row count at which the table is split into ranges of equal width."},
		{Key: "split.even-distribution.factor.lower-bound", Group: option.Reading, Type: option.Double, Default: 0.05, Doc: "Minimum ratio of key range to row count at which the table is split into ranges of equal width."},
		{Key: "split.sample-sharding.threshold", Group: option.Reading, Type: option.Int, Default: int64(1000), Min: 1, Max: 1 << 30, Doc: "If there are at least this many ranges, their bounds are determined by sampling."},
		{Key: "split.inverse-sampling.rate", Group: option.Reading, Type: option.Int, Default: int64(1000), Min: 1, Max: 1 << 30, Doc: "Sampling rate: 1000 means that one of 1000 key values is sampled."},
		{Key: "max_connections", Group: option.Reading, Type: option.Int, Min: 1, Max: 10000, Doc: "Maximum number of connections over which a node reads from this database at the same time. If not set, each reader has one."},
		{Key: "consistent_snapshot", Group: option.Reading, Type: option.Bool, Default: false, Doc: "All readers see the tables as they were when the job started. PostgreSQL, MySQL and MariaDB only. A job that was interrupted cannot continue with the snapshot, so it fails."},
		{Key: "prefer_snapshot", Since: "0.3.0", Group: option.Reading, Type: option.Bool, Default: false, Doc: "Read the tables from one snapshot if that takes no lock: in PostgreSQL, in SQLite with a write-ahead log, and in MySQL and MariaDB with one reader. If the snapshot is unavailable or lost, the job continues without it and says so. Not for `query` or `where_condition`."},
		{Key: "resume_without_key", Group: option.Reading, Type: option.Bool, Default: false, Doc: "After a failure, a table without a key is read again and the rows that were written are skipped, so that the job can be exactly-once. The job fails if those rows have changed."},
		dialect.TimeUnitOption,
		{Key: "use_select_count", Group: option.Reading, Type: option.Bool, Default: false, Doc: "Count rows instead of using the database's statistics."},
		{Key: "skip_analyze", Group: option.Reading, Type: option.Bool, Default: false, Doc: "Do not refresh the statistics first."},
		{Key: "fetch_size", Group: option.Reading, Type: option.Int, Default: int64(0), Doc: "Rows per round trip.", NoEffect: "rows are always streamed."},
		{Key: "decimal_type_narrowing", Group: option.Reading, Type: option.Bool, Default: true, Doc: "Oracle: read NUMBER(1) as BOOLEAN, and up to NUMBER(18) as integers."},
		{Key: "int_type_narrowing", Group: option.Reading, Type: option.Bool, Default: true, Doc: "MySQL: read TINYINT(1) as a BOOLEAN; a value other than 0 and 1 is then a rejected row. If false, it is a TINYINT, as with `tinyInt1isBit=false` in `url`."},
	})
}

func sinkSpec() *option.Spec {
	s := &option.Spec{
		Name:    "Jdbc",
		Summary: "Writes tables of SQL databases.",
		Doc: "Every transaction also stores the position of its rows in a ledger table in the target database, so that no row is missing or repeated after a failure. " +
			"XA is not needed, and no transaction waits for a checkpoint. See `is_exactly_once`.\n\n" +
			"If a save mode replaces old rows, the new ones go to a staging table `TABLE_seikan_new_…` until the first checkpoint, or in a batch job " +
			"without `checkpoint.interval` until its end. Then the two are swapped in one transaction, so the database needs space for both. " +
			"While a job with checkpoints is running, the table `seikan_replaced` names it.\n\n" +
			"With a key, +I and +U are upserts, -D deletes and -U is skipped. Without a key, every row is inserted.\n\n" +
			databases,
		Rules: []option.Rule{
			option.Required("url"),
			option.RequiredIf("data_save_mode", []string{customProcessing}, "custom_sql"),
		},
		Example: `Jdbc {
  url = "jdbc:sqlite:/data/shop.db"
  driver = "org.sqlite.JDBC"
  generate_sink_sql = true
  table = "orders"
  primary_keys = ["id"]
}`,
	}
	return s.With(connectionOptions).With([]option.Option{
		{Key: "query", Group: option.Table, Main: true, Doc: "Statement to run for each row, with `?` for each column in order, or `:column`.", Example: "insert into t (id, name) values (:id, :name)"},
		{Key: "generate_sink_sql", Group: option.Table, Main: true, Type: option.Bool, Default: false, Doc: "Generate the statements from the table's columns and key."},
		{Key: "database", Group: option.Table, OnlyWith: "generate_sink_sql = true", Default: "${database_name}", Doc: "Database to write to. MySQL: by default the one in `url`. PostgreSQL and SQLite: always the one in `url`."},
		{Key: "table", Group: option.Table, Main: true, OnlyWith: "generate_sink_sql = true", Default: "${table_name}", Doc: "Table to write to, or schema.table."},
		{Key: "tablePrefix", Group: option.Table, OnlyWith: "generate_sink_sql = true", Doc: "Prefix for the table name."},
		{Key: "tableSuffix", Group: option.Table, OnlyWith: "generate_sink_sql = true", Doc: "Suffix for the table name."},
		{Key: "primary_keys", Group: option.Table, Main: true, OnlyWith: "generate_sink_sql = true", Type: option.List, Doc: "Key columns. Default: those of the input table."},
		{Key: "enable_upsert", Group: option.Writing, OnlyWith: "generate_sink_sql = true", Type: option.Bool, Default: true, Doc: "Write +I and +U as upserts. If false, they are written as INSERT and UPDATE."},
		{Key: "rounding", Group: option.Writing, OnlyWith: "generate_sink_sql = true", Type: option.Enum, Choices: []string{roundAuto, roundReject, roundAllow}, Default: roundAuto, Doc: "What to do with a value that its column would round or truncate. REJECT rejects the row. ALLOW writes it, with one warning for the column. AUTO rejects it, but outside the key allows a FLOAT or DOUBLE in a DECIMAL column and, for values that do not come from a database, fractional seconds and a DOUBLE in a FLOAT column."},
		{Key: "support_upsert_by_query_primary_key_exist", Group: option.Writing, Type: option.Bool, Default: false, Doc: "For databases without upsert.", NoEffect: "all supported databases have upserts."},
		{Key: "support_upsert_by_insert_only", Group: option.Writing, OnlyWith: "generate_sink_sql = true", Type: option.Bool, Default: false, Doc: "Write +I and +U as plain INSERT."},
		{Key: "is_primary_key_updated", Group: option.Writing, Type: option.Bool, Default: true, NoEffect: "an update never changes the key it was found by."},
		{Key: "use_copy_statement", Group: option.Writing, Type: option.Bool, Default: false, Doc: "PostgreSQL's COPY.", NoEffect: "COPY is always used where it is possible."},
		{Key: "batch_size", Group: option.Writing, Main: true, Type: option.Int, Default: int64(1000), Min: 1, Max: 1 << 30, Doc: "Number of rows after which a transaction is committed. If not set, it is up to 16384, and up to 131072 while a PostgreSQL table is loaded."},
		{Key: "max_retries", Group: option.Writing, Type: option.Int, Default: int64(0), Min: 0, Max: 1000, Doc: "How many times to retry a transaction that could not get its locks. Must be 0 if `is_exactly_once` is set to true."},
		{Key: "is_exactly_once", Group: option.Writing, Main: true, Type: option.Bool, Default: true, Doc: "Write every row exactly once, by storing positions in a ledger table in the target database. If the source or the privileges of the user do not allow that, a job that sets this to true is rejected; one that does not set it writes rows at least once."},
		{Key: "ledger_table", Group: option.Writing, OnlyWith: "is_exactly_once = true", Default: "seikan_ledger", Doc: "Name of the ledger table. It is created if it does not exist."},
		{Key: "xa_data_source_class_name", Group: option.Writing, NoEffect: "exactly-once needs no XA."},
		{Key: "max_commit_attempts", Group: option.Writing, Type: option.Int, Default: int64(3), NoEffect: "there is no second phase."},
		{Key: "transaction_timeout_sec", Group: option.Writing, Type: option.Int, Default: int64(-1), NoEffect: "no transaction outlives a write."},
		{Key: "auto_commit", Group: option.Writing, Type: option.Bool, Default: true, NoEffect: "rows are written in transactions."},
		{Key: "field_ide", Group: option.Table, OnlyWith: "generate_sink_sql = true", Type: option.Enum, Choices: []string{"ORIGINAL", "UPPERCASE", "LOWERCASE"}, Default: "ORIGINAL", Doc: "Case of table and column names."},
		{Key: "create_index", Group: option.Table, OnlyWith: "generate_sink_sql = true", Type: option.Bool, Default: true, Doc: "Create the input table's indexes with the table."},
		{Key: "create_constraints", Group: option.Table, OnlyWith: "generate_sink_sql = true", Type: option.Bool, Default: false, Doc: "Tables that the job creates also get the defaults, sequences, checks and foreign keys of a Jdbc or change data capture source. Constraints are added when the job finishes, and skipped objects are listed at the end."},
		{Key: "evolve_schema", Group: option.Table, OnlyWith: "generate_sink_sql = true", Type: option.Bool, Default: false, Doc: "Before the job starts, add the input columns that the table lacks, and widen those whose type is narrower than that of the input. A column becomes text if no other type holds both."},
		{Key: "schema_save_mode", Group: option.Table, Type: option.Enum, Default: createWhenNotExist, Choices: []string{recreateSchema, createWhenNotExist, errorWhenNotExist, ignoreSchema}, Doc: "What to do with the table; only with generate_sink_sql. RECREATE_SCHEMA replaces it when the job publishes its first rows; the other modes apply before the job starts."},
		{Key: "data_save_mode", Group: option.Table, Main: true, Type: option.Enum, Default: appendData, Choices: []string{dropData, appendData, customProcessing, errorWhenDataExists, upsertData}, Doc: "What to do with existing rows. DROP_DATA replaces them when the job publishes its first rows; the other modes apply before the job starts. UPSERT_DATA is like APPEND_DATA, but fails if a table without a key has rows. With `query`, only APPEND_DATA and CUSTOM_PROCESSING are allowed."},
		{Key: "custom_sql", Group: option.Table, Doc: "SQL to run before the job starts, with data_save_mode CUSTOM_PROCESSING."},
		{Key: "multi_table_sink_replica", Group: option.Writing, Type: option.Int, Default: int64(1), Min: 1, Max: 1024, Doc: "Writers per table and subtask."},
	})
}
