package infer

import (
	"strings"
	"testing"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func TestTypeOfColumn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ values, want string }{
		{"1|-2|30", "bigint"},
		{"1|2.5", "double"},
		{"1.5|2.5|3.5", "double"}, // one digit may be chance
		{"120.50|8.25", "decimal(18,2)"},
		{"99999999999999999999|1", "decimal(20,0)"},
		{"1e-05|1.0E10|2", "double"},
		{"12E3|2", "string ?"},
		{"250.10|250.1", "string ?"},
		{"12345678901234567.5|0.25", "decimal(19,2)"},
		{"9223372036854775807|1", "bigint"},
		{"2.315|887", "string ?"},
		{"1 234,50|12,00", "decimal(18,2) ,  "},
		{"123 456 789", "string ?"},
		{"192.168.100.200", "string"},
		{"10:00:00.000000001", "time(9)"},
		{"15 Jan 2024", "date d MMM yyyy"},
		{"2024-01-31T10:00:00Z|2024-01-31T10:00:00", "string ?"},
		{"00123|00124", "string ?"}, // as numbers, they would lose their zeros
		{"0|0.5", "double"},
		{"+49 30 1234|+49 89 1234", "string"},
		{"1.234,50|12,00|7", "decimal(18,2) , ."},
		{"1.234,50|12,00", "decimal(18,2) , ."},
		{"12,5|7", "double , ."},
		{"1,234.50|12.00", "decimal(18,2) . ,"},
		{"1.234.567|12", "bigint , ."},
		{"1,234|5,678", "string ?"},
		{"192.168.0.1", "string"},
		{"true|FALSE", "boolean"},
		{"2024-01-31|2024-02-01", "date"},
		{"2024-01-31 10:00|2024-02-01T11:30:00.5", "timestamp"},
		{"2024-01-31T10:00:00Z|2024-02-01T11:30:00+02:00", "timestamp_tz"},
		{"10:30|11:45:10", "time"},
		{"31.12.2024|01.01.2025", "date dd.MM.yyyy"},
		{"31.12.2024|1.1.2025", "date d.M.yyyy"},
		{"12/31/2024|01/02/2025", "date MM/dd/yyyy"},
		{"31/12/2024|01/02/2025", "date dd/MM/yyyy"},
		{"01/02/2024|03/04/2024", "string ?"},
		{"31.02.2024", "string ?"},
		{"Jan-1-1995|Feb-1-1995", "date MMM-d-yyyy"},
		{"5/19/2006 0:00:00", "timestamp M/d/yyyy H:mm:ss"},
		{"5/19/2006 1:30 PM|12/1/2006 12:00 AM", "timestamp M/d/yyyy h:mm a"},
		{"5/1/2006 1:30:00 PM", "string ?"},
		{"19 Mai 2006|1 Juni 2006", "string ?"},
		{"13.04.70|11.05.70|12.05.70|/03/2017", "string ?"},
		{"13.04.70|/07/1970|//1972|/10/1974", "string ?"},
		{"2024-01-31|2024-02|Mar 2024", "string ?"},
		{"2024-01|2024-02", "string"},
		{"1.2.3|1.20.19", "string"},
		{"12/31/2024 10:30|01/02/2025 11:00", "timestamp MM/dd/yyyy HH:mm"},
		{"1|NA|3", "bigint null=NA"},
		{"NA|1|NULL", "string"}, // two words
		{"Ann|NA", "string"},
		{"NULL", "string"},
		{"1|2|3|Total", "string ?"},
		{"1|2|a|b|c|d|5|6|7|8|9|10|11|12|13", "string ?"},
		{"a|1", "string"},
		{"1|a", "string"},
		{"", "string"},
	} {
		var column Column
		if c.values != "" {
			for v := range strings.SplitSeq(c.values, "|") {
				column.Add([]byte(v), textvalue.Untyped)
			}
		}
		got := column.Type(NoHint)
		text := got.Text()
		if got.Pattern != "" {
			text += " " + got.Pattern
		}
		if got.Decimal != "" && got.Decimal+got.Group != "." {
			text += " " + got.Decimal
		}
		if got.Group != "" {
			text += " " + got.Group
		}
		if got.Marker != "" && got.Kind != record.String {
			text += " null=" + got.Marker
		}
		if got.Doubt != nil {
			text += " ?"
		}
		if text != c.want {
			t.Errorf("%s is %s, want %s", c.values, text, c.want)
		}
	}
}

func TestMarkedTextsAreNoNumbers(t *testing.T) {
	t.Parallel()
	var column Column
	column.Add([]byte("12"), textvalue.Text)
	if got := column.Type(NoHint); got.Kind != record.String {
		t.Errorf("%v", got)
	}
}
