package lazytext

import (
	"context"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// lossKinds has the differences for the outcomes nulled and rounded.
var lossKinds = [...]report.Difference{
	nulled: {
		Code:   report.ValuesNulled,
		Cause:  "texts that are no values of the column's type are read as null, as in Hive",
		Remedy: declareNullText,
	},
	rounded: {
		Code:   report.ValuesRounded,
		Cause:  "texts that are more precise or larger than the column's type are rounded, as in Hive",
		Remedy: widenInHive,
	},
}

var declareNullText = advice.Define("if the text stands for null, %s to it; otherwise correct the files, or the column's type in Hive",
	advice.Set("null_format", ""))

var widenInHive = advice.Define("%s",
	advice.Do(advice.Widen, "give the column a wider type in Hive").For(advice.Copy, "give the column a wider type in Hive"))

// loss is a value of the current row that is nulled or rounded.
type loss struct {
	column  *column
	outcome outcome
	text    []byte
}

// countLosses counts the losses of a row that is not rejected.
func (l *lines) countLosses() {
	for _, lost := range l.losses {
		d := &lost.column.differences[lost.outcome]
		if d.Count == 0 {
			*d = lossKinds[lost.outcome]
			d.Column = lost.column.name
			d.Example = fmt.Sprintf("%.60q in %s, %s", lost.text, l.file, l.Location())
		}
		d.Count++
	}
}

// reporting reports the losses of each batch before it returns the batch.
type reporting struct {
	plugin.SplitReader
	columns []*column
	report  report.Reporter
}

// Next implements plugin.SplitReader.
func (r reporting) Next(ctx context.Context) (*record.Batch, error) {
	b, err := r.SplitReader.Next(ctx)
	for _, c := range r.columns {
		for i, d := range c.differences {
			if d.Count > 0 {
				r.report(d)
				c.differences[i].Count = 0
			}
		}
	}
	return b, err
}
