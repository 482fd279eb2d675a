package node

import (
	"bufio"
	"io"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"seikan/engine/runtime/rpc"
)

// mount is a line of /proc/self/mountinfo; see proc_pid_mountinfo(5).
type mount struct {
	device  string // major:minor
	root    string // directory of the file system that is mounted
	point   string
	kind    string
	source  string
	options string // of the file system
}

// volumeOf identifies the volume and folder behind a path, for rpc.DesiredTasks. Nodes that return the same
// name see the same files. A network file system is identified by server, exported folder, and mount point; any
// other by the boot ID of this machine, which containers share. It returns "" if the system does not provide
// enough, and blocks on a mount that hangs.
func volumeOf(p string) string {
	p, mounts := mountsFor(p)
	boot := bootID()
	if p == "" || boot == "" {
		return ""
	}
	return volumeIn(mounts, p, boot)
}

// mountPointOf returns where the file system of a path is mounted, "" if the system does not tell. It blocks on a
// mount that hangs.
func mountPointOf(p string) string {
	p, mounts := mountsFor(p)
	if m := mountOf(mounts, p); m != nil {
		return m.point
	}
	return ""
}

// mountsFor returns a path without symbolic links, "" if that is unknown, and the mounts of this process.
func mountsFor(p string) (string, []mount) {
	p, err := filepath.Abs(p)
	if err != nil {
		return "", nil
	}
	rest := ""
	for { // a path that does not exist yet will be created below its nearest existing parent
		real, err := filepath.EvalSymlinks(p)
		if err == nil {
			p = filepath.Join(real, rest)
			break
		}
		if !os.IsNotExist(err) || p == "/" {
			return "", nil
		}
		rest, p = filepath.Join(filepath.Base(p), rest), filepath.Dir(p)
	}
	f, err := os.Open("/proc/self/mountinfo")
	if err != nil {
		return "", nil
	}
	defer f.Close()
	return p, mountsOf(f)
}

// mountsOf parses mountinfo and skips lines that it does not understand.
func mountsOf(r io.Reader) []mount {
	var out []mount
	for lines := bufio.NewScanner(r); lines.Scan(); {
		before, after, found := strings.Cut(lines.Text(), " - ")
		a, b := strings.Fields(before), strings.Fields(after)
		if !found || len(a) < 5 || len(b) < 3 {
			continue
		}
		out = append(out, mount{a[2], unescape(a[3]), unescape(a[4]), b[0], unescape(b[1]), b[2]})
	}
	return out
}

// unescape decodes the octal escapes for spaces and similar characters.
func unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+4 <= len(s) {
			if n, err := strconv.ParseUint(s[i+1:i+4], 8, 8); err == nil {
				b.WriteByte(byte(n))
				i += 3
				continue
			}
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

// mountOf returns the mount that holds a path without symbolic links, nil if there is none.
func mountOf(mounts []mount, p string) *mount {
	i := -1
	for j, m := range mounts { // a later mount hides an earlier one at the same point
		if inside(p, m.point) && (i < 0 || len(m.point) >= len(mounts[i].point)) {
			i = j
		}
	}
	if i < 0 {
		return nil
	}
	return &mounts[i]
}

// volumeIn identifies the volume behind a path without symbolic links.
func volumeIn(mounts []mount, p, boot string) string {
	m := mountOf(mounts, p)
	if m == nil {
		return ""
	}
	below := path.Join(m.root, strings.TrimPrefix(p, m.point))
	server, networked := m.networked()
	switch {
	case !networked:
		return boot + " " + m.device + " " + below + " at " + m.point
	case server == "":
		return ""
	}
	return rpc.NetworkVolume + m.kind + " " + server + " " + m.source + " " + below + " at " + m.point
}

func inside(p, dir string) bool {
	return p == dir || strings.HasPrefix(p, strings.TrimSuffix(dir, "/")+"/")
}

// networked reports whether a file system is on a server that gives every client the same files, and the
// address of that server. It returns the address rather than the name, since the same name may resolve to
// another machine elsewhere. The address is "" if it is unknown or this machine's own.
func (m mount) networked() (server string, yes bool) {
	switch m.kind {
	case "nfs", "nfs4", "cifs", "smb3":
		for option := range strings.SplitSeq(m.options, ",") {
			if at, ok := strings.CutPrefix(option, "addr="); ok {
				server = at
			}
		}
	case "ceph", "lustre": // the address is the first part of the source
		server = m.source
		if i := strings.IndexAny(server, ":,@"); i >= 0 {
			server = server[:i]
		}
	default:
		return "", false
	}
	if at, err := netip.ParseAddr(server); err != nil || at.IsLoopback() {
		server = ""
	}
	return server, true
}
