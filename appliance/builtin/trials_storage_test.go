package builtin

import "strings"

// orders is a source for tables.
const orders = `FakeSource { plugin_output = orders, seed = 1, row.num = 100
  schema { table = "shop.orders", columns = [ { name = id, type = bigint }, { name = name, type = string, columnLength = 5 }, { name = n, type = int } ]
    primaryKey { name = pk, columnNames = [id] }
    constraintKeys = [ { constraintName = by_name, constraintType = INDEX_KEY, constraintColumns = [ { columnName = name, sortType = ASC } ] } ] } }`

// numbered inserts orders with the ids 1, 2, 3 and so on.
const numbered = `query = "insert into orders values ((select coalesce(max(id), 0) + 1 from orders), :name, :n)"`

func readDatabase(options string) string {
	return `env { }
source { Jdbc { url = "jdbc:sqlite:${dir}/orders.db", ` + options + ` } }
sink { Console { } }`
}

func writeDatabase(source, options string) string {
	return "env { }\nsource { " + source + ` }
sink { Jdbc { url = "jdbc:sqlite:${dir}/orders.db", ` + options + ` } }`
}

var databaseSource = trial{
	before: []string{writeDatabase(strings.Replace(orders, "row.num = 100", "row.num = 0", 1), "generate_sink_sql = true, is_exactly_once = false"), writeDatabase(orders, numbered),
		writeDatabase(people, `generate_sink_sql = true, is_exactly_once = false, data_save_mode = CUSTOM_PROCESSING, custom_sql = "create view keyless as select name from orders"`),
		writeDatabase(people, `generate_sink_sql = true, is_exactly_once = false, data_save_mode = CUSTOM_PROCESSING, custom_sql = "create table times (at datetime); insert into times values (1717243200000)"`)},
	jobs: []string{
		readDatabase(`table_path = orders`),
		readDatabase(`table_path = times`),
		readDatabase(`table_path = "or.*", use_regex = true`),
		writeDatabase(`Jdbc { url = "jdbc:sqlite:${dir}/orders.db", table_path = keyless }`, `generate_sink_sql = true, table = names, is_exactly_once = true`),
		readDatabase(`table_path = orders, split.size = 10`),
		readDatabase(`table_path = orders, split.size = 10, split.even-distribution.factor.upper-bound = 0.1, split.sample-sharding.threshold = 5, split.inverse-sampling.rate = 5`),
		readDatabase(`query = "select * from orders", partition_column = id`),
		readDatabase(`query = "select timeout, cache_size from pragma_busy_timeout, pragma_cache_size"`),
		readDatabase(`table_list = [ { table_path = orders } ]`),
		writeDatabase(`Jdbc { url = "jdbc:sqlite:${dir}/orders.db", table_path = orders }`,
			`generate_sink_sql = true, table = keyed, is_exactly_once = false`),
		writeDatabase(`Jdbc { url = "jdbc:sqlite:${dir}/orders.db", table_list = [ { table_path = orders } ] }`,
			`generate_sink_sql = true, table = keyed, is_exactly_once = false`),
		readDatabase(`table_list = [ { query = "select * from orders", partition_column = id } ]`),
	},
}

var databaseSink = trial{
	before: []string{writeDatabase(orders, "generate_sink_sql = true, is_exactly_once = false")}, // a ledger would have another random name of its run
	jobs: []string{
		writeDatabase(orders, `generate_sink_sql = true`),
		writeDatabase(people, `generate_sink_sql = true`),
		writeDatabase(orders, `generate_sink_sql = true, is_exactly_once = false, properties { journal_mode = DELETE }`), // the file has the number of transactions
		writeDatabase(people, `generate_sink_sql = true, is_exactly_once = true`),
		writeDatabase(`FakeSource { schema { table = orders, fields { id = bigint, n = "decimal(20,2)" } }, rows = [ { kind = INSERT, fields = [1, "123456789012345678.99"] } ] }`,
			`generate_sink_sql = true, is_exactly_once = false, rounding = ALLOW`),
		writeDatabase(orders, `generate_sink_sql = true, is_exactly_once = false, data_save_mode = CUSTOM_PROCESSING, custom_sql = "delete from orders where id > 7"`),
		writeDatabase(orders, `generate_sink_sql = true, is_exactly_once = false, data_save_mode = CUSTOM_PROCESSING, `+
			`custom_sql = "create trigger if not exists skip before insert on orders begin delete from orders; end"`),
		writeDatabase(orders, `query = "insert into orders select (select max(id) + 1 from orders), timeout, :n from pragma_busy_timeout"`),
	},
	locked: []string{strings.Replace(writeDatabase(orders, numbered+`, is_exactly_once = false, properties { busy_timeout = 1 }`), "env { }", "env { job.retry.times = 0 }", 1)},
}

// inFormat has options that a format needs, or that matter only if they are given.
var inFormat = map[string]string{"xml": "xml_use_attr_format = false", "excel": `field_delimiter = ";"`}

