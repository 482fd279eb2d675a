package document

import (
	"encoding/json"
	"errors"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"
)

// Parse reads exactly one object in Extended JSON.
func Parse(text []byte) (doc bson.Raw, err error) {
	if !json.Valid(text) { // the driver ignores what follows the object
		return nil, errors.New("the text is not valid JSON")
	}
	if err := bson.UnmarshalExtJSON(text, false, &doc); err != nil {
		return nil, err
	}
	return doc, doc.Validate()
}

// toJSON returns a document as Extended JSON.
func toJSON(doc []byte, canonical bool) ([]byte, error) {
	if !validText(doc) { // the printer would replace the bytes
		return nil, errors.New("a name or a string is not valid UTF-8")
	}
	return bson.MarshalExtJSON(bson.Raw(doc), canonical, false)
}

func validText(doc []byte) bool {
	for name, v := range fields(doc) {
		if v.Type == 0 || !utf8.Valid(name) || v.Type == bsoncore.TypeString && !utf8.Valid(stringOf(v)) || isNested(v) && !validText(v.Data) {
			return false
		}
	}
	return true
}

// Text returns a document for the report of a rejected row.
func Text(doc []byte) []byte { return []byte(bson.Raw(doc).String()) }
