package installed

import (
	"errors"
	"io/fs"
	"os"

	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
)

// LoadConfig reads the configuration and prints its errors and warnings. It returns false if there are errors.
func LoadConfig(t *terminal.Terminal, o config.Options) (*config.Config, bool) {
	o.Executable = t.Executable()
	cfg, problems := config.Load(o)
	if len(problems) > 0 && (o.Role != config.Client || problems.Err() != nil) {
		t.ShowFiles(problems)
	}
	return cfg, problems.Err() == nil
}

// LoadQuietly is LoadConfig without the warnings of a valid configuration.
func LoadQuietly(t *terminal.Terminal, o config.Options) (*config.Config, bool) {
	o.Executable = t.Executable()
	cfg, problems := config.Load(o)
	if problems.Err() == nil {
		return cfg, true
	}
	t.ShowFiles(problems)
	return cfg, false
}

// The default ports, and how many are tried if they are in use.
const (
	NodePort  = 5801
	HTTPPort  = 8080
	PortTries = 100
)

// Unreadable returns the paths of existing files that this user may not read.
func Unreadable(files []config.File) (paths []string) {
	for _, f := range files {
		r, err := os.Open(f.Path)
		switch {
		case err == nil:
			_ = r.Close()
		case errors.Is(err, fs.ErrPermission):
			paths = append(paths, f.Path)
		}
	}
	return paths
}
