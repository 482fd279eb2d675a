package wait

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Command waits for a Seikan process that has started, and returns the result of its Wait. After Timeout, it makes the process
// print its goroutines and exit. The error is then a timeout, never an exec.ExitError, and names the functions in which the
// process was blocked. output returns what the process has printed.
func Command(c *exec.Cmd, output func() string) error {
	return command(c, output, Timeout)
}

func command(c *exec.Cmd, output func() string, limit time.Duration) error {
	quit := time.AfterFunc(limit, func() { _ = c.Process.Signal(syscall.SIGQUIT) }) // the process may have just ended
	kill := time.AfterFunc(limit+Timeout, func() { _ = c.Process.Kill() })          // likewise
	defer kill.Stop()
	err := c.Wait()
	if quit.Stop() {
		return err
	}
	log, dump, _ := strings.Cut(output(), "SIGQUIT: quit")
	const logTail = 2500
	return fmt.Errorf("%s %q has ended; it was in\n%s\n%s",
		TimedOut, c.Args[1:], strings.Join(innermostCalls(dump), "\n"), log[max(len(log)-logTail, 0):])
}

// innermostCalls returns the innermost function of this module in each goroutine of a dump, without repetitions.
func innermostCalls(dump string) []string {
	var calls []string
	for goroutine := range strings.SplitSeq(dump, "\n\n") {
		_, frames, found := strings.Cut(goroutine, "\nseikan/")
		if !found {
			continue
		}
		call, _, _ := strings.Cut(frames, "\n")
		if arguments := strings.LastIndex(call, "("); arguments > 0 {
			call = call[:arguments]
		}
		calls = append(calls, call)
	}
	slices.Sort(calls)
	return slices.Compact(calls)
}
