package viewstest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
)

// Check compares the result of a query with the answer. Values may have any type that holds the same number or text, as
// paths to SQL differ in that: 5, 5.0 and "5" are equal, and so are nil and "".
func (a Answer) Check(columns []string, rows [][]any) error {
	if !slices.Equal(columns, a.Columns) {
		return fmt.Errorf("the columns are %v, want %v", columns, a.Columns)
	}
	for i := range max(len(rows), len(a.Rows)) {
		if i >= len(rows) || i >= len(a.Rows) {
			return fmt.Errorf("%d rows, want %d", len(rows), len(a.Rows))
		}
		if len(rows[i]) != len(columns) {
			return fmt.Errorf("row %d has %d values, want %d", i+1, len(rows[i]), len(columns))
		}
		for c, want := range a.Rows[i] {
			if !equal(rows[i][c], want) {
				return fmt.Errorf("row %d, column %s is %v, want %v; the row is %v, want %v", i+1, columns[c], rows[i][c], want, rows[i], a.Rows[i])
			}
		}
	}
	return nil
}

func equal(got, want any) bool {
	text := fmt.Sprint(got)
	switch b := got.(type) {
	case nil:
		text = ""
	case []byte:
		text = string(b)
	case bool:
		text = "0"
		if b {
			text = "1"
		}
	}
	about, within := 0.0, 0.0
	switch w := want.(type) {
	case nil:
		return text == ""
	case string:
		return text == w
	case int64:
		about = float64(w)
	case float64:
		about, within = w, math.Abs(w)*1e-9
	case rounded:
		about, within = w.exact, 0.51*math.Pow10(-w.digits)
	}
	number, err := strconv.ParseFloat(text, 64)
	return err == nil && math.Abs(number-about) <= within
}
