package changelog

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var declareColumn = advice.Define("%s", advice.New("name the column in schema, and read the topic again").
	For(advice.Copy, "with --follow, stop the copy and run it once with --restart --evolve; otherwise, name the column in --set schema"))

// reportDrift reports how the schemas in a message differ from the columns and the key that were inferred. schema may be nil.
func (p *debeziumParser) reportDrift(m *plugin.Message, schema *connectType, v *values) {
	if schema != p.checked.value {
		p.checked.value = schema
		if row := rowType(schema); row != nil {
			p.reportColumns(m, row, v)
		}
	}
	_, key, _ := p.keys.open(m.Key) // a key without a schema may have any form
	if key == nil || key == p.checked.key || len(v.keys) == 0 {
		return
	}
	p.checked.key = key
	isOther := func(f connectType) bool { return !v.keys[f.Field] }
	if len(key.Fields) != len(v.keys) || slices.ContainsFunc(key.Fields, isOther) {
		p.tables.differ(report.Difference{Code: report.KeysMayMerge, Example: placeOf(m),
			Cause:  "messages have other key columns than the job found when it started",
			Remedy: "publish the table to a new topic, and copy that to a new target"})
	}
}

func (p *debeziumParser) reportColumns(m *plugin.Message, row *connectType, v *values) {
	for _, f := range row.Fields {
		d := report.Difference{Column: f.Field, Example: placeOf(m), Remedy: declareColumn}
		i := v.names.Column([]byte(f.Field))
		switch t, err := f.columnType(); {
		case i < 0:
			d.Code = report.ColumnOmitted
			d.Cause = "messages have a column that the job did not find when it started"
		case err == nil && mayRound(t, v.columns[i].Type):
			d.Code = report.SchemaDiffers
			d.Cause = "messages give a column another type than the job found when it started"
		case f.mark() != "":
			d = fit.Unapplied(f.Field, f.mark())
		default:
			continue
		}
		p.tables.differ(d)
	}
}

// mayRound reports whether reading values as another type may change them. Values that are too large are rejected instead.
func mayRound(from, to record.Type) bool {
	switch {
	case to.Kind == record.String, from.Kind.Integer() && to.Kind.Integer():
		return false
	case from.Kind == record.Decimal && to.Kind == record.Decimal:
		return from.Scale > to.Scale
	}
	return from.Text() != to.Text()
}
