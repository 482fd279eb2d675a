//go:build databases

package differential

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// counts say how much a test has compared.
type counts struct{ copies, tables, values, rejected, warned int }

// comparison compares the tables of one copy.
type comparison struct {
	t        *testing.T
	from, to database
	said     report
	counts   *counts
	reported map[string]bool
}

// differ reports the first difference of each kind in a column.
func (c *comparison) differ(table *table, column int, format string, args ...any) {
	c.t.Helper()
	where := fmt.Sprintf("table %q, column %q %s: ", table.name, table.columns[column].label, table.columns[column].name)
	if !c.reported[where+format] {
		c.reported[where+format] = true
		c.t.Error(where + fmt.Sprintf(format, args...))
	}
}

func (c *comparison) table(table *table, source, target *content) {
	names := func(c *content) []string { return mapped(c.columns, func(c storedColumn) string { return c.name }) }
	if target == nil || !slices.Equal(names(source), names(target)) {
		c.t.Errorf("table %q with the columns %q is missing, or has other columns", table.name, names(source))
		return
	}
	c.counts.tables++
	for i, column := range source.columns {
		if created := target.columns[i].definition; c.from.product() == c.to.product() && created != column.definition {
			c.differ(table, i, "%s is created as %s", column.definition, created)
		}
	}
	for n := range target.rows {
		if source.rows[n] == nil {
			c.differ(table, 0, "the source has no row %s", n)
		}
	}
	for _, generated := range table.rows {
		n := generated.values[0]
		rows := source.rows[n]
		copies := target.rows[n]
		errors := c.said.rejected[rowID{table.name, n}]
		if len(copies)+len(errors) < len(rows) && c.replaced(table, rows[0], source) {
			c.counts.warned++
			continue
		}
		if len(copies)+len(errors) != len(rows) {
			key := slices.Concat(table.primary, table.unique, []int{0})
			c.differ(table, key[0], "row %s is %d times in the source, %d times in the target and %d times rejected; the key is %v: %.300s",
				n, len(rows), len(copies), len(errors), key[:len(key)-1], fmt.Sprint(rows))
			continue
		}
		for i, copied := range copies {
			c.row(table, rows[i], copied)
		}
		for _, text := range errors {
			c.rejection(table, generated.limit, rows[0], text)
		}
	}
}

// replaced reports whether the job has warned of a key column, and another row has a key with the same meaning.
func (c *comparison) replaced(table *table, row []value, source *content) bool {
	key := table.primary
	if key == nil {
		key = table.unique
	}
	if c.from.family() == c.to.family() || !slices.ContainsFunc(key, func(i int) bool { return c.said.warnsOf(table.name, table.columns[i].label) }) {
		return false
	}
	for n, others := range source.rows {
		differs := func(i int) bool {
			if _, padded := c.to.(bridged); padded && strings.TrimRight(row[i].text, " ") == strings.TrimRight(others[0][i].text, " ") {
				return false
			}
			return !row[i].means(others[0][i]) && moment(row[i].text) != moment(others[0][i].text)
		}
		if n != row[0].text && !slices.ContainsFunc(key, differs) {
			return true
		}
	}
	return false
}

func (c *comparison) row(table *table, source, target []value) {
	for i, v := range source {
		same := v.means(target[i])
		if c.from.product() == c.to.product() {
			same = v.class == target[i].class && v.printed == target[i].printed
		}
		switch {
		case same && v.class == null:
		case same:
			c.counts.values++
		case c.from.family() != c.to.family() && c.said.warnsOf(table.name, table.columns[i].label):
			c.counts.warned++
		default:
			c.differ(table, i, "%s became %s (%d rows)", v, target[i], len(table.rows))
		}
	}
}

// rejection checks that a row was rejected for the value in the column limit.
func (c *comparison) rejection(table *table, limit int, source []value, text string) {
	c.counts.rejected++
	switch {
	case strings.Contains(text, "1582-10-10 is invalid in the driver's calendar"): // Derby cannot store it
	case limit == 0 || c.from.family() == c.to.family():
		c.differ(table, limit, "a row that must arrive is rejected: %.400s", text)
	case !namesColumn(text, table.columns[limit].label):
		c.differ(table, limit, "the rejection of %s does not name the column: %.400s", source[limit], text)
	}
}

// namesColumn reports whether an error has the name of a column, as Seikan or a server writes it.
func namesColumn(text, name string) bool {
	return slices.ContainsFunc([]string{"column " + name + ":", "'" + name + "'", `"` + name + `"`, "`" + name + "`", "." + name + "'"},
		func(form string) bool { return strings.Contains(text, form) })
}
