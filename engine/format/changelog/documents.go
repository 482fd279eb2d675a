package changelog

import (
	"bytes"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// documents replaces rows that are the text of a JSON object, as the connector for MongoDB writes them.
func (e *debeziumEvent) documents() (err error) {
	if e.before, err = document(e.before); err != nil {
		return advice.Errorf("before: %w", err)
	}
	if e.after, err = document(e.after); err != nil {
		return advice.Errorf("after: %w", err)
	}
	return nil
}

// document returns the JSON value whose text is in a JSON string. Other values are returned as they are.
func document(value []byte) ([]byte, error) {
	if len(value) < 2 || value[0] != '"' {
		return value, nil
	}
	raw, err := textvalue.UnescapeJSON(nil, value[1:len(value)-1])
	if err != nil {
		return nil, err
	}
	raw = bytes.TrimSpace(raw)
	if end, err := textvalue.ScanJSON(raw, 0); err != nil || end < len(raw) {
		return nil, advice.Errorf("%.40q is not a JSON value", advice.Value(raw))
	}
	return raw, nil
}

// appendDate appends a date in MongoDB's Extended JSON: {"$date":1700000000000}, {"$date":{"$numberLong":"1700000000000"}} or with text.
func appendDate(dst, raw []byte, t record.Type) ([]byte, error) {
	date := raw
	for len(date) > 0 && date[0] == '{' {
		inner := []byte(nil)
		if _, err := textvalue.JSONMembers(date, 0, func(name, value []byte) error {
			if string(name) == "$date" || string(name) == "$numberLong" {
				inner = value
			}
			return nil
		}); err != nil {
			return dst, err
		}
		date = inner
	}
	if len(date) == 0 {
		return append(dst, raw...), nil
	}
	if n, ok := textvalue.ParseInt(bytes.Trim(date, `"`)); ok {
		return form{kind: epoch, perSecond: millis}.appendTime(dst, n, t)
	}
	return appendZoned(dst, date, t), nil
}
