package ddl

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/record"
)

var input = &record.Schema{Comment: "it's') LOCATION '/", Columns: []record.Column{{Name: "ID", Type: record.Of(record.BigInt)}, {Name: "day", Type: record.Of(record.Date)}}}

var templates = map[string]string{
	"": "[{id bigint }] [{day date }] parquet  map[comment:it's') LOCATION '/]",
	"create table `${database}`.`${table}` (${rowtype_fields}) -- note\npartitioned by (${rowtype_partition_fields}) stored as orc location '/w/${table}';": "[{id bigint }] [{day date }] orc /w/t",
	"CREATE TABLE t (x MAP<STRING, STRUCT<a: NUMERIC(5, 2), `b`: CHAR(3)>> COMMENT 'it\\'s \\d', id)":                                                       "[{x map<string,struct<a:decimal(5,2),b:char(3)>> it's d} {id bigint }]",
	`CREATE TABLE t (id) ROW FORMAT DELIMITED FIELDS TERMINATED BY '\001' ESCAPED BY '\\'`:                                                                  "escape.delim:\\ field.delim:\x01",
	"CREATE TABLE t (id) CLUSTERED BY (id) INTO 4 BUCKETS":                                                                                                  "bucketed",
	"CREATE TABLE t (id) STORED AS AVRO": `at "STORED AS AVRO"`,
	"CREATE TABLE t (id uniontype<int>)": "uniontype is not supported",
	"CREATE TABLE t (id, day)":           "two columns",
	"CREATE TABLE t (id decimal(39))":    "from 1 to 38",
	"CREATE TABLE t (id map<int>)":       "not a valid type",
	"CREATE TABLE t (id) COMMENT '":      "quoted string",
}

func define(template string) string {
	t, err := Define(Request{Database: "d", Name: "t", Input: input, Template: template, Format: Parquet, PartitionBy: []string{"day"}})
	if err != nil {
		return err.Error()
	}
	format, _ := FormatOf(t.Storage)
	return fmt.Sprintln(t.Storage.Columns, t.PartitionKeys, format, t.Storage.Location, t.Parameters, t.Storage.SerDeParameters)
}

func TestATemplateIsUnderstoodCompletelyOrRefused(t *testing.T) {
	for template, want := range templates {
		if got := define(template); !strings.Contains(got, want) {
			t.Errorf("%s\n got %s\nwant %s", template, got, want)
		}
	}
}

func FuzzTemplate(f *testing.F) {
	for template := range templates {
		f.Add(template)
	}
	f.Fuzz(func(_ *testing.T, template string) { define(template) })
}
