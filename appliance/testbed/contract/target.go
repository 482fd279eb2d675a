package contract

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Target is a system as its own client sees it, for the checks of what values mean. Its maps are by the columns of meaning.go.
type Target struct {
	// Rows returns the rows of a table as JSON objects.
	Rows func(table string) (string, error)
	// Types returns a line for each column, with its name, a space and its type. If single values have types, it names all.
	Types func(table string) (string, error)
	// Native has a regular expression for the whole type that keeps the meaning of a column. The report must name the columns
	// that Native lacks, and no others.
	Native map[string]string
	// Questions are conditions that only the row with the ID 1 meets. Ask returns the IDs of the rows that meet one.
	Questions map[string]string
	Ask       func(table, question string) (string, error)
	// Options are those that the sink needs to accept all the values.
	Options string
	// Schemaless indicates that the source needs the schema option to know the types.
	Schemaless bool
	// Zoneless indicates that the type for instants is one for local times, so the source returns those of UTC.
	Zoneless bool
	// Ranged indicates that a column created for an INT holds no BIGINT, and Scaled that one for a decimal keeps only its scale.
	Ranged, Scaled bool
}

// content is a table as a Target has read it.
type content struct {
	rows  map[string]map[string]any // by ID
	types map[string]string         // by column
}

// read fails if two rows have the same ID.
func (t *Target) read(table string) (content, error) {
	c := content{rows: map[string]map[string]any{}, types: map[string]string{}}
	text, err := t.Rows(table)
	if err != nil {
		return c, err
	}
	rows, err := decodeRows(text)
	if err != nil {
		return c, err
	}
	for _, row := range rows {
		id := fmt.Sprint(row["id"])
		if c.rows[id] != nil {
			return c, fmt.Errorf("the row %s is doubled", id)
		}
		c.rows[id] = row
	}
	types, err := t.Types(table)
	for line := range strings.Lines(types) {
		column, declared, _ := strings.Cut(strings.TrimSpace(line), " ")
		c.types[column] = declared
	}
	return c, err
}

// loses reports whether a column is one of kinds, and has no type in the target that keeps its meaning.
func (t *Target) loses(column string) bool {
	return t.Native[column] == "" && slices.ContainsFunc(kinds, func(k kind) bool { return k.column == column })
}

func (t *Target) checkType(column, declared string) error {
	if !regexp.MustCompile(`^(?i:` + t.Native[column] + `)$`).MatchString(declared) {
		return fmt.Errorf("%s is stored as %s instead of %s", column, declared, t.Native[column])
	}
	return nil
}

func decodeRows(text string) (rows []map[string]any, _ error) {
	in := json.NewDecoder(strings.NewReader(text))
	for in.UseNumber(); in.More(); {
		var row map[string]any
		if err := in.Decode(&row); err != nil {
			return nil, fmt.Errorf("%w in %.300s", err, text)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// The normal forms of kinds. A value that is not of the kind remains as it is, and so equals no expected one.

func normalText(v any) string { return fmt.Sprint(v) }

func normalNumber(v any) string {
	if number, ok := new(big.Rat).SetString(fmt.Sprint(v)); ok {
		return number.RatString()
	}
	return fmt.Sprint(v)
}

// normalTime takes a time without a zone for UTC, as the functions of the targets do.
func normalTime(v any) string {
	text := strings.Replace(fmt.Sprint(v), "T", " ", 1)
	for _, layout := range []string{time.DateOnly, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07"} {
		if at, err := time.Parse(layout, text); err == nil {
			return at.UTC().String()
		}
	}
	return text
}

func normalJSON(v any) string {
	if text, ok := v.(string); ok {
		if rows, err := decodeRows(`{"v":` + text + `}`); err == nil {
			v = rows[0]["v"]
		}
	}
	return spelling(v)
}

// spelling returns a decoded value as JSON, with its members sorted.
func spelling(v any) string {
	text, err := json.Marshal(v)
	return cmp.Or(string(text), fmt.Sprint(err))
}
