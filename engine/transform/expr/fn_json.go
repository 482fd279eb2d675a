package expr

import (
	"errors"
	"strings"

	"seikan/engine/record"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
)

var jsonFunctions = []builtin{
	{name: "GET_JSON_OBJECT", params: "json:bytes path:text", doc: "The value at a path of a JSON text, such as $.items[0].name; objects and arrays as JSON. " +
		"Null when the path does not exist or the text is not JSON. The JsonPath transform supports the same paths.", make: func(k *call) (*node, error) {
		var fixed *jsonpath.Path
		if text, ok := k.literal(1); ok {
			var err error
			if fixed, err = jsonpath.Parse(text); err != nil {
				return nil, k.fail(1, "%s", err)
			}
		}
		return k.rows(record.String, func(r *row) (err error) {
			path := fixed
			if path == nil {
				if path, err = jsonpath.Parse(strings.Clone(r.str(1))); err != nil {
					return err
				}
			}
			doc, err := jsonpath.Check(r.text(0))
			if err == nil {
				doc, err = path.FindIn(doc)
				if err != nil && !errors.Is(err, jsonpath.ErrMissing) {
					return err
				}
			}
			if err != nil || string(doc) == "null" {
				r.null = true
				return nil
			}
			r.out.data, err = textvalue.JSONScalar(r.out.data, doc, record.Of(record.String))
			return err
		})
	}},
}
