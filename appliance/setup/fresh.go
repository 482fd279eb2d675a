package setup

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"seikan/appliance/config"
)

// IsFresh reports whether a node has never started, and its files are missing or as packaged. A node that joins a cluster with
// copies of that cluster's files is not fresh.
func IsFresh(c *config.Config) bool {
	if _, err := os.Stat(filepath.Join(c.StateDir, "raft")); !errors.Is(err, fs.ErrNotExist) {
		return false
	}
	for _, f := range c.Files {
		packaged, err := templates.ReadFile(path.Join("template", f.Name))
		if err != nil || !f.Found {
			continue
		}
		if text, err := os.ReadFile(f.Path); err != nil || !bytes.Equal(text, packaged) {
			return false
		}
	}
	return true
}
