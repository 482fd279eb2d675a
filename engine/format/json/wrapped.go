package json

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// wrapped finds the rows in answers of web services, such as {"total":2,"data":[{"id":1},{"id":2}]}: if the object at
// text[i] has no column itself, in the array whose first object has most. It returns the name of its field and the
// offset after [. only says that the text is the whole file.
func (s *rowScanner) wrapped(text []byte, i int, only bool) (field string, at int) {
	best := 0
	empty := 0
	outside := false
	_ = members(text, i, func(name string, value int) { // an error is found again when the rows are read
		outside = outside || s.has(name)
		if value == len(text) || text[value] != '[' {
			return
		}
		n, first := 0, textvalue.SkipSpace(text, value+1)
		switch {
		case first == len(text):
		case text[first] == ']':
			empty++
		case text[first] == '{':
			_ = members(text, first, func(name string, _ int) {
				if s.has(name) {
					n++
				}
			})
		}
		if n > best || (best == 0 && first < len(text) && text[first] == ']') {
			field = name
			at = value + 1
			best = n
		}
	})
	if best == 0 && empty > 0 { // no rows, unless it is an unusual first row
		end, err := textvalue.ScanJSON(text, i)
		outside = outside || err != nil || !only || textvalue.SkipSpace(text, end) < len(text)
	}
	if outside {
		return "", 0
	}
	return field, at
}

// has reports whether a name stands for a column.
func (s *rowScanner) has(name string) bool {
	for _, c := range s.names.Columns {
		if header.Same(name, c) {
			return true
		}
	}
	return false
}

// members calls f with the name and the start of the value for each member of the object at text[i], as far as it is
// in the text. It returns the error that ended it.
func members(text []byte, i int, f func(name string, value int)) error {
	for {
		i = textvalue.SkipSpace(text, i+1) // after { or ,
		if i < len(text) && text[i] == '}' {
			return nil
		}
		value, err := textvalue.ScanKey(text, i)
		if err != nil {
			return err
		}
		end, err := textvalue.ScanString(text, i)
		if err != nil {
			return err
		}
		name, err := textvalue.UnescapeJSON(nil, text[i+1:end-1])
		if err != nil {
			return err
		}
		f(string(name), value)
		if i, err = textvalue.ScanJSON(text, value); err != nil {
			return err
		}
		i = textvalue.SkipSpace(text, i)
		if i == len(text) {
			return textvalue.ErrJSONEnd
		}
		if text[i] != ',' {
			return nil
		}
	}
}

// enter returns the offset after [ of the array in a field of the object at text[i].
func enter(text []byte, i int, field string) (int, error) {
	at := -1
	err := members(text, i, func(name string, value int) {
		if name == field && at < 0 && value < len(text) && text[value] == '[' {
			at = value + 1
		}
	})
	switch {
	case at >= 0:
		return at, nil
	case err != nil:
		return i, err
	}
	return i, advice.Errorf("an object without the array %q, which should have its rows", advice.Plain(field))
}