const columnsOfFiles = `id = int, name = string, born = date, at = timestamp, t = time, r = { x = int, y = string }`

const rowsOfFiles = `FakeSource { plugin_output = rows, schema { table = rows, fields { ` + columnsOfFiles + ` } }
  rows = [ { kind = INSERT, fields = [1, "José", "2024-01-31", "2024-01-31T12:34:56.789", "12:34:56.789", { x = 1, y = "a\\\"b" }] }
    { kind = INSERT, fields = [2, "NULL", "2025-02-01", "2025-02-01T00:00:00", "00:00:00", { x = 2, y = b }] }
    { kind = INSERT, fields = [3, null, null, null, null, null] } ] }`

func writeFiles(source, format, options string) string {
	return "env { }\nsource { " + source + ` }
sink { LocalFile { path = "${dir}/out", tmp_path = "${dir}/tmp", file_format_type = ` + format + "\n" + inFormat[format] + "\n" + options + ` } }`
}

// writeDeltaLog makes ${dir}/table look like the folder of a Delta table.
var writeDeltaLog = strings.Replace(writeFiles(rowsOfFiles, "json", ""), "${dir}/out", "${dir}/table/_delta_log", 1)

func fileSource(format string) trial {
	read := `path = "${dir}/out", file_format_type = ` + format + "\n" + inFormat[format]
	switch format {
	case "xml":
		read += "\nxml_row_tag = RECORD"
	}
	if !strings.Contains("orc parquet avro binary", format) {
		read += "\nschema { fields { " + columnsOfFiles + " } }"
	}
	source := rowsOfFiles
	written := format
	if format == "binary" {
		written = "csv"
	}
	jobs := []string{
		"env { }\nsource { LocalFile { " + read + " } }\nsink { Console { } }",
		"env { }\nsource { LocalFile { tables_configs = [ { " + read + " } ] } }\nsink { Console { } }",
	}
	for _, more := range []string{"file_filter_modified_end = 2024-01-01", "binary_chunk_size = 7"} {
		if format == "binary" || !strings.HasPrefix(more, "binary") {
			jobs = append(jobs, strings.Replace(jobs[0], read, read+"\n"+more, 1), strings.Replace(jobs[1], read, read+"\n"+more, 1))
		}
	}
	if format == "text" || format == "csv" { // for null_format_in_strings
		jobs = append(jobs, strings.Replace(jobs[0], read, read+"\nnull_format = NULL", 1), strings.Replace(jobs[1], read, read+"\nnull_format = NULL", 1))
	}
	if format == "csv" { // for csv_allow_short_rows
		for _, job := range jobs[:2] {
			jobs = append(jobs, strings.Replace(job, columnsOfFiles, columnsOfFiles+", more = string", 1))
		}
	}
	switch format { // for strictness
	case "parquet":
		source = strings.Replace(source, "at = timestamp", "at = timestamp_tz", 1)
	case "text", "csv", "json", "excel", "xml":
		source = strings.Replace(source, "[3, null,", `[3, "007",`, 1)
		for _, job := range jobs[:2] {
			jobs = append(jobs, strings.NewReplacer("name = string", "name = int", "env { }", "env { dirty.max-count = 9 }").Replace(job))
		}
	}
	if strings.Contains("text csv json excel xml", format) {
		for _, other := range []string{"name = boolean", "name = double"} { // how values are written matters to the error
			jobs = append(jobs, strings.Replace(jobs[0], "name = string", other, 1), strings.Replace(jobs[1], "name = string", other, 1))
		}
	}
	for _, job := range jobs[:2] { // for archive_as_directory
		jobs = append(jobs, strings.Replace(job, "${dir}/out", "${dir}/out.zip/out", 1))
	}
	for _, job := range jobs[:2] { // for plain_folder and report_omitted
		jobs = append(jobs, strings.Replace(job, "${dir}/out", "${dir}/table", 1))
		jobs = append(jobs, strings.Replace(job, `${dir}/out"`, `${dir}/mixed", filename_extension = own`, 1))
	}
	for _, job := range jobs[:2] { // for archive_dos_names
		jobs = append(jobs, strings.Replace(job, `${dir}/out"`, `${dir}/out.zip/Köln", archive_as_directory = true`, 1))
	}
	var unusual string // options with which ${dir}/unusual is written
	unusualRows := source
	for _, job := range jobs[:2] {
		job = strings.Replace(job, "${dir}/out", "${dir}/unusual", 1)
		switch format {
		case "csv": // for csv_space_before_quote
			unusual = `field_delimiter = ", ", csv_string_quote_mode = ALL`
			jobs = append(jobs, strings.Replace(job, `unusual"`, `unusual", field_delimiter = ","`, 1))
		case "excel": // for excel_skip_footer
			unusualRows = strings.Replace(source, "[3, ", "[null, ", 1)
			jobs = append(jobs, job)
		case "xml": // for xml_parent_tag
			unusual = "xml_row_tag = order"
			jobs = append(jobs, strings.NewReplacer("RECORD", "name", columnsOfFiles, "name_text = string, order_id = int").Replace(job))
		}
	}
	if format == "excel" { // for csv_use_header_line, which matters if the header has other names than the schema
		for _, job := range jobs[:2] {
			jobs = append(jobs, strings.Replace(job, columnsOfFiles, "a = string, b = string, c = string, d = string, e = string, f = string", 1))
		}
	}
	t := trial{
		variant: format,
		zipped:  true,
		before:  []string{writeFiles(source, written, `have_partition = true, partition_by = [id], partition_dir_expression = "dt=2024-01-0${v0}", is_partition_field_write_in_file = true`)},
		jobs:    jobs,
	}
	t.before = append(t.before, writeDeltaLog, strings.Replace(writeFiles(unusualRows, written, unusual), "${dir}/out", "${dir}/unusual", 1))
	for _, extension := range []string{"own", "other"} {
		t.before = append(t.before, strings.Replace(writeFiles(source, written, "filename_extension = "+extension), "${dir}/out", "${dir}/mixed", 1))
	}
	if format == "binary" { // for binary_all_files
		t.before = append(t.before, strings.Replace(t.before[0], "${dir}/out", "${dir}/out/_hidden", 1))
	}
	return t
}

