package contract

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"seikan/appliance/testbed/lakes"
)

// SQL runs a statement with a database's own client, and returns a line for each row.
type SQL func(statement string) (string, error)

// about returns the function that runs a query, in which %s stands for the name of a table.
func (sql SQL) about(query string) func(string) (string, error) {
	return func(table string) (string, error) { return sql(fmt.Sprintf(query, table)) }
}

func (sql SQL) ask(table, question string) (string, error) {
	return sql("SELECT id FROM " + table + " WHERE " + question)
}

// firstInstant is the first value of m_instant, in milliseconds since 1970.
const firstInstant = "1709229600123"

// sqlQuestions returns the questions that most databases understand, with those of one database.
func sqlQuestions(own map[string]string) map[string]string {
	questions := map[string]string{
		"m_decimal": "m_decimal > 100",
		"m_int64":   "m_int64 > 9223372036854775806",
		"m_date":    "m_date = '2024-02-29'",
		"m_local":   "m_local = '2024-03-01 12:00:00.123'",
		"m_micro":   "m_micro < '2024-03-01 12:00:00.123457'",
		"m_uuid":    "m_uuid = '" + strings.ToUpper(firstUUID) + "'",
		"m_array":   "m_array[2] = 20",
	}
	maps.Copy(questions, own)
	return questions
}

// jsonRows returns the Rows of a database without a function that turns a row into JSON. columns is the query for the
// names of a table's columns. spellings are the expressions for columns whose values json_object would not spell
// as JSON lines do.
func jsonRows(sql SQL, columns string, spellings map[string]string) func(string) (string, error) {
	return func(table string) (string, error) {
		names, err := sql(fmt.Sprintf(columns, table))
		if names == "" || err != nil {
			return "", err
		}
		var members []string
		for name := range strings.FieldsSeq(names) {
			members = append(members, fmt.Sprintf("'%s', %s", name, cmp.Or(spellings[name], name)))
		}
		return sql("SELECT json_object(" + strings.Join(members, ", ") + ") FROM " + table)
	}
}

// InPostgreSQL returns the Target for a database of PostgreSQL.
func InPostgreSQL(sql SQL) *Target {
	return &Target{Ranged: true, Scaled: true, Ask: sql.ask,
		Rows: sql.about("SELECT to_json(t)::text FROM %s t"),
		Types: sql.about("SELECT attname || ' ' || format_type(atttypid, atttypmod) FROM pg_attribute " +
			"WHERE attrelid = '%s'::regclass AND attnum > 0"),
		Native: map[string]string{"m_decimal": "numeric.*", "m_int64": "bigint", "m_date": "date",
			"m_local": "timestamp.* without time zone", "m_micro": "timestamp.* without time zone",
			"m_instant": "timestamp.* with time zone", "m_uuid": "uuid", "m_json": "jsonb?", "m_array": `bigint\[\]`},
		Questions: sqlQuestions(map[string]string{
			"m_instant": "extract(epoch FROM m_instant) * 1000 = " + firstInstant,
			"m_json":    "m_json->'to'->>'city' = 'Oslo'",
		})}
}

// InMySQL returns the Target for a database of MySQL, whose session is in UTC.
func InMySQL(sql SQL) *Target {
	const columns = " FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = '%s'"
	return &Target{Ranged: true, Scaled: true, Ask: sql.ask,
		Rows:  jsonRows(sql, "SELECT column_name"+columns, nil),
		Types: sql.about("SELECT CONCAT(column_name, ' ', column_type)" + columns),
		// TIMESTAMP ends in 2038, so a DATETIME in UTC is the best type for an instant.
		Native: map[string]string{"m_decimal": "decimal.*", "m_int64": "bigint", "m_date": "date", "m_local": "datetime.*",
			"m_micro": "datetime.*", "m_instant": "datetime.*|timestamp.*", "m_uuid": `char\(36\)`,
			"m_json": "json", "m_array": "json"},
		Questions: sqlQuestions(map[string]string{
			"m_instant": "UNIX_TIMESTAMP(m_instant) * 1000 = " + firstInstant,
			"m_uuid":    "m_uuid = '" + firstUUID + "'",
			"m_json":    "m_json->>'$.to.city' = 'Oslo'",
			"m_array":   "30 MEMBER OF (m_array)",
		})}
}

