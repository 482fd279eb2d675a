package elasticsearch

import (
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/bulk"
)

func TestViewersSeePrivilegesButNoValues(t *testing.T) {
	t.Parallel()
	judge := func(status int, reason string) error {
		var c bulk.Change
		if err := (bulkItem{"index": {Status: status, Error: []byte(reason)}}).judge(&c, false); err != nil {
			return err
		}
		return c.Err
	}
	for want, err := range map[string]error{
		"is unauthorized": judge(403, "the action is unauthorized for user app"),
		"a wider type":    judge(400, "Value [Atlantis] is out of range"),
	} {
		shown := advice.Of(advice.WhileHandlingRows(err)).WithoutRows().Error()
		if strings.Contains(shown, "Atlantis") || !strings.Contains(shown, want) {
			t.Errorf("of %q, viewers see %q; want %q and no value", err, shown, want)
		}
	}
}
