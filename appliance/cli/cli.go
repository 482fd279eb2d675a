// Package cli is the command line: one file a command, the SeaTunnel-compatible flags beside
// the native commands.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
)

// Version and Commit identify the build, which sets them.
var Version, Commit = "dev", "unknown"

// Exit codes of the native commands. SeaTunnel's scripts have their own (seatunnel.go).
const (
	exitOK          = 0
	exitFailed      = 1 // the job FAILED, or any other error
	exitUsage       = 2
	exitConfig      = 3 // a file is invalid
	exitNotFound    = 5
	exitCanceled    = 6
	exitRunning     = 7 // the job is running, so it was not started again
	exitUnreachable = 8 // only in job_wait.go, like the next one
	exitRefused     = 9
	exitSignal      = 130 // a second Ctrl-C
)

// coded is an error with an exit code. Without an error inside, the message has already been printed.
type coded struct {
	code int
	err  error
}

func (c coded) Error() string {
	if c.err == nil {
		return fmt.Sprintf("exit code %d", c.code)
	}
	return c.err.Error()
}

func (c coded) Unwrap() error { return c.err }

// scripts are SeaTunnel's names for the program. Called by one of them, it takes SeaTunnel's flags.
var scripts = []string{"seatunnel.sh", "seatunnel-cluster.sh", "stop-seatunnel-cluster.sh", "seatunnel-connector.sh"}

// calledAs returns the name by which a command line calls the program, without .sh, and its arguments.
// The scripts in bin pass their name as the first argument; a link may have the name, too.
func calledAs(argv []string) (name string, args []string) {
	if filepath.Base(argv[0]) == "seikan" && len(argv) > 1 && slices.Contains(scripts, argv[1]) {
		argv = argv[1:]
	}
	return strings.TrimSuffix(filepath.Base(argv[0]), ".sh"), argv[1:]
}

// Main runs the command line and returns the exit code.
func Main(args []string, in io.Reader, out, errw io.Writer) int {
	t := newTerminal(in, out, errw)
	t.program = args[0]
	t.build = build{version: Version, commit: Commit, sqlWorker: SQLWorker}
	findDrivers(t, "")
	hostAsUser(t, "")
	ctx, stop := interruptible(t)
	defer stop()
	name, rest := calledAs(args)
	switch name {
	case "seatunnel":
		return compat(ctx, t, rest)
	case "seatunnel-connector":
		return compatConnector(ctx, t, rest)
	case "seatunnel-cluster":
		return compatCluster(ctx, t, rest)
	case "stop-seatunnel-cluster":
		return compatStop(ctx, t, rest)
	}
	root := rootCommand(t)
	root.SetArgs(rest)
	root.SetIn(in)
	root.SetOut(t.out)
	root.SetErr(t.err)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exitOK
	}
	var c coded
	if !errors.As(err, &c) {
		c = coded{exitFailed, err}
	}
	if c.err != nil {
		t.say("error:", err)
	}
	return c.code
}

// interruptible returns a context that the first Ctrl-C or SIGTERM cancels; the second one ends the
// process immediately.
func interruptible(t *terminal) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ch := make(chan os.Signal, 2)
	signal.Notify(ch, os.Interrupt, syscall.SIGTERM)
	go func() {
		for s := range ch {
			if f := t.onInterrupt.Load(); f != nil && s == os.Interrupt {
				(*f)()
				continue
			}
			if ctx.Err() != nil {
				os.Exit(exitSignal)
			}
			if number, ok := s.(syscall.Signal); ok {
				t.signal.Store(int32(number))
			}
			t.home()
			fmt.Fprintln(t.err, "stopping… (press Ctrl-C again to quit immediately)")
			cancel()
		}
	}()
	return ctx, func() {
		signal.Stop(ch)
		close(ch)
		cancel()
	}
}

func rootCommand(t *terminal) *cobra.Command {
	root := &cobra.Command{
		Use:           "seikan",
		Short:         "Moves data between systems; runs SeaTunnel job files",
		Long:          rootHelp,
		Example:       rootExamples,
		SilenceUsage:  true,
		SilenceErrors: true,
		Version:       Version + " (" + Commit + ")",
		Args:          knownCommand,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		return coded{exitUsage, fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
	})
	addCommands(root, t)
	usageErrors(root)
	return root
}

// Root returns the tree of native commands, for generators of manual pages and completions.
func Root() *cobra.Command {
	return rootCommand(newTerminal(strings.NewReader(""), io.Discard, io.Discard))
}
