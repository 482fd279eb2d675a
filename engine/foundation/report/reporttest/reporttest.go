// Package reporttest checks the differences that a test has collected.
package reporttest

import (
	"slices"
	"testing"

	"seikan/engine/foundation/report"
)

// Find returns the first difference with a code. The test ends if there is none, or if it lacks a cause or a remedy.
func Find(t testing.TB, code report.Code, differences []report.Difference) report.Difference {
	t.Helper()
	i := index(code, differences)
	if i < 0 {
		t.Fatalf("no difference %s among %+v", code, differences)
	}
	d := differences[i]
	if d.Cause == "" || d.Remedy == "" {
		t.Fatalf("the difference lacks a cause or a remedy: %+v", d)
	}
	return d
}

// Remedy checks that the remedy of a difference works. before has the differences of a run that must have the code.
// follow does what the remedy says, runs again, checks the data, and returns the differences of that run.
func Remedy(t testing.TB, code report.Code, before []report.Difference, follow func(report.Difference) []report.Difference) {
	t.Helper()
	d := Find(t, code, before)
	after := follow(d)
	if i := index(code, after); i >= 0 {
		t.Errorf("after following %q, the run still has the difference %+v", d.Remedy, after[i])
	}
}

func index(code report.Code, differences []report.Difference) int {
	return slices.IndexFunc(differences, func(d report.Difference) bool { return d.Code == code })
}
