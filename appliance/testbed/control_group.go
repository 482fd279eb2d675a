package testbed

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

const controlGroups = "/sys/fs/cgroup"

// ControlGroup limits the processes in it, and their children. It needs root.
type ControlGroup struct {
	dirs []string // version 1 has one for each controller
}

// NewControlGroup creates a group with a quota of processors and, unless memory is 0, a limit of that many bytes.
// The caller must call Remove.
func NewControlGroup(processors float64, memory int64) (*ControlGroup, error) {
	const period = 100_000 // microseconds, the kernel's default
	cpuFile, memoryFile := "cpu.max", "memory.max"
	if _, err := os.Stat(filepath.Join(controlGroups, "cpu/cpu.cfs_quota_us")); err == nil { // version 1
		cpuFile, memoryFile = "cpu/cpu.cfs_quota_us", "memory/memory.limit_in_bytes"
	}
	g := &ControlGroup{}
	name := "seikan-testbed-" + rand.Text()
	err := g.limit(name, cpuFile, int64(processors*period))
	if err == nil && memory > 0 {
		err = g.limit(name, memoryFile, memory)
	}
	if err != nil {
		return nil, errors.Join(err, g.Remove())
	}
	return g, nil
}

// limit writes a setting of the group. file is the path of that setting in the root group.
func (g *ControlGroup) limit(name, file string, value int64) error {
	dir := filepath.Join(controlGroups, filepath.Dir(file), name)
	if !slices.Contains(g.dirs, dir) {
		if err := os.Mkdir(dir, 0o755); err != nil {
			return err
		}
		g.dirs = append(g.dirs, dir)
	}
	return os.WriteFile(filepath.Join(dir, filepath.Base(file)), fmt.Append(nil, value), 0o644)
}

// Add moves a running process into the group.
func (g *ControlGroup) Add(pid int) (err error) {
	for _, dir := range g.dirs {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0o644))
	}
	return err
}

// Command returns a command line that runs another one in the group, so that the program finds its limits when it starts.
func (g *ControlGroup) Command(args []string) []string {
	var join string
	for _, dir := range g.dirs {
		join += "echo $$ >" + filepath.Join(dir, "cgroup.procs") + " && "
	}
	return append([]string{"sh", "-c", join + `exec "$@"`, "sh"}, args...)
}

// Remove deletes the group, whose processes must have ended.
func (g *ControlGroup) Remove() (err error) {
	for _, dir := range g.dirs {
		err = errors.Join(err, os.Remove(dir))
	}
	return err
}
