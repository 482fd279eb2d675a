package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// patience limits every command and every wait, so that one that hangs does not stop the other groups.
const patience = 3 * time.Minute

var (
	errTooSlow = errors.New("stopped at the time limit")
	errEnded   = errors.New("the process has ended")
)

// cost is the resource usage of a process.
type cost struct {
	wall, cpu float64 // seconds
	rss, anon float64 // MiB at the peak: all resident memory, and its anonymous part
}

func wall(c cost) float64 { return c.wall }
func cpu(c cost) float64  { return c.cpu }
func anon(c cost) float64 { return c.anon }
func rss(c cost) float64  { return c.rss }

// each returns one measure of all runs.
func each(runs []cost, of func(cost) float64) []float64 {
	var v []float64
	for _, c := range runs {
		v = append(v, of(c))
	}
	return v
}

// typical returns the median times and the highest memory of some runs.
func typical(runs []cost) cost {
	return cost{median(each(runs, wall)), median(each(runs, cpu)), slices.Max(each(runs, rss)), slices.Max(each(runs, anon))}
}

// ratios divides x by y, round by round. A side that has run only once counts for every round.
func ratios(x, y []cost, of func(cost) float64) []float64 {
	var v []float64
	for i := range max(len(x), len(y)) {
		v = append(v, of(x[i%len(x)])/of(y[i%len(y)]))
	}
	return v
}

func median(v []float64) float64 { return slices.Sorted(slices.Values(v))[len(v)/2] }

// spread formats the median with the lowest and the highest value.
func spread(v []float64) string {
	if len(v) == 1 {
		return fmt.Sprintf("%.2f", v[0])
	}
	return fmt.Sprintf("%.2f (%.2f–%.2f)", median(v), slices.Min(v), slices.Max(v))
}

// measure runs a command in each round and returns the typical cost.
func (b *bench) measure(before func() error, name string, args ...string) (cost, error) {
	var runs []cost
	for range rounds {
		c, err := b.once(before, name, args...)
		if err != nil {
			return cost{}, err
		}
		runs = append(runs, c)
	}
	return typical(runs), nil
}

// once runs a command. before, which may be nil, is not measured.
func (b *bench) once(before func() error, name string, args ...string) (cost, error) {
	if before != nil {
		if err := before(); err != nil {
			return cost{}, err
		}
	}
	return b.within(b.patience(), name, args...)
}

func (b *bench) patience() time.Duration { return time.Duration(float64(patience) * max(b.scale, 1)) }

// within runs a command, or kills it with its children at a time limit and returns errTooSlow.
func (b *bench) within(limit time.Duration, name string, args ...string) (cost, error) {
	return b.recorded(new(bytes.Buffer), limit, name, args...)
}

// recorded is within, and leaves what the command has printed in out.
func (b *bench) recorded(out *bytes.Buffer, limit time.Duration, name string, args ...string) (cost, error) {
	// A child's peak memory starts at the peak of its parent.
	debug.FreeOSMemory()
	if err := resetPeak(os.Getpid()); err != nil {
		return cost{}, err
	}
	ctx, cancel := context.WithTimeoutCause(b.ctx, limit, errTooSlow)
	defer cancel()
	c := b.command(ctx, name, args...)
	c.Stdout, c.Stderr = out, out
	began := time.Now()
	if err := c.Start(); err != nil {
		return cost{}, err
	}
	peak := watchMemory(c.Process.Pid)
	defer peak()
	if err := c.Wait(); err != nil {
		return cost{}, fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), errors.Join(err, context.Cause(ctx)), ending(out.Bytes()))
	}
	return cost{time.Since(began).Seconds(), (c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds(),
		float64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024, peak()}, nil
}

// watchMemory samples the anonymous memory of a process, because the kernel records no peak of it. The function that it returns
// ends the sampling, and returns the peak in MiB.
func watchMemory(pid int) func() float64 {
	file, err := os.Open(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil { // the process has ended
		return func() float64 { return 0 }
	}
	result := make(chan int, 1)
	go func() {
		text := make([]byte, 128)
		for peak := 0; ; time.Sleep(5 * time.Millisecond) {
			n, _ := file.ReadAt(text, 0) // nothing once the file is closed
			var size, resident, shared int
			if _, err := fmt.Sscan(string(text[:n]), &size, &resident, &shared); err != nil {
				result <- peak
				return
			}
			peak = max(peak, resident-shared)
		}
	}()
	return sync.OnceValue(func() float64 {
		_ = file.Close() // it was only read
		return float64(<-result*os.Getpagesize()) / (1 << 20)
	})
}

// command returns a command that is killed with its children when ctx ends.
func (b *bench) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, args...)
	c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+b.state())
	if b.profiles != "" {
		c.Env = append(c.Env, "SEIKAN_CPU_PROFILE="+b.profiles)
	}
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	c.WaitDelay = 5 * time.Second
	return c
}

func ending(output []byte) []byte { return output[max(len(output)-3000, 0):] }

// daemon is a process that runs until it is killed.
type daemon struct {
	pid  int
	log  string
	kill func()
	stop func() error // sends SIGTERM, and waits for the end
}

