package master

import (
	"testing"

	"seikan/db/state"
)

func TestTheReasonOfARetryIsRedactedWithoutASearch(t *testing.T) {
	t.Cleanup(state.DisableSearch())
	var r state.Redactor
	r.Add("private\nremedy", "public\nremedy")
	if got, _ := r.Text(retryingAfter("private\nremedy").String()); got != retryingAfter("public").String() {
		t.Errorf("viewers get %q", got)
	}
}
