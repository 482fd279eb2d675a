// Package assert is the Assert sink. It checks the rows, row counts and tables of a job against rules, and fails the
// job if one is broken.
package assert

import (
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

func init() {
	plugin.RegisterSink(&plugin.SinkFactory{
		Promises: plugin.AllPromises(plugin.NotKept("it stores no rows")), Prototype: (*sink)(nil),
		Spec: spec, MultiTable: true, Committer: true, New: open,
		Guarantee: func(*option.Values) plugin.Guarantee { return plugin.Idempotent },
	})
}

var spec = &option.Spec{
	Name:    "Assert",
	Summary: "Checks rows, row counts and tables against rules, and fails the job if a rule is broken.",
	Doc: "Field rules are checked for each row, catalog rules when the job is planned. The number of rows in all " +
		"subtasks is checked at the end of the job; the job fails earlier if a single subtask exceeds `MAX_ROW`. " +
		"The count is part of the checkpoint, so a restored job continues counting. `MIN_ROW` has no effect in a job that never ends.\n\n" +
		"A null value breaks MIN, MAX, MIN_LENGTH, MAX_LENGTH and every `field_type` except `null`, but not `equals_to`: add " +
		"NOT_NULL to reject it. The rules next to `tables_configs` apply to all tables that it does not list.",
	Options: []option.Option{{
		Key: "rules", Main: true, Type: option.Object,
		Fields: append([]option.Option{
			{Key: "tables_configs", Type: option.Objects, Rules: []option.Rule{option.Required("table_path")},
				Fields: append([]option.Option{{Key: "table_path", Main: true, Type: option.String, Doc: "Full path of the table that the rules apply to.", Example: "shop.people"}}, ruleOptions...),
				Doc:    "Rules for individual tables."},
			{Key: "table-names", Type: option.List, Doc: "Paths of the tables that the sink must receive. Any other table breaks the rule."},
		}, ruleOptions...),
		Doc: "The rules.",
	}},
	Rules: []option.Rule{option.Required("rules")},
	Example: `Assert {
  plugin_input = "fake"
  rules {
    row_rules = [ { rule_type = MIN_ROW, rule_value = 5 }, { rule_type = MAX_ROW, rule_value = 5 } ]
    field_rules = [ { field_name = id, field_type = bigint, field_value = [ { rule_type = NOT_NULL }, { rule_type = MIN, rule_value = 1 } ] } ]
  }
}`,
}

const (
	maxRow    = "MAX_ROW"
	minRow    = "MIN_ROW"
	isNull    = "NULL"
	notNull   = "NOT_NULL"
	minValue  = "MIN"
	maxValue  = "MAX"
	minLength = "MIN_LENGTH"
	maxLength = "MAX_LENGTH"
)

// ruleOptions are the rules for one table.
var ruleOptions = []option.Option{
	{Key: "rows", Main: true, Type: option.Any, Doc: "The rows that must arrive, in any order, and no others, written as in FakeSource: `{ fields = [1, \"a\"] }`. If all rows are maps by name, only the columns that they name are compared. SeaTunnel does not have this option.", Example: `[ { fields = { id = 1, city = "Ulm" } } ]`},
	{Key: "row_rules", Main: true, Type: option.Objects, Doc: "Limits on the number of rows.", Rules: []option.Rule{option.Required("rule_type", "rule_value")},
		Fields: []option.Option{
			{Key: "rule_type", Main: true, Type: option.Enum, Choices: []string{maxRow, minRow}, Doc: "Kind of limit."},
			{Key: "rule_value", Main: true, Type: option.Long, Doc: "Number of rows."},
		}},
	{Key: "field_rules", Main: true, Type: option.Objects, Doc: "Rules for every value of a column.", Rules: []option.Rule{option.Required("field_name")},
		Fields: []option.Option{
			{Key: "field_name", Main: true, Type: option.String, Doc: "The column."},
			{Key: "field_type", Main: true, Type: option.Any, Doc: "Type of the column, written as in a schema. None of its values may be null, nor a field of a row; `null` is the type of a column that holds only nulls."},
			{Key: "field_value", Main: true, Type: option.Objects, Doc: "Rules for the values. All of them must be met.", Rules: []option.Rule{
				option.AtLeastOne("rule_type", "equals_to"),
				option.RequiredIf("rule_type", []string{minValue, maxValue, minLength, maxLength}, "rule_value"),
			}, Fields: []option.Option{
				{Key: "rule_type", Main: true, Type: option.Enum, Choices: []string{isNull, notNull, minValue, maxValue, minLength, maxLength}, Doc: "Kind of rule."},
				{Key: "rule_value", Main: true, Type: option.Double, Doc: "Limit for MIN, MAX, MIN_LENGTH and MAX_LENGTH, inclusive."},
				{Key: "equals_to", Main: true, Type: option.Any, Doc: "Expected value, written as JSON for the column's type."},
			}},
		}},
	{Key: "catalog_table_rule", Type: option.Object, Doc: "Rules for the table definition. Only the given properties are checked; their order does not matter.", Fields: catalogOptions},
}

var catalogOptions = []option.Option{
	{Key: "primary_key_rule", Type: option.Object, Doc: "The primary key.", Fields: []option.Option{
		{Key: "primary_key_name", Type: option.String, Doc: "Its name."},
		{Key: "primary_key_columns", Type: option.List, Doc: "Its columns."},
	}},
	{Key: "constraint_key_rule", Type: option.Objects, Doc: "Constraint keys the table must have.", Fields: []option.Option{
		{Key: "constraint_key_name", Type: option.String, Doc: "The key's name."},
		{Key: "constraint_key_type", Type: option.Enum, Choices: []string{"INDEX_KEY", "UNIQUE_KEY", "FOREIGN_KEY", "VECTOR_INDEX_KEY"}, Doc: "Type of the key."},
		{Key: "constraint_key_columns", Type: option.Objects, Doc: "Its columns.", Fields: []option.Option{
			{Key: "constraint_key_column_name", Type: option.String, Doc: "The column."},
			{Key: "constraint_key_sort_type", Type: option.Enum, Choices: []string{"ASC", "DESC"}, Doc: "Sort order."},
		}},
	}},
	{Key: "column_rule", Type: option.Objects, Doc: "Columns the table must have.", Rules: []option.Rule{option.Required("name")}, Fields: []option.Option{
		{Key: "name", Main: true, Type: option.String, Doc: "The column."},
		{Key: "type", Type: option.Any, Doc: "Its type."},
		{Key: "column_length", Type: option.Long, Doc: "Its length."},
		{Key: "nullable", Type: option.Bool, Doc: "Whether the column may be null."},
		{Key: "default_value", Type: option.String, Doc: "Its default value, as text."},
		{Key: "comment", Type: option.String, Doc: "Its comment."},
	}},
	{Key: "table_identifier_rule", Type: option.Object, Doc: "The table's name.", Fields: []option.Option{
		{Key: "catalog_name", Type: option.String, Doc: "The catalog's name."},
		{Key: "table", Type: option.String, Doc: "The full path."},
	}},
}
