package typemap

import (
	"strings"
	"testing"
	"time"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var sample = &Table{
	System: "Sample",
	Rules: []Rule{
		{Kinds: Of(record.String), Content: record.UUID, Native: true, Creates: "uuid"},
		{Kinds: Of(record.String), Creates: "varchar({length})",
			If: Condition{Text: "with a length", Holds: func(c record.Column) bool { return c.Length != nil }}},
		{Kinds: Of(record.String), Creates: "text"},
		{Kinds: Of(record.Decimal), Creates: "decimal({p},{s})"},
		{Kinds: Of(record.Timestamp), Creates: "timestamp({digits})"},
		{Kinds: Of(record.TimestampTZ), Creates: "timestamp({digits}) with time zone"},
		{Kinds: Of(record.Array), Creates: "{element}[]"},
	},
	Types: []Type{
		{Names: []string{"text", "varchar"}, Holds: []Class{Texts, ObjectIDs}},
		{Names: []string{"uuid"}, Holds: []Class{UUIDs}},
		{Names: []string{"decimal"}, Holds: []Class{Decimals, Integers}},
		{Names: []string{"timestamp"}, Holds: []Class{LocalTimes}, Digits: 6, Sized: true, Min: "1900-01-01", Max: "2299-12-31"},
		{Names: []string{"timestamp with time zone"}, Holds: []Class{Instants}, Digits: 6, Sized: true},
		{Names: []string{"[]"}, Holds: []Class{Arrays}},
	},
}

func columnOf(t record.Type, content record.Content) record.Column {
	return record.Column{Name: "c", Type: t, Meaning: record.Meaning{Content: content}}
}

var textType = record.Of(record.String)

func TestTheFirstMatchingRuleDeclares(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		column             record.Column
		compatible, native string
	}{
		{columnOf(textType, record.UUID), "text", "uuid"},
		{columnOf(record.ArrayOf(textType), record.UUID), "text[]", "uuid[]"},
		{columnOf(textType, record.JSON), "text", "text"},
		{record.Column{Type: textType, Length: new(int64(9))}, "varchar(9)", "varchar(9)"},
		{columnOf(record.DecimalOf(5, 2), ""), "decimal(5,2)", "decimal(5,2)"},
		{columnOf(record.Of(record.Timestamp), ""), "timestamp(6)", "timestamp(6)"},
	} {
		for native, want := range map[bool]string{false: c.compatible, true: c.native} {
			if got, err := sample.Declare(c.column, native); got != want || err != nil {
				t.Errorf("%s, native %t: %q, %v; want %q", c.column.Type, native, got, err, want)
			}
		}
	}
	_, err := sample.Declare(columnOf(record.ArrayOf(record.Of(record.Bytes)), ""), true)
	if err == nil || !strings.Contains(err.Error(), "column c: Sample has no type for BYTES") {
		t.Errorf("an element without a type: %v", err)
	}
}

func TestLossesOfMeaning(t *testing.T) {
	t.Parallel()
	zoned := columnOf(record.Of(record.Timestamp), "")
	zoned.Zone = time.FixedZone("+08:00", 8*3600)
	list := zoned
	list.Type = record.ArrayOf(zoned.Type)
	chosen := columnOf(textType, record.UUID)
	chosen.Sink = "text"
	for name, c := range map[string]struct {
		in       record.Column
		declared string
		remedy   string // a part of it; "" if nothing is lost
	}{
		"UUID as text":           {columnOf(textType, record.UUID), "VARCHAR(36)", "the type uuid"},
		"JSON without a type":    {columnOf(textType, record.JSON), "text", "cast the column to string"},
		"number as text":         {columnOf(record.DecimalOf(5, 2), ""), "text", "the type decimal(5,2)"},
		"instant as local time":  {columnOf(record.Of(record.TimestampTZ), ""), "timestamp(3)", "with time zone"},
		"instant shown in zone":  {zoned, "timestamp", "with time zone"},
		"instant as instant":     {zoned, "timestamp(3) with time zone", ""},
		"list of local times":    {list, "timestamp(6)[]", "instants = exact"},
		"list as text":           {list, "text", "instants = exact"},
		"list of instants":       {list, "timestamp(6) with time zone[]", ""},
		"best type there is":     {columnOf(textType, record.ObjectID), "text", ""},
		"chosen by the job":      {chosen, "text", ""},
		"text in a richer type":  {columnOf(textType, ""), "uuid", ""},
		"type of an application": {columnOf(textType, record.JSON), "mood", ""},
	} {
		d, lost := sample.Loss(c.in, c.declared)
		if lost != (c.remedy != "") || !strings.Contains(d.Remedy, c.remedy) {
			t.Errorf("%s: %+v, want a remedy with %q", name, d, c.remedy)
		}
	}
}

func TestLimitsFollowTheArguments(t *testing.T) {
	t.Parallel()
	for declared, want := range map[string]fit.Limits{
		"decimal(5, 2)": {Min: "-999.99", Max: "999.99", Precision: fit.Precision{Kind: record.Decimal, Fixed: true, Scale: 2}},
		"decimal":       {},
		"timestamp(3)":  {Min: "1900-01-01", Max: "2299-12-31", Precision: fit.Precision{Kind: record.Timestamp, Scale: 3}},
		"mood":          {},
	} {
		want.Declared = declared
		if got := sample.Limits(declared); got != want {
			t.Errorf("%s: %+v, want %+v", declared, got, want)
		}
	}
}

func TestARuleMustCreateADescribedType(t *testing.T) {
	t.Parallel()
	if err := sample.Validate(); err != nil {
		t.Error(err)
	}
	broken := Table{System: "Broken", Rules: []Rule{{Kinds: Of(record.Date), Creates: "date"}}}
	if broken.Validate() == nil {
		t.Error("a rule that creates an undescribed type is valid")
	}
}
