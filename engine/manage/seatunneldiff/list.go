package seatunneldiff

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

// List has all known deviations from SeaTunnel 2.3.8.
var List = slices.Concat(ofTimes, ofNumbers, ofInputs, ofFiles, ofMessages, ofDatabases, ofTransforms, ofConnectors)

const (
	adaptConsumers = "check the programs that read the target"
	urlZone        = "url-zone"
	debeziumJSON   = "compatible_debezium_json"
)

var (
	changeFormats = []string{"canal_json", "debezium_json", "maxwell_json", "ogg_json"}
	jsonFormats   = append([]string{"json"}, changeFormats...)

	zonedSQL = lazyregexp.New(`(?i)\b(now|curdate|curtime|sysdate|from_unixtime|unix_timestamp|date|date_format|date_trunc|hour|extract|to_char|to_timestamp)\s*\(` +
		`|\b(current_(date|time|timestamp)|localtimestamp)\b|(::|\bas )\s*(date|timestamp)\b|'\d{4}-\d\d-\d\d`)
	zonedFunctions  = lazyregexp.New(`(?i)\b(now|from_unixtime|unix_timestamp)\s*\(|\bcurrent_(date|time|timestamp)\b`)
	fractionalStamp = lazyregexp.New(`^(datetime|timestamp)\([1-9]\)$`)
	fractionalTime  = lazyregexp.New(`^time(\([1-9]\)| without)`)
)

// isLocalTime also knows a DATETIME that passes from MySQL to MySQL as text.
func isLocalTime(c record.Column) bool {
	return (c.Type.Kind == record.Timestamp && c.Zone == nil) || strings.HasPrefix(c.Source, "datetime")
}

func isUnconstrained(c record.Column) bool { return c.Source == "numeric" }

var ofTimes = []Entry{{
	ID:        "instants",
	Case:      "a `timestamptz` of PostgreSQL or a TIMESTAMP of MySQL, in a target without time zones",
	SeaTunnel: "local time: `2024-05-06 07:08:09`",
	Seikan:    "UTC: `2024-05-05T23:08:09Z`",
	Remedy:    UseSetting,
	zoned:     true,
	applies: func(s step) bool {
		keepsValue := s.format() == "parquet" || s.name == "console" || (s.database() != nil && !s.sessionIsUTC())
		return s.kind == sink && s.readsDatabase() && !keepsValue
	},
	columns: ofKind(record.TimestampTZ),
}, {
	ID:        "local-times-as-instants",
	Case:      "a local time, if its column in an existing table is a `timestamptz` or a TIMESTAMP of MySQL",
	SeaTunnel: "a time of the machine's zone",
	Seikan:    "a time of UTC",
	Remedy:    UseSetting,
	zoned:     true,
	applies:   func(s step) bool { return s.kind == sink && s.sessionIsUTC() },
	columns:   where(isLocalTime),
}, {
	ID:        "session-zone",
	Case:      "dates and times in the job's SQL",
	SeaTunnel: "evaluated in the local time zone",
	Seikan:    "evaluated in UTC",
	Remedy:    UseSetting,
	zoned:     true,
	applies:   func(s step) bool { return s.sessionIsUTC() && zonedSQL.Match(conf.JSON(s.block)) },
}, {
	ID:        urlZone,
	Case:      "times of MySQL, if `serverTimezone` is not the machine's zone",
	SeaTunnel: "shifted between the two zones, even a DATETIME",
	Seikan:    "a DATETIME is unchanged, and a TIMESTAMP is a time of `serverTimezone`",
	Remedy:    "if the target needs the shift, add it with DATEADD in a Sql transform",
	applies: func(s step) bool {
		target := s.database()
		return target != nil && target.Product.MySQLProtocol() && target.Zone != nil && !s.in(target.Zone)
	},
	columns: where(func(c record.Column) bool {
		return isLocalTime(c) || c.Type.Kind == record.Timestamp || c.Type.Kind == record.TimestampTZ
	}),
}, {
	ID:        "parquet-local-times",
	Case:      "a local time written to Parquet",
	SeaTunnel: "converted to an instant by the machine's zone",
	Seikan:    "stays a local time",
	Remedy:    UseSetting,
	zoned:     true,
	applies:   writes("parquet"),
	columns:   ofKind(record.Timestamp),
}, {
	ID:        "parquet-instants",
	Case:      "an instant read from Parquet",
	SeaTunnel: "a time of the machine's zone",
	Seikan:    "a time of UTC",
	Remedy:    UseSetting,
	zoned:     true,
	applies:   func(s step) bool { return s.instants != nil && !s.in(time.UTC) },
	columns:   among(ofKind(record.Timestamp, record.Date, record.String), func(s step) []string { return s.instants }),
}, {
	ID:        "time-fractions",
	Case:      "a TIME that Jdbc reads or writes",
	SeaTunnel: "loses its fractional seconds",
	Seikan:    "keeps them",
	Remedy:    "to drop the fraction, cast the column in the source's query",
	applies: func(s step) bool {
		return s.kind == sink && (s.origin == "jdbc" || s.name == "jdbc") && !writes("text", "csv")(s)
	},
	columns: where(func(c record.Column) bool { return fractionalTime.MatchString(c.Source) }),
}}

