package postgrescdc

import (
	"fmt"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// gap is why a job does not see every row or every change of a table.
type gap struct {
	option     string // of the job file
	text, help string
	statement  string      // help, if that is complete SQL
	code       report.Code // if the job continues with the gap
	inLog      bool        // changes are missing; otherwise the log has all rows of the table, and a query does not
}

func (g gap) String() string { return g.text + "; " + g.help }

// The message for an unobtainable column, and its remedy.
const (
	lacksGenerated = "the log does not have the generated column %s of table %s, nor a key by which to read it"
	keyOrSkip      = "give the table a primary key without generated columns, or set generated-columns = skip"
)

// gaps returns those of a table, apart from a publication that lacks it.
func (db *database) gaps(t *record.Schema, e *entry) (out []gap) {
	table := quoted(t.Path.Schema, t.Path.Table)
	name := quoted(db.publication.name)
	p := e.Publication
	add := func(applies bool, option, help, format string, args ...any) {
		if applies {
			out = append(out, gap{option: option, text: fmt.Sprintf(format, args...), help: help, code: report.ChangesMissed, inLog: true})
		}
	}
	addSolved := func(applies bool, option, statement, format string, args ...any) {
		if add(applies, option, statement, format, args...); applies {
			out[len(out)-1].statement = statement
		}
	}
	var unlisted []string
	for _, a := range e.Attributes {
		if a.Unlisted && !a.Generated {
			unlisted = append(unlisted, a.Name)
		}
	}
	again := "ALTER PUBLICATION " + name + " DROP TABLE ONLY " + table + "; ALTER PUBLICATION " + name + " ADD TABLE ONLY " + table
	unlogged := e.unlogged()
	add(e.Partition, "table-names", "name the partitioned table", "table %s is a partition, whose changes are in the log of the whole table", table)
	addSolved(unlogged && e.Kind != "p", "table-names", "ALTER TABLE "+table+" SET LOGGED", "table %s is unlogged, so its changes are not in the log", table)
	add(unlogged && e.Kind == "p", "table-names", "ALTER TABLE … SET LOGGED, or detach it", "a partition of table %s is unlogged or foreign, so its changes are not in the log", table)
	generated := e.unobtainable(schemadiff.Key(t))
	add(generated != "", generatedColumns, keyOrSkip, lacksGenerated, generated, table)
	addSolved(p.Filtered, "debezium", again, "publication %s has a row filter for table %s, so the log lacks the changes of the other rows", name, table)
	addSolved(len(unlisted) > 0, "debezium", again, "the column list of publication %s omits (%s) of table %s", name, strings.Join(unlisted, ", "), table)
	addSolved(p.Exists && !p.Complete, "debezium", "ALTER PUBLICATION "+name+" SET (publish = 'insert, update, delete, truncate')",
		"publication %s omits some kinds of changes", name)
	addSolved(p.Exists && !p.ViaRoot && e.Kind == "p", "debezium", "ALTER PUBLICATION "+name+" SET (publish_via_partition_root = true)",
		"publication %s has the changes of table %s under the names of its partitions, so none of them arrives", name, table)
	if len(e.Children) > 0 && !db.mirror { // a mirror reads only the table's own rows
		out = append(out, gap{option: "table-names", code: report.ChangesMissed,
			help: "name the inheriting tables as well, and use their copies",
			text: fmt.Sprintf("other tables inherit from table %s: their rows are copied with it, but their changes are not applied to it", table)})
	}
	if e.Hidden {
		bypass := "ALTER ROLE " + quoted(db.user) + " BYPASSRLS"
		out = append(out, gap{option: "username", code: report.ReadIncomplete, help: bypass, statement: bypass,
			text: fmt.Sprintf("row-level security may hide rows of table %s from the user, and the copy lacks them", table)})
	}
	return out
}
