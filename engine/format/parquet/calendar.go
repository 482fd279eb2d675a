package parquet

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/parquet/metadata"

	"seikan/engine/format/codec/julian"
	"seikan/engine/format/columnar"
)

var _ columnar.Zoned = (*file)(nil)

// calendar says which values of a file count the days before 1582-10-15 in the Julian calendar, as Spark 2 and Hive do.
type calendar struct {
	dates, timestamps, int96 bool
	// zone is the time zone of Spark, or "" for UTC. Its offsets before 1900 differ from those of today's programs.
	zone string
}

// calendarOf reads the marks of Spark and Hive.
func calendarOf(keys metadata.KeyValueMetadata) calendar {
	has := func(key string) bool { return keys.FindValue(key) != nil }
	ofSpark := slices.ContainsFunc(keys.Keys(), func(key string) bool { return strings.HasPrefix(key, "org.apache.spark.") })
	if !ofSpark {
		return calendar{dates: valueOf(keys, "writer.date.proleptic") == "false"}
	}
	version := valueOf(keys, "org.apache.spark.version") // missing before 2.4.6
	first, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(first)
	c := calendar{zone: cmp.Or(valueOf(keys, "org.apache.spark.timeZone"), "of the writer")}
	c.dates = major < 3 || has("org.apache.spark.legacyDateTime")
	c.timestamps = c.dates
	c.int96 = major < 3 || strings.HasPrefix(version, "3.0.") || has("org.apache.spark.legacyINT96")
	if isUTC(c.zone) {
		c.zone = ""
	}
	return c
}

func isUTC(zone string) bool {
	return slices.Contains([]string{"UTC", "Etc/UTC", "GMT", "Etc/GMT", "Z", "+00:00"}, zone)
}

// ShiftedFrom implements columnar.Zoned.
func (f *file) ShiftedFrom() string { return f.shiftedFrom }

const (
	secondsPerDay = 86400
	year1900      = -2208988800 // in seconds since 1970
)

// rebase converts the Julian days in a column that was just decoded, in place.
func (f *file) rebase(data arrow.ArrayData, isInt96 bool) {
	for _, child := range data.Children() {
		f.rebase(child, isInt96)
	}
	if data.Len() == 0 {
		return
	}
	switch t := data.DataType().(type) {
	case *arrow.Date32Type:
		if f.calendar.dates {
			days := arrow.GetValues[int32](data, 1)
			for i, day := range days {
				days[i] = int32(julian.ToGregorian(int64(day)))
			}
		}
	case *arrow.TimestampType:
		if (isInt96 && f.calendar.int96) || (!isInt96 && f.calendar.timestamps) {
			f.rebaseTimestamps(arrow.GetValues[int64](data, 1), 1e9/int64(t.Unit.Multiplier()))
		}
	}
}

func (f *file) rebaseTimestamps(values []int64, perSecond int64) {
	perDay := secondsPerDay * perSecond
	for i, v := range values {
		if v >= year1900*perSecond {
			continue
		}
		day := (v - perDay + 1) / perDay
		values[i] += (julian.ToGregorian(day) - day) * perDay
		f.shiftedFrom = cmp.Or(f.shiftedFrom, f.calendar.zone)
	}
}
