package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"seikan/appliance/testbed/goflags"
	"seikan/appliance/testbed/seeds"
)

// rerunLog is the file that lists what was run again; "": nothing is.
var rerunLog = os.Getenv("SEIKAN_RERUNS")

// invocation is one go test command.
type invocation struct {
	flags, packages, env []string
	lazyCollector        bool
	counters             string // the directory for coverage counters, if any
}

// arguments returns those of go test that differ between invocations.
func (in invocation) arguments() []string {
	wrapper := "-exec=env"
	if !in.lazyCollector {
		wrapper += " -u GOGC"
	}
	if in.counters == "" {
		return slices.Concat([]string{wrapper}, in.flags, in.packages)
	}
	// go test gives tests and their child processes a directory of its own, which it deletes.
	wrapper += " " + goflags.CoverVariable + "=1 'GOCOVERDIR=" + in.counters + "'"
	return slices.Concat([]string{wrapper, "-count=1", "-coverpkg=seikan/..."}, in.flags, in.packages, []string{"-args", "-test.gocoverdir=" + in.counters})
}

// run prints the result of each package and the output of failed tests. err is not nil if go test has failed.
func (in invocation) run(ctx context.Context) (results, error) {
	minutes := 20
	if seeds.ReleaseCheck() { // its tests also build the older releases, and the program for arm64
		minutes = 60
	}
	timeout := fmt.Sprintf("-timeout=%dm", seeds.Count(minutes, 300))
	c := exec.CommandContext(ctx, "go", append([]string{"test", "-json", "-vet=off", timeout}, in.arguments()...)...)
	c.Env = append(slices.Clone(in.env), "GOGC=400") // the compiler spends less time collecting garbage
	c.Stderr = os.Stderr
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) } // with the nodes that tests have started
	events, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		return nil, err
	}
	r, err := read(events, os.Stdout)
	if waitErr := c.Wait(); waitErr != nil {
		err = errors.Join(err, fmt.Errorf("go test: %w", waitErr))
	}
	return r, err
}

// runAndRerun is run, with a second run of the failed tests if all of them may have one.
func (in invocation) runAndRerun(ctx context.Context) (results, error) {
	r, err := in.run(ctx)
	again := r.rerunnable()
	if err == nil || rerunLog == "" || again == nil {
		return r, err
	}
	err = nil
	for _, test := range again {
		fmt.Printf("\n=== once more: %s %s\n", test.pkg, test.name)
		one := in
		one.flags = slices.Concat(in.flags, []string{"-count=1", "-run=^" + test.name + "$"})
		one.packages = []string{test.pkg}
		_, runErr := one.run(ctx)
		if runErr == nil {
			test.action = "pass"
		}
		err = errors.Join(err, runErr, noteRerun(test.pkg+" "+test.name))
	}
	return r, err
}

func noteRerun(what string) error {
	f, err := os.OpenFile(rerunLog, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, what)
	return errors.Join(err, f.Close())
}
