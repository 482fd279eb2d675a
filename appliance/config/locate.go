package config

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"seikan/engine/jobfile/conf"
)

// home finds SEATUNNEL_HOME from the flags, the environment or the program's bin directory.
func (l *loader) home() {
	from := "flag"
	home := l.o.Home
	if home == "" {
		home = l.o.Properties["SEATUNNEL_HOME"]
		from = "flag -DSEATUNNEL_HOME"
	}
	if home == "" {
		home = l.o.Env("SEATUNNEL_HOME")
		from = "environment SEATUNNEL_HOME"
	}
	if home == "" && l.o.Executable != "" {
		if bin := filepath.Dir(l.o.Executable); filepath.Base(bin) == "bin" {
			up := filepath.Dir(bin)
			for _, dir := range []string{filepath.Join(up, "share", "seikan"), up} { // of a package, of the tarball
				if _, err := l.o.ReadFile(filepath.Join(dir, "config", "seatunnel.yaml")); !errors.Is(err, fs.ErrNotExist) {
					home, from = dir, "location of the program"
					break
				}
			}
		}
	}
	l.cfg.Home = home
	if home != "" {
		l.set(Setting{Key: "SEATUNNEL_HOME", Value: home, From: from})
		l.dirs = append(l.dirs, filepath.Join(home, "config"))
	}
	l.dirs = append(l.dirs, ".")
}

func (l *loader) exists(path string) bool {
	_, err := l.o.ReadFile(path)
	return err == nil
}

// fileKind is a configuration file and everything that can set its path.
type fileKind struct {
	name, root, property, env, flag string
	shipped                         string // content to use if the file does not exist
}

// file finds and reads a file. If it does not exist, path is where it is expected.
func (l *loader) file(k fileKind) (data []byte, path string) {
	var why string
	switch {
	case k.flag != "":
		path, why = k.flag, "flag"
	case l.o.Properties[k.property] != "":
		path, why = l.o.Properties[k.property], "flag -D"+k.property
	case k.env != "" && l.o.Env(k.env) != "":
		path, why = l.o.Env(k.env), "environment "+k.env
	case l.props[k.property] != "":
		path, why = l.props[k.property], "JVM option -D"+k.property
	}
	if why != "" {
		data, err := l.o.ReadFile(path)
		if err != nil {
			l.unreadable(path, why, err)
		}
		l.found(k.name, path, why, err == nil)
		return data, path
	}
	stem := strings.TrimSuffix(k.name, ".yaml")
	for _, dir := range l.dirs {
		names := []string{k.name}
		if stem != k.name {
			names = append(names, stem+".yml")
		}
		why = "the working directory"
		if dir != "." {
			why = "SEATUNNEL_HOME"
		}
		for _, name := range names {
			path = filepath.Join(dir, name)
			data, err := l.o.ReadFile(path)
			if err == nil {
				l.found(k.name, path, why, true)
				return data, path
			}
			if errors.Is(err, fs.ErrPermission) && l.cfg.Role == Client && k.shipped != "" {
				l.found(k.name, path, why, false) // it may contain secrets, and clients do not need it
				l.cfg.Notes = append(l.cfg.Notes, "cannot read "+path+" as this user: using the shipped settings")
				return []byte(k.shipped), path
			}
			if !errors.Is(err, fs.ErrNotExist) {
				l.unreadable(path, why, err)
				l.found(k.name, path, why, false)
				return nil, path
			}
		}
	}
	path = filepath.Join(l.dirs[0], k.name)
	l.found(k.name, path, "", false)
	note := "expected at " + path
	if k.shipped != "" {
		note += "; the shipped settings apply"
		l.cfg.Notes = append(l.cfg.Notes, path+" does not exist: using the shipped settings")
	}
	l.set(Setting{Key: "file " + k.name, Value: "none", From: "default", Note: note})
	return []byte(k.shipped), path
}

func (l *loader) unreadable(path, why string, err error) {
	message, help := err.Error(), "from "+why
	switch {
	case errors.Is(err, fs.ErrNotExist):
		message = fmt.Sprintf("Error: File %s does not exist.", path)
	case errors.Is(err, fs.ErrPermission):
		message = "this user cannot read " + path
		help = "run the command as root or as the node's user; a node must be able to read the file"
	}
	l.fail(conf.Pos{}, codeFile, help, "%s", message)
}

func (l *loader) found(name, path, why string, found bool) {
	l.cfg.Files = append(l.cfg.Files, File{Name: name, Path: path, Found: found, Why: why})
	if found {
		l.set(Setting{Key: "file " + name, Value: path, From: why})
	}
}

// document returns the parsed content of a file. If the file does not exist, that is the shipped settings,
// with positions without a file name.
func (l *loader) document(k fileKind) (tree *conf.Node, path string) {
	data, path := l.file(k)
	shown := path
	if !l.cfg.Files[len(l.cfg.Files)-1].Found {
		shown = ""
	}
	return l.overridden(k.root, l.source().tree(k.root, shown, data)), path
}