var ofNumbers = []Entry{{
	ID:        "decimal-keys",
	Case:      "a decimal in the JSON key of a message",
	SeaTunnel: "`100.5`",
	Seikan:    "`100.50`, which is another key",
	Remedy:    UseSetting,
	applies:   writes(jsonFormats...),
	columns:   among(ofKind(record.Decimal), func(s step) []string { return s.list("partition_key_fields") }),
}, {
	ID:        "json-decimals",
	Case:      "a decimal in JSON",
	SeaTunnel: "`100.5`, `1.2E+3`",
	Seikan:    "`100.50`, `1200.00`",
	Remedy:    UseSetting,
	Minor:     true,
	applies:   writes(jsonFormats...),
	columns:   ofKind(record.Decimal),
}, {
	ID:        "numeric-in-messages",
	Case:      "PostgreSQL's `numeric` without a precision, in JSON or Avro messages",
	SeaTunnel: "a number",
	Seikan:    "a string, which holds any value",
	Remedy:    UseSetting,
	applies:   func(s step) bool { return s.is(sink, "kafka") && s.format() != "text" },
	columns:   where(func(c record.Column) bool { return isUnconstrained(c) && c.Type.Kind == record.String }),
}, {
	ID:        "numeric-as-text",
	Case:      "PostgreSQL's `numeric` without a precision, in text, CSV or XML",
	SeaTunnel: "`1.5`",
	Seikan:    "`1.500000000000000000`",
	Remedy:    "cast the column to text in the source's query",
	applies:   writes("text", "csv", "xml"),
	columns:   where(isUnconstrained),
}}

