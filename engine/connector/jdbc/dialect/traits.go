package dialect

import "seikan/engine/connector/jdbc/sqltext"

// Traits are the constant facts about a database. A dialect starts from those of the dialect that it embeds and changes
// the ones that differ.
type Traits struct {
	// System names the kind of an ExactTyper, and is "" for other dialects. Databases with the same one understand each other's
	// types and the text forms of their values.
	System string
	// Flavor is that of the definitions of a Native dialect, whose native SQL is for databases of the same flavor.
	// It means nothing for other dialects.
	Flavor sqltext.Flavor

	// SchemaFirst says that a name of two parts is schema.table, and not database.table.
	SchemaFirst bool
	// MaxName is the maximum length of a table's name in bytes, or 0 if there is no limit.
	MaxName int
	// UpperCase says that field_ide is UPPERCASE by default.
	UpperCase bool

	// FoldsNames says that a name is stored in lower case unless it is quoted, and that a quoted name finds only its own case.
	FoldsNames bool
	// UnicodeTable follows the columns in CREATE TABLE if texts would otherwise get the character set of the database.
	UnicodeTable string
	// MaxParameters is the maximum number of arguments of a statement.
	MaxParameters int
	// BackslashEscapes says that a backslash escapes the next character of a string literal.
	BackslashEscapes bool
	// SetFunctions is the query for the names of the functions that return several rows from a select list, or "" if none can.
	SetFunctions string
	// RowComparisons says that several columns can be compared at once, as in (a, b) >= (1, 2).
	RowComparisons bool
	// KeepOrder must follow the ORDER BY clause of a subquery so that the database does not ignore it. It may be empty.
	KeepOrder string
	// DistinctTerms says that the columns of a subquery need distinct names, and that ORDER BY may refuse a column twice.
	DistinctTerms bool
	// UnknownLiterals says that the connector cannot rely on how the database reads a literal date or text.
	UnknownLiterals bool
	// BatchedStatements says that a statement has one row and is executed in batches, see Bridged.PrepareInsert.
	BatchedStatements bool
	// PreparedStatementsWait says that each prepared statement takes a round trip, even in a pipeline.
	PreparedStatementsWait bool
	// SplitsBySamples says that the bounds of splits come from a sample of the rows, and not from Hash or a query for each bound.
	SplitsBySamples bool
	// QualifiedTables is Dialect.Tables with the schema in every name, or "" if Tables will do for change data capture.
	QualifiedTables string
	// LockWait is a query for a table that another session of this user and program waits for, and the process that has locked it.
	// It is "" if reading the catalog waits for no table.
	LockWait string
	// DefinitionStamp is a query for a value that changes when a table is recreated, and perhaps when any is altered. {schema} and
	// {table} stand for texts. It is "" if Identifier.TableIDs tells a recreated table from the old one.
	DefinitionStamp string

	// Savepoints says that a part of a transaction can be rolled back.
	Savepoints bool
	// LimitedTransactions says that a transaction fails by default if it is large or takes long.
	LimitedTransactions bool
	// AbortsOnError says that a transaction can only be rolled back after a failed statement. For Bridged, that is not known.
	AbortsOnError bool
	// CheckAtOnce makes the rest of a transaction check deferred constraints after each statement. It is "" if nothing can.
	CheckAtOnce string
	// SuspendForeignKeys makes the following statements of a transaction ignore foreign keys and their actions, until
	// ResumeForeignKeys. It is "" if nothing can. SuspendPrivilege says how a user gets the right to it.
	SuspendForeignKeys, ResumeForeignKeys, SuspendPrivilege string
	// TransactionalDDL says that CREATE and DROP can be rolled back.
	TransactionalDDL bool
	// OptionalForeignKeys says that a session may ignore the declared foreign keys. Native.ForeignKeys then lists none.
	OptionalForeignKeys bool
	// JoinsSnapshotEarly says that the readers of a Server join the snapshot when they start, and keep their
	// session. Otherwise, they join it for each split.
	JoinsSnapshotEarly bool
	// SnapshotSetting is the statement without which a database file has no snapshots.
	SnapshotSetting string

	// Typed says that the values of a column always have its type.
	Typed bool
	// NumberDigits is the greatest precision of a decimal that is declared as a number. Wider ones are declared as text,
	// because the database would round them. It is 0 if all decimals are numbers.
	NumberDigits int
	// UniqueNeedsNotNull says that a UNIQUE constraint refuses nullable columns, which a unique index takes.
	UniqueNeedsNotNull bool
	// Collations is the query for the server's collations if the text columns of a created table get one, or "".
	Collations string
	// ParsesJSON says that the type json stores values parsed, and not as their texts.
	ParsesJSON bool
	// CompactUUIDs says that the dialect converts UUIDs for the columns of IsCompactUUID.
	CompactUUIDs bool
	// InvalidDates says that columns may hold invalid dates, which a session takes as arguments only with Endpoint.Verbatim.
	InvalidDates bool
	// VerbatimSessions says that values are read unchanged only with Endpoint.Verbatim.
	VerbatimSessions bool

	// ZoneParameter is what precedes the session's time zone in a URL.
	ZoneParameter string
	// ZonedTexts says that an instant becomes a text in the time zone of the session, and not in UTC.
	ZonedTexts bool
	// QueriesInServerZone says that a job's own SQL runs in the server's time zone, see jdbcurl.Target.ServerZone.
	QueriesInServerZone bool
	// ShowsComments says that Describe is known to return the comments of columns, which mark those for instants.
	ShowsComments bool

	// DDL is set by a Native dialect.
	DDL DDLTraits
}
