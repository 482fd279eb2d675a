package mongodb

import (
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"seikan/engine/foundation/advice"
)

func TestViewersSeePrivilegesButNoValues(t *testing.T) {
	t.Parallel()
	const refusal = `not authorized on shop to execute command { find: "cities", filter: { _id: "Atlantis" } }`
	for want, err := range map[string]error{
		"not authorized on shop": classify(mongo.CommandError{Code: unauthorized, Message: refusal}),
		"withheld":               classify(mongo.CommandError{Code: duplicateKey, Message: "dup key: Atlantis"}),
	} {
		shown := advice.Of(advice.WhileHandlingRows(err)).WithoutRows().Error()
		if strings.Contains(shown, "Atlantis") || !strings.Contains(shown, want) {
			t.Errorf("of %q, viewers see %q; want %q and no value", err, shown, want)
		}
	}
}
