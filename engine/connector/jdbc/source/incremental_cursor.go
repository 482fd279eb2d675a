package source

import (
	"bytes"
	"cmp"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
)

// cursor says which rows of an incremental table are delivered. Releases before 0.6.0 store only Value, as a bare storedValue.
type cursor struct {
	// Value is settled: all lower rows are delivered, and no more are expected. Without Rows, the rows at Value are delivered
	// too. It is nil if no value is settled.
	Value *storedValue `json:"value,omitempty"`
	// Rows are the delivered ones among those from Value up to Top.
	Rows *rowSet      `json:"rows,omitempty"`
	Top  *storedValue `json:"top,omitempty"`
	// Ties is the number of delivered rows at Value, if they were too many for Rows.
	Ties int64 `json:"ties,omitempty"`
	// Pending is an ID that is settled once the transactions of its time have ended.
	Pending *pendingID `json:"pending,omitempty"`
	// Below is set while all values of the source are lower than Value.
	Below *fall `json:"below,omitempty"`
	// Columns are those that the table had.
	Columns []string `json:"columns,omitempty"`
	// Gaps and Unfilled are the rows and the columns that the targets lack until the cursor is reset.
	Gaps     []gap    `json:"gaps,omitempty"`
	Unfilled []string `json:"unfilled,omitempty"`
	// Nulls is the number of delivered rows that still have a null in the column.
	Nulls int64 `json:"nulls,omitempty"`
	// Misordered has the rows below Value that are not older.
	Misordered misordered `json:"misordered,omitzero"`
	// Zones has the numbers of the rows below Value that may be in the future.
	Zones zoneCounts `json:"zones,omitzero"`
	// Sample shows whether IDs were reused.
	Sample sample `json:"sample,omitzero"`
	// Tail shows whether rows have appeared below Value.
	Tail tail `json:"tail,omitzero"`
	// Step concerns only the run that has claimed this cursor.
	Step step `json:"step,omitzero"`

	isBare bool // an earlier release may have stored it
}

// step is what a resumed run needs to get from the stored cursor to the claimed one.
type step struct {
	// Rewound indicates that reading begins at From instead of the stored cursor. Without From, it is that of a first run.
	Rewound bool         `json:"rewound,omitempty"`
	From    *storedValue `json:"from,omitempty"`
	Lowered bool         `json:"lowered,omitempty"` // the claimed value is below the stored one
	// Expected has the rows without a key that the run has found from Value up to Top. Its reader notes those that it delivers.
	Expected *rowSet `json:"expected,omitempty"`
	// Changed has the hashes of the values at which new rows cannot be told from changed ones. Their rows are not delivered.
	Changed []uint64 `json:"changed,omitempty"`
}

// pendingID is the greatest ID that a run has seen, with the server's time.
type pendingID struct {
	Value   storedValue `json:"value"`
	At      time.Time   `json:"at"`
	Undated []string    `json:"undated,omitempty"` // see dialect.Activity
}

// fall says how far the greatest value of a table has fallen.
type fall struct {
	To *storedValue `json:"to,omitempty"` // nil if the table has no value
}

// cursorOf decodes an item of the list of delivered data. An item that does not exist is the zero cursor.
func cursorOf(text string, exists bool) (c cursor, err error) {
	switch {
	case !exists:
		return c, nil
	case strings.HasPrefix(text, "{"):
		err = json.Unmarshal([]byte(text), &c)
	default:
		c.isBare = true
		err = json.Unmarshal([]byte(text), &c.Value)
	}
	if err != nil {
		return c, fmt.Errorf("read the cursor of an earlier run: %w", err)
	}
	return c, nil
}

// encode returns the item of a cursor. With bare, it has the form that releases before 0.6.0 read.
func (c cursor) encode(bare bool) (string, error) {
	var stored any = c
	if bare {
		stored = c.Value
	}
	text, err := json.Marshal(stored)
	return string(text), err
}

// isEmpty reports whether no row with a value is delivered.
func (c cursor) isEmpty() bool { return c.Value == nil && c.Rows.len() == 0 }

func (s *storedValue) text() string {
	if s == nil {
		return ""
	}
	return textOf(s.v)
}

func textOf(v driver.Value) string {
	if text, ok := v.([]byte); ok {
		return string(text)
	}
	return fmt.Sprint(v)
}

// same reports whether two values, which may be nil, are identical.
func same(a, b *storedValue) bool {
	if a == nil || b == nil {
		return a == b
	}
	return equal(a.v, b.v)
}

// compareValues orders two times or numbers. It compares other values by their bytes, unlike the database's collation.
func compareValues(a, b *storedValue) int {
	first, isTime := parseCursorTime(a.v)
	second, too := parseCursorTime(b.v)
	if isTime && too {
		return first.at.Compare(second.at)
	}
	x, isNumber := new(big.Rat).SetString(a.text())
	y, too := new(big.Rat).SetString(b.text())
	if isNumber && too {
		return x.Cmp(y)
	}
	return bytes.Compare([]byte(a.text()), []byte(b.text()))
}

// higher returns the greater of two values, which may be nil.
func higher(a, b *storedValue) *storedValue {
	if a != nil && b != nil && compareValues(a, b) < 0 {
		return b
	}
	return cmp.Or(a, b)
}

// timeLayouts are the notations of times and dates in which databases return them.
var timeLayouts = []string{
	time.DateOnly,
	"2006-01-02 15:04:05.999999999",
	"2006-01-02 15:04:05.999999999Z07",
	"2006-01-02 15:04:05.999999999Z07:00",
	"2006-01-02T15:04:05.999999999",
	time.RFC3339Nano,
}

// cursorTime is a value of a column with times or dates.
type cursorTime struct {
	at     time.Time // a local time is taken as UTC
	layout string
}

// parseCursorTime reads a value in one of the timeLayouts.
func parseCursorTime(v driver.Value) (cursorTime, bool) {
	for _, layout := range timeLayouts {
		if at, err := time.ParseInLocation(layout, textOf(v), time.UTC); err == nil {
			return cursorTime{at: at, layout: layout}, true
		}
	}
	return cursorTime{}, false
}

// valueAt returns a time in the notation of c.
func (c cursorTime) valueAt(at time.Time) *storedValue {
	return &storedValue{at.In(c.at.Location()).Format(c.layout)}
}

// lowered returns a value that is smaller by a number or, for times, by as many seconds.
func lowered(v driver.Value, by int64) (driver.Value, error) {
	switch x := v.(type) {
	case int64:
		if x < x-by {
			return nil, errors.New("integer underflow")
		}
		return x - by, nil
	case float64:
		return x - float64(by), nil
	}
	if c, ok := parseCursorTime(v); ok {
		return c.valueAt(c.at.Add(-time.Duration(by) * time.Second)).v, nil
	}
	text := textOf(v)
	if n, ok := new(big.Rat).SetString(text); ok {
		_, fraction, _ := strings.Cut(text, ".")
		return n.Sub(n, big.NewRat(by, 1)).FloatString(len(fraction)), nil
	}
	return nil, advice.Errorf("%q is neither a number nor a time", advice.Value(text))
}
