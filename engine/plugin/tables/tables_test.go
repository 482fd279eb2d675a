package tables

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

func parseBlock(t *testing.T, text string) *option.Values {
	t.Helper()
	fields := []option.Option{{Key: "table"}, {Key: "database"}}
	list := option.Option{Key: "table_list", Type: option.Objects, Fields: fields}
	spec := &option.Spec{Name: "X", Kind: "source", Options: append([]option.Option{list}, fields...)}
	node, err := conf.Parse("job.conf", []byte(text), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	block, problems := spec.Parse(node)
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	return block
}

// claimAll reads a list as a connector does, and returns the names of the tables.
func claimAll(syntax Syntax, block *option.Values) (string, error) {
	list, err := syntax.Parse(block)
	if err != nil {
		return "", err
	}
	var names []string
	if !list.Explicit {
		names = append(names, "block")
	}
	for _, entry := range list.Entries {
		name := entry.Own.String("table")
		if err := list.Claim(entry.Own, name); err != nil {
			return "", err
		}
		names = append(names, name)
	}
	return strings.Join(names, " "), nil
}

func TestListsAndTheirErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, emptyLabel, block, want string }{
		{"no list", "", "table = a", "block a"},
		{"no list, where an empty one is an error", "one table", "table = a", "block a"},
		{"file order", "", "table_list = [{table = b}, {table = a}]", "b a"},
		{"the list hides the block", "", "table = a, table_list = [{table = b}]", "b"},
		{"an empty list counts as none", "", "table = a, table_list = []", "block a"},
		{"an empty list is an error", "one table", "table = a\ntable_list = []", "line 2, table_list: the list is empty (one table)"},
		{"duplicate", "", "table_list = [{table = a},\n{table = b},\n{table = a}]", `line 3, table_list.table: two tables are called "a" (rename it)`},
		{"names are case-sensitive", "", "table_list = [{table = a}, {table = A}]", "a A"},
	} {
		syntax := Syntax{Key: "table_list", EmptyLabel: c.emptyLabel, Duplicate: DuplicateAt("table", "rename it")}
		got, err := claimAll(syntax, parseBlock(t, c.block))
		if problem, ok := errors.AsType[conf.Diagnostic](err); ok {
			_, message, _ := strings.Cut(problem.Message, ": ")
			got = fmt.Sprintf("line %d, %s: %s (%s)", problem.Pos.Line, problem.Option, message, problem.Label)
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestListedDoesNotFallBackToTheBlock(t *testing.T) {
	t.Parallel()
	for block, want := range map[string]int{"table = a": 0, "table_list = []": 0, "table_list = [{table = a}]": 1} {
		if got := (Syntax{Key: "table_list"}).Listed(parseBlock(t, block)); len(got) != want {
			t.Errorf("%s: %d entries, want %d", block, len(got), want)
		}
	}
}

func TestInheritance(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ block, from, inherited string }{
		{"table_list = [{table = a}]", "", ""},
		{"database = outer, table = a", "outer", "outer"},
		{"database = outer, table_list = [{table = a}]", "outer", "outer"},
		{"database = outer, table_list = [{database = inner}]", "inner", "inner"},
		{`database = outer, table_list = [{database = ""}]`, "", "outer"},
	} {
		list, err := Syntax{Key: "table_list"}.Parse(parseBlock(t, c.block))
		if err != nil {
			t.Fatal(err)
		}
		entry := list.Entries[0]
		if got := entry.From("database").String("database"); got != c.from {
			t.Errorf("%s: From gives %q, want %q", c.block, got, c.from)
		}
		if got := entry.Inherited("database"); got != c.inherited {
			t.Errorf("%s: Inherited gives %q, want %q", c.block, got, c.inherited)
		}
	}
}
