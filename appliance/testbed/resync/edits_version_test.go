//go:build cdc

package resync

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// editedTables are the tables of the source. They have the same columns.
var editedTables = [...]string{"ants", "bees", "cats", "dogs"}

// choices are what a version does with one table.
type choices struct {
	omitted   bool
	converted string // the type of n
	filter    string
	mask      string
	excluded  string
	renamed   string // the new name of city
}

// version is what the edits of a job have made of it.
type version struct {
	prefix string // of the targets
	tables [len(editedTables)]choices
}

func (v version) String() string {
	var tables []string
	for i, c := range v.tables {
		if !c.omitted {
			chosen := strings.Fields(fmt.Sprintln(c.converted, c.filter, c.mask, c.excluded, c.renamed))
			tables = append(tables, fmt.Sprint(v.prefix+editedTables[i], chosen))
		}
	}
	return strings.Join(tables, " ")
}

// another returns one of the values that differs from old.
func another(r *rand.Rand, old string, values ...string) string {
	return oneOf(r, slices.DeleteFunc(values, func(v string) bool { return v == old }))
}

func oneOf(r *rand.Rand, values []string) string { return values[r.IntN(len(values))] }

// kindsOfEdits is the number of cases in edit.
const kindsOfEdits = 7

// edit makes one kind of change to a table.
func (v *version) edit(r *rand.Rand, kind int) {
	c := &v.tables[slices.Index(editedTables[:], oneOf(r, v.names()))]
	switch kind {
	case 0:
		v.prefix = another(r, v.prefix, "a_", "b_", "c_")
	case 1:
		c = &v.tables[len(v.tables)-1-r.IntN(2)] // few tables come and go, so that they return
		c.omitted = !c.omitted
	case 2:
		c.converted = another(r, c.converted, "", "bigint", "string")
	case 3:
		c.filter = another(r, c.filter, "", "kind <> 0", "kind <> 1")
	case 4:
		c.mask = another(r, c.mask, "", `mail = "hash"`, `mail = "null"`, `mail = "keep_last:2"`, `id = "hash"`)
	case 5:
		c.excluded = another(r, c.excluded, "", "note", "kind")
	case 6:
		c.renamed = another(r, c.renamed, "", "town", "place")
	}
}

// names returns the tables that the version reads.
func (v version) names() (out []string) {
	for i, c := range v.tables {
		if !c.omitted {
			out = append(out, editedTables[i])
		}
	}
	return out
}

// list formats the full name of each table that the version reads.
func (v version) list(j savedJob, format string) string {
	var entries []string
	for _, name := range v.names() {
		entries = append(entries, fmt.Sprintf(format, j.table(name)))
	}
	return strings.Join(entries, ", ")
}

// transforms returns the transforms that read the output "source", and the name of their own output.
func (v version) transforms(j savedJob) (text, output string) {
	output = "source"
	add := func(plugin, format string, choice func(choices) string) {
		var entries []string
		for i, c := range v.tables {
			if value := choice(c); value != "" && !c.omitted {
				entries = append(entries, fmt.Sprintf("{ table_path = %q, "+format+" }", j.table(editedTables[i]), value))
			}
		}
		if len(entries) == 0 {
			return
		}
		const block = "%[1]s { plugin_input = %[2]s, plugin_output = %[1]s, table_transform = [%[3]s] }\n"
		text += fmt.Sprintf(block, plugin, output, strings.Join(entries, ", "))
		output = plugin
	}
	add("Convert", "columns = [{ column = n, type = %s }]", func(c choices) string { return c.converted })
	add("Sql", `query = "select * from dual where %s", engine = ANSI`, func(c choices) string { return c.filter })
	add("Mask", "columns { %s }", func(c choices) string { return c.mask })
	add("Filter", "exclude_fields = [%s]", func(c choices) string { return c.excluded })
	add("FieldRename", `replacements_with_regex = [{ replace_from = "^city$", replace_to = %s }]`,
		func(c choices) string { return c.renamed })
	return text, output
}

// file returns the job file. source is a plugin without its closing brace, and sink has further options of the sink.
func (v version) file(j savedJob, env, source, schema, sink string) string {
	transforms, output := v.transforms(j)
	return fmt.Sprintf(`env { %s }
source { %s, %s, plugin_output = source } }
transform { %s }
sink { Jdbc { %s, plugin_input = %s, generate_sink_sql = true, table = "%s.%s${table_name}"
%s } }`, env, source, j.source.login, transforms, j.target.login, output, schema, v.prefix, sink)
}
