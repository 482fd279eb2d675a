package verifycmd

import (
	"testing"

	"seikan/engine/manage/verify"
)

func TestVerifySumsUpAllTables(t *testing.T) {
	results := []verify.Compared{{Result: &verify.Result{Differing: 2}}, {Result: &verify.Result{}}}
	const want = "3 tables: 1 with differences, 1 not compared, 1 without differences."
	if got := sumOfCompared(results, 1); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
