package schema

import (
	"strings"

	"seikan/engine/foundation/report"
)

// lacks begins the cause of each definition that is not copied.
const lacks = "the target lacks "

// omitted returns the difference for a definition that is never copied, such as "view sales".
func omitted(about string) report.Difference {
	return report.Difference{Code: report.ObjectOmitted, Cause: lacks + about, Remedy: "create it in the target after the copy"}
}

func allOmitted(abouts []string) []report.Difference {
	out := make([]report.Difference, len(abouts))
	for i, about := range abouts {
		out[i] = omitted(about)
	}
	return out
}

// untranslated returns the difference for a definition that has no known equivalent in the target's SQL.
func untranslated(about string) report.Difference {
	d := omitted(about + ": it cannot be translated")
	d.Remedy = "write it in the target's SQL, and add it after the copy"
	return d
}

// refusedObject returns the difference for a definition that the database refuses. The reason may quote a row.
func refusedObject(about, reason string) report.Difference {
	d := omitted(about + ": the database refuses it")
	d.Remedy = "correct what the database's message names, then add it to the target, or drop the table and copy it again"
	d.Example = reason
	return d
}

// refusedPart is refusedObject for a note in dialect.IncompleteList. The note has the reason, which quotes no row,
// because the table was empty.
func refusedPart(note string) report.Difference {
	d := refusedObject("", "")
	d.Cause = lacks + note
	return d
}

// isAbout reports whether a difference gives a reason why a definition is not copied.
func isAbout(d report.Difference, about string) bool {
	return strings.HasPrefix(d.Cause, lacks+about+":")
}

// reportAll reports differences of the table's input. to may be nil.
func (s *Table) reportAll(to report.Reporter, differences ...report.Difference) {
	if to == nil {
		return
	}
	for _, d := range differences {
		d.Table = s.Input.Table()
		to(d)
	}
}
