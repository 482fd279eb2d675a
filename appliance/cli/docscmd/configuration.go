package docscmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/appliance/config"
)

// configurationPage lists every key of every configuration file, from the specs that parse them.
func configurationPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Configuration\n\n" +
		"A node reads `seatunnel.yaml`, `hazelcast.yaml` (`hazelcast-master.yaml` with `-r master`, `hazelcast-worker.yaml` with `-r worker`) and\n" +
		"`jvm_options` (`jvm_master_options`, `jvm_worker_options`) from `$SEATUNNEL_HOME/config`. A client reads `hazelcast-client.yaml` and\n" +
		"`jvm_client_options`. `seikan config check` shows the effective configuration, the source of each value, and keys without effect.\n\n" +
		"An unknown key is a warning that suggests the nearest known one. Keys of SeaTunnel and Hazelcast that have no effect here are accepted\n" +
		"and logged once at start; their descriptions say so.\n")
	for _, s := range config.Specs() {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n", s.Name, s.Summary)
		optionTable(&b, s.Options, s.Options, s.Rules, "")
	}
	b.WriteString("\n## jvm_options\n\nOptions of the JVM, from the file, the environment variable `JvmOption` and `-DJvmOption`; the last one wins. " +
		"All others have no effect.\n\n| Option | |\n|---|---|\n")
	all := config.JVMOptions()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(&b, "| `%s` | %s |\n", name, cell(all[name]))
	}
	return b.String()
}
