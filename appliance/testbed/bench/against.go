package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"seikan/appliance/testbed"
)

// With -against, a group sets up its data as usual, and then passes each of its paths to duel instead of running the peers.

// The sides of a duel. They are also the names of databases, slots and folders.
const (
	ourSide   = "ours"
	otherSide = "other"
)

const duelHeading = `Ratios are our cost divided by the other build's: median (lowest–highest). Memory is the peak of anonymous memory.

| Group | Path | Scale | Rounds | Time | CPU time | Memory | Seconds: other → ours | CPU seconds | MiB |
|---|---|---|---|---|---|---|---|---|---|
`

// findBuild returns the absolute path of a program, or of the build of a commit.
func findBuild(name string) (string, error) {
	if _, err := os.Stat(name); err == nil {
		return filepath.Abs(name)
	}
	if exec.Command("git", "cat-file", "-e", name+"^{commit}").Run() != nil {
		return "", fmt.Errorf("%s is neither a program nor a commit", name)
	}
	// Builds are cached by this name, so it must not be that of a branch.
	commit, err := output(exec.Command("git", "rev-parse", name+"^{commit}"))
	if err != nil {
		return "", err
	}
	return testbed.BuildAt(".", commit[:len(testbed.Previous)])
}

func (b *bench) dueling() bool { return b.other != "" }

// state returns the state directory of the build whose turn it is.
func (b *bench) state() string {
	if b.side == otherSide {
		return filepath.Join(b.dir, "other-state")
	}
	return filepath.Join(b.dir, "state")
}

// newName returns an unused name for a slot or a table of the build whose turn it is.
func (b *bench) newName() string { return fmt.Sprint(b.side, time.Now().UnixMicro()) }

// forgetJobs deletes the state of the build whose turn it is, and its idle slots, of which a server has only a few.
func (b *bench) forgetJobs(source database) error {
	if err := os.RemoveAll(b.state()); err != nil || source.product != "postgresql" {
		return err
	}
	return source.exec("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active AND slot_name ^@ '%s'", b.side)
}

// inTurns calls run for both builds in each of n rounds, with b.bin and b.side set to that build. It returns the costs by side.
// prepare, which may be nil, begins each round.
func (b *bench) inTurns(other string, n int, prepare func() error, run func() (cost, error)) (map[string][]cost, error) {
	programs := map[string]string{ourSide: b.bin, otherSide: other}
	defer func() { b.side, b.bin = ourSide, programs[ourSide] }()
	runs := map[string][]cost{}
	order := []string{otherSide, ourSide}
	for range n {
		if prepare != nil {
			if err := prepare(); err != nil {
				return nil, err
			}
		}
		for _, side := range order {
			b.side, b.bin = side, programs[side]
			c, err := run()
			if err != nil {
				return nil, fmt.Errorf("with %s: %w", b.bin, err)
			}
			runs[side] = append(runs[side], c)
		}
		slices.Reverse(order) // the second finds warmer caches
	}
	return runs, nil
}

// duel measures a path with both builds, and adds a row to the table.
func (b *bench) duel(path string, run func() (cost, error)) error {
	return b.duelRounds(path, rounds, nil, run)
}

// duelProgram is duel for a run of the program. before and check are not measured, and may be nil.
// Only the first result of each build is checked, because a check can take longer than the run.
func (b *bench) duelProgram(path string, before, check func() error, args ...string) error {
	checked := map[string]bool{}
	return b.duel(path, func() (cost, error) {
		c, err := b.once(before, b.bin, args...)
		if err != nil || check == nil || checked[b.side] {
			return c, err
		}
		checked[b.side] = true
		return c, check()
	})
}

// duelRounds is duel with the arguments of inTurns.
func (b *bench) duelRounds(path string, n int, prepare func() error, run func() (cost, error)) error {
	runs, err := b.inTurns(b.other, n, prepare, run)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	var relative, absolute string
	for _, of := range []func(cost) float64{wall, cpu, anon} {
		then, now := each(runs[otherSide], of), each(runs[ourSide], of)
		if slices.Min(then) == 0 { // not measured, or below the resolution
			relative += " |"
			absolute += " |"
			continue
		}
		relative += " " + spread(ratios(runs[ourSide], runs[otherSide], of)) + " |"
		absolute += fmt.Sprintf(" %.4g → %.4g |", median(then), median(now))
	}
	row := fmt.Sprintf("| %s | %g | %d |%s%s\n", path, b.scale, n, relative, absolute)
	fmt.Print(row)
	b.result.Duels = append(b.result.Duels, row)
	return nil
}

// duels returns the table of all groups.
func (r *report) duels() string {
	table := duelHeading
	for _, g := range groups {
		measured := cmp.Or(r.Groups[g.name], &result{})
		for _, row := range measured.Duels {
			table += "| " + g.name + " " + row
		}
		if measured.Failure != "" {
			table += "| " + g.name + " | **failed** |\n"
		}
	}
	return table
}

// profile runs the groups, and merges the CPU profiles of the program's processes into a file.
func (b bench) profile(chosen []group, file string) (err error) {
	if b.profiles, err = os.MkdirTemp("", "profiles-"); err != nil {
		return err
	}
	defer os.RemoveAll(b.profiles)
	b.other = cmp.Or(b.other, b.bin) // leaves out the peers
	failed := b.run(chosen)
	written, _ := filepath.Glob(filepath.Join(b.profiles, "*.pprof")) // the pattern is valid
	written = slices.DeleteFunc(written, func(name string) bool {
		info, err := os.Stat(name)
		return err != nil || info.Size() == 0 // the process was killed
	})
	if len(written) == 0 {
		return errors.Join(failed, errors.New("the program wrote no profile"))
	}
	merge := append([]string{"tool", "pprof", "-proto", "-symbolize=none", "-output", file}, written...)
	return errors.Join(failed, said(exec.Command("go", merge...)))
}