func fileSink(format string) trial {
	source := rowsOfFiles
	before := writeFiles(rowsOfFiles, format, "") // for custom_filename, which matters only beside files with the default names
	if format == "binary" {
		before = writeFiles(rowsOfFiles, "csv", "")
		source = `LocalFile { path = "${dir}/out", file_format_type = binary }`
	}
	ordered := ""
	if format == "binary" {
		ordered = "sink_columns = [data, relativePath, partIndex]"
	}
	none := strings.ReplaceAll(source, "rows = [", "rows = [], none = [")
	withEquals := strings.Replace(source, "José", "J=é", 1)
	return trial{
		variant: format,
		before:  []string{before, writeDeltaLog},
		jobs: []string{
			writeFiles(source, format, ordered),
			strings.Replace(writeFiles(source, format, ordered), `${dir}/out", tmp_path`, `${dir}/table", tmp_path`, 1),
			writeFiles(withEquals, format, `custom_filename = true, file_name_expression = "${now}_${transactionId}", `+
				`have_partition = true, partition_by = [id, name]`),
			writeFiles(none, format, `custom_filename = true, file_name_expression = x, is_enable_transaction = false`),
			writeFiles(strings.Replace(source, "José", "=1+1", 1), format, ordered),
		},
	}
}

// fileServers are file connectors and their options for a server in files_server_test.go or objects_server_test.go.
var fileServers = map[string]string{
	"S3File":       `bucket = "s3a://bucket", fs.s3a.endpoint = "http://objects.test", region = cn-north-4, access_key = key, secret_key = secret`,
	"CosFile":      `bucket = "cosn://bucket", region = cn-north-4, secret_id = key, secret_key = secret`,
	"ObsFile":      `bucket = "obs://bucket", endpoint = "obs.cn-north-4.myhuaweicloud.com", access_key = key, access_secret = secret`,
	"OssFile":      `bucket = "oss://bucket", endpoint = "oss-cn-north-4.aliyuncs.com", region = cn-north-4, access_key = key, access_secret = secret`,
	"OssJindoFile": `bucket = "oss://bucket", endpoint = "oss-cn-north-4.aliyuncs.com", region = cn-north-4, access_key = key, access_secret = secret`,
	"HdfsFile":     `"fs.defaultFS" = "hdfs://${host}", remote_user = loader`,
	"SftpFile":     `host = "${host}", user = loader, password = secret`,
	"FtpFile":      `host = "${host}", user = loader, password = secret`,
}

// serverJobs has the first connection to a server in before: it logs the server's key.
func serverJobs(name, connection string, like []string, job string) trial {
	write := strings.Replace(writeFiles(rowsOfFiles, "csv", connection), "LocalFile", name, 1)
	if job == "" {
		job = write
	}
	if name == "HdfsFile" || name == "FtpFile" { // whose servers have no files
		return trial{like: like, jobs: []string{strings.Replace(job, "env { }", "env { job.retry.times = 0 }", 1)}}
	}
	return trial{like: like, before: []string{write}, jobs: []string{job}}
}

func serverSink(name, connection string) trial {
	return serverJobs(name, connection, []string{"sink LocalFile"}, "")
}

func serverSource(name, connection string) trial {
	return serverJobs(name, connection, []string{"source LocalFile", "sink " + name}, "env { }\nsource { "+name+
		` { path = "${dir}/out", file_format_type = csv, schema { fields { `+columnsOfFiles+" } }, "+connection+" } }\nsink { Console { } }")
}
