package warehouse

import (
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// reportTypes reports the columns whose type in the target says less than that of the input.
func (b *binding) reportTypes(to report.Reporter) {
	for i, in := range b.sink.Input.Columns {
		if d, differs := b.sink.typeDifference(fit.Of(in.Name, fit.Plain(in.Type)), b.Columns[i]); differs {
			d.Table = b.sink.Input.Table()
			d.Column = in.Name
			to(d)
		}
	}
}

// typeDifference returns what values lose in a stored column, or in one of its parts. It considers only the types that
// the products lack: any other conversion is the choice of whoever created the table.
func (c Config) typeDifference(in, stored fit.Column) (report.Difference, bool) {
	const convert = "convert the column to text in the source's query or in a transform, in the form that its readers expect"
	from := in.Type.Kind
	asText := stored.Type.Kind == record.String && stored.Spell == nil
	asLocalTime := from == record.TimestampTZ && stored.Type.Kind == record.Timestamp
	switch {
	case from == record.Time && asText:
		return report.Difference{Code: report.TypePoorer, Cause: "a time of day is stored as text", Remedy: convert}, true
	case in.Children != nil && asText:
		return report.Difference{Code: report.TypePoorer,
			Cause:  "nested values are stored as JSON, which has no types for their parts",
			Remedy: "create the table with an ARRAY, MAP or STRUCT column, or " + convert}, true
	case from == record.Bytes && c.Base64:
		return report.Difference{Code: report.ValuesChanged, Cause: "bytes are stored as Base64 text", Remedy: convert}, true
	case asLocalTime && c.Zone != nil && fit.OffsetVaries(c.Zone):
		return report.Difference{Code: report.TimesShifted,
			Cause:  "instants are stored as local times, which repeat an hour when daylight saving time ends",
			Remedy: "set " + c.ZoneKey + " to UTC or another fixed offset, then replace the table"}, true
	case asLocalTime && !c.ZoneChosen:
		return report.Difference{Code: report.TypePoorer, Cause: "instants are stored without a time zone, as local times of UTC",
			Remedy: "set " + c.ZoneKey + " to the zone that the readers of the table assume"}, true
	}
	for i := range min(len(in.Children), len(stored.Children)) {
		if d, differs := c.typeDifference(in.Children[i], stored.Children[i]); differs {
			return d, true
		}
	}
	return report.Difference{}, false
}
