package doctor

import (
	"archive/zip"
	"context"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"

	"seikan/engine/connector/framework/jvm"
)

// Drivers are the facts about Java and the jars that it would load. Without jars, Java is not looked at.
type Drivers struct {
	Names      []string // of the jars that register a JDBC driver
	Unreadable error
	Java       string // its version
	JavaError  error
	NoJIT      bool // the unit has MemoryDenyWriteExecute
}

func driverFacts(ctx context.Context, home, unit string) (d Drivers) {
	for _, path := range jvm.Jars(home) {
		jar, err := zip.OpenReader(path)
		if err != nil {
			d.Unreadable = fmt.Errorf("%s: %w", filepath.Base(path), err)
			continue
		}
		if _, err := fs.Stat(jar, "META-INF/services/java.sql.Driver"); err == nil {
			d.Names = append(d.Names, filepath.Base(path))
		}
		_ = jar.Close()
	}
	if d.Names == nil {
		return d
	}
	java, err := jvm.Java()
	d.JavaError = err
	if err == nil {
		version, err := exec.CommandContext(ctx, java, "-version").CombinedOutput()
		d.Java, _, _ = strings.Cut(string(version), "\n")
		if err != nil {
			d.JavaError = fmt.Errorf("%s does not run: %w", java, err)
		}
	}
	if unit != "" {
		setting, _ := exec.CommandContext(ctx, "systemctl", "show", "--value", "-p", "MemoryDenyWriteExecute", unit).Output()
		d.NoJIT = strings.TrimSpace(string(setting)) == "yes"
	}
	return d
}
