package source

import (
	"database/sql/driver"
	"encoding/json"
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// A query with its own ORDER BY is read in one split and in that order. Its key is appended to the clause, which makes the order total.
// No condition can express a position in that order, so a split resumes by skipping rows and checks the key of the last one.

// keepOrder sets t.sorted if the query has an ORDER BY clause that reading by the key would not satisfy.
func (t *table) keepOrder(d dialect.Dialect, query, condition string) {
	terms, rest := outlineOf(d, query).orderBy()
	order, _ := t.order()
	if terms == nil || terms.ascendingBy(order) {
		return
	}
	end := terms[len(terms)-1].End
	text := query[:end]
	if rest.find(0, "TIES") == len(rest) { // WITH TIES would return fewer rows
		for _, o := range order {
			text += fmt.Sprint(", ", o.index+1)
		}
	}
	if keep := d.Traits().KeepOrder; keep != "" && rest.find(0, "LIMIT", "OFFSET", "FETCH") == len(rest) {
		text += " " + keep
	}
	t.sorted = filtered("("+text+query[end:]+"\n)", condition) + " tmp"
}

// keepsOrder reports whether a split is read in the order of the query. One that an earlier version has divided or begun to read by the key
// continues by the key.
func (t *table) keepsOrder(split plugin.Split) bool {
	var b bounds
	var p positionToken
	if t.sorted == "" || json.Unmarshal(split.Data, &b) != nil || b.From != nil || b.To != nil || b.Null {
		return false
	}
	return len(split.At.Token) == 0 || (json.Unmarshal(split.At.Token, &p) == nil && p.Last != nil)
}

var errResultChanged = retry.Permanent(advice.Errorf("cannot resume a query with its own ORDER BY: " +
	"its result has changed before the saved position, " +
	"or repeats a key there. Run the job from the start; without ORDER BY, it resumes by the key"))

// check is called for each row before covers. It fails unless the rows to skip end with the key in p.last.
func (p *rowSkipper) check(key func(i int) driver.Value) error {
	if p.last == nil || p.rows > 1 {
		return nil
	}
	same := true
	for i, k := range p.last {
		same = same && equal(k.v, key(i))
	}
	if same != (p.rows == 1) { // rows with equal keys have no order
		return errResultChanged
	}
	if p.rows == 0 {
		p.last = nil
	}
	return nil
}
