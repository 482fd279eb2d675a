package pgsql

import "maps"

// nowText is the current time as the history has times.
const nowText = "strftime('%Y-%m-%d %H:%M:%f', 'now')"

// Version is the version of PostgreSQL whose catalog and functions are provided.
const Version = "15.0"

// constants are functions without parentheses.
var constants = map[string]function{
	"current_date":      {typ: "date", sql: "{now}"},
	"current_timestamp": {typ: "timestamptz", sql: nowText},
	"localtimestamp":    {typ: "timestamp", sql: "{now}"},
	"current_user":      {typ: "name", sql: "{user}"},
	"session_user":      {typ: "name", sql: "{user}"},
	"current_role":      {typ: "name", sql: "{user}"},
	"user":              {typ: "name", sql: "{user}"},
	"localtime":         {typ: "time", sql: "{now}"},
	"current_time":      {typ: "time", sql: "{now}"},
	"current_catalog":   {typ: "name", sql: "{database}"},
	"current_schema":    {typ: "name", sql: "'public'"},
}

func now(t Type) function { return function{typ: t, sql: nowText} }

// same are functions that SQLite has, too.
func same(t Type, names string) map[string]function { return returns(t, "", names) }

// functions are those of which more is known than their name. Others are left to SQLite.
var functions = merge(
	same("int8", "count row_number rank dense_rank unixepoch"),
	same("int4", "length octet_length ntile instr unicode json_array_length"),
	same("float8", "total percent_rank cume_dist round power pow sqrt exp ln log julianday"),
	same("text", "lower upper ltrim rtrim substr replace concat concat_ws group_concat strftime date time datetime printf json_extract json_type typeof hex"),
	same("=", "min max coalesce ifnull"),
	same("first", "abs ceil floor sign nullif lag lead first_value last_value nth_value"),
	map[string]function{
		"sum": {typ: "sum"}, "avg": {typ: "avg"}, "cbrt": {typ: "float8", sql: "power({1}, 1 / 3.0)"},
		"random": {typ: "float8", sql: "(abs(random() % 9007199254740992) / 9007199254740992.0)"},
		"mod":    {typ: "=", by: func(w *writer, n *node) { w.remainder(n.kids) }}, "trunc": {typ: "first", by: trunc}, "div": {typ: "int8", sql: "CAST({1} / {2} AS INTEGER)"}, "ceiling": {typ: "first", sql: "ceil({1})"},
		"greatest": {typ: "=", sql: "pg_greatest{*}"}, "least": {typ: "=", sql: "pg_least{*}"},
		"width_bucket": {typ: "int4", sql: "CAST(floor(({1} - {2}) * {4} * 1.0 / ({3} - {2})) + 1 AS INTEGER)"},

		"bool_and": {typ: "bool", sql: "min{*}"}, "every": {typ: "bool", sql: "min{*}"}, "bool_or": {typ: "bool", sql: "max{*}"},
		"array_agg": {typ: "[]", by: arrayAgg, over: true},
		"json_agg":  {typ: "json", sql: "json_group_array{*}"}, "jsonb_agg": {typ: "jsonb", sql: "json_group_array{*}"},
		"json_object_agg": {typ: "json", sql: "json_group_object{*}"}, "jsonb_object_agg": {typ: "jsonb", sql: "json_group_object{*}"},
		"percentile_cont": {typ: "float8", by: percentile}, "percentile_disc": {typ: "within", by: percentile}, "mode": {typ: "within", least: -1, by: percentile},
		"stddev": {typ: "float8", sql: "pg_stddev{*}"}, "stddev_samp": {typ: "float8", sql: "pg_stddev{*}"}, "stddev_pop": {typ: "float8", sql: "pg_stddev_pop{*}"},
		"variance": {typ: "float8", sql: "pg_variance{*}"}, "var_samp": {typ: "float8", sql: "pg_variance{*}"}, "var_pop": {typ: "float8", sql: "pg_variance_pop{*}"},

		"string_agg": {typ: "text", by: stringAgg, over: true},
		"btrim":      {typ: "text", sql: "trim{*}"}, "trim": {typ: "text", by: trim}, "char_length": {typ: "int4", sql: "length({1})"}, "character_length": {typ: "int4", sql: "length({1})"},
		"bit_length": {typ: "int4", sql: "(8 * octet_length({1}))"}, "overlay": {typ: "text", sql: "(substr({1}, 1, {3} - 1) || {2} || substr({1}, {3} + {4:length({2})}))"},
		"position": {typ: "int4", sql: "instr({2}, {1})"}, "strpos": {typ: "int4", sql: "instr({1}, {2})"},
		"substring": {typ: "text", by: substring}, "starts_with": {typ: "bool", sql: "(substr({1}, 1, length({2})) = {2})"},
		"left": {typ: "text", sql: "pg_left({1}, {2})"}, "right": {typ: "text", sql: "pg_right({1}, {2})"},
		"lpad": {typ: "text", sql: "pg_lpad{*}"}, "rpad": {typ: "text", sql: "pg_rpad{*}"}, "repeat": {typ: "text", sql: "pg_repeat{*}"}, "reverse": {typ: "text", sql: "pg_reverse{*}"},
		"initcap": {typ: "text", sql: "pg_initcap{*}"}, "split_part": {typ: "text", sql: "pg_split_part{*}"}, "md5": {typ: "text", sql: "pg_md5{*}"},
		"chr": {typ: "text", sql: "char({1})"}, "ascii": {typ: "int4", sql: "unicode({1})"}, "translate": {typ: "text", sql: "pg_translate{*}"},
		"regexp_replace": {typ: "text", sql: "pg_regexp_replace{*}"}, "regexp_like": {typ: "bool", sql: "pg_regexp{*}"}, "regexp_match": {typ: "text[]", sql: "pg_regexp_match{*}"}, "regexp_split_to_array": {typ: "text[]", sql: "pg_regexp_split{*}"}, "regexp_count": {typ: "int4", sql: "pg_regexp_count{*}"},
		"regexp_substr": {typ: "text", sql: "pg_regexp_part{*}"},
		"format":        {typ: "text", sql: "pg_format{*}"}, "quote_nullable": {typ: "text", sql: "quote(CAST({1} AS TEXT))"},
		"quote_ident": {typ: "text", sql: "pg_quote_ident({1})"}, "quote_literal": {typ: "text", sql: "quote(CAST({1} AS TEXT))"}, "parse_ident": {typ: "text[]", sql: "pg_parse_ident({1})"},
		"json_build_object": {typ: "json", sql: "json_object{*}"}, "jsonb_build_object": {typ: "jsonb", sql: "json_object{*}"}, "to_json": {typ: "json", by: toJSON}, "to_jsonb": {typ: "jsonb", by: toJSON}, "row_to_json": {typ: "json", by: toJSON},
		"jsonb_array_length": {typ: "int4", sql: "json_array_length{*}"}, "json_extract_path_text": {typ: "text", least: 2, by: jsonPath}, "jsonb_extract_path_text": {typ: "text", least: 2, by: jsonPath},
		"json_typeof": {typ: "text", sql: jsonType}, "jsonb_typeof": {typ: "text", sql: jsonType},
		"json_build_array": {typ: "json", sql: "json_array{*}"}, "to_char": {typ: "text", least: 2, by: toChar},

		"array_length": {typ: "int4", sql: "pg_array_length({1})"}, "array_upper": {typ: "int4", sql: "pg_array_length({1})"}, "cardinality": {typ: "int4", sql: "coalesce(pg_array_length({1}), 0)"},
		"array_lower": {typ: "int4", sql: "min(pg_array_length({1}), 1)"}, "array_to_string": {typ: "text", sql: "pg_array_join{*}"}, "array_position": {typ: "int4", sql: "pg_array_position{*}"},
		"string_to_array": {typ: "text[]", sql: "pg_array_split{*}"}, "array_remove": {typ: "first", sql: "pg_array_remove{*}"}, "array_cat": {typ: "first", sql: "pg_array_cat{*}"},
		"unnest": {typ: "element", by: onlyInFrom}, "_pg_expandarray": {typ: "int4", by: onlyInFrom}, "generate_subscripts": {typ: "int4", by: onlyInFrom}, "generate_series": {typ: "series", by: onlyInFrom},

		"now": now("timestamptz"), "clock_timestamp": now("timestamptz"), "statement_timestamp": now("timestamptz"), "transaction_timestamp": now("timestamptz"),
		"extract": {typ: "float8", least: 2, by: extract}, "date_part": {typ: "float8", least: 2, by: extract}, "date_trunc": {typ: "trunc", least: 2, by: dateTrunc}, "date_bin": {typ: "trunc", least: 2, by: dateBin}, "time_bucket": {typ: "trunc", least: 2, by: dateBin},
		"to_timestamp": {typ: "timestamptz", by: toTimestamp}, "to_date": {typ: "date", sql: "date(pg_to_time({1}, {2}))"}, "to_number": {typ: "numeric", sql: "pg_float(replace({1}, ',', ''))"},
		"make_timestamp": {typ: "timestamp", sql: "strftime('%Y-%m-%d %H:%M:%f', printf('%04d-%02d-%02d %02d:%02d:%06.3f', {*,}))"}, "make_interval": {typ: "interval", by: makeInterval},
		"isfinite": {typ: "bool", sql: "({1} IS NOT NULL)"}, "pg_typeof": {typ: "text", by: typeOf}, "timezone": {typ: "timestamp", least: 2, by: func(w *writer, n *node) { w.zone(n, n.kids[1], n.kids[0]) }},
		"age": {typ: "interval", by: age}, "make_date": {typ: "date", sql: "printf('%04d-%02d-%02d', {1}, {2}, {3})"}, "justify_hours": {typ: "interval", sql: "{1}"}, "justify_interval": {typ: "interval", sql: "{1}"},
	},
	connectionFunctions, catalogFunctions)

