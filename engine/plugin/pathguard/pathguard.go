// Package pathguard keeps jobs away from a node's own files. Without it, whoever may run a job could
// read the cluster key, secrets or the rejected rows of other jobs through it, or overwrite the node's state.
//
// Start with Paths.Path. A path must never be judged by its spelling alone: links are resolved first.
package pathguard

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Paths say which local files jobs may reach. nil allows all.
type Paths []rule

// rule names a directory or file that is protected or, with allowed, one of those to which jobs are limited.
type rule struct {
	path    string
	allowed bool
	secrets bool           // path belongs to a source of secrets
	keytab  bool           // jobs may log in with path
	rotates bool           // the links of path are resolved at each check, because a rotation may replace them
	names   *regexp.Regexp // if set, only the files with such names are protected below path
}

// privateFolders are the folders of a checkpoint storage that have rows: rejected ones and uploaded files. They are recognized
// by name, because a storage has many addresses: aliases of its host, mounts, snapshots.
var privateFolders = []string{"seikan-rejected", "seikan-uploads"}

// stagingFolder is where a checkpoint storage keeps the objects that it is writing. File sinks use folders of the same name for
// their uncommitted files, so only the entries that match unfinishedObject are private.
const stagingFolder = ".seikan-tmp"

// unfinishedObject matches the names that the local and the HDFS storage give to the entries of stagingFolder.
var unfinishedObject = regexp.MustCompile(`(?i)^([0-9a-f]{24}|claim-[0-9a-f]{32})$`)

// Error is a path that was refused. A retry cannot change that.
type Error struct {
	fs.PathError
	Protected string // the directory or file that jobs must not reach; empty if the path is outside the allowed ones
}

// Unwrap returns the error as the file system would give it.
func (e *Error) Unwrap() error { return &e.PathError }

// IsPermanentError implements retry.PermanentError.
func (*Error) IsPermanentError() {}

// Of returns the given paths with links resolved, and /proc: it shows the environment of processes,
// which may hold secrets.
func Of(paths ...string) Paths { return Paths{{path: "/proc"}}.with(paths, false) }

// Within also limits jobs to some directories, if there are any. Protected paths inside them stay protected.
func (p Paths) Within(dirs ...string) Paths { return slices.Clone(p).with(dirs, true) }

// WithSecrets also protects the absolute paths of a source of secrets. They need not exist yet.
func (p Paths) WithSecrets(paths ...string) Paths {
	p = slices.Clone(p)
	for _, path := range paths {
		if path != "" {
			p = append(p, rule{path: path, secrets: true, rotates: true})
		}
	}
	return p
}

// WithFiles also protects single files, such as keys and passwords, wherever their links lead after a rotation.
func (p Paths) WithFiles(paths ...string) Paths {
	p = slices.Clone(p)
	for _, path := range paths {
		if abs, err := filepath.Abs(path); path != "" && err == nil {
			p = append(p, rule{path: abs, rotates: true})
		}
	}
	return p
}

// WithKeytabs is WithFiles for keytabs, which Keytab still allows.
func (p Paths) WithKeytabs(paths ...string) Paths {
	added := Paths{}.WithFiles(paths...)
	for i := range added {
		added[i].keytab = true
	}
	return slices.Concat(p, added)
}

// WithLogs also protects the files below dir whose names match. The others stay usable, because dir may be a shared one, such as /tmp.
func (p Paths) WithLogs(dir string, names *regexp.Regexp) Paths {
	added := Paths{}.with([]string{dir}, false)
	for i := range added {
		added[i].names = names
	}
	return slices.Concat(p, added)
}

// HasSecrets reports whether a source of secrets is protected.
func (p Paths) HasSecrets() bool {
	return slices.ContainsFunc(p, func(r rule) bool { return r.secrets })
}

// Remote refuses a file of HDFS or of an object store that is in a private folder of a checkpoint storage, which a job could
// otherwise read with the node's own credentials. location may begin with the endpoint and the bucket.
func (p Paths) Remote(op, location string) error {
	if len(p) == 0 {
		return nil
	}
	if strings.Contains(location, "/.reserved/.inodes/") {
		why := fmt.Errorf("jobs cannot address files by their inode; use the path: %w", fs.ErrPermission)
		return &Error{PathError: fs.PathError{Op: op, Path: location, Err: why}}
	}
	parts := strings.Split(location, "/")
	for i, part := range parts {
		if decoded, err := url.PathUnescape(part); err == nil { // an endpoint may have a path
			parts[i] = decoded
		}
	}
	return refusePrivateFolder(op, strings.Join(parts, "/"))
}

