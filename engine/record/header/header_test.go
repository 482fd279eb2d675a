package header

import (
	"slices"
	"strings"
	"testing"
)

// table splits lines at commas.
func table(lines ...string) [][]string {
	var rows [][]string
	for _, line := range lines {
		rows = append(rows, strings.Split(line, ","))
	}
	return rows
}

func TestColumnsAreFoundByNameOrPosition(t *testing.T) {
	columns := []string{"id", "name", "city"}
	for _, c := range []struct {
		name          string
		skipped, rows [][]string
		mode          Mode
		fields        []int
		skip          int
		missing       string
	}{
		{name: "no header", rows: table("1,Anna,Rome"), fields: []int{0, 1, 2}},
		{name: "no rows", fields: []int{0, 1, 2}},
		{name: "other order", skipped: table("id,city,name"), rows: table("1,Rome,Anna"), fields: []int{0, 2, 1}},
		{name: "other case and blanks", skipped: table("ID, City ,NAME"), rows: table("1,Rome,Anna"), fields: []int{0, 2, 1}},
		{name: "other names", skipped: table("Nr,Kunde,Ort"), rows: table("1,Anna,Rome"), fields: []int{0, 1, 2}},
		{name: "more columns", skipped: table("id,age,name,city"), rows: table("1,9,Anna,Rome"), fields: []int{0, 2, 3}},
		{name: "header not skipped", rows: table("id,name,city", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 1},
		{name: "title and header", rows: table("People", "", "id,name,city", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 3},
		{name: "only the title is skipped", skipped: table("People,,"), rows: table("id,name,city", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 1},
		{name: "header below data", rows: table("1,Anna,Rome", "id,name,city", "2,Bob,Oslo"), fields: []int{0, 1, 2}},
		{name: "some names skipped", skipped: table("id,town"), rows: table("1,Rome"), fields: []int{0, -1, -1}, missing: "name,city"},
		{name: "some names not skipped", rows: table("id,name,town", "1,Anna,Rome"), fields: []int{0, 1, -1}, skip: 1, missing: "city"},
		{name: "fewer columns", rows: table("id", "1"), fields: []int{0, -1, -1}, skip: 1, missing: "name,city"},
		{name: "a value equals a name", rows: table("1,city,Rome"), fields: []int{0, 1, 2}},
		{name: "by position", skipped: table("id,city,name"), rows: table("1,Rome,Anna"), mode: ByPosition, fields: []int{0, 1, 2}},
		{name: "by name", rows: table("", "Nr,name,Ort", "1,Anna,Rome"), mode: ByName, fields: []int{-1, 1, -1}, skip: 2, missing: "id,city"},
		{name: "names that other programs made up", rows: table("id,,id", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 1},
		{name: "some names are empty", skipped: table("id,,"), rows: table("1,Anna,Rome"), fields: []int{0, 1, 2}},
		{name: "underlined names", rows: table("id,name,city", "--,----,----", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 2},
		{name: "underlined names, skipped", skipped: table("id,name,city"), rows: table("--,----,----", "1,Anna,Rome"), fields: []int{0, 1, 2}, skip: 1},
		{name: "name given twice", skipped: table("id,name,city,city"), rows: table("1,Anna,Rome,Oslo"), fields: []int{0, 1, 2}},
	} {
		m, err := Find(columns, Sample{Skipped: c.skipped, Rows: c.rows}, c.mode)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		if !slices.Equal(m.Fields, c.fields) || m.Skip != c.skip || strings.Join(m.Missing, ",") != c.missing {
			t.Errorf("%s: fields %v, skip %d, missing %v; expected %v, %d, %s", c.name, m.Fields, m.Skip, m.Missing, c.fields, c.skip, c.missing)
		}
	}
}

func TestAnAmbiguousNameIsAnError(t *testing.T) {
	_, err := Find([]string{"id", "name"}, Sample{Skipped: table("id,x,name,name")}, Auto)
	if err == nil || !strings.Contains(err.Error(), `"name" more than once`) {
		t.Errorf("got %v", err)
	}
}

func TestOneColumnNeedsItsNameInTheFirstRow(t *testing.T) {
	for line, skip := range map[string]int{"name": 1, "Anna": 0, "": 2} {
		m, err := Find([]string{"name"}, Sample{Rows: table(line, "name", "Bob")}, Auto)
		if err != nil || m.Skip != skip {
			t.Errorf("%s: skip %d, %v", line, m.Skip, err)
		}
	}
}

func TestRowNamesHaveNoHeader(t *testing.T) {
	for name, c := range map[string]struct {
		rows [][]string
		want bool
	}{
		"R":                     {table("a,1,Anna", "b,2,Bob"), true},
		"delimiters at the end": {table("1,Anna,", "2,Bob,"), false},
		"comments":              {table("1,Anna,new", "1,Bob,old"), false},
		"one row differs":       {table("a,1,Anna", "2,Bob"), false},
	} {
		m, err := Find([]string{"name", "id"}, Sample{Rows: append(table("id,name"), c.rows...)}, Auto)
		if got := m.RowNames(c.rows); got != c.want || err != nil {
			t.Errorf("%s: %v, %v", name, got, err)
		}
		if want := []int{2, 1}; c.want && !slices.Equal(m.Fields, want) {
			t.Errorf("%s: fields %v, want %v", name, m.Fields, want)
		}
	}
}
