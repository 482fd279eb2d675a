// Package seeds chooses the seeds and counts of randomized tests. An ordinary run is deterministic: it uses the first
// seeds and those in regressions.txt. A soak test (SEIKAN_SOAK) uses many new seeds, and adds each that fails to that file.
// SEIKAN_SOAK_PERCENT reduces their number. SEIKAN_SEED replays one seed. A release check (SEIKAN_RELEASE_CHECK) has the
// ordinary seeds and counts, and adds the variations of tests.
package seeds

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

//go:embed regressions.txt
var regressions string

// Soak reports whether this is a soak test.
func Soak() bool { return os.Getenv("SEIKAN_SOAK") != "" }

// ReleaseCheck reports whether the variations of tests run too, as in make release-check and in a soak test.
func ReleaseCheck() bool { return os.Getenv("SEIKAN_RELEASE_CHECK") != "" || Soak() }

// Variation skips a test unless this is a release check.
func Variation(t testing.TB) {
	t.Helper()
	if !ReleaseCheck() {
		t.Skip("a variation: make release-check runs it")
	}
}

// VariationOfRegression makes seed 0 a variation if regressions.txt has a seed for the test, which then runs in its place.
// It is for expensive tests that have the same cases with every seed.
func VariationOfRegression(t testing.TB, seed uint64) {
	t.Helper()
	if seed == 0 && len(List(t, 1, 1)) > 1 {
		Variation(t)
	}
}

// Count returns soak in a soak test, and usual otherwise.
func Count(usual, soak int) int {
	if Soak() {
		return soak
	}
	return usual
}

// Of returns all in a release check, and otherwise some. It is for a number of seeds.
func Of(some, all int) int {
	if ReleaseCheck() {
		return all
	}
	return some
}

// Plus returns usual, and in a release check also more, such as other versions of a server.
func Plus[T any](usual []T, more ...T) []T {
	if ReleaseCheck() {
		return slices.Concat(usual, more)
	}
	return usual
}

// Replaying reports whether SEIKAN_SEED selects a single seed, for which a test may log details.
func Replaying() bool { return os.Getenv("SEIKAN_SEED") != "" }

// List returns the seeds of a test: usual fixed ones and its regressions, or soak new ones.
func List(t testing.TB, usual, soak int) []uint64 {
	t.Helper()
	if text := os.Getenv("SEIKAN_SEED"); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("SEIKAN_SEED must be a decimal number: %v", err)
		}
		return []uint64{seed}
	}
	if Soak() {
		percent, err := strconv.Atoi(cmp.Or(os.Getenv("SEIKAN_SOAK_PERCENT"), "100"))
		if err != nil || percent < 1 || percent > 100 {
			t.Fatal("SEIKAN_SOAK_PERCENT must be an integer from 1 to 100")
		}
		return sequence(rand.Uint64N(1<<48), max(usual, soak*percent/100))
	}
	known, err := recorded(regressions, topLevel(t))
	if err != nil {
		t.Fatal(err)
	}
	return append(sequence(0, usual), known...)
}

// Each runs f as a subtest for each seed of List.
func Each(t *testing.T, usual, soak int, f func(t *testing.T, seed uint64)) {
	t.Helper()
	for _, seed := range List(t, usual, soak) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Cleanup(func() {
				if t.Failed() {
					Failed(t, seed)
				}
			})
			f(t, seed)
		})
	}
}

// Failed logs how to replay a seed that has failed. In a soak test, it also adds the seed to regressions.txt.
func Failed(t testing.TB, seed uint64) {
	t.Helper()
	t.Logf("to replay: SEIKAN_SEED=%d go test -run '^%s$'", seed, topLevel(t))
	if Soak() && !Replaying() {
		if err := record(topLevel(t), seed); err != nil {
			t.Errorf("add seed %d to regressions.txt: %v", seed, err)
		}
	}
}

func topLevel(t testing.TB) string {
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}

func sequence(first uint64, n int) []uint64 {
	out := make([]uint64, n)
	for i := range out {
		out[i] = first + uint64(i)
	}
	return out
}

// recorded returns the seeds that a text in the format of regressions.txt has for a test.
func recorded(text, test string) (out []uint64, err error) {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "#") || strings.TrimSpace(line) == "" {
			continue
		}
		var name string
		var seed uint64
		if _, err := fmt.Sscanln(line, &name, &seed); err != nil {
			return nil, fmt.Errorf("regressions.txt: %q is not a test and a seed: %w", line, err)
		}
		if name == test {
			out = append(out, seed)
		}
	}
	return out, nil
}

func record(test string, seed uint64) error {
	dir, err := exec.Command("go", "list", "-f", "{{.Dir}}", "seikan/appliance/testbed/seeds").Output()
	if err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(strings.TrimSpace(string(dir)), "regressions.txt"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, test, seed)
	return errors.Join(err, f.Close())
}
