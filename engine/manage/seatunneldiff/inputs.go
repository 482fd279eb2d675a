package seatunneldiff

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

// ofInputs has the cases in which SeaTunnel loses or reshapes what a source has. Following it would lose the same, so they are only named.
var ofInputs = []Entry{{
	ID:        "json-names",
	Case:      "a JSON field whose name differs from its column's only in case",
	SeaTunnel: "null",
	Seikan:    "its value",
	Remedy:    "compare the names in schema with those in the input",
	applies:   parsesJSON,
}, {
	ID:        "json-numbers",
	Case:      "a JSON number with a fraction or an exponent, read as a string",
	SeaTunnel: "rewritten as a double: `12.5`, `1000.0`",
	Seikan:    "unchanged: `12.50`, `1e3`",
	Remedy:    "compare such strings as numbers",
	applies: func(s step) bool {
		return (parsesJSON(s) && s.mayHave(record.String)) || (s.is(transform, "jsonpath") && extractsString(s))
	},
}, {
	ID:        "kafka-content",
	Case:      "a Kafka source without `schema`, in a target with nested values",
	SeaTunnel: "`{\"content\":{\"content\":\"a\"}}`",
	Seikan:    "`{\"content\":\"a\"}`",
	Remedy:    adaptConsumers,
	applies: func(s step) bool {
		from := step{kind: source, name: s.origin, block: s.originBlock}
		isRaw := from.name == "kafka" && reads("json", "text")(from) && !declaresColumns(from)
		return isRaw && s.kind == sink && !slices.Contains([]string{"", "text", "csv"}, s.format())
	},
}, {
	ID:        "file-patterns",
	Case:      "a `file_filter_pattern` with `\\`, `$` or `/`",
	SeaTunnel: "selects no file in 2.3.8",
	Seikan:    "selects the files that match",
	Remedy:    "make sure that the job should read these files",
	applies: func(s step) bool {
		return s.kind == source && s.isFiles() && strings.ContainsAny(s.text("file_filter_pattern"), `\$/`)
	},
}, {
	ID:        "mysql-booleans",
	Case:      "a `tinyint(1)` other than 0 and 1 that Jdbc reads",
	SeaTunnel: "true",
	Seikan:    "the row is rejected, or a copy to MySQL keeps the number",
	Remedy:    "if the column has such values, set int_type_narrowing = false to keep them",
	applies: func(s step) bool {
		return queriesMySQL(s) && s.database().TinyIsBit && s.word("int_type_narrowing") != "false"
	},
	columns: where(func(c record.Column) bool { return strings.HasPrefix(c.Source, "tinyint(1)") }),
}, {
	ID:        "mysql-floats",
	Case:      "a FLOAT of MySQL with more than six digits that Jdbc reads",
	SeaTunnel: "rounded: `1.67772E7`",
	Seikan:    "as stored: `1.6777216E7`",
	Remedy:    "compare such values with a tolerance",
	applies:   func(s step) bool { return queriesMySQL(s) && !binaryProtocol.Match(conf.JSON(s.block)) },
	columns:   where(func(c record.Column) bool { return c.Type.Kind == record.Float || strings.HasPrefix(c.Source, "float") }),
}, {
	ID:        "repeated-keys",
	Case:      "rows with the same key in a Jdbc sink with `enable_upsert = false`",
	SeaTunnel: "inserts only the last one of each batch",
	Seikan:    "inserts all, which fails if the key is unique in the target",
	Remedy:    "if keys can repeat, give the target a unique key and remove enable_upsert",
	applies: func(s step) bool {
		return s.is(sink, "jdbc") && s.word("enable_upsert") == "false" && s.text("query") == "" && keysMayRepeat(s)
	},
}, {
	ID:        "null-keys",
	Case:      "a null in `primary_keys` of a Jdbc sink, if the existing table allows it",
	SeaTunnel: "inserts only the last such row of each batch",
	Seikan:    "the row is rejected",
	Remedy:    "name a key without nulls, or filter such rows out",
	applies: func(s step) bool {
		return s.is(sink, "jdbc") && s.word("enable_upsert") != "false" && s.text("query") == ""
	},
	columns: among(where(func(c record.Column) bool { return !c.NotNull }), nullableKeys),
}}

// binaryProtocol finds the properties with which MySQL's Java driver gets all digits of a FLOAT.
var binaryProtocol = lazyregexp.New(`(useServerPrepStmts|useCursorFetch)\W+true`)

func declaresColumns(s step) bool {
	return s.has("schema") || s.has("table_list") || s.has("tables_configs")
}

func parsesJSON(s step) bool { return reads(jsonFormats...)(s) && declaresColumns(s) }

// extractsString reports whether a JsonPath transform has a result of the type string, which is the default.
func extractsString(s step) bool {
	columns := s.block.Lookup("columns")
	return columns != nil && slices.ContainsFunc(columns.Value.Items, func(item *conf.Node) bool {
		declared := step{block: item}.word("dest_type")
		return declared == "" || strings.Contains(declared, "string")
	})
}

func queriesMySQL(s step) bool {
	target := s.database()
	return s.kind == source && target != nil && target.Product.MySQLProtocol()
}

// keysMayRepeat reports whether a sink has a key that no database has enforced.
func keysMayRepeat(s step) bool {
	named := s.list("primary_keys")
	key := s.table.PrimaryKey
	if key == nil || !s.readsDatabase() {
		return key != nil || len(named) > 0
	}
	return len(named) > 0 && slices.ContainsFunc(key.Columns, func(name string) bool { return !slices.Contains(named, name) })
}

// nullableKeys returns those of a sink's primary_keys that its existing table allows to be null.
func nullableKeys(s step) []string {
	return slices.DeleteFunc(s.list("primary_keys"), func(name string) bool {
		return !slices.ContainsFunc(s.target.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) && !c.NotNull })
	})
}
