//go:build kafka

package oracle

import (
	"slices"
	"strings"
)

// job is one case. Its blocks are the options of a plugin, in which site.expand replaces words such as @OUT.
type job struct {
	name                    string
	source, transform, sink string
	// format tells observe.py how to read the target.
	format string
	// columns are the names of the fields in messages of the format text.
	columns []string
	// existing has the columns of a target table that exists before the job.
	existing string
	// input is the job whose output this one reads, or "".
	input string
}

func (j job) captures() bool { return strings.Contains(j.source, "MySQL-CDC") }

// target is a sink, and the source that reads its output.
type target struct {
	name, format, sink, source string
	// lacks are the columns that SeaTunnel fails to write.
	lacks []string
}

const (
	mysqlLogin    = `plugin_name = Jdbc, url = "@MYSQL", driver = "com.mysql.cj.jdbc.Driver", @LOGIN, `
	postgresLogin = `plugin_name = Jdbc, url = "@POSTGRES", driver = "org.postgresql.Driver", @LOGIN, `
	generated     = `generate_sink_sql = true, database = ` + database
	toFiles       = `plugin_name = LocalFile, path = "@OUT", tmp_path = "@OUT.tmp", file_format_type = `
	toJSON        = toFiles + "json"
	toKafka       = `plugin_name = Kafka, "bootstrap.servers" = "@KAFKA", topic = "@TOPIC", format = `
)

func files(name, format, options string, lacks ...string) target {
	source := `plugin_name = LocalFile, path = "@IN", file_format_type = ` + format
	switch format {
	case "parquet", "orc":
	case "xml":
		source += `, @SCHEMA, xml_row_tag = RECORD, xml_use_attr_format = false, datetime_format = "yyyy-MM-dd'T'HH:mm:ss"`
	case "json":
		source += ", @SCHEMA"
	default:
		source += ", @SCHEMA, skip_header_row_number = 1"
	}
	return target{name: name, format: format, sink: toFiles + format + options, source: source, lacks: lacks}
}

func topic(format string, lacks ...string) target {
	source := `plugin_name = Kafka, "bootstrap.servers" = "@KAFKA", topic = "@TARGET_in", "consumer.group" = "@TARGET", ` +
		`start_mode = earliest, debezium_record_include_schema = false, @SCHEMA, format = ` + format
	options := ""
	if format == "avro" {
		options = ", avro_null_values = false" // the form of 2.3.8, which ignores the option
	}
	return target{name: "kafka_" + format, format: "kafka_" + format, sink: toKafka + format + options, source: source + options, lacks: lacks}
}

var (
	mysqlTarget    = target{name: "mysql", format: "mysql", sink: mysqlLogin + generated + `, table = "@TARGET"`, lacks: []string{"c_array", "c_map", "c_row"}}
	postgresTarget = target{name: "postgres", format: "postgres", sink: postgresLogin + generated + `, table = "public.@TARGET"`,
		lacks: []string{"c_map", "c_row", "c_json", "c_uuid"}}
)

var targets = []target{
	files("text", "text", ", enable_header_write = true"),
	files("csv", "csv", ", enable_header_write = true"),
	files("json", "json", ""),
	files("xml", "xml", ", xml_use_attr_format = false", "c_row"),
	files("excel", "excel", ", sheet_name = rows", "c_row"),
	files("parquet", "parquet", "", "c_time"),
	files("int96", "parquet", ", parquet_avro_write_timestamp_as_int96 = true", "c_time"),
	files("orc", "orc", ""),
	topic("json"),
	topic("text"),
	topic("canal_json"),
	topic("debezium_json"),
	topic("maxwell_json"),
	topic("ogg_json"),
	topic("avro", "c_time", "c_tiny"),
	mysqlTarget,
	postgresTarget,
}

// allJobs returns the cases. A job follows its input.
func allJobs() []job {
	return slices.Concat(typeJobs(), captureJobs(), transformJobs(), switchJobs(), readingJobs())
}

func query(t table) string { return `query = "select ` + t.names() + ` from kinds"` }

func withZone(block string) string {
	return strings.Replace(block, "@MYSQL", "@MYSQL&serverTimezone=@ZONE", 1)
}

