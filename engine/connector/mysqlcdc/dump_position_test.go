package mysqlcdc

import (
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
)

func TestAPositionBeyondTheProtocolIsNotCut(t *testing.T) {
	_, err := new(database).start(t.Context(), offset{file: "binlog.000007", pos: 1<<32 + 4}, randomID)
	if !retry.IsPermanent(err) || !strings.Contains(err.Error(), "binlog.000007:4294967300") {
		t.Errorf("starting beyond 4 GiB returned %v, want a permanent error with the position", err)
	}
}
