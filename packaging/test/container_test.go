package test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// container is the image, run by runc without capabilities.
type container struct {
	t      *testing.T
	name   string // host name
	netns  string // "" is the network of this machine
	env    []string
	mounts map[string]string // directories and files of this machine, by their path in the container
	args   []string          // nil: the default command

	bundle  string
	process *exec.Cmd
}

// unpackedImage returns the runtime bundle that umoci makes of the image.
func unpackedImage(t *testing.T) string {
	dir := filepath.Join(workshop.dir, "image")
	once("unpack", func() {
		run(t, ".", nil, "sh", "-ec", `rm -rf "$0"; mkdir "$0"; cd "$0"; tar xf "$1"; umoci unpack --image ".:$(umoci ls --layout .)" bundle`, dir, build(t, "image", older))
	})
	return filepath.Join(dir, "bundle")
}

// newVolume returns a directory with the owner and content that the image has at a path, like a new volume of Docker.
func newVolume(t *testing.T, path string) string {
	dir := filepath.Join(t.TempDir(), "volume")
	run(t, ".", nil, "cp", "-a", filepath.Join(unpackedImage(t), "rootfs", path), dir)
	return dir
}

type object = map[string]any

// spec returns the runtime configuration. The root file system is read-only.
func (c *container) spec() (spec object) {
	image := unpackedImage(c.t)
	if err := json.Unmarshal([]byte(read(c.t, image+"/config.json")), &spec); err != nil {
		c.t.Fatal(err)
	}
	process := spec["process"].(object)
	if process["user"].(object)["uid"] == 0.0 {
		c.t.Fatal("the image runs as root")
	}
	process["terminal"], process["capabilities"] = false, object{}
	for _, variable := range c.env {
		process["env"] = append(process["env"].([]any), variable)
	}
	if c.args != nil {
		process["args"] = append([]string{process["args"].([]any)[0].(string)}, c.args...)
	}
	for _, path := range slices.Sorted(maps.Keys(c.mounts)) {
		spec["mounts"] = append(spec["mounts"].([]any), object{"destination": path, "source": c.mounts[path], "options": []string{"bind"}})
	}
	namespaces := []object{{"type": "pid"}, {"type": "ipc"}, {"type": "uts"}, {"type": "mount"}}
	if c.netns != "" {
		namespaces = append(namespaces, object{"type": "network", "path": "/run/netns/" + c.netns})
	}
	spec["linux"].(object)["namespaces"] = namespaces
	spec["hostname"] = c.name
	spec["root"] = object{"path": image + "/rootfs", "readonly": true}
	return spec
}

func (c *container) runc(verb string, args ...string) *exec.Cmd {
	command := exec.Command("runc", append([]string{"--root", c.bundle + "/state", verb, fmt.Sprintf("%s-%d", c.name, os.Getpid())}, args...)...)
	command.Dir = c.bundle
	return command
}

func (c *container) start() {
	c.t.Helper()
	c.bundle = c.t.TempDir()
	spec, err := json.Marshal(c.spec())
	var output bytes.Buffer
	c.process = c.runc("run")
	c.process.Stdout, c.process.Stderr = &output, &output
	if err := errors.Join(err, os.WriteFile(c.bundle+"/config.json", spec, 0o600), c.process.Start()); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		_ = c.stop("KILL")
		if c.t.Failed() {
			c.t.Logf("%s printed:\n%s", c.name, &output)
		}
	})
}

// stop sends a signal, and returns the outcome of the container.
func (c *container) stop(signal string) error {
	_ = c.runc("kill", signal).Run() // the container may have ended
	return c.process.Wait()
}

// exec runs a command in the container.
func (c *container) exec(args ...string) string {
	c.t.Helper()
	out, err := c.runc("exec", args...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("%s: %v: %v\n%s", c.name, args, err, out)
	}
	return string(out)
}

// awaitOutput repeats a command until it succeeds with an output that matches a pattern.
func awaitOutput(t *testing.T, pattern string, command func() *exec.Cmd) {
	t.Helper()
	wait.NoError(t, pattern, func() error {
		out, err := command().CombinedOutput()
		if err != nil || !regexp.MustCompile(pattern).Match(out) {
			time.Sleep(300 * time.Millisecond) // each attempt starts a process
			return errors.Join(err, errors.New(string(out)))
		}
		return nil
	})
}

func (c *container) await(pattern string, args ...string) {
	c.t.Helper()
	awaitOutput(c.t, pattern, func() *exec.Cmd { return c.runc("exec", args...) })
}
