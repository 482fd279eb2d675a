package generic

import (
	"slices"
	"strings"

	"seikan/engine/record"
)

// product describes a database. The zero value of each field is right for an unknown one.
type product struct {
	name       string
	prefixes   []string          // of URLs, after jdbc:
	class, jar string            // of the driver
	tested     bool              // against a server
	javaTime   bool              // see bridge.Config
	properties map[string]string // defaults
	setup      string            // statement for each new session

	quotes      string // opening and closing
	ignoresCase bool   // of quoted names
	catalogs    bool   // the database is a part of a table's name
	schemaless  bool
	schema      string // the default one, or userSchema
	ownTables   bool   // only the default schema is listed, because the others belong to other users or to the server

	types     typeNames              // by default, from the driver
	uuid      string                 // the native type for UUIDs, if it takes and sorts like their texts
	reads     map[string]record.Kind // by lower-case type name, where the JDBC type misleads
	fractions map[string]int         // digits of a second by lower-case type name, where the driver reports none
	integers  map[string]int         // digits of the integer types beyond BIGINT, by lower-case name
	collation string                 // for text in keys, if the default one ignores case
	exactText bool                   // comparisons do not ignore trailing spaces
	nonFinite bool                   // floating-point columns hold NaN and infinity
	sortsAll  bool                   // even large objects

	nullsFirst string // ORDER BY term for the nullable column %s
	limit      string // the first %[2]d rows of "SELECT %[1]s"
	retype     string // ALTER TABLE clause for a column and a type
	oneRow     string // a table for MERGE; without it, rows are updated or else inserted
	identity   identityInsert

	atomicStatements bool // a refused row undoes only its statement; see KeepsTransaction

	rejected, duplicate, raced, permanent []int // vendor codes whose SQLSTATE is not specific

	// For a driver whose errors have neither a SQLSTATE nor a code: how the messages begin for a refused row, and for a duplicate key.
	rejectedTexts, duplicateTexts []string
}

const userSchema = "$USER"

// identityInsert is how an INSERT may set an identity column.
type identityInsert int

const (
	byClause identityInsert = iota + 1
	bySetting
)