var ofFiles = []Entry{{
	ID:        "csv-quotes",
	Case:      "a CSV field that is empty, or has a comma, a quote or a line break",
	SeaTunnel: "no quotes, so the line cannot be parsed",
	Seikan:    "quoted as in RFC 4180",
	Remedy:    "read the files with a CSV parser",
	Minor:     true,
	applies:   writes("csv"),
	columns:   ofKind(record.String),
}, {
	ID:        "text-bytes",
	Case:      "BYTES that are not UTF-8, in text or CSV",
	SeaTunnel: "replaced by U+FFFD",
	Seikan:    "unchanged, so the file is not UTF-8",
	Remedy:    "encode the column as hexadecimal digits in the source's query",
	applies:   writes("text", "csv"),
	columns:   ofKind(record.Bytes),
}, {
	ID:        "csv-delimiter",
	Case:      "`field_delimiter` of CSV files",
	SeaTunnel: "ignored",
	Seikan:    "used",
	Remedy:    "remove field_delimiter",
	applies: func(s step) bool {
		return writes("csv")(s) && s.has("field_delimiter") && s.text("field_delimiter") != ","
	},
}, {
	ID:        "header-names",
	Case:      "a header with the names of `schema` in another order",
	SeaTunnel: "skipped; the columns are read by position",
	Seikan:    "the columns are read by name",
	Remedy:    "set csv_use_header_line to false for positions, or to true for names",
	applies: func(s step) bool {
		skipsHeader := cmp.Or(s.text("skip_header_row_number"), "0") != "0"
		return reads("csv", "text", "excel")(s) && skipsHeader && s.has("schema") && !s.has("csv_use_header_line")
	},
}, {
	ID:        "null-marker",
	Case:      "the string `\\N` in text or CSV",
	SeaTunnel: "stays text",
	Seikan:    "null",
	Remedy:    `set null_format = "" in the source to keep it`,
	applies: func(s step) bool {
		return reads("csv", "text")(s) && s.has("schema") && !s.has("null_format") && s.mayHave(record.String)
	},
}, {
	ID:        "partition-names",
	Case:      "a partition value that is null or empty, or has a character such as `/`, `:` or `=`",
	SeaTunnel: "unchanged in the path",
	Seikan:    "escaped as in Hive, or `__HIVE_DEFAULT_PARTITION__`",
	Remedy:    "replace such values in a Sql transform if readers need the old paths",
	applies: func(s step) bool {
		mayNeedEscapes := func(name string) bool {
			i := s.table.Index(name)
			return i < 0 || !(s.table.Columns[i].Type.Kind.Numeric() || s.table.Columns[i].Type.Kind == record.Date)
		}
		return s.kind == sink && s.isFiles() && slices.ContainsFunc(s.list("partition_by"), mayNeedEscapes)
	},
}, {
	ID:        "parquet-types",
	Case:      "the types in Parquet files",
	SeaTunnel: "timestamps in milliseconds, small integers as int32, no nulls in lists; it reads Seikan's timestamps as numbers unless they are int96",
	Seikan:    "microseconds, int8 and int16, standard lists",
	Remedy:    "write to a new folder if its readers need one schema for all files",
	applies:   writes("parquet"),
	columns:   ofKind(record.Timestamp, record.TimestampTZ, record.TinyInt, record.SmallInt, record.Array),
}, {
	ID:        "xml-values",
	Case:      "times and `char(n)` in XML",
	SeaTunnel: "`07:08`, `07:08:09.120`; trailing spaces are lost",
	Seikan:    "`07:08:00`, `07:08:09.12`; spaces are kept",
	Remedy:    adaptConsumers,
	applies:   writes("xml"),
	columns: where(func(c record.Column) bool {
		return c.Type.Kind == record.Time || c.Type.Kind == record.Timestamp || strings.HasPrefix(c.Source, "character(")
	}),
}, {
	ID:        "excel-values",
	Case:      "numbers and times in Excel",
	SeaTunnel: "rounded to what a cell holds; the FLOAT 1.1 is 1.100000023841858; a TIME has the date 1970-01-01",
	Seikan:    "text if a cell would round the value; 1.1; no date",
	Remedy:    adaptConsumers,
	applies:   writes("excel"),
	columns:   ofKind(record.BigInt, record.Decimal, record.Float, record.Time, record.Timestamp),
}, {
	ID:        "excel-bytes",
	Case:      "BYTES read from a cell such as `[97, 98]`",
	SeaTunnel: "the characters of that text",
	Seikan:    "the two bytes that were written",
	Remedy:    "declare the column as a string",
	applies:   func(s step) bool { return s.kind == source && s.format() == "excel" },
	columns:   ofKind(record.Bytes),
}}