// InSQLite returns the Target for a file of SQLite. A type is the declaration, followed by the storage classes of the values.
func InSQLite(sql SQL) *Target {
	const columns = "SELECT name FROM pragma_table_info('%s')"
	types := func(table string) (string, error) {
		names, err := sql(fmt.Sprintf(columns, table))
		if err != nil {
			return "", err
		}
		var queries []string
		for name := range strings.FieldsSeq(names) {
			queries = append(queries, fmt.Sprintf("SELECT name || ' ' || type || ' ' || "+
				"(SELECT group_concat(DISTINCT typeof(%s)) FROM %s) "+
				"FROM pragma_table_info('%[2]s') WHERE name = '%[1]s'", name, table))
		}
		return sql(strings.Join(queries, " UNION ALL "))
	}
	const text = `\S+ text`
	return &Target{Rows: jsonRows(sql, columns, nil), Types: types, Ask: sql.ask,
		Native: map[string]string{"m_decimal": `\S+ real`, "m_int64": `\S+ integer`, "m_date": text, "m_local": text,
			"m_micro": text, "m_instant": text, "m_uuid": text, "m_json": text, "m_array": text},
		Questions: sqlQuestions(map[string]string{
			"m_local":   "strftime('%Y-%m-%d %H:%M:%f', m_local) = '2024-03-01 12:00:00.123'",
			"m_instant": "strftime('%s', m_instant) = '" + firstInstant[:10] + "'",
			"m_uuid":    "m_uuid = '" + firstUUID + "'",
			"m_json":    "json_extract(m_json, '$.to.city') = 'Oslo'",
			"m_array":   "json_extract(m_array, '$[1]') = 20",
		})}
}

// InClickHouse returns the Target for a database of the ClickHouse server at an HTTP address.
func InClickHouse(addr, database string) *Target {
	const settings = "final=1&date_time_output_format=iso&output_format_json_quote_64bit_integers=0&default_format=TSVRaw"
	address := "http://" + addr + "/?database=" + database + "&" + settings
	sql := SQL(func(statement string) (string, error) {
		return Client("curl", "-sS", "--fail-with-body", address, "--data-binary", statement)
	})
	orNull := func(declared string) string { return fmt.Sprintf(`%s|Nullable\(%[1]s\)`, declared) }
	moment := orNull(`DateTime64\(.*\)`)
	return &Target{Ranged: true, Scaled: true, Ask: sql.ask,
		Rows:  sql.about("SELECT * EXCEPT (_version, _is_deleted) FROM %s FORMAT JSONEachRow"),
		Types: sql.about("SELECT name || ' ' || type FROM system.columns WHERE database = currentDatabase() AND table = '%s'"),
		// The type JSON drops nulls and empty objects, so String is the best one.
		Native: map[string]string{"m_decimal": orNull(`Decimal\(.*\)`), "m_int64": orNull("Int64"), "m_date": orNull("Date32"),
			"m_local": moment, "m_micro": moment, "m_instant": moment, "m_uuid": orNull("UUID"), "m_json": orNull("String"),
			"m_array": `Array\(.*Int64.*\)`},
		Questions: sqlQuestions(map[string]string{
			"m_instant": "toUnixTimestamp64Milli(m_instant) = " + firstInstant,
			"m_json":    "JSONExtractString(m_json, 'to', 'city') = 'Oslo'",
		})}
}

// InParquet returns the Target for the directories of Parquet files in dir.
func InParquet(session *lakes.Session, dir string) *Target {
	return inDuckDB(session, func(table string) string {
		return fmt.Sprintf(`[f"'{name}'" for name in glob.glob(%q)]`, dir+"/"+table+"/*.parquet")
	})
}

// InIceberg returns the Target for the tables whose names or locations begin with prefix.
func InIceberg(session *lakes.Session, prefix string) *Target {
	t := inDuckDB(session, func(table string) string {
		return fmt.Sprintf(`[f"iceberg_scan('{load(name).metadata_location}')" for name in [%q]]`, prefix+table)
	})
	t.Native["m_json"] = "VARCHAR" // version 2 of the format has no type for JSON
	t.Ranged, t.Scaled = true, true
	return t
}

// inDuckDB reads the relations of a table one by one, so that none gets the types of another. relations returns a list in Python.
func inDuckDB(session *lakes.Session, relations func(table string) string) *Target {
	return &Target{
		Rows: func(table string) (string, error) {
			return session.Run(`for part in %s:
    for row in db.sql(f"FROM {part}").to_arrow_table().to_pylist():
        print(json.dumps(row, default=plain))`, relations(table))
		},
		Types: func(table string) (string, error) {
			return session.Run(`types = {}
for part in %s:
    for name, declared, *_ in db.sql(f"DESCRIBE FROM {part}").fetchall():
        types.setdefault(name, set()).add(declared)
for name in types:
    print(name, *sorted(types[name]))`, relations(table))
		},
		Ask: func(table, question string) (string, error) {
			return session.Run(`for part in %s:
    for row in db.sql(f"SELECT id FROM {part} WHERE " + %q).fetchall():
        print(*row)`, relations(table), question)
		},
		Native: map[string]string{"m_decimal": `DECIMAL\S*`, "m_int64": "BIGINT", "m_date": "DATE", "m_local": "TIMESTAMP",
			"m_micro": "TIMESTAMP", "m_instant": "TIMESTAMP WITH TIME ZONE", "m_uuid": "UUID",
			"m_json": "JSON", "m_array": `BIGINT\[\]`},
		Questions: sqlQuestions(map[string]string{
			"m_instant": "epoch_ms(m_instant) = " + firstInstant,
			"m_json":    "json_extract_string(m_json, '$.to.city') = 'Oslo'",
		})}
}