// refusePrivateFolder refuses a path that has one of the privateFolders in it, or an unfinished object of a storage.
func refusePrivateFolder(op, path string) error {
	parent := ""
	for part := range strings.SplitSeq(path, "/") {
		isPrivate := slices.ContainsFunc(privateFolders, func(name string) bool { return strings.EqualFold(name, part) })
		isUnfinished := strings.EqualFold(parent, stagingFolder) && unfinishedObject.MatchString(part)
		if isPrivate || isUnfinished {
			why := fmt.Errorf("the name %s belongs to a checkpoint storage, which jobs must not reach; keep data elsewhere: %w",
				part, fs.ErrPermission)
			return &Error{Protected: part, PathError: fs.PathError{Op: op, Path: path, Err: why}}
		}
		parent = part
	}
	return nil
}

func (p Paths) with(paths []string, allowed bool) Paths {
	for _, path := range paths {
		if path == "" {
			continue
		}
		if abs, err := filepath.Abs(path); err == nil {
			p = append(p, rule{path: resolve(abs), allowed: allowed})
		}
	}
	return p
}

// File refuses an open file that is protected or is in a protected directory, whatever links led to it.
func (p Paths) File(f *os.File) error {
	if len(p) == 0 {
		return nil
	}
	path, err := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", f.Fd()))
	if err != nil { // not Linux
		path = resolve(f.Name())
	}
	return p.refuse("open", path, false)
}

// Path refuses a path that is protected or is in a protected directory.
func (p Paths) Path(op, path string) error { return p.check(op, path, false) }

// Keytab is Path for a file that is only used for a Kerberos login, which does not disclose its keys. Jobs often share a principal
// with the checkpoint storage, so a keytab of the node is refused only if another rule protects it.
func (p Paths) Keytab(path string) error {
	return slices.DeleteFunc(slices.Clone(p), func(r rule) bool { return r.keytab }).Path("open", path)
}

// Tree refuses what Path does, and directories that contain a protected path.
func (p Paths) Tree(op, path string) error { return p.check(op, path, true) }

// check resolves a path and applies the rules. With tree, a directory that contains a protected path is refused, too.
func (p Paths) check(op, path string, tree bool) error {
	if len(p) == 0 {
		return nil
	}
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return err
		}
		path = dir + "/" + path
	}
	// Callers may or may not clean the path, and .. after a link leads to another place in each case.
	clean := filepath.Clean(path)
	if err := p.refuse(op, resolve(clean), tree); err != nil || clean == path {
		return err
	}
	return p.refuse(op, resolve(path), tree)
}

// refuse applies the rules to a resolved path.
func (p Paths) refuse(op, path string, tree bool) error {
	var allowed []string
	for _, r := range p {
		if r.allowed {
			allowed = append(allowed, r.path)
			continue
		}
		if r.rotates {
			r.path = resolve(filepath.Clean(r.path))
		}
		covered := within(path, r.path) && (r.names == nil || r.names.MatchString(filepath.Base(path)))
		if covered || (tree && within(r.path, path)) {
			what := "configuration, keys or state"
			if r.names != nil {
				what = "logs"
			}
			why := fmt.Errorf("%s holds %s of this node, which jobs must not reach; keep data elsewhere: %w",
				r.path, what, fs.ErrPermission)
			return &Error{Protected: r.path, PathError: fs.PathError{Op: op, Path: path, Err: why}}
		}
	}
	if err := refusePrivateFolder(op, path); err != nil {
		return err
	}
	if len(allowed) == 0 || slices.ContainsFunc(allowed, func(dir string) bool { return within(path, dir) }) {
		return nil
	}
	why := fmt.Errorf("jobs may only use files in %s; an admin can add folders to seatunnel.seikan.allowed-folders: %w",
		strings.Join(allowed, ", "), fs.ErrPermission)
	return &Error{PathError: fs.PathError{Op: op, Path: path, Err: why}}
}

func within(path, dir string) bool {
	return path == dir || strings.HasPrefix(path, strings.TrimSuffix(dir, "/")+"/")
}

// resolve follows the links of a path as far as it exists.
func resolve(path string) string {
	real, err := filepath.EvalSymlinks(path)
	if err == nil {
		return real
	}
	parent, name := filepath.Split(strings.TrimRight(path, "/"))
	if parent == "" || !errors.Is(err, fs.ErrNotExist) {
		return path
	}
	parent = resolve(parent)
	if target, err := os.Readlink(path); err == nil { // creating a file through a dangling link creates its target
		if !filepath.IsAbs(target) {
			target = parent + "/" + target
		}
		return resolve(target)
	}
	return filepath.Join(parent, name)
}
