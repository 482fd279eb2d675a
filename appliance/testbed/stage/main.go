// Stage runs stages of the Go tests: it starts a stage's servers on private ports, runs its tests, and removes the servers.
//
//	stage [NAME...] [./PACKAGE...] [go test flags]   run stages, by default unit and program; -run replaces the selection by build tag
//	stage -cover ...                                 the same, and merge their statement coverage into build/cover/cover.out
//	stage -install                                   install the servers of all stages
//	stage -tags                                      print the build tags of all stages
//
// If SEIKAN_RERUNS names a file, a test whose only failure is a timeout or a server that did not start runs once more, and is
// added to that file. The duration of each test is in build/tests/NAME.tsv.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"

	"seikan/appliance/testbed/nocloud"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// postgresClients comes first in the PATH of tests. Debian's /usr/bin/psql is a Perl script that finds the program in this
// directory, and takes four times as long to start as the program itself.
const postgresClients = "/usr/lib/postgresql/15/bin"

func main() {
	if err := nocloud.Apply(); err != nil {
		panic(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := dispatch(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "stage:", err)
		os.Exit(1)
	}
}

func dispatch(ctx context.Context, args []string) error {
	names := slices.Sorted(maps.Keys(stages))
	switch {
	case slices.Equal(args, []string{"-install"}):
		return install()
	case slices.Equal(args, []string{"-tags"}):
		fmt.Println(strings.Join(slices.DeleteFunc(names, func(name string) bool { return !stages[name].tagged() }), ","))
		return nil
	}
	run := request.runAll
	if len(args) > 0 && args[0] == "-cover" {
		run, args = request.cover, args[1:]
	}
	r, err := parseRequest(args, names)
	if err != nil {
		return err
	}
	return run(r, ctx)
}

// request says which tests to run.
type request struct {
	stages, patterns, flags []string
	counters                string // the directory for coverage counters, if any
}

func parseRequest(args, names []string) (r request, err error) {
	for ; len(args) > 0 && !strings.HasPrefix(args[0], "-"); args = args[1:] {
		switch {
		case strings.HasPrefix(args[0], "./"):
			r.patterns = append(r.patterns, args[0])
		case slices.Contains(names, args[0]):
			r.stages = append(r.stages, args[0])
		default:
			return r, fmt.Errorf("unknown stage %s; the stages are %s", args[0], strings.Join(names, ", "))
		}
	}
	r.flags = args
	if r.stages == nil {
		r.stages = goOnly
	}
	if r.patterns == nil {
		r.patterns = []string{"./..."}
	}
	return r, nil
}

// needs returns the servers of a stage.
func (s stage) needs() []string {
	if seeds.ReleaseCheck() {
		return slices.Concat(s.servers, s.versions)
	}
	return s.servers
}

func install() error {
	var all []string
	for _, s := range stages {
		all = slices.Concat(all, s.needs(), s.own)
	}
	slices.Sort(all)
	servers, err := parts.NewSupervisor(slices.Compact(all), "HDFS_KERBEROS=1")
	if err != nil {
		return err
	}
	_, err = servers.Run("install")
	return errors.Join(err, servers.Close())
}

// runAll runs one stage after the other, even if one fails.
func (r request) runAll(ctx context.Context) (err error) {
	for _, name := range r.stages {
		if ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		err = errors.Join(err, r.run(ctx, name))
	}
	return err
}

func (r request) run(ctx context.Context, name string) (err error) {
	s := stages[name]
	if r.counters != "" {
		s.raced = nil // the race detector needs atomic counters, which do not merge with the others
	}
	rounds, err := s.plan(name, r.patterns)
	if err != nil {
		return err
	}
	servers, err := parts.NewSupervisor(s.needs())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, servers.Close()) }()
	if err = servers.Start(); err != nil && rerunLog != "" {
		fmt.Println(err)
		err = errors.Join(noteRerun("the servers of the stage "+name), servers.Start())
	}
	if err != nil {
		return err
	}
	env := append(os.Environ(), parts.StageVariable+"="+name, parts.RunVariable+"="+rand.Text(), "PATH="+postgresClients+":"+os.Getenv("PATH"))
	for variable, value := range servers.Env {
		env = append(env, variable+"="+value)
	}
	var all results
	for _, invocations := range rounds {
		ran := make([]results, len(invocations))
		errs := make([]error, len(invocations))
		var running sync.WaitGroup
		for i, in := range invocations {
			in.flags, in.env = slices.Concat(in.flags, r.flags), env
			in.lazyCollector, in.counters = s.lazyCollector, r.counters
			running.Go(func() { ran[i], errs[i] = in.runAndRerun(ctx) })
		}
		running.Wait()
		all = append(all, slices.Concat(ran...)...)
		err = errors.Join(err, errors.Join(errs...))
	}
	return errors.Join(err, all.summarize(name))
}
