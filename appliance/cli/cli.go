// Package cli is the command line. It assembles the commands, and tests them as a whole; start at Main and commands.go.
//
// Each family of commands has a package whose name ends in cmd, and SeaTunnel's scripts are in seatunnel. They share exit, cmdline,
// terminal, installed, connect and jobview, each of which imports only those before it.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/seatunnel"
	"seikan/appliance/cli/terminal"
)

// Version and Commit identify the build, which sets them.
var Version, Commit = "dev", "unknown"

// Main runs the command line and returns the exit code.
func Main(args []string, in io.Reader, out, errw io.Writer) int {
	t := terminal.New(in, out, errw)
	t.Program = args[0]
	t.Build = terminal.Build{Version: Version, Commit: Commit, SQLWorker: SQLWorker}
	installed.FindDrivers(t, "")
	installed.HostAsUser(t, "")
	ctx, stop := interruptible(t)
	defer stop()
	name, rest := seatunnel.CalledAs(args)
	switch name {
	case "seatunnel":
		return seatunnel.Client(ctx, t, rest)
	case "seatunnel-connector":
		return seatunnel.Connector(ctx, t, rest)
	case "seatunnel-cluster":
		return seatunnel.Cluster(ctx, t, rest)
	case "stop-seatunnel-cluster":
		return seatunnel.StopCluster(ctx, t, rest)
	}
	root := rootCommand(t)
	root.SetArgs(rest)
	root.SetIn(in)
	root.SetOut(t.Out)
	root.SetErr(t.Err)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exit.OK
	}
	var c exit.Error
	if !errors.As(err, &c) {
		c = exit.Error{Code: exit.Failed, Err: err}
	}
	if c.Err != nil {
		t.Say("error:", err)
	}
	return c.Code
}

// interruptible returns a context that the first Ctrl-C or SIGTERM cancels; the second one ends the
// process immediately.
func interruptible(t *terminal.Terminal) (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ch := make(chan os.Signal, 2)
	signal.Notify(ch, os.Interrupt, syscall.SIGTERM)
	go func() {
		for s := range ch {
			if f := t.OnInterrupt.Load(); f != nil && s == os.Interrupt {
				(*f)()
				continue
			}
			if ctx.Err() != nil {
				os.Exit(exit.Signal)
			}
			if number, ok := s.(syscall.Signal); ok {
				t.Signal.Store(int32(number))
			}
			t.Home()
			fmt.Fprintln(t.Err, "stopping… (press Ctrl-C again to quit immediately)")
			cancel()
		}
	}()
	return ctx, func() {
		signal.Stop(ch)
		close(ch)
		cancel()
	}
}

func rootCommand(t *terminal.Terminal) *cobra.Command {
	root := &cobra.Command{
		Use:           "seikan",
		Short:         "Moves data between systems; runs SeaTunnel job files",
		Long:          rootHelp,
		Example:       rootExamples,
		SilenceUsage:  true,
		SilenceErrors: true,
		Version:       Version + " (" + Commit + ")",
		Args:          cmdline.KnownCommand,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%w; see %s --help", err, c.CommandPath())}
	})
	addCommands(root, t)
	cmdline.UsageErrors(root)
	cmdline.PlainSwitches(root)
	return root
}

// Root returns the tree of native commands, for generators of manual pages and completions.
func Root() *cobra.Command {
	return rootCommand(terminal.New(strings.NewReader(""), io.Discard, io.Discard))
}

// SQLWorker is the command that starts this program as a worker for users' queries. Only the program itself sets it: in
// tests, which are other programs, queries run in the process that asks.
var SQLWorker []string
