package doctor

import (
	"fmt"
	"io/fs"
	"path/filepath"
)

// Foreign are files in a directory of the node that its user cannot write to.
type Foreign struct {
	Dir   string
	Count int
	First File
}

// foreign searches the state and log directories, as far as this user can read them.
func foreign(owner Account, dirs ...string) (out []Foreign) {
	for _, dir := range dirs {
		dir, err := filepath.EvalSymlinks(dir)
		if err != nil || !owner.Known {
			continue
		}
		s := Foreign{Dir: dir}
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || (path != dir && !d.Type().IsRegular()) { // such as lost+found
				return nil
			}
			if f := file(path); f.Exists && f.UID != owner.UID && !f.writableBy(owner) {
				s.Count++
				if s.Count == 1 {
					s.First = f
				}
			}
			return nil
		})
		out = append(out, s)
	}
	return out
}

func ownership(f Facts) []Finding {
	l := list{check: "ownership"}
	for _, s := range f.Foreign {
		if s.Count == 0 {
			l.good(s.Dir, "the node's user can write to all files")
			continue
		}
		l.add(Problem, s.Dir, fmt.Sprintf("the node's user (%[2]d) cannot write to %[1]s, such as %[3]s (mode %04[4]o, owner %[5]d:%[6]d)",
			counted(s.Count, "file"), f.Owner.UID, s.First.Path, s.First.Mode.Perm(), s.First.UID, s.First.GID),
			"files that belong to the node's user; another user, such as root, may have started a node here", fmt.Sprintf("chown -R %d %s", f.Owner.UID, s.Dir))
	}
	return l.all
}