// typeJobs write each table of all types to each target.
func typeJobs() (jobs []job) {
	for _, to := range targets {
		add := func(from, login string, all table, read func(table) string) {
			t := all.without(to.lacks...)
			source := login + read(t)
			if to.name == "kafka_avro" { // SeaTunnel fails at nulls
				source = strings.Replace(source, "from kinds", "from kinds where id < 3", 1)
			}
			jobs = append(jobs, job{name: from + "_to_" + to.name, source: source, sink: to.sink, format: to.format,
				columns: strings.Split(t.names(), ", ")})
		}
		add("mysql", mysqlLogin, mysqlTable, query)
		add("postgres", postgresLogin, postgresTable, query)
		add("declared", "", declaredTable, table.fakeSource)
	}
	times, localTime := mysqlTable.only("c_local", "c_instant"), declaredTable.only("c_local")
	inTokyo := strings.Replace(mysqlLogin, "@MYSQL", "@MYSQL&serverTimezone=Asia/Tokyo", 1)
	const recent = `query = "select id, cast(c_instant as date) as c_day from kinds where c_instant > '2024-05-01'"`
	const awkward = `query = "select 1 as id, 'a,b' as c_comma, 'say \"hi\"' as c_quote, '' as c_empty"`
	return append(jobs,
		job{name: "zoned_mysql_to_json", source: withZone(mysqlLogin) + query(mysqlTable), sink: toJSON, format: "json"},
		job{name: "mysql_table_to_mysql", source: mysqlLogin + `table_path = "` + database + `.kinds"`, sink: mysqlTarget.sink, format: "mysql"},
		job{name: "foreign_zone_to_json", source: inTokyo + query(times), sink: toJSON, format: "json"},
		job{name: "declared_to_foreign_zone", source: localTime.fakeSource(), sink: inTokyo + generated + `, table = "@TARGET"`, format: "mysql"},
		job{name: "mysql_session", source: mysqlLogin + recent, sink: toJSON, format: "json"},
		job{name: "postgres_session", source: postgresLogin + recent, sink: toJSON, format: "json"},
		job{name: "mysql_to_existing_mysql", source: mysqlLogin + query(times), sink: mysqlTarget.sink, format: "mysql",
			existing: "id int, c_local timestamp null, c_instant datetime"},
		job{name: "mysql_to_existing_postgres", source: mysqlLogin + query(times), sink: postgresTarget.sink, format: "postgres",
			existing: "id int, c_local timestamptz, c_instant timestamp"},
		job{name: "postgres_to_existing_postgres", source: postgresLogin + query(times), sink: postgresTarget.sink, format: "postgres",
			existing: "id int, c_local timestamptz, c_instant timestamp"},
		job{name: "nullable_to_avro", source: declaredTable.only("c_bool").fakeSource(), sink: toKafka + "avro", format: "kafka_avro"},
		job{name: "tiny_to_avro", source: declaredTable.only("c_tiny").fakeSource(), sink: topic("avro").sink, format: "kafka_avro"},
		job{name: "quotes_to_csv", source: postgresLogin + awkward, sink: toFiles + "csv", format: "lines"},
		job{name: "keys_to_kafka", source: mysqlLogin + `query = "select id, c_decimal, c_local from kinds"`,
			sink: toKafka + "json, partition_key_fields = [c_decimal, c_local]", format: "kafka_json"})
}

// readingJobs read what the jobs with declared types have written.
func readingJobs() (jobs []job) {
	for _, from := range targets {
		if from.source == "" {
			continue
		}
		schema := declaredTable.without(from.lacks...).schema()
		source := strings.Replace(from.source, "@SCHEMA", schema, 1)
		jobs = append(jobs, job{name: "read_" + from.name, input: "declared_to_" + from.name, source: source, sink: toJSON, format: "json"})
	}
	return jobs
}

// captureJobs each take the snapshot of a table of their own, and then follow site.change.
func captureJobs() []job {
	const capture = `plugin_name = MySQL-CDC, base-url = "@MYSQL", username = parts, password = "parts-secret", table-names = ["` + database + `.@NAME"]`
	const records = `, format = compatible_debezium_json, debezium { "database.server.name" = "@PREFIX", `
	const plain = records + `"key.converter.schemas.enable" = false, "value.converter.schemas.enable" = false }`
	const described = records + `"key.converter.schemas.enable" = true, "value.converter.schemas.enable" = true }`
	const toRecords = toKafka + "compatible_debezium_json"
	return []job{
		{name: "cdc_to_debezium", source: capture, sink: toKafka + "debezium_json", format: "kafka_debezium_json"},
		{name: "zoned_cdc_to_canal", source: withZone(capture), sink: toKafka + "canal_json", format: "kafka_canal_json"},
		{name: "cdc_to_mysql", source: capture, sink: mysqlTarget.sink, format: "mysql"},
		{name: "cdc_to_postgres", source: capture, sink: postgresTarget.sink, format: "postgres"},
		{name: "cdc_to_records", source: capture + described, sink: toRecords, format: "kafka_debezium_json"},
		{name: "zoned_cdc_to_records", source: withZone(capture) + plain, sink: toRecords, format: "kafka_debezium_json"},
	}
}

