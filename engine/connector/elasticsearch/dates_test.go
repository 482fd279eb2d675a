package elasticsearch

import (
	"strings"
	"testing"
	"time"

	"seikan/engine/record"
)

func TestTimesAreWrittenInTheFormatOfTheirField(t *testing.T) {
	const whole, fine = `"2024-03-01T12:34:56"`, `"2024-03-01T12:34:56.789012"`
	for _, c := range []struct {
		format, value, want string
		cut                 bool
	}{
		{"yyyy-MM-dd HH:mm:ss", whole, `"2024-03-01 12:34:56"`, false},
		{"8yyyy-MM-dd HH:mm:ss", fine, `"2024-03-01 12:34:56"`, true},
		{"yyyy-MM-dd||yyyy-MM-dd HH:mm:ss.SSS", fine, `"2024-03-01 12:34:56.789"`, true},
		{"yyyy-MM-dd HH:mm:ss||epoch_millis", fine, `"1709296496789.012"`, false},
		{"epoch_second||epoch_millis", `"2024-03-01T12:34:56.5Z"`, `"1709296496.5"`, false},
		{"epoch_second", `["1969-12-31T23:59:58.75",null,"1970-01-02"]`, `["-1.25",null,86400]`, false},
		{"epoch_second||strict_date_optional_time", whole, whole, false},
		{"yyyy||epoch_millis", `"1970-01-01T00:00:02.024"`, `"1970"`, true}, // 2024 would be a year
		{"strict_date_time", whole, `"2024-03-01T12:34:56.000Z"`, false},
		{"basic_date_time", fine, `"20240301T123456.789012Z"`, false},
		{"year_month", whole, `"2024-03"`, true},
		{"dd MMM yy", `"2024-03-01"`, `"01 Mar 24"`, false},
		{"YYYY-ww||epoch_second", whole, `1709296496`, false},
		{"dd MMM yy", `"1999-03-01"`, "cannot express 1999-03-01", false},
		{"HH:mm", whole, "cannot express", false},
		{"YYYY-MM-dd||yyyy-MM-dd", whole, `"YYYY-MM-dd" of its field is not supported`, false},
		{"yyyy-MM-dd hh:mm:ss", whole, "not supported", false},
		{"week_date", whole, "not supported", false},
	} {
		cut := false
		d := datesOf("at", record.Of(record.Timestamp), field{Type: "date", Format: c.format}, field{})
		got, err := d.rewrite(nil, []byte(c.value), &cut)
		if (err == nil && (string(got) != c.want || cut != c.cut)) || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s as %s: got %s, cut %v, %v", c.value, c.format, got, cut, err)
		}
	}
}

func TestTimesAreReadInTheFormatOfTheirField(t *testing.T) {
	date := func(format string) field { return field{Type: "date", Format: format} }
	for _, c := range []struct {
		field      field
		text, want string
	}{
		{date(""), "2024", "2024-01-01T00:00:00Z"},
		{date(""), "2024-03-01T12+01:00", "2024-03-01T11:00:00Z"},
		{date(""), "-1500", "1969-12-31T23:59:58.5Z"},
		{field{Type: "long"}, "2024", "1970-01-01T00:00:02.024Z"},
		{date("epoch_second"), "1.7092964965E9", "2024-03-01T12:34:56.5Z"},
		{date("strict_date_optional_time||yyyy/dd/MM"), "2024/03/01", "2024-01-03T00:00:00Z"},
		{date("dd/MMM/yyyy:HH:mm:ss Z"), "01/Mar/2024:12:00:00 +0900", "2024-03-01T03:00:00Z"},
		{date("YYYY-MM-dd"), "2024-03-01", "2024-03-01T00:00:00Z"},
		{field{Type: "date", Format: "dd MMM yyyy", Locale: "de"}, "01 Mai 2024", ""},
		{date("dd.MM.yyyy"), "30.02.2024", ""},
	} {
		at, ok := c.field.dateFormat().read([]byte(c.text))
		if ok != (c.want != "") || (ok && at.Format(time.RFC3339Nano) != c.want) {
			t.Errorf("%s as %+v: got %v, %v", c.text, c.field, at, ok)
		}
	}
}
