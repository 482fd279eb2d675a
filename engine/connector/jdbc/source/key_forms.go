package source

import (
	"database/sql/driver"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// keyForm is how a database without types has stored a value. Values in different forms may be read as equal, such as 1 and '1' in a
// STRING, or 2024-01-01 and 2024-01-01T00:00 in a TIMESTAMP.
type keyForm struct {
	class     string
	separator byte // between date and time
	zoned     bool
}

func formOf(v driver.Value, t record.Type) keyForm {
	switch x := v.(type) {
	case nil:
		return keyForm{}
	case []byte:
		return keyForm{class: "blob"}
	case string:
		form := keyForm{class: "text"}
		if date := len(time.DateOnly); t.Kind.Temporal() && t.Kind != record.Time && len(x) > date {
			form.separator = x[date]
			form.zoned = strings.ContainsAny(x[date:], "Z+-")
		}
		return form
	}
	return keyForm{class: "number"}
}

// watchedKey is a key column with the form of its last value.
type watchedKey struct {
	index int
	last  keyForm
}

// watchedKeys returns the columns of a table's key whose values are converted from any form.
func (t *table) watchedKeys() (out []watchedKey) {
	if keys := dialect.KeysOf(t.schema); t.forms != nil && len(keys) > 0 {
		for _, name := range keys[0] {
			if i := t.schema.Index(name); i >= 0 && !t.schema.Columns[i].Verbatim {
				out = append(out, watchedKey{index: i})
			}
		}
	}
	return out
}

// watchKeys reports each key column that has values in several forms. It gets the rows that are not rejected.
func (f *filler) watchKeys() {
	t := f.owner.table
	for i, k := range f.watched {
		c := &t.schema.Columns[k.index]
		form := formOf(f.reader.Key(k.index), c.Type)
		if form == k.last || form == (keyForm{}) {
			continue
		}
		f.watched[i].last = form
		first, known := t.forms.LoadOrStore(k.index, form)
		differs := known && first != nil && first != form
		if differs && t.forms.CompareAndSwap(k.index, first, nil) { // only one reader reports it
			f.owner.reader.task.Report(report.Difference{
				Code:   report.KeysMayMerge,
				Table:  t.schema.Table(),
				Column: c.Name,
				Cause: "the key has values in several forms, such as numbers, texts and blobs; those that are equal as a " +
					c.Type.String() + " are one key in the target, where their rows replace each other",
				Remedy: "to keep them apart, select quote() of the column in a query",
			})
		}
	}
}
