package mongodb

import (
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/plugin"
)

func TestQueriesMayUseTheNotationOfTheShell(t *testing.T) {
	for text, want := range map[string]string{
		`{status: 'it\'s "a"', a.b: {$gt: -1.5}}`:           `{"status":"it's \"a\"","a.b":{"$gt":-1.5}}`,
		`{"_id": ObjectId("0123456789abcdef01234567")}`:     `{"_id":{"$oid":"0123456789abcdef01234567"}}`,
		`{at: {$in: [ISODate('2024-01-02'), new Date(0)]}}`: `{"at":{"$in":[{"$date":"2024-01-02T00:00:00Z"},{"$date":"1970-01-01T00:00:00Z"}]}}`,
		`{n: NumberLong(9007199254740993), s: /^a\d/i}`:     `{"n":9007199254740993,"s":{"$regularExpression":{"pattern":"^a\\d","options":"i"}}}`,
		`{a: 1} {b: 2}`: "", `{a: 1 2}`: "", `{a: paid}`: "", `{a: 'x`: "", `[1]`: "", `null`: "", `7`: "", `{a: ObjectId(}`: "",
	} {
		doc, err := parseQuery(text)
		if got, _ := bson.MarshalExtJSON(doc, false, false); (err != nil) != (want == "") || (err == nil && string(got) != want) {
			t.Errorf("%s: got %s, %v", text, got, err)
		}
	}
}

func TestInvalidURIsAreRefusedWithoutTheirPassword(t *testing.T) {
	for _, uri := range []string{"u:s3cr@h", "mongodb://u:%s3cr@h", "mongodb://u:s3cr/x@h", "mongodb://u:s3cr?x@h", "mongodb://h/?W=0", "mongodb://h/?a=b;auth%4Dechanism=MONGODB-AWS"} {
		a, err := parseAddress(uri)
		if err == nil {
			err = a.checkParameters(plugin.Job{})
		}
		if err == nil || strings.Contains(err.Error(), "s3") {
			t.Errorf("%s: %v", uri, err)
		}
	}
}
