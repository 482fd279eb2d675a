package clock

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/lacking"
)

func TestACommandBeginsWithAnotherTime(t *testing.T) {
	t.Parallel()
	if runtime.GOARCH != "amd64" {
		lacking.Skip(t, "a clock can be shifted on amd64 only")
	}
	for _, ahead := range []time.Duration{time.Hour, -24 * time.Hour} {
		var said strings.Builder
		cmd := exec.Command("date", "+%s")
		cmd.Stdout = &said
		if err := Start(cmd, ahead); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Wait(); err != nil {
			t.Fatal(err)
		}
		s, err := strconv.ParseInt(strings.TrimSpace(said.String()), 10, 64)
		if off := time.Since(time.Unix(s, 0).Add(-ahead)); err != nil || off.Abs() > 10*time.Minute {
			t.Errorf("a clock that is %v ahead says %q", ahead, &said)
		}
	}
}

// reads makes the test binary a program that reads its clock continuously and reports when it jumps.
const reads = "SEIKAN_TEST_READS_CLOCK"

func TestMain(m *testing.M) {
	if os.Getenv(reads) == "" {
		os.Exit(m.Run())
	}
	began := time.Now().Unix()
	fmt.Println("begun")
	for time.Now().Unix() < began+3600 {
	}
	fmt.Println("an hour later")
	for time.Now().Unix() > began {
	}
}

// A thread that is stopped while it reads the clock must continue before the clock can be shifted.
func TestAClockThatIsReadAllTheTimeIsShifted(t *testing.T) {
	t.Parallel()
	if runtime.GOARCH != "amd64" {
		lacking.Skip(t, "a clock can be shifted on amd64 only")
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), reads+"=1")
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	said := bufio.NewScanner(out)
	said.Scan() // Start may return before the kernel has mapped the vDSO
	c, err := Of(cmd.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for i := range 30 {
		if err := c.Shift(ctx, time.Duration(2-i%2)*time.Hour); err != nil {
			t.Fatalf("shift %d: %v", i, err)
		}
	}
	said.Scan()
	if said.Text() != "an hour later" {
		t.Errorf("it says %q", said.Text())
	}
}
