package doctor

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"seikan/appliance/config"
)

// NodeUser returns the user that a node runs as: the owner of its state directory or, before the first start, of the nearest
// directory above. Only root gets an answer before the first start.
func NodeUser(c *config.Config) Account {
	if os.Geteuid() == 0 {
		return owner(existing(c.StateDir))
	}
	return owner(c.StateDir)
}

// CheckDirectories reports local checkpoint and backup directories that the node's user cannot write to or create. It writes nothing.
func CheckDirectories(c *config.Config) (err error) {
	if dir := localFolder(c.Checkpoint.Storage); !strings.HasPrefix(dir, c.StateDir+"/") { // there, a unit may mount another directory
		err = checkWritable(dir, NodeUser(c))
	}
	if c.MapStore.Enabled && c.Role != config.Worker {
		err = errors.Join(err, checkWritable(localFolder(c.MapStore.Storage), NodeUser(c)))
	}
	return err
}

// checkWritable asks the kernel on behalf of a user, so that ACLs and read-only mounts count. It returns nil if it cannot ask.
func checkWritable(dir string, a Account) error {
	if dir == "" || !a.Known {
		return nil
	}
	at := existing(dir)
	if own := filepath.Join(dir, "seikan"); exists(own) { // the node writes only below it
		at = own
	}
	test := exec.Command("test", "-d", at, "-a", "-w", at, "-a", "-x", at)
	if int(a.UID) != os.Geteuid() {
		test.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: a.UID, Gid: append(a.Groups, a.UID)[0], Groups: a.Groups}}
	}
	if !errors.As(test.Run(), new(*exec.ExitError)) {
		return nil
	}
	name := strconv.Itoa(int(a.UID))
	if u, err := user.LookupId(name); err == nil {
		name = u.Username
	}
	return fmt.Errorf("the node's user, %s, cannot write to %s, so the node would not start; run: sudo install -d -o %[1]s %[3]s", name, at, max(dir, at))
}
