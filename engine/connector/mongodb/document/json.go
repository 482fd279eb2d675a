package document

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/foundation/advice"
)

// Parse reads exactly one object in Extended JSON.
func Parse(text []byte) (doc bson.Raw, err error) {
	if !json.Valid(text) { // the driver ignores what follows the object
		return nil, advice.Errorf("the text is not valid JSON")
	}
	if err := bson.UnmarshalExtJSON(text, false, &doc); err != nil {
		return nil, err
	}
	return doc, doc.Validate()
}

// typeNames are the fields by which Extended JSON gives a value its type.
var typeNames = []string{"$oid", "$date", "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal", "$binary", "$uuid", "$timestamp", "$regularExpression", "$minKey", "$maxKey"}

// appendTyped appends the value for which a document with one of typeNames stands. A reader of JSON makes such a ROW of the output of
// mongoexport, with a null member for each type that the field has in other rows.
func appendTyped(dst []byte, name string, doc []byte) ([]byte, error) {
	var members [][]byte
	var date bsoncore.Value
	for key, v := range fields(doc) {
		if string(key) == "$date" {
			date = v
		}
		if v.Type != bsoncore.TypeNull {
			members = append(members, bsoncore.AppendValueElement(nil, string(key), v))
		}
	}
	if len(members) == 1 && date.Type == bsoncore.TypeDateTime { // the reader has parsed it
		return bsoncore.AppendValueElement(dst, name, date), nil
	}
	if text, _ := date.StringValueOK(); len(members) == 1 && strings.HasPrefix(text, "{") { // dates before 1970 are objects, so the column is text
		if millis, err := Parse([]byte(`{"":` + text + "}")); err == nil {
			members[0] = bsoncore.AppendValueElement(nil, "$date", bsoncore.Document(millis).Index(0).Value())
		}
	}
	text, err := toJSON(bsoncore.BuildDocument(nil, bsoncore.BuildDocumentElement(nil, wrapper, members...)), false)
	if err == nil {
		doc, err = Parse(text)
	}
	if err != nil {
		return dst, advice.Errorf("field %s is not valid Extended JSON: %w", advice.Value(name), advice.Server(err))
	}
	return bsoncore.AppendValueElement(dst, name, bsoncore.Document(doc).Lookup(wrapper)), nil
}

// toJSON returns a document as Extended JSON.
func toJSON(doc []byte, canonical bool) ([]byte, error) {
	if !validText(doc) { // the printer would replace the bytes
		return nil, advice.Errorf("a name or a string is not valid UTF-8")
	}
	return bson.MarshalExtJSON(bson.Raw(doc), canonical, false)
}

func validText(doc []byte) bool {
	for name, v := range fields(doc) {
		if v.Type == 0 || !utf8.Valid(name) {
			return false
		}
		if (v.Type == bsoncore.TypeString && !utf8.Valid(stringOf(v))) || (isNested(v) && !validText(v.Data)) {
			return false
		}
	}
	return true
}

// Text returns a document for the report of a rejected row.
func Text(doc []byte) []byte { return []byte(bson.Raw(doc).String()) }
