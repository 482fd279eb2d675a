package fakesource

import (
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var allocator = memory.DefaultAllocator

// clocks are the strings that stand for the current time, by type of column.
var clocks = map[record.Kind]string{
	record.Date:        "2006-01-02",
	record.Time:        "15:04:05.000000",
	record.Timestamp:   "2006-01-02T15:04:05.000000",
	record.TimestampTZ: "2006-01-02T15:04:05.000000Z07:00",
}

// literal appends a value from the job file. It is read as JSON for type t.
func literal(b array.Builder, t record.Type, v *conf.Node, now time.Time) error {
	if v.Kind == conf.Null {
		b.AppendNull()
		return nil
	}
	if layout := clocks[t.Kind]; layout != "" {
		switch strings.TrimSpace(v.Text) {
		case "CURRENT_DATE", "CURRENT_TIME", "CURRENT_TIMESTAMP":
			v = &conf.Node{Kind: conf.String, Text: now.Format(layout)}
		}
	}
	return textvalue.JSONAppender(t, textvalue.Options{})(b, conf.JSON(v))
}
