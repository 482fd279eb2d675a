package local

import (
	"os"
	"slices"
	"strings"

	"seikan/appliance/config"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// installedCompatibility is jobs.Host.Compatibility. Other problems of the configuration matter only to nodes.
func installedCompatibility() (plugin.Compatibility, error) {
	program, _ := os.Executable() // without it, only the environment and the working directory lead to the configuration
	cfg, problems := config.Load(config.Options{Role: config.Client, Executable: program})
	problems = slices.DeleteFunc(problems, func(p conf.Diagnostic) bool { return !strings.HasSuffix(p.Option, plugin.CompatibilityKey) })
	return plugin.Compatibility{Forms: cfg.Compatibility, Zone: cfg.JVM.TimeZone}, problems.Err()
}
