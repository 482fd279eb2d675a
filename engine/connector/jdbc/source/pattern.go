package source

import (
	"context"
	"database/sql"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// namedTable is a table to read, with the block that has its options.
type namedTable struct {
	block *option.Values
	name  string
}

// namedTables replaces each pattern by the tables that match it, in alphabetical order. The first pattern that matches a table takes it.
func namedTables(ctx context.Context, conn *sql.Conn, d dialect.Dialect, c connection.Config, entries []tables.Entry) ([]namedTable, error) {
	var out []namedTable
	var all []string
	matched := map[string]bool{}
	for _, entry := range entries {
		block := entry.Own
		name := strings.TrimSpace(block.String("table_path"))
		if !block.Bool("use_regex") {
			out = append(out, namedTable{block, name})
			continue
		}
		if block.Given("query") {
			return nil, block.Problem("use_regex", "false", "cannot be combined with query, which names one table")
		}
		pattern, err := regexp.Compile("^(?:" + name + ")$")
		if err != nil || name == "" {
			return nil, block.Problem("table_path", `a regular expression, such as shop\\.order_\\d+`, "%q is not a valid regular expression", name)
		}
		if all == nil {
			if all, err = dialect.StoredTables(ctx, conn, d); err != nil {
				return nil, err
			}
			all = slices.DeleteFunc(all, dialect.IsOwnTable)
		}
		found := false
		for _, t := range all {
			if slices.ContainsFunc(fullNames(d, c, t), pattern.MatchString) {
				found = true
				if !matched[t] {
					out, matched[t] = append(out, namedTable{block, t}), true
				}
			}
		}
		if !found {
			return nil, block.Problem("table_path", "", "none of the %d tables in the %s database matches %s", len(all), d.Name(), name)
		}
	}
	return out, nil
}

// withoutExcluded removes the tables that a pattern has found and exclude_tables matches.
func withoutExcluded(d dialect.Dialect, c connection.Config, opts *option.Values, named []namedTable) ([]namedTable, error) {
	if !slices.ContainsFunc(named, func(n namedTable) bool { return n.block.Bool("use_regex") }) {
		opts.Ignore("exclude_tables", "it applies to the tables that use_regex finds")
		return named, nil
	}
	found := len(named)
	for _, text := range opts.List("exclude_tables") {
		pattern, err := regexp.Compile("^(?:" + text + ")$")
		if err != nil {
			return nil, opts.Problem("exclude_tables", `regular expressions, such as log_\\d+`, "%q is invalid", text)
		}
		named = slices.DeleteFunc(named, func(n namedTable) bool {
			return n.block.Bool("use_regex") && slices.ContainsFunc(fullNames(d, c, n.name), pattern.MatchString)
		})
	}
	switch len(named) {
	case 0:
		return nil, opts.Problem("exclude_tables", "", "no table is left to read")
	case found:
		opts.Ignore("exclude_tables", "it matches none of the tables")
	}
	return named, nil
}

// withoutListed removes the tables that a pattern has found and that have an entry of their own.
func withoutListed(named []namedTable) []namedTable {
	listed := map[string]bool{}
	for _, n := range named {
		listed[n.name] = listed[n.name] || !n.block.Bool("use_regex")
	}
	return slices.DeleteFunc(named, func(n namedTable) bool { return listed[n.name] && n.block.Bool("use_regex") })
}

// fullNames returns the names by which a pattern may mean a table: alone, and after its schema and its database.
func fullNames(d dialect.Dialect, c connection.Config, table string) []string {
	path, _ := record.ParseTablePath(table, true) // it comes from the catalog
	out := []string{path.String()}
	if schema := d.DefaultSchema(c.Endpoint); schema != "" && path.Schema == "" {
		out = append(out, schema+"."+path.Table)
	}
	if c.Target != nil && c.Target.Database != "" {
		for _, name := range out {
			out = append(out, c.Target.Database+"."+name)
		}
	}
	return out
}

// patterns are the expressions by which a source block chooses its tables.
type patterns struct{ include, exclude []*regexp.Regexp }

// patternsOf returns the patterns of a block, or nil if it has none. tablesOf reports the invalid ones.
func patternsOf(opts *option.Values) *patterns {
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil
	}
	add := func(to *[]*regexp.Regexp, text string) {
		if pattern, err := regexp.Compile("^(?:" + text + ")$"); err == nil {
			*to = append(*to, pattern)
		}
	}
	var s patterns
	for _, entry := range list.Entries {
		if entry.Own.Bool("use_regex") {
			add(&s.include, strings.TrimSpace(entry.Own.String("table_path")))
		}
	}
	if s.include == nil {
		return nil
	}
	for _, text := range opts.List("exclude_tables") {
		add(&s.exclude, text)
	}
	return &s
}

// namedObject finds the name in an entry of dialect.Definitions.LeftOut.
var namedObject = lazyregexp.New(`^(?:(?:(?:materialized )?view|sequence|event) (.+)|(?:function|procedure) ([^(]+)|PRAGMA (\w+))`)

// leavesOut reports whether the patterns of the source leave out the object of an entry of dialect.Definitions.LeftOut.
func (s *Source) leavesOut(about string) bool {
	m := namedObject.FindStringSubmatch(about)
	if m == nil || s.patterns == nil {
		return false
	}
	name := m[1] + m[2] + m[3]
	names := append(fullNames(s.dialect, s.config, name), name)
	matches := func(pattern *regexp.Regexp) bool { return slices.ContainsFunc(names, pattern.MatchString) }
	return !slices.ContainsFunc(s.patterns.include, matches) || slices.ContainsFunc(s.patterns.exclude, matches)
}

var _ plugin.Qualifier = (*Source)(nil)

// QualifiedNames returns the other names of a table that a pattern has found: those with its schema and its database.
// The plan lets transforms choose the table by them.
func (s *Source) QualifiedNames(table string) []string {
	if t, err := s.find(table); err != nil || !t.matched {
		return nil
	}
	return fullNames(s.dialect, s.config, table)[1:]
}
