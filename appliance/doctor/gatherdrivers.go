package doctor

import (
	"archive/zip"
	"context"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"

	"seikan/appliance/config"
	"seikan/engine/connector/framework/jvm"
	"seikan/engine/connector/hosted"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// Drivers are the facts about Java and the jars that it would load. Without jars, Java is not looked at.
type Drivers struct {
	Names      []string // of the jars that register a JDBC driver
	Unreadable error
	Java       string // its version
	JavaError  error
	NoJIT      bool // the unit has MemoryDenyWriteExecute
}

func driverFacts(ctx context.Context, home, unit string, hostsConnectors bool) (d Drivers) {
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
	if d.Names == nil && !hostsConnectors {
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

// hostedJars returns Facts.Hosted. It reads only the jars of the allowed plugins.
func hostedJars(c *config.Config) map[string]HostedJar {
	out := map[string]HostedJar{}
	for _, h := range hosted.Installed(c.Home) {
		if isNative := plugin.FindSpec(h.Kind, h.Name) != nil && plugin.FindHosted(h.Kind, h.Name) == nil; isNative {
			continue
		}
		jar := HostedJar{Plugin: h.Name, Path: h.Jar}
		if submit.HostedGrants(c.Hosted.Allow).Allows(h.Name) {
			jar.SHA256, jar.Unreadable = h.Digest()
		}
		if c.Home == jvm.Home() {
			jar.Incomplete = plugin.WhyNotHosted(h.Kind, h.Name)
		}
		out[strings.ToLower(h.Name)] = jar
	}
	return out
}
