package docscmd

import (
	"fmt"
	"strings"

	"seikan/engine/manage/seatunneldiff"
)

// deviationsPage lists where the output differs from SeaTunnel's.
func deviationsPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Deviations from SeaTunnel's output\n\n" +
		"`seikan check DIR` names the entries that apply to your job files. The first two tables come from running the same jobs on SeaTunnel 2.3.8: " +
		"files, Kafka, Jdbc with MySQL and PostgreSQL, MySQL-CDC, and the transforms. " +
		"[Differences from SeaTunnel](../compatibility.md) explains the setting `compatibility`, and covers job files, commands and the REST API.\n")
	table := func(heading string, minor bool) {
		b.WriteString("\n## " + heading + "\n\n| ID | Case | SeaTunnel | Seikan | Remedy |\n|---|---|---|---|---|\n")
		for _, e := range seatunneldiff.List {
			if e.Minor == minor && e.Topic == "" {
				writeDeviation(&b, e)
			}
		}
	}
	table("Other output", false)
	table("Minor deviations\n\nOrdinary rows keep their values, so these do not change the verdict. `-o json` lists them.", true)
	b.WriteString("\n## Expressions of the Sql transform\n\n" +
		"`price` is a DECIMAL(10,2) with the value 12.34, `count` is an INT, and `day` is a DATE. Only some of these were run on SeaTunnel.\n\n" +
		"| Expression | SeaTunnel | Seikan | `check` names the column |\n|---|---|---|---|\n")
	for _, e := range seatunneldiff.Expressions {
		detected := ""
		if e.IsDetected() {
			detected = "yes"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", cell(e.Example), cell(e.SeaTunnel), cell(e.Seikan), detected)
	}
	writeTopics(&b)
	return b.String()
}

// writeTopics lists the deviations in the behavior of each kind of plugin.
func writeTopics(b *strings.Builder) {
	b.WriteString("\n## Connectors\n\nMost of these were not run on both engines. Only an entry with a remedy changes the verdict.\n")
	topic := ""
	for _, e := range seatunneldiff.List {
		if e.Topic == "" {
			continue
		}
		if e.Topic != topic {
			topic = e.Topic
			b.WriteString("\n### " + topic + "\n\n| ID | Case | SeaTunnel | Seikan | Remedy |\n|---|---|---|---|---|\n")
		}
		writeDeviation(b, e)
	}
}

func writeDeviation(b *strings.Builder, e seatunneldiff.Entry) {
	fmt.Fprintf(b, "| `%s` | %s | %s | %s | %s |\n", e.ID, cell(e.Case), cell(e.SeaTunnel), cell(e.Seikan), cell(e.Remedy))
}