func transformJobs() (jobs []job) {
	source := postgresLogin + `query = "select id, c_text, c_json, c_decimal, c_double, c_date, c_local, 'a|b-c-d' as c_parts from kinds where id < 3"`
	add := func(name, transform string) {
		jobs = append(jobs, job{name: name, source: source, transform: "plugin_name = " + transform, sink: toJSON, format: "json"})
	}
	add("copy", `Copy, fields { twin = c_local }`)
	add("field_mapper", `FieldMapper, field_mapper { id = id, c_local = seen, c_text = name }`)
	add("filter", `Filter, include_fields = [id, c_date, c_text]`)
	add("filter_row_kind", `FilterRowKind, exclude_kinds = [DELETE]`)
	add("replace", `Replace, replace_field = c_parts, pattern = "-(.)", replacement = "[$1]", is_regex = true, replace_first = true`)
	add("replace_first_alone", `Replace, replace_field = c_parts, pattern = "-", replacement = "+", replace_first = true`)
	add("split", `Split, split_field = c_parts, separator = "-", output_fields = [head, tail]`)
	add("split_at_bar", `Split, split_field = c_parts, separator = "|", output_fields = [head, tail]`)
	add("json_path", `JsonPath, columns = [{src_field = c_json, path = "$.*", dest_field = members}]`)
	add("sql_text", `Sql, query = "select id, upper(c_parts) as a, concat(c_text, '!') as b, substring(c_parts, 2, 3) as c, length(c_text) as d, `+
		`lpad(c_parts, 10, '*-') as e, replace(c_parts, '-', '') as f, case when id = 1 then 'x' else 'y' end as g, trim(c_text) as h from input where id > 0"`)
	add("sql_numbers", `Sql, query = "select id, c_decimal * 0.19 as a, c_decimal / 7 as b, id + 1 as c, 3 * 0.1 as d, round(c_decimal, 1) as e, `+
		`mod(c_decimal, 7) as f, id / 2 as g, abs(c_double) as h, cast(c_double as varchar) as i from input"`)
	add("sql_times", `Sql, query = "select id, formatdatetime(c_local, 'yyyyMMddHH') as a, dateadd(c_local, 1, 'DAY') as b, year(c_date) as c, `+
		`week(c_date) as d, cast(c_local as varchar) as e, from_unixtime(3000000000, 'yyyy-MM-dd HH') as f, date_trunc(c_local, 'DAY') as g from input"`)
	return append(jobs, job{name: "sql_instants", source: postgresLogin + `query = "select id, c_instant from kinds where id < 3"`, sink: toJSON, format: "json",
		transform: `plugin_name = Sql, query = "select id, formatdatetime(c_instant, 'yyyyMMddHH') as a, hour(c_instant) as b from input"`})
}

// switchJobs set options without the option that SeaTunnel's manual says turns them on.
func switchJobs() (jobs []job) {
	source := declaredTable.only("c_bool", "c_tiny").fakeSource()
	add := func(name, options string) {
		jobs = append(jobs, job{name: name, source: source, sink: toJSON + ", " + options, format: "json"})
	}
	add("partition_by_alone", `partition_by = [c_bool]`)
	add("partition_switched_off", `have_partition = false, partition_by = [c_bool]`)
	add("partition_options_alone", `partition_by = [c_bool], partition_dir_expression = "${v0}", is_partition_field_write_in_file = true`)
	add("file_name_alone", `file_name_expression = "rows_${transactionId}"`)
	add("file_name_switched_off", `custom_filename = false, file_name_expression = "rows", is_enable_transaction = false`)
	add("file_name_without_transaction", `file_name_expression = "rows"`)
	add("custom_name_without_transaction", `custom_filename = true, file_name_expression = "rows"`)
	add("file_time_alone", `file_name_expression = "rows_${now}", filename_time_format = "'today'", is_enable_transaction = false`)
	const existing = `database = ` + database + `, table = "@TARGET", `
	return append(jobs,
		job{name: "csv_delimiter", source: source, sink: toFiles + `csv, field_delimiter = ";"`, format: "lines"},
		job{name: "table_alone", source: source, sink: mysqlLogin + existing + `primary_keys = [id]`, format: "mysql"},
		job{name: "custom_sql_alone", source: source, sink: mysqlTarget.sink + `, custom_sql = "insert into @TARGET (id) values (9)"`, format: "mysql"},
		job{name: "xa_class_alone", source: source, sink: mysqlTarget.sink + `, xa_data_source_class_name = "no.such.Class"`, format: "mysql"},
		job{name: "transaction_prefix_alone", source: source, sink: toKafka + `json, transaction_prefix = p`, format: "kafka_json"})
}
