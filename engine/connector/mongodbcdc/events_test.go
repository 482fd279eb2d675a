package mongodbcdc

import (
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/record"
)

func TestADocumentWhoseShardKeyHasChangedIsLookedUp(t *testing.T) {
	for _, fields := range []string{`"operationType":"update","fullDocument":null`, `"operationType":"delete","txnNumber":1`} {
		change, err := document.Parse([]byte(`{"_id":{"_data":"8200000001000000012B"},"ns":{"db":"d","coll":"c"},"documentKey":{"k":1,"_id":7},` + fields + "}"))
		if err != nil {
			t.Fatal(err)
		}
		to := newTranslator([]*record.Schema{{Path: record.TablePath{Database: "d", Table: "c"}}}, position{})
		to.lookup = func(_ record.TablePath, id bson.RawValue) (bson.Raw, error) { return bson.Marshal(bson.M{"_id": id}) }
		if err := to.add(change); err != nil {
			t.Fatal(err)
		}
		if e := to.events[1]; e.Kind != cdc.Update || e.Gone || bson.Raw(e.After[0]).Lookup("_id").Int32() != 7 {
			t.Errorf("%s: got %+v", fields, e)
		}
	}
}