func merge(from ...map[string]function) map[string]function {
	out := map[string]function{}
	for _, m := range from {
		maps.Copy(out, m)
	}
	return out
}

// connectionFunctions tell about the connection and its user.
var connectionFunctions = map[string]function{
	"version":          {typ: "text", sql: "'PostgreSQL " + Version + " (SQL endpoint of Seikan)'"},
	"current_database": {typ: "name", sql: "{database}"}, "current_schema": {typ: "name", sql: "'public'"}, "current_schemas": {typ: "name[]", sql: "pg_array('pg_catalog', 'public')"},
	"pg_backend_pid": {typ: "int4", sql: "{pid}"}, "pg_is_in_recovery": {typ: "bool", sql: "1"}, "inet_server_addr": {typ: "text", sql: "NULL"}, "inet_server_port": {typ: "int4", sql: "NULL"}, "inet_client_addr": {typ: "text", sql: "NULL"},
	"pg_postmaster_start_time": now("timestamptz"), "pg_my_temp_schema": {typ: "oid", sql: "0"}, "txid_current": {typ: "int8", sql: "1"}, "pg_encoding_to_char": {typ: "name", sql: "'UTF8'"}, "getdatabaseencoding": {typ: "name", sql: "'UTF8'"},
	"current_setting": {typ: "text", sql: "(SELECT value FROM json_each({settings}) WHERE \"key\" = lower({1}))"},
	"set_config":      {typ: "text", sql: "{2}"},
	"pg_sleep":        {typ: "text", by: func(w *writer, n *node) { w.refuse(n, "pg_sleep is not supported") }},
}

