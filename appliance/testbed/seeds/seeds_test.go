package seeds

import (
	"slices"
	"testing"
)

func TestOnlyASoakTestHasNewSeeds(t *testing.T) {
	defer func(text string) { regressions = text }(regressions)
	regressions = "# comment\nTestOther 7\n" + t.Name() + " 99\n"
	t.Setenv("SEIKAN_SEED", "")
	t.Setenv("SEIKAN_SOAK", "")
	if got := List(t, 2, 5); !slices.Equal(got, []uint64{0, 1, 99}) {
		t.Errorf("usual seeds: %v", got)
	}
	t.Setenv("SEIKAN_SOAK", "1")
	t.Setenv("SEIKAN_SOAK_PERCENT", "10")
	if many, few := List(t, 2, 100), List(t, 2, 5); len(many) != 10 || len(few) != 2 {
		t.Errorf("a tenth of 100 and of 5 seeds, with at least 2: %v and %v", many, few)
	}
	t.Setenv("SEIKAN_SOAK_PERCENT", "")
	if a, b := List(t, 2, 5), List(t, 2, 5); len(a) != 5 || slices.Equal(a, b) {
		t.Errorf("seeds of two soak tests: %v and %v", a, b)
	}
	t.Setenv("SEIKAN_SEED", "42")
	if got := List(t, 2, 5); !slices.Equal(got, []uint64{42}) {
		t.Errorf("replayed seeds: %v", got)
	}
}

func TestAnInvalidRegressionIsAnError(t *testing.T) {
	if _, err := recorded("TestWithoutSeed\n", "TestOther"); err == nil {
		t.Error("a line without a seed is accepted")
	}
	if _, err := recorded(regressions, ""); err != nil {
		t.Error(err)
	}
}
