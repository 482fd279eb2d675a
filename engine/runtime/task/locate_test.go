package task

import (
	"context"
	"errors"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestARejectedRowHasANumberOnlyIfItIsKnown(t *testing.T) {
	for ordinal, want := range map[int64]string{2: "row 2 of part log:5: wrong", record.Unnumbered: "wrong"} {
		row := plugin.DirtyRow{Err: errors.New("wrong"), Split: "log:5", At: record.Position{Rows: ordinal - 1}}
		row.Locate = func(context.Context) string { return "" }
		if got := errorWithLocation(t.Context(), row).Error(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
