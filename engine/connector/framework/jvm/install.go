package jvm

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
)

var home atomic.Pointer[func() string]

// SetHome tells how to find SEATUNNEL_HOME. By default, the environment has it.
func SetHome(find func() string) { home.Store(&find) }

// Home returns SEATUNNEL_HOME, or "".
func Home() string {
	if find := home.Load(); find != nil {
		return (*find)()
	}
	return os.Getenv("SEATUNNEL_HOME")
}

// Jars returns the only files from which drivers and libraries are loaded: those in lib and plugins/*/lib of a SEATUNNEL_HOME, which may be "".
func Jars(home string) (paths []string) {
	if home == "" {
		return nil
	}
	for _, pattern := range []string{"lib/*.jar", "plugins/*/lib/*.jar"} {
		names, _ := fs.Glob(os.DirFS(home), pattern) // the pattern is valid
		for _, name := range names {
			paths = append(paths, filepath.Join(home, name))
		}
	}
	return paths
}

// Java returns the path of the program, or an error that says what to install.
func Java() (string, error) {
	name := "java"
	if dir := os.Getenv("JAVA_HOME"); dir != "" {
		name = filepath.Join(dir, "bin", name)
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("JDBC drivers and hosted connectors need Java 8 or later, and %s was not found: "+
			"install it on every node (Debian: apt install default-jre-headless), or set JAVA_HOME", name)
	}
	return path, nil
}