var (
	oracle = &product{name: "Oracle", prefixes: []string{"oracle:", "oceanbase:"}, class: "oracle.jdbc.OracleDriver", jar: "ojdbc8.jar and orai18n.jar",
		properties: map[string]string{"SetFloatAndDoubleUseBinary": "true"},
		setup:      "ALTER SESSION SET NLS_SORT = BINARY NLS_COMP = BINARY", // ranges require that sorting and comparing agree
		schema:     userSchema, ownTables: true, exactText: true, nonFinite: true, atomicStatements: true,
		types: typeNames{boolean: "NUMBER(1)", smallint: "NUMBER(5)", integer: "NUMBER(10)", bigint: "NUMBER(19)", real: "BINARY_FLOAT", double: "BINARY_DOUBLE",
			decimal: "NUMBER(#)", maxDigits: 38, numeral: "NUMBER", varchar: "VARCHAR2(# CHAR)", unitsPerChar: 1, maxVarchar: 4000, keyLength: 1500, clob: "CLOB", varbinary: "RAW(#)", blob: "BLOB",
			date: "DATE", timestamp: "TIMESTAMP(#)", instant: "TIMESTAMP(#) WITH TIME ZONE", maxFraction: 9},
		reads:      map[string]record.Kind{"date": record.Timestamp, "binary_float": record.Float, "binary_double": record.Double, "float": record.Decimal},
		nullsFirst: "%s NULLS FIRST", limit: "SELECT * FROM (SELECT %s) WHERE ROWNUM <= %d", retype: "MODIFY (%s %s)", oneRow: "DUAL",
		rejected: []int{1400, 1407, 1438, 1461, 1722, 12899}, duplicate: []int{1}, raced: []int{60, 955, 8177},
		permanent: []int{1005, 1017, 1950, 2266, 17056, 28000, 28001}}

	sqlServer = &product{name: "SQL Server", prefixes: []string{"sqlserver:"}, class: "com.microsoft.sqlserver.jdbc.SQLServerDriver", jar: "mssql-jdbc.jar",
		properties: map[string]string{"sendTimeAsDatetime": "false", "loginTimeout": "15"},
		// ANSI_WARNINGS prevents silent truncation. New columns are nullable only with the last setting (SET ANSI_NULL_DFLT_ON, Remarks).
		setup:  "SET NOCOUNT OFF; SET XACT_ABORT OFF; SET ANSI_WARNINGS ON; SET ANSI_NULL_DFLT_ON ON",
		quotes: "[]", ignoresCase: true, catalogs: true, schema: "dbo", collation: "Latin1_General_100_BIN2",
		types: typeNames{boolean: "BIT", smallint: "SMALLINT", integer: "INT", bigint: "BIGINT", real: "REAL", double: "FLOAT",
			decimal: "DECIMAL(#)", maxDigits: 38, varchar: "NVARCHAR(#)", unitsPerChar: 2, maxVarchar: 4000, keyLength: 440, clob: "NVARCHAR(MAX)", varbinary: "VARBINARY(#)", blob: "VARBINARY(MAX)",
			date: "DATE", time: "TIME(#)", timestamp: "DATETIME2(#)", instant: "DATETIMEOFFSET(#)", maxFraction: 7},
		reads:      map[string]record.Kind{"tinyint": record.SmallInt, "datetimeoffset": record.TimestampTZ, "sql_variant": record.String, "geometry": record.Bytes, "geography": record.Bytes},
		nullsFirst: "%s", limit: "SELECT TOP (%[2]d) %[1]s", retype: "ALTER COLUMN %s %s", oneRow: "(SELECT 1 AS seikan_one)", identity: bySetting,
		rejected: []int{220, 232, 241, 242, 244, 245, 248, 515, 547, 1946, 2628, 8114, 8115, 8152, 8169}, duplicate: []int{2601, 2627}, raced: []int{1205, 2714, 3960},
		permanent: []int{102, 207, 208, 229, 262, 1088, 2760, 4060, 4712, 18456}}

	dameng = &product{name: "Dameng", prefixes: []string{"dm:"}, class: "dm.jdbc.driver.DmDriver", jar: "DmJdbcDriver18.jar", schema: userSchema, ownTables: true,
		types: typeNames{boolean: "BIT", smallint: "SMALLINT", integer: "INT", bigint: "BIGINT", real: "REAL", double: "DOUBLE",
			decimal: "DECIMAL(#)", maxDigits: 38, varchar: "VARCHAR(#)", unitsPerChar: 4, maxVarchar: 3900, keyLength: 1000, clob: "TEXT", varbinary: "VARBINARY(#)", blob: "BLOB",
			date: "DATE", time: "TIME(#)", timestamp: "TIMESTAMP(#)", instant: "TIMESTAMP(#) WITH TIME ZONE", maxFraction: 6},
		nullsFirst: "%s NULLS FIRST", limit: "SELECT %s LIMIT %d", retype: "MODIFY %s %s", oneRow: "DUAL", identity: bySetting,
		duplicate: []int{-6602}, raced: []int{-2124, -6403}, permanent: []int{-2007, -2106, -2111, -2501}}

	db2 = &product{name: "Db2", prefixes: []string{"db2:"}, class: "com.ibm.db2.jcc.DB2Driver", jar: "db2jcc4.jar", schema: userSchema, atomicStatements: true,
		properties: map[string]string{"retrieveMessagesFromServerOnGetMessage": "true"},
		types: typeNames{boolean: "BOOLEAN", smallint: "SMALLINT", integer: "INTEGER", bigint: "BIGINT", real: "REAL", double: "DOUBLE",
			decimal: "DECIMAL(#)", maxDigits: 31, varchar: "VARCHAR(#)", unitsPerChar: 4, maxVarchar: 32672, keyLength: 900, clob: "CLOB(1G)", varbinary: "VARBINARY(#)", blob: "BLOB(1G)",
			date: "DATE", timestamp: "TIMESTAMP(#)", maxFraction: 9},
		limit: "SELECT %s FETCH FIRST %d ROWS ONLY", oneRow: "SYSIBM.SYSDUMMY1"}

	h2 = &product{name: "H2", prefixes: []string{"h2:"}, class: "org.h2.Driver", jar: "h2.jar", tested: true, javaTime: true, schema: "PUBLIC",
		uuid: "UUID", atomicStatements: true,
		exactText: true, nonFinite: true, sortsAll: true, nullsFirst: "%s NULLS FIRST", oneRow: "DUAL", identity: byClause, permanent: []int{90022, 90079, 90096, 90146, 90149}}

	derby = &product{name: "Derby", prefixes: []string{"derby:"}, class: "org.apache.derby.jdbc.ClientDriver", jar: "derbyclient.jar", tested: true, schema: userSchema,
		atomicStatements: true}

	duckDB = &product{name: "DuckDB", prefixes: []string{"duckdb:"}, class: "org.duckdb.DuckDBDriver", jar: "duckdb_jdbc.jar", tested: true,
		javaTime: true, exactText: true, nonFinite: true, sortsAll: true,
		rejectedTexts:  []string{"Constraint Error: ", "Conversion Error: "},
		duplicateTexts: []string{"Constraint Error: Duplicate key", "Constraint Error: PRIMARY KEY or UNIQUE"},
		reads:          map[string]record.Kind{"bit": record.String},
		integers:       map[string]int{"ubigint": 20, "hugeint": 38, "uhugeint": 38}, // a value with 39 digits is rejected
		fractions:      map[string]int{"time": 6, "time_ns": 9, "timestamp": 6, "timestamp_ms": 3, "timestamp_ns": 9, "timestamp with time zone": 6},
		types: typeNames{boolean: "BOOLEAN", smallint: "SMALLINT", integer: "INTEGER", bigint: "BIGINT", real: "FLOAT", double: "DOUBLE",
			decimal: "DECIMAL(#)", maxDigits: 38, varchar: "VARCHAR", unitsPerChar: 1, maxVarchar: 1 << 20, keyLength: 1 << 20, clob: "VARCHAR",
			varbinary: "BLOB", blob: "BLOB", date: "DATE", time: "TIME", timestamp: "TIMESTAMP", instant: "TIMESTAMP WITH TIME ZONE", maxFraction: 6}}

	postgres = &product{name: "PostgreSQL (JDBC)", prefixes: []string{"postgresql:"}, class: "org.postgresql.Driver", tested: true, javaTime: true,
		properties: map[string]string{"stringtype": "unspecified", "reWriteBatchedInserts": "true", "prepareThreshold": "0"},
		schema:     "public", exactText: true, nonFinite: true, nullsFirst: "%s NULLS FIRST", limit: "SELECT %s LIMIT %d", identity: byClause,
		types: typeNames{boolean: "boolean", smallint: "smallint", integer: "integer", bigint: "bigint", real: "real", double: "double precision",
			decimal: "numeric(#)", maxDigits: 1000, numeral: "numeric", varchar: "varchar(#)", unitsPerChar: 1, maxVarchar: 1 << 20, keyLength: 1 << 20, clob: "text", varbinary: "bytea", blob: "bytea",
			date: "date", time: "time(#)", timestamp: "timestamp(#)", instant: "timestamptz(#)", maxFraction: 6},
		uuid:  "uuid",
		reads: map[string]record.Kind{"timestamptz": record.TimestampTZ, "timetz": record.String, "bit": record.String, "money": record.String}}

	mysql = &product{name: "MySQL (JDBC)", prefixes: []string{"mysql:"}, class: "com.mysql.cj.jdbc.Driver", tested: true, javaTime: true,
		properties: map[string]string{"useCursorFetch": "true", "useInformationSchema": "true", "characterSetResults": "UTF-8", "tinyInt1isBit": "false", "yearIsDateType": "false"},
		setup:      "SET time_zone = '+00:00', sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO'",
		quotes:     "``", ignoresCase: true, catalogs: true, schemaless: true, collation: "utf8mb4_0900_bin", nullsFirst: "%s", limit: "SELECT %s LIMIT %d", retype: "MODIFY %s %s",
		types: typeNames{boolean: "boolean", smallint: "smallint", integer: "int", bigint: "bigint", real: "float", double: "double",
			decimal: "decimal(#)", maxDigits: 65, varchar: "varchar(#) CHARSET utf8mb4", unitsPerChar: 1, maxVarchar: 255, keyLength: 750, clob: "longtext CHARSET utf8mb4", varbinary: "varbinary(#)", blob: "longblob",
			date: "date", time: "time(#)", timestamp: "datetime(#)", maxFraction: 6},
		atomicStatements: true,
		reads:            map[string]record.Kind{"year": record.Int}, rejected: []int{1265, 1366, 3819, 3988}, duplicate: []int{1062}}
)

// productOf returns the database of a URL that begins with jdbc:.
func productOf(url string) *product {
	rest := strings.ToLower(url[len("jdbc:"):])
	for _, p := range []*product{oracle, sqlServer, dameng, db2, h2, derby, duckDB, postgres, mysql} {
		if slices.ContainsFunc(p.prefixes, func(prefix string) bool { return strings.HasPrefix(rest, prefix) }) {
			return p
		}
	}
	name, _, _ := strings.Cut(rest, ":")
	return &product{name: name + " (JDBC)"}
}