var ofMessages = []Entry{{
	ID:        "kafka-start",
	Case:      "the start of a consumer group without offsets",
	SeaTunnel: "after the last message",
	Seikan:    "at the first message",
	Remedy:    UseSetting,
	applies: func(s step) bool {
		startsAtGroup := cmp.Or(s.word("start_mode"), "group_offsets") == "group_offsets" && !s.handed
		return s.is(source, "kafka") && startsAtGroup && !s.hasProperty("auto.offset.reset")
	},
}, {
	ID:        "kafka-compression",
	Case:      "the compression of messages",
	SeaTunnel: "none",
	Seikan:    "Snappy, which some consumers cannot read",
	Remedy:    UseSetting,
	applies:   func(s step) bool { return s.is(sink, "kafka") && !s.hasProperty("compression.type") },
}, {
	ID:        "change-keys",
	Case:      "the keys of change messages",
	SeaTunnel: "none, so the changes of a row can overtake each other",
	Seikan:    "the primary key",
	Remedy:    "let consumers ignore the key, which keeps the changes of a row in order",
	applies: func(s step) bool {
		isPlaced := s.has("partition_key_fields") || s.has("partition") || s.has("assign_partitions")
		return s.is(sink, "kafka") && strings.HasSuffix(s.origin, "-cdc") && s.format() != debeziumJSON && !isPlaced
	},
}, {
	ID:        "change-envelope",
	Case:      "the envelope of change messages",
	SeaTunnel: "the row and the operation",
	Seikan:    "also the table and the time",
	Remedy:    "let consumers ignore unknown fields",
	Minor:     true,
	applies:   writes(changeFormats...),
}, {
	ID:        "record-source",
	Case:      "the field `source` of Debezium's records",
	SeaTunnel: "has the position in the log, and `snapshot` is always false",
	Seikan:    "has no position",
	Remedy:    "let consumers order changes by their offsets in the topic",
	applies: func(s step) bool {
		return s.kind == source && strings.HasSuffix(s.name, "-cdc") && s.word("format") == debeziumJSON
	},
}, {
	ID:        "record-topic",
	Case:      "the topic of Debezium's records",
	SeaTunnel: "one for each table; from 2.3.9 on, the option `topic`",
	Seikan:    "the option `topic`",
	Remedy:    `coming from 2.3.8 or earlier, set topic = "${topic}"`,
	applies:   func(s step) bool { return writes(debeziumJSON)(s) && s.text("topic") != "${topic}" },
}, {
	ID:        "avro-nulls",
	Case:      "the schema of Avro messages",
	SeaTunnel: "fields are nullable only from 2.3.9 on",
	Seikan:    "nullable",
	Remedy:    "coming from 2.3.8 or earlier, set avro_null_values = false",
	applies: func(s step) bool {
		hasSchema := s.has("avro_null_values") || s.has("avro_schema") || s.has("schema_registry_url")
		return s.name == "kafka" && s.format() == "avro" && !hasSchema
	},
}, {
	ID:        "avro-tinyint",
	Case:      "a negative TINYINT in Avro messages",
	SeaTunnel: "256 too large",
	Seikan:    "unchanged",
	Remedy:    adaptConsumers,
	applies:   writes("avro"),
	columns:   ofKind(record.TinyInt),
}}

