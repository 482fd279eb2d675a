package infer

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// formatFor returns the format that reads most values as a given type, and whether it reads all of them. The result has a Remedy
// if formats that give different values read equally many. Its type is the one that the values have in the format.
func (c *Column) formatFor(t record.Type, hint Hint) (format Type, readsAll bool) {
	var suitable kinds
	switch {
	case t.Kind.Temporal():
		suitable = ^(boolean | numeric)
	case t.Kind.Integer(), t.Kind == record.Boolean:
		suitable = boolean | numeric
	case t.Kind.Numeric():
		suitable = numeric
	}
	format = Type{Type: t}
	switch {
	case c.values == 0, t.Kind == record.String:
		readsAll = true
	case suitable&^c.excluded != 0:
		return c.Type(hint), true
	case t.Kind.Numeric():
		format = c.commonestNotation(t, hint)
	case t.Kind.Temporal():
		format, readsAll = c.commonestPattern(t)
	}
	format.Marker = c.marker
	return format, readsAll
}

// commonestNotation is formatFor for numbers among which are other values.
func (c *Column) commonestNotation(t record.Type, hint Hint) Type {
	var best kinds
	var most int64
	for i := range notations {
		switch n := c.readBy(number << i); {
		case n > most:
			best, most = number<<i, n
		case n == most:
			best |= number << i
		}
	}
	if most == 0 {
		return Type{Type: t}
	}
	return c.numberType(best, hint)
}

// commonestPattern is formatFor for dates and times that have no format in common. A source with a pattern also reads the usual format.
func (c *Column) commonestPattern(t record.Type) (format Type, readsAll bool) {
	usual := map[record.Kind]int64{record.Date: c.readBy(date), record.Time: c.readBy(clock)}
	usual[record.Timestamp] = c.readBy(date) + c.readBy(moment)
	usual[record.TimestampTZ] = usual[record.Timestamp] + c.readBy(instant)
	format = Type{Type: t}
	most := usual[t.Kind]
	if t.Kind == record.Timestamp && c.readBy(instant) > most {
		format.Kind = record.TimestampTZ
		most = c.readBy(instant)
	}
	if c.given != nil && c.given.times != nil { // no pattern replaces the user's
		return format, most == c.offered
	}
	var best kinds
	for i, p := range patterns {
		kind := firstPattern << i
		if c.readBy(kind) == 0 || !record.Wider(t, record.Of(p.kind)).Equal(t) {
			continue
		}
		switch n := c.readBy(kind) + usual[p.kind]; {
		case n > most:
			best, most = kind, n
		case n == most && best != 0:
			best |= kind
		}
	}
	if best != 0 {
		format = patternType(best, c.times.patterned)
	}
	return format, most == c.offered
}

// declareChosen reads a column in the type that the user has chosen.
func (d *declarer) declareChosen(v *value, path string, t record.Type) record.Type {
	format, readsAll := v.formatFor(t, d.hint)
	if format.Pattern != "" && !readsAll { // a lenient source would move 31 February
		return d.read(path, format, t, textvalue.Exact)
	}
	return d.read(path, format, t, textvalue.Lenient)
}

// declareStored reads a column that the target has as stored. Values that do not fit are rejected, unless the target Evolves.
func (d *declarer) declareStored(v *value, path string, stored record.Type) record.Type {
	format, readsAll := v.formatFor(stored, d.hint)
	if format.Kind == record.TimestampTZ && stored.Kind == record.Timestamp && v.times.offsets {
		d.share(path, func(columns *advice.Message) *advice.Message {
			return advice.New("The table has no time zone in %s, so times with an offset are converted to that of "+
				"the connection, by default UTC.", columns)
		})
	}
	t := stored
	switch {
	case v.values == 0, stored.Kind == record.String:
	case !readsAll && d.Evolves:
		d.Unproven = true
		t = stringType
	case format.Remedy != nil: // read fails
	case v.excluded == anyKind || !readsAll:
		d.Unproven = true
		if stored.Kind.Numeric() && v.parses {
			d.Misfit = max(d.Misfit, OnlyAsText)
		} else if !readsAll {
			d.Misfit = Unparsable
		}
		if format.Kind.Temporal() { // the sink converts it
			t = format.Type
		}
	default:
		t = d.holding(v, format.Type, stored)
	}
	return d.read(path, format, t, textvalue.Exact)
}

// holding returns the type in which to read values that all have the type own, for a stored column that may be too narrow.
func (d *declarer) holding(v *value, own, stored record.Type) record.Type {
	needed := v.narrowest(own)
	wider := record.Wider(stored, needed)
	exceedsNumbers := v.isNumeric() && v.numbers[v.notation()].exceeds(wider)
	differsOnlyInDigits := (stored.Kind.Integer() && wider.Kind.Integer()) || (stored.Kind == record.Decimal && wider.Kind == record.Decimal)
	switch {
	case d.Evolves && own.Nanos() && d.Holds != nil && !d.Holds(own), d.Evolves && exceedsNumbers:
		return stringType
	case own.Kind == record.Boolean, own.Kind.Temporal() && wider.Kind != record.String && (d.Evolves || wider.Equal(stored)):
		return own // the sink converts these
	case wider.Equal(stored) && stored.Kind != record.Double:
		return stored
	case stored.Kind == record.Boolean && needed.Precision == 1: // 0 and 1 fit
	case d.Evolves:
		stored = d.withinNumberDigits(wider, needed)
	case d.Adjusts && differsOnlyInDigits && !exceedsNumbers:
		stored = wider
	case wider.Kind == record.String && !stored.Kind.Numeric():
		d.Misfit = Unparsable
	case wider.Kind == record.String, exceedsNumbers:
		d.Misfit = max(d.Misfit, OnlyAsText)
	case !wider.Equal(stored):
		d.Misfit = max(d.Misfit, TooNarrow)
	}
	d.Unproven = true
	return stored
}

// withinNumberDigits returns a decimal that the target stores as a number in place of a wider one, if that holds the needed type.
func (d *declarer) withinNumberDigits(wider, needed record.Type) record.Type {
	if wider.Kind != record.Decimal || d.NumberDigits == 0 || wider.Precision <= d.NumberDigits || wider.Scale > d.NumberDigits {
		return wider
	}
	if number := record.DecimalOf(d.NumberDigits, wider.Scale); record.Wider(number, needed).Equal(number) {
		return number
	}
	return wider
}
