package clickhouse

import (
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
)

func TestViewersSeePrivilegesButNoValues(t *testing.T) {
	t.Parallel()
	for want, err := range map[string]error{
		"Not enough privileges": exception([]byte("Code: 497. DB::Exception: app: Not enough privileges")),
		"[withheld]":            exception([]byte("Code: 469. DB::Exception: Constraint is violated at row 1. city = Atlantis")),
	} {
		shown := advice.Of(advice.WhileHandlingRows(err)).WithoutRows().Error()
		if strings.Contains(shown, "Atlantis") || !strings.Contains(shown, want) {
			t.Errorf("of %q, viewers see %q; want %q and no value", err, shown, want)
		}
	}
}
