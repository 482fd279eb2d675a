//go:build lifecycle

package lifecycle

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// Variables of the environment that choose what is played. With the first two, each scenario prints a line with its result.
var (
	seedRange = os.Getenv("SEIKAN_SEEDS")          // FIRST-LAST
	replay    = os.Getenv("SEIKAN_SCENARIO")       // scenarios, separated by semicolons
	previous  = os.Getenv("SEIKAN_PREVIOUS") != "" // the program of the previous release
	shrinks   = os.Getenv("SEIKAN_NO_SHRINK") == ""
)

// The numbers of seeds that the gate always plays, of the release check, and of a soak test.
const (
	gateSeeds  = 16
	usualSeeds = 56
	soakSeeds  = 2000
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// TestEveryJobSurvivesItsSecondDay plays scenarios, and lets the model judge them. (P9, P15, P16)
func TestEveryJobSurvivesItsSecondDay(t *testing.T) {
	shared := newSite(t)
	if replay != "" {
		for text := range strings.SplitSeq(replay, ";") {
			s, err := parse(text)
			if err != nil {
				t.Fatal(err)
			}
			t.Run("replay", func(t *testing.T) { examine(t, shared, "replay", s) })
		}
		return
	}
	for _, seed := range chosenSeeds(t) {
		name := fmt.Sprint("seed_", seed)
		t.Run(name, func(t *testing.T) {
			examine(t, shared, name, generate(seed))
			if t.Failed() {
				seeds.Failed(t, seed)
			}
		})
	}
}

func chosenSeeds(t *testing.T) (chosen []uint64) {
	if seedRange != "" {
		var first, last uint64
		if _, err := fmt.Sscanf(seedRange, "%d-%d", &first, &last); err != nil {
			t.Fatalf("SEIKAN_SEEDS must be FIRST-LAST: %v", err)
		}
		for seed := first; seed <= last; seed++ {
			chosen = append(chosen, seed)
		}
		return chosen
	}
	chosen = seeds.List(t, usualSeeds, soakSeeds)
	switch {
	case seeds.Replaying():
		return chosen
	case seeds.ReleaseCheck():
		return covering(chosen, scenario.pairs)
	}
	return withoutVariations(covering(chosen, scenario.values))
}

// withoutVariations leaves the seeds from gateSeeds to usualSeeds to the release check, unless they add a value.
func withoutVariations(chosen []uint64) []uint64 {
	var covered []string
	kept := slices.Concat(chosen[:gateSeeds], chosen[usualSeeds:])
	for _, seed := range kept {
		covered = append(covered, generate(seed).values()...)
	}
	isNew := func(value string) bool { return !slices.Contains(covered, value) }
	for _, seed := range chosen[gateSeeds:usualSeeds] {
		if values := generate(seed).values(); slices.ContainsFunc(values, isNew) {
			kept = append(kept, seed)
			covered = append(covered, values...)
		}
	}
	return kept
}

// examine plays a scenario beside others. If it fails, examine says how to replay the shortest one that fails in the same way.
func examine(t *testing.T, shared *site, name string, s scenario) {
	t.Parallel()
	result := try(t, shared, s)
	if seedRange != "" || replay != "" {
		fmt.Printf("%s\t%s\t%s\n", name, s, result.summary())
	}
	if result.kind == "" {
		t.Logf("%s\n%s", s, result.history())
		return
	}
	t.Errorf("%s\n%s\n%s\nthe files and logs are in %s", result.detail, s, result.history(), result.dir)
	if shrinks && !result.hung {
		s = shrink(s, func(candidate scenario) bool {
			again := try(t, shared, candidate)
			again.discard()
			return again.kind == result.kind
		})
	}
	t.Logf(`to replay: SEIKAN_SCENARIO='%s' make lifecycle-test`, s)
}
