package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/storage/open"
)

// matrixPage returns the reference page with one row per connector.
func matrixPage() string {
	type row struct{ source, sink, delivery string }
	rows := map[string]row{}
	for _, s := range plugin.Specs("source") {
		rows[s.Name] = row{source: fmt.Sprintf("%s [Options](%s)", cell(s.Summary), pageName(s))}
	}
	for _, s := range plugin.Specs("sink") {
		rows[s.Name] = row{rows[s.Name].source, fmt.Sprintf("%s [Options](%s)", cell(s.Summary), pageName(s)), deliveryOf(s)}
	}
	var b strings.Builder
	b.WriteString(generated + "\n# Connector matrix\n\nThe [connector guides](../connectors/README.md) cover setup and list the servers used in tests. " +
		"Exactly-once delivery\nalso depends on the source and on the job's privileges; see [delivery guarantees](../guarantees.md).\n\n" +
		"| Connector | Source | Sink | Sink guarantee |\n|---|---|---|---|\n")
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		r := rows[name]
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", name, r.source, r.sink, r.delivery)
	}
	return b.String()
}

// storageKeysPage returns the reference page for the keys of each kind of storage.
func storageKeysPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Storage keys\n\nThese keys configure the [checkpoint storage](../storage/README.md) and the map-store.\n")
	for _, kind := range open.Kinds {
		fmt.Fprintf(&b, "\n## %s\n\n%s", kind, open.Table(kind))
	}
	return b.String()
}
