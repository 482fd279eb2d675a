package changelog

import "seikan/engine/jobfile/option"

var (
	includeSchema = option.Option{Key: "debezium_record_include_schema", Type: option.Bool, Default: true, Group: option.Format,
		NoEffect: "schemas in messages are detected automatically.",
		Doc:      "Whether the messages have a schema and payload envelope."}
	keySchemaEnabled = option.Option{Key: "key_converter_schema_enabled", Type: option.Bool, Default: true, Group: option.Format,
		NoEffect: "schemas in messages are detected automatically.",
		Doc:      "Whether the keys have a schema and payload envelope."}
	valueSchemaEnabled = option.Option{Key: "value_converter_schema_enabled", Type: option.Bool, Default: true, Group: option.Format,
		NoEffect: "schemas in messages are detected automatically.",
		Doc:      "Whether the values have a schema and payload envelope."}
	decimalMode = option.Option{Key: "debezium_decimal_handling_mode", Type: option.String, Choices: []string{"precise", "double", "string"}, Group: option.Format, OnlyWith: "format = debezium_json",
		Doc: "`decimal.handling.mode` of the Debezium connector. Only needed for messages without a schema, in which `\"1234\"` may be a number or the Base64 of one."}
	tableFilter = option.Option{Key: "table_filter", Aliases: []string{"debezium_record_table_filter"}, AnyName: true, Type: option.Object, Group: option.Format,
		Doc: "Read only the changes of one table, for topics with several tables.",
		Fields: []option.Option{
			{Key: "database_name", Type: option.String, Doc: "Database of the table."},
			{Key: "schema_name", Type: option.String, Doc: "Schema of the table."},
			{Key: "table_name", Type: option.String, Doc: "Name of the table."},
			{Key: "pattern", Type: option.String, Doc: "Regular expression for the whole qualified name, such as `shop.orders_[0-9]+`, to read several shards as one table."},
		}}
	// EmbedSchema is an option that a sink whose messages have keys may add to those of Debezium.
	EmbedSchema = option.Option{Key: "debezium_embed_schema", Type: option.Bool, Default: false, Group: option.Format, Since: "0.4.0",
		Doc: "With `debezium_json`: write the schema into each key and value, and encode dates and times as Debezium does."}
	// MergeUpdate is an option of the formats that write changes.
	MergeUpdate = option.Option{Key: "merge_update_event", Type: option.Bool, Default: false, Group: option.Format,
		Doc: "Write an update as one message with the old and the new row, instead of a delete and an insert."}
)