var ofDatabases = []Entry{{
	ID:        "created-types",
	Case:      "the types of a table that the job creates",
	SeaTunnel: "general types, with longer strings and without time zones; NOT NULL also for the columns of a MySQL query",
	Seikan:    "the source's types, or the closest ones that keep the values",
	Remedy:    "keep the table that SeaTunnel has created",
	Minor:     true,
	applies:   func(s step) bool { return s.is(sink, "jdbc") && s.word("generate_sink_sql") == "true" },
}, {
	ID:        "dormant-save-modes",
	Case:      "a save mode or `custom_sql` beside the `query` of a Jdbc sink",
	SeaTunnel: "never run",
	Seikan:    "`custom_sql` is run, if it may delete rows only with `compatibility = seikan` in `env`; the other modes are refused",
	Remedy:    UseSetting,
	applies: func(s step) bool {
		changesData := s.has("data_save_mode") && s.word("data_save_mode") != "append_data"
		needsTable := s.word("schema_save_mode") == "recreate_schema" || s.word("schema_save_mode") == "error_when_schema_not_exist"
		return s.is(sink, "jdbc") && s.text("query") != "" && (changesData || needsTable)
	},
}, {
	ID:        "database-as-schema",
	Case:      "a PostgreSQL target with `database` and without a schema",
	SeaTunnel: "the table in the schema with the name of the database; the job fails if there is none",
	Seikan:    "the table in the default schema",
	Remedy:    UseSetting,
	applies: func(s step) bool {
		target := s.database()
		isPostgres := s.kind == sink && target != nil && !target.Product.MySQLProtocol()
		hasSchema := s.text("schema") != "" || strings.Contains(s.text("table"), ".") || strings.Contains(s.text("table"), "_full_name")
		return isPostgres && s.has("database") && s.text("query") == "" && !hasSchema
	},
}, {
	ID:        "rounding",
	Case:      "a number or time with more digits than its column in an existing table",
	SeaTunnel: "the database rounds it",
	Seikan:    "the row is rejected",
	Remedy:    "set compatibility = seatunnel; if the column is in the key, widen it",
	applies:   func(s step) bool { return s.kind == sink },
	columns:   func(s step) []string { return s.target.Coarser },
}, {
	ID:        "created-fractions",
	Case:      "fractional seconds from a MySQL query, in a table that the job creates",
	SeaTunnel: "lost in MySQL",
	Seikan:    "kept",
	Remedy:    "for a table that SeaTunnel has created, widen the column or set compatibility = seatunnel",
	applies: func(s step) bool {
		target := s.database()
		return s.kind == sink && s.origin == "jdbc" && target != nil && target.Product.MySQLProtocol() && s.has("generate_sink_sql")
	},
	columns: where(func(c record.Column) bool { return fractionalStamp.MatchString(c.Source) }),
}, {
	ID:        "captured-bits",
	Case:      "a BIT column of MySQL-CDC",
	SeaTunnel: "the bytes are reversed",
	Seikan:    "unchanged",
	Remedy:    "copy the table again to correct the old rows",
	applies:   func(s step) bool { return s.is(source, "mysql-cdc") },
	columns:   where(func(c record.Column) bool { return longBits.MatchString(c.Source) }),
}, {
	ID:        "captured-json",
	Case:      "a JSON value from MySQL's log",
	SeaTunnel: "`{\"a\":1}`",
	Seikan:    "`{\"a\": 1}`, as in the snapshot",
	Remedy:    "compare such values as JSON",
	Minor:     true,
	applies:   func(s step) bool { return s.is(source, "mysql-cdc") },
	columns:   where(func(c record.Column) bool { return c.Source == "json" || (c.Name == "value" && c.Source == "") }),
}}

var longBits = lazyregexp.New(`^bit\((9|\d\d)\)`)

var ofTransforms = []Entry{{
	ID:        "split-separator",
	Case:      "`Split` at `|`, `.`, `||` or `~|~`",
	SeaTunnel: "a regular expression, which splits elsewhere",
	Seikan:    "literal text",
	Remedy:    adaptConsumers,
	applies: func(s step) bool {
		return s.is(transform, "split") && slices.Contains([]string{"|", ".", "||", "~|~"}, s.text("separator"))
	},
	columns: func(s step) []string { return s.list("output_fields") },
}, {
	ID:        "sql-expressions",
	Case:      "the expressions of `Sql` that are marked below",
	SeaTunnel: "its own results",
	Seikan:    "those of the SQL standard",
	Remedy:    "compare the results with seikan check FILE --sample 10",
	applies:   func(s step) bool { return s.is(transform, "sql") },
	columns:   deviatingColumns,
}, {
	ID:        "sql-edge-cases",
	Case:      "the other expressions below, mostly with nulls and invalid values",
	SeaTunnel: "its own results",
	Seikan:    "those of the SQL standard",
	Remedy:    "look for them in the query",
	Minor:     true,
	applies:   func(s step) bool { return s.is(transform, "sql") },
}}
