package infer

import (
	"seikan/engine/conf"
	"seikan/engine/convert"
	"seikan/engine/record"
)

// Spelling is how a file writes dates, numbers and null, if sources do not recognize it by themselves. All columns share it.
type Spelling struct{ Date, DateTime, Null, Decimal, Group string }

// Take returns the type of a column, which is a string if the column would need another spelling than those before it.
func (s *Spelling) Take(t Type) record.Type {
	next := *s
	pattern := &next.Date
	if t.Kind != record.Date {
		pattern = &next.DateTime
	}
	for _, part := range []struct {
		now  *string
		need string
	}{{pattern, t.Pattern}, {&next.Null, t.Null}, {&next.Decimal, t.Decimal}, {&next.Group, t.Group}} {
		switch {
		case part.need == "":
		case *part.now != "" && *part.now != part.need:
			return record.Of(record.String)
		default:
			*part.now = part.need
		}
	}
	if next.Decimal != "" && next.Decimal == next.Group {
		return record.Of(record.String)
	}
	*s = next
	return t.Type
}

// Options returns the options that tell a source of this spelling.
func (s *Spelling) Options() []*conf.Field {
	decimal := s.Decimal
	if decimal == "." {
		decimal = "" // the default
	}
	var out []*conf.Field
	for _, o := range [][2]string{{convert.DateFormatOption.Key, s.Date}, {convert.DateTimeFormatOption.Key, s.DateTime}, {"null_format", s.Null},
		{convert.DecimalSeparatorOption.Key, decimal}, {convert.ThousandsSeparatorOption.Key, s.Group}} {
		if o[1] != "" {
			out = append(out, conf.Entry(o[0], o[1]))
		}
	}
	if s.Null != "" { // in a column of texts, the marker may be a value: NA is also Namibia
		out = append(out, conf.Entry("null_format_in_strings", false))
	}
	return out
}
