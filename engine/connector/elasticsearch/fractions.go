package elasticsearch

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The server accepts 9.99 in a field that is mapped as an integer. It indexes 9, so only _source shows that the field has fractions.

// surveyedDocuments bounds the time that planning spends on a large index.
const surveyedDocuments = 100_000

// fractions collects what the integer fields of some documents hold, by path.
type fractions map[string]*numbers

type numbers struct {
	fraction bool
	long     bool // a double would lose digits
}

// integerFields returns the integer fields whose types the job or the sink have not chosen, and that are read.
func (t *table) integerFields() fractions {
	found := fractions{}
	var add func(path string, f field)
	add = func(path string, f field) {
		if _, chosen := t.types[path]; chosen || f.opaque() {
			return
		}
		if f.isInteger() {
			found[path] = &numbers{}
		}
		for _, name := range f.names() {
			add(path+"."+name, f.Properties[name])
		}
	}
	for _, name := range t.names {
		f, _ := t.mapping.find(name)
		add(name, f)
	}
	return found
}

// add examines a value of a document, or with the path "" the whole document. Reading reports invalid JSON.
func (found fractions) add(path string, raw []byte) {
	switch n := found[path]; {
	case len(raw) == 0:
	case raw[0] == '[':
		_ = textvalue.JSONElements(raw, func(element []byte) error {
			found.add(path, element)
			return nil
		})
	case raw[0] == '{':
		if path != "" {
			path += "."
		}
		_, _ = textvalue.JSONMembers(raw, 0, func(name, value []byte) error {
			found.add(path+string(name), value)
			return nil
		})
	case n != nil:
		text := numberText(raw)
		_, isNumber := textvalue.ParseDouble(text)
		n.fraction = n.fraction || hasFraction(raw)
		n.long = n.long || (isNumber && !textvalue.FitsFloat(text, 64))
	}
}

// types returns the types of the fields that have fractions.
func (found fractions) types() map[string]record.Type {
	wider := map[string]record.Type{}
	for path, n := range found {
		switch {
		case n.fraction && n.long:
			wider[path] = record.DecimalOf(38, 18)
		case n.fraction:
			wider[path] = record.Of(record.Double)
		}
	}
	return wider
}

var errSurveyed = errors.New("enough documents were examined")

// survey returns the types for the integer fields that have fractions in the first documents of a table.
func (s *source) survey(ctx context.Context, t *table) map[string]record.Type {
	found := t.integerFields()
	if len(found) == 0 {
		return nil
	}
	search := maps.Clone(t.search)
	search["_source"] = slices.Sorted(maps.Keys(found))
	search["size"] = 1000
	left := surveyedDocuments
	s.refresh(ctx, t.index)
	// Reading reports an error that lasts, and rejects the fractions that were not found.
	_ = s.scroll(ctx, retry.Policy{Attempts: 1}, t.index, t.keep, search, func(hits []hit) error {
		for _, h := range hits {
			found.add("", h.Source)
		}
		if left -= len(hits); left <= 0 {
			return errSurveyed
		}
		return nil
	})
	return found.types()
}

// numberText returns the text of a number that may be in a JSON string.
func numberText(raw []byte) []byte { return bytes.Trim(raw, `" `) }

// hasFraction reports whether a value is a number, or the text of one, that is not whole.
func hasFraction(raw []byte) bool {
	if !bytes.ContainsAny(raw, ".eE") {
		return false
	}
	text := numberText(raw)
	_, isWhole := textvalue.ParseDecimal(text, 38, 0)
	number, ok := textvalue.ParseDouble(text)
	return ok && !isWhole && math.Abs(number) < 1e20
}

// appendCoerced appends the number for which the server takes a string in a numeric field. It takes an empty one for null.
func appendCoerced(dst, raw []byte) []byte {
	text := numberText(raw)
	if len(text) == 0 {
		return append(dst, "null"...)
	}
	if whole, ok := textvalue.ParseJSONInt(text); ok {
		return textvalue.AppendInt(dst, whole)
	}
	if _, ok := textvalue.ParseDouble(text); !ok {
		return append(dst, raw...)
	}
	dst = append(dst, '"')
	if text[0] == '-' {
		dst = append(dst, '-')
	}
	digits := bytes.TrimLeft(text, "+-")
	for len(digits) > 1 && digits[0] == '0' && digits[1] != '.' {
		digits = digits[1:]
	}
	return append(append(dst, digits...), '"')
}