// catalogFunctions describe what is in the catalog.
var catalogFunctions = merge(
	privileges("has_schema_privilege has_table_privilege has_database_privilege has_any_column_privilege has_column_privilege has_function_privilege has_sequence_privilege has_type_privilege"),
	returns("bool", "1", "pg_function_is_visible pg_type_is_visible pg_collation_is_visible pg_operator_is_visible pg_opclass_is_visible pg_conversion_is_visible pg_statistics_obj_is_visible pg_ts_config_is_visible pg_ts_dict_is_visible pg_ts_parser_is_visible pg_ts_template_is_visible pg_opfamily_is_visible"),
	returns("bool", "0", "pg_is_wal_replay_paused pg_has_role row_security_active pg_relation_is_publishable pg_is_other_temp_schema"),
	returns("text", "NULL", `shobj_description pg_get_expr pg_get_constraintdef pg_get_indexdef pg_get_ruledef pg_get_triggerdef pg_get_functiondef pg_get_function_result pg_get_function_arguments
		pg_get_function_identity_arguments pg_get_serial_sequence pg_get_partkeydef pg_get_statisticsobjdef_columns pg_get_statisticsobjdef pg_tablespace_location pg_get_partition_constraintdef pg_options_to_table`),
	returns("int4", "6", "pg_char_to_encoding"),
	returns("int8", "0", "pg_table_size pg_total_relation_size pg_relation_size pg_indexes_size pg_database_size pg_tablespace_size pg_partition_ancestors pg_partition_root pg_stat_get_numscans pg_stat_get_live_tuples pg_stat_get_dead_tuples"),
	map[string]function{
		"pg_table_is_visible": {typ: "bool", sql: "({1} >= 16384)"},
		"pg_get_userbyid":     {typ: "name", sql: "'seikan'"},
		"pg_size_pretty":      {typ: "text", sql: "pg_size({1})"},
		"format_type":         {typ: "text", sql: "(SELECT formatted FROM pg_catalog.types WHERE oid = {1})"},
		"obj_description":     {typ: "text", sql: "(SELECT description FROM pg_catalog.descriptions WHERE objoid = {1} AND objsubid = 0)"},
		"col_description":     {typ: "text", sql: "(SELECT description FROM pg_catalog.descriptions WHERE objoid = {1} AND objsubid = {2})"},
		"pg_get_viewdef":      {typ: "text", sql: "(SELECT ' -- ' || description FROM pg_catalog.descriptions WHERE objoid = {1} AND objsubid = 0)"},
		"to_regclass":         {typ: "regclass", sql: "pg_regclass({1})"},
		"to_regtype":          {typ: "regtype", sql: "pg_regtype({1})"},
	})

// returns are functions with the same result.
func returns(t Type, sql, names string) map[string]function {
	out := map[string]function{}
	for name := range words(names) {
		out[name] = function{typ: t, sql: sql}
	}
	return out
}

// privileges answer whether the user may do something: read.
func privileges(names string) map[string]function {
	out := map[string]function{}
	for name := range words(names) {
		out[name] = function{typ: "bool", by: func(w *writer, n *node) {
			if len(n.kids) == 0 {
				w.refuse(n, "the function "+n.op+" needs more arguments")
			}
			w.put("(upper(")
			w.node(n.kids[len(n.kids)-1])
			w.put(") IN ('SELECT', 'USAGE', 'CONNECT'))")
		}}
	}
	return out
}
