package elasticsearch

import (
	"bytes"
	"math"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// dates says which times within the values of a column need another format than ISO 8601. As in a mapping, an array has the
// dates of its elements.
type dates struct {
	path    string
	format  *dateFormat       // of a time
	members map[string]*dates // of an object
}

func isTime(t record.Type) bool { return t.Kind.Temporal() && t.Kind != record.Time }

// datesOf returns nil if a field takes all times of a type in ISO 8601. original is the field from which the values were read:
// a number that was read as a time is written to a long as it was.
func datesOf(path string, t record.Type, f, original field) *dates {
	members := map[string]*dates{}
	add := func(name string, t record.Type) {
		child, _ := f.find(name)
		source, _ := original.find(name)
		if d := datesOf(path+"."+name, t, child, source); d != nil {
			members[name] = d
		}
	}
	switch {
	case isTime(t):
		isMillis := f.Type == "long" && t.Kind != record.Date && scalars[original.Type].Kind.Numeric()
		if (f.isDate() || isMillis) && !f.dateFormat().takesISO() {
			return &dates{path: path, format: f.dateFormat()}
		}
	case t.Kind == record.Array:
		return datesOf(path, *t.Elem, f, original)
	case t.Kind == record.Row:
		for _, member := range t.Fields {
			add(member.Name, member.Type)
		}
	case t.Kind == record.Map:
		for name := range f.Properties {
			add(name, *t.Elem)
		}
	}
	if len(members) == 0 {
		return nil
	}
	return &dates{members: members}
}

// rewrite appends a JSON value with its times in their formats. It sets cut if a time loses digits.
func (d *dates) rewrite(dst, raw []byte, cut *bool) (_ []byte, err error) {
	switch {
	case d == nil || raw[0] == 'n':
		return append(dst, raw...), nil
	case raw[0] == '[':
		dst = append(dst, '[')
		err = textvalue.JSONElements(raw, func(element []byte) (err error) {
			dst, err = d.rewrite(dst, element, cut)
			dst = append(dst, ',')
			return err
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), ']'), err
	case raw[0] == '{':
		dst = append(dst, '{')
		_, err = textvalue.JSONMembers(raw, 0, func(name, value []byte) (err error) {
			dst, err = d.members[string(name)].rewrite(append(textvalue.AppendJSONString(dst, string(name)), ':'), value, cut)
			dst = append(dst, ',')
			return err
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), '}'), err
	}
	text := bytes.Trim(raw, `"`)
	at, ok := parseISO(text)
	if !ok { // the year is beyond 9999, so the server decides
		return append(dst, raw...), nil
	}
	if read, ok := d.format.parse(text); ok && read.Equal(at) { // the form of earlier releases
		return append(dst, raw...), nil
	}
	dst, kept, err := d.format.append(dst, at)
	if err != nil {
		return nil, advice.Add(advice.Errorf("column %s: %w", advice.Column(d.path), err),
			"convert the column with FORMATDATETIME %s, or write to an index whose format includes %s",
			fit.InSQL, advice.Plain(isoFormat))
	}
	*cut = *cut || !kept.Equal(at)
	return dst, nil
}

// precision returns the digits that the format of a column keeps. It has no limit unless these are days, seconds or their fractions.
func (d *dates) precision() fit.Precision {
	if d == nil || d.format == nil {
		return fit.Precision{}
	}
	_, kept, _ := d.format.append(nil, probeTime) // after an error, no case applies
	if kept.Equal(probeTime.Truncate(24 * time.Hour)) {
		return fit.Precision{Kind: record.Date}
	}
	for digits := range 9 {
		if kept.Equal(probeTime.Truncate(time.Duration(math.Pow10(9 - digits)))) {
			return fit.Precision{Kind: record.Timestamp, Scale: digits}
		}
	}
	return fit.Precision{}
}
