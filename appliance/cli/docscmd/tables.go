package docscmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/appliance/cli/connectorscmd"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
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
		rows[s.Name] = row{rows[s.Name].source, fmt.Sprintf("%s [Options](%s)", cell(s.Summary), pageName(s)), connectorscmd.DeliveryOf(s)}
	}
	var b strings.Builder
	b.WriteString(generated + "\n# Connector matrix\n\nThe [connector guides](../connectors/README.md) cover setup and list the servers used in tests. " +
		"Exactly-once delivery\nalso depends on the source and on the job's privileges; see [delivery guarantees](../guarantees.md).\n\n" +
		"| Connector | Source | Sink | Sink guarantee |\n|---|---|---|---|\n")
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		r := rows[name]
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", name, r.source, r.sink, r.delivery)
	}
	return b.String() + guaranteesSection() + promisesSection()
}

// guaranteesSection returns the table of what the planner guarantees for each sink and kind of source. Sinks with the same cells share a row.
func guaranteesSection() string {
	var ends []string // of the rows, after the names of the sinks
	sinks := map[string][]string{}
	add := func(s *option.Spec, end string) {
		if sinks[end] == nil {
			ends = append(ends, end)
		}
		sinks[end] = append(sinks[end], fmt.Sprintf("[%s](%s)", s.Name, pageName(s)))
	}
	for _, s := range plugin.Specs("sink") {
		f, _ := plugin.FindSink(s.Name)
		d := catalog.DeliveryOf(f)
		add(s, guaranteeCells(d.Usual, false))
		if d.Key != "" && d.Best >= plugin.TwoPhaseCommit {
			add(s, fmt.Sprintf(" with `%s = %s`%s", d.Key, d.Value, guaranteeCells(d.Best, true)))
		}
	}
	var b strings.Builder
	b.WriteString("\n## Guarantees\n\nThe guarantee of a job depends on its sink and on [how its source continues](../guarantees.md#kinds-of-source) after a failure. " +
		"The table shows the best case;\n`seikan check` also considers the tables and privileges of a job.\n\n" +
		"| Sink | Replayable source | Resumable source | Rereading source |\n|---|---|---|---|\n")
	for _, end := range ends {
		fmt.Fprintf(&b, "| %s%s\n", strings.Join(sinks[end], ", "), end)
	}
	return b.String()
}

// guaranteeCells returns a cell for each kind of source. requested says that the job asks for the guarantee with an option.
func guaranteeCells(g plugin.Guarantee, requested bool) string {
	cells := " |"
	for _, source := range []plugin.SourceTraits{{Replayable: true, Stored: true}, {Stored: true}, {Rereads: true}} {
		switch once := plan.Deliver(source, g).ExactlyOnce; {
		case once && source.Replayable:
			cells += " exactly once |"
		case once:
			cells += " exactly once if the source does not change |"
		case requested && g == plugin.Ledger:
			cells += " rejected |"
		default:
			cells += " at least once |"
		}
	}
	return cells
}

// storageKeysPage returns the reference page for the keys of each kind of storage.
func storageKeysPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Storage keys\n\nThese keys configure the [checkpoint storage](../connectors/checkpoint-storage.md) and the map-store.\n")
	for _, kind := range open.Kinds {
		fmt.Fprintf(&b, "\n## %s\n\n%s", kind, open.Table(kind))
	}
	return b.String()
}