// spawn starts a daemon. The caller must call kill.
func (b *bench) spawn(name string, args ...string) (*daemon, error) {
	log, err := os.CreateTemp(b.dir, "*.log")
	if err != nil {
		return nil, err
	}
	defer log.Close()
	ctx, cancel := context.WithCancel(b.ctx)
	c := b.command(ctx, name, args...)
	if b.profiles != "" { // a killed process writes no profile
		c.Cancel = func() error { return errors.Join(c.Process.Signal(syscall.SIGTERM), c.Process.Signal(syscall.SIGCONT)) }
	}
	c.Stdout, c.Stderr = log, log
	if err := c.Start(); err != nil {
		cancel()
		return nil, err
	}
	kill := func() {
		cancel()
		_ = c.Wait() // it reports the kill
	}
	stop := func() error {
		err := c.Process.Signal(syscall.SIGTERM)
		_ = c.Wait() // it reports the signal
		return err
	}
	return &daemon{pid: c.Process.Pid, log: log.Name(), kill: kill, stop: stop}, nil
}

// awaitLine waits until a daemon has printed a line that starts with some words.
func (b *bench) awaitLine(d *daemon, start string) error {
	return d.explain(b.wait(20*time.Millisecond, func() (bool, error) {
		if d.peak() == 0 {
			return false, errEnded
		}
		text, err := os.ReadFile(d.log)
		return strings.Contains("\n"+string(text), "\n"+start), err
	}))
}

// explain adds the end of the daemon's output to an error.
func (d *daemon) explain(err error) error {
	if err == nil {
		return nil
	}
	text, _ := os.ReadFile(d.log) // err matters more
	return fmt.Errorf("%w\n%s", err, ending(text))
}

// pause stops the process, so that a backlog can build up.
func (d *daemon) pause() error { return syscall.Kill(d.pid, syscall.SIGSTOP) }

// resume ends a pause.
func (d *daemon) resume() error { return syscall.Kill(d.pid, syscall.SIGCONT) }

// peak returns the highest memory of the process in MiB, or 0 if the process has ended.
func (d *daemon) peak() float64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", d.pid))
	_, after, _ := strings.Cut(string(text), "VmHWM:")
	number, _, _ := strings.Cut(strings.TrimSpace(after), " ")
	kb, _ := strconv.ParseFloat(number, 64)
	return kb / 1024
}

// resetPeak lowers the recorded peak memory of a process to its present memory.
func resetPeak(pid int) error {
	return os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)
}

// catchUp lets a daemon run until ready returns true, and returns the cost of that time. The last call of ready does not count.
func (b *bench) catchUp(d *daemon, ready func() (bool, error)) (cost, error) {
	before, err := cpuOf(d.pid)
	if err = errors.Join(err, resetPeak(d.pid)); err != nil {
		return cost{}, d.explain(err)
	}
	began := time.Now()
	if err := d.resume(); err != nil {
		return cost{}, err
	}
	peak := watchMemory(d.pid)
	var c cost
	err = b.wait(10*time.Millisecond, func() (bool, error) {
		used, err := cpuOf(d.pid)
		c = cost{wall: time.Since(began).Seconds(), cpu: used - before, rss: d.peak()}
		if err != nil || c.rss == 0 {
			return false, errors.Join(err, errEnded)
		}
		return ready()
	})
	c.anon = peak()
	return c, d.explain(err)
}

// until runs a job until ready returns true, calls then, and ends the job. Only in a duel does the cost include then.
func (b *bench) until(conf string, flags []string, ready func() (bool, error), then func(peak func() float64) error) (cost, error) {
	job, err := b.spawn(b.bin, append([]string{"run", "-q", conf}, flags...)...)
	if err != nil {
		return cost{}, err
	}
	defer job.kill()
	c, err := b.catchUp(job, ready)
	if err != nil || then == nil {
		return c, err
	}
	if !b.dueling() {
		return c, job.explain(then(job.peak))
	}
	began := time.Now()
	peak := watchMemory(job.pid)
	failed := then(job.peak)
	c.wall += time.Since(began).Seconds()
	c.cpu, err = cpuOf(job.pid)
	c.anon = max(c.anon, peak())
	return c, job.explain(cmp.Or(failed, err))
}

// wait calls ready at an interval until it returns true or fails.
func (b *bench) wait(interval time.Duration, ready func() (bool, error)) error {
	for end := time.Now().Add(b.patience()); b.ctx.Err() == nil; time.Sleep(interval) {
		if ok, err := ready(); ok || err != nil {
			return err
		}
		if time.Now().After(end) {
			return errTooSlow
		}
	}
	return b.ctx.Err()
}

// job writes a job file and returns its path.
func (b *bench) job(name, text string) (string, error) {
	path := filepath.Join(b.dir, name+".conf")
	return path, os.WriteFile(path, []byte(text), 0o644)
}

// do runs a job that is not measured.
func (b *bench) do(name, text string) error {
	path, err := b.job(name, text)
	if err != nil {
		return err
	}
	_, err = b.once(nil, b.bin, "run", "-q", path)
	return err
}

func bash(command string) error { return said(exec.Command("bash", "-c", command)) }

// said runs a command, and has its output in the error.
func said(c *exec.Cmd) error {
	_, err := output(c)
	return err
}

// output runs a command and returns what it prints.
func output(c *exec.Cmd) (string, error) {
	var complaints bytes.Buffer
	c.Stderr = &complaints
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", strings.Join(c.Args, " "), err, ending(out), ending(complaints.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
