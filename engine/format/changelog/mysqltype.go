package changelog

import (
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// mysql returns the rowForm for rows of Canal. types has the types of the columns in MySQL as a JSON object, or is nil. Canal writes
// each byte of a binary value as a character.
func (v *values) mysql(types []byte) rowForm {
	binary := map[string]bool{}
	if !isNull(types) {
		_, _ = textvalue.JSONMembers(types, 0, func(name, value []byte) error { // checked as a part of the message
			t := strings.ToLower(unquote(value))
			if strings.Contains(t, "blob") || strings.Contains(t, "binary") {
				binary[string(name)] = true
			}
			return nil
		})
	}
	return v.rowForm(func(c record.Column) form {
		if c.Type.Kind == record.Bytes {
			for name := range binary {
				if header.Same(name, c.Name) {
					return form{kind: latin1}
				}
			}
		}
		return form{kind: plain}
	})
}

var errLatin1 = advice.Errorf("expected one character from U+0000 to U+00FF for each byte of the binary value")

// appendLatin1 appends the Base64 of the bytes that are the characters of a JSON string.
func appendLatin1(dst, s []byte) ([]byte, error) {
	raw, err := textvalue.UnescapeJSON(nil, s)
	if err != nil {
		return dst, err
	}
	b := make([]byte, 0, len(raw))
	for _, r := range string(raw) {
		if r > 0xff {
			return dst, errLatin1
		}
		b = append(b, byte(r))
	}
	return appendBase64(dst, b), nil
}
