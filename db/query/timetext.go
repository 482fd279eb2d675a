package query

import (
	"database/sql/driver"
	"errors"
	"slices"
	"strings"
	"sync"

	"modernc.org/sqlite"

	"seikan/engine/foundation/lazyregexp"
)

// SQLite reads the text of a time as its first number, the year, if it is added, subtracted or cast to a date. Names do not tell which
// values are times, so these operands pass through a function that checks each value.

var timeText = lazyregexp.New(`^(\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d)`)

// registerTimeChecks gives the checking functions to the connections that open later.
var registerTimeChecks = sync.OnceFunc(func() {
	for name, message := range map[string]string{
		"checked_operand": "A time that is text cannot be subtracted. " + ages + " Or convert it to seconds with unixepoch(x).",
		"checked_summand": "A time that is text cannot be added. Use date(x, '+1 day') or datetime(x, '+1 hour').",
		"checked_cast":    "A time that is text cannot be cast to a date or a time. Use date(x), time(x) or datetime(x).",
	} {
		sqlite.MustRegisterDeterministicScalarFunction(name, 1, func(_ *sqlite.FunctionContext, args []driver.Value) (driver.Value, error) {
			if text, ok := args[0].(string); ok && timeText.MatchString(text) {
				return nil, errors.New(message)
			}
			return args[0], nil
		})
	}
})

// prepareChecked prepares a valid statement again, with checks of its times. It returns nil if the statement needs none, or is not
// valid with them, as when it refers to a column by the text of its expression.
func (d *database) prepareChecked(text string) *statement {
	checked := withTimeChecks(text)
	if checked == text {
		return nil
	}
	s, err := d.prepare(checked)
	if err != nil {
		return nil
	}
	return s
}

// sqlToken matches a comment, something quoted, a number, a name or parameter, or an operator.
var sqlToken = lazyregexp.New(`--[^\n]*|/\*(?s:.*?)(?:\*/|$)|[xX]?(?:'[^']*')+|(?:"[^"]*")+|(?:\x60[^\x60]*\x60)+|\[[^\]]*\]|` +
	`\.?\d(?:[eE][-+]\d|[\w.])*|[?:@]?[\w$[:^ascii:]]+|->>?|\|\||\S`)

var (
	// beforeOperand are the keywords that an expression may follow.
	beforeOperand = strings.Fields(`select distinct all from where on by having limit offset and or not is in between like glob escape
		when then else as values join`)
	// withinOperand are the tokens after which no operand begins.
	withinOperand = []string{".", "over", "collate", "in", "||", "->", "->>"}
	// tightOperators make text, and bind more tightly than a minus sign.
	tightOperators = []string{"||", "->", "->>"}
	frameUnits     = []string{"rows", "range", "groups"}
	timeTypes      = []string{"date", "time", "datetime", "timestamp", "timestamptz"}
)

// piece is a token of a statement.
type piece struct {
	text     string // in lower case
	from, to int
	closer   int  // the position of the ")" of a "(", or of the END of a CASE
	as       int  // the position of the last AS directly within a "("
	inFrame  bool // it belongs to the bound of a window frame, which cannot have functions
}

type pieces []piece

func split(text string) (out pieces) {
	var open []int
	for _, at := range sqlToken.FindAllStringIndex(text, -1) {
		token := strings.ToLower(text[at[0]:at[1]])
		if strings.HasPrefix(token, "--") || strings.HasPrefix(token, "/*") {
			continue
		}
		here := len(out)
		out = append(out, piece{text: token, from: at[0], to: at[1], closer: here})
		last := len(open) - 1
		switch {
		case token == "(" || token == "case":
			open = append(open, here)
		case last < 0:
		case token == "preceding" || token == "following":
			out.markFrame(here)
		case token == "as":
			out[open[last]].as = here
		case token == ")" || (token == "end" && out[open[last]].text == "case"):
			out[open[last]].closer = here
			open = open[:last]
		}
	}
	return out
}

func (p pieces) text(i int) string {
	if i < 0 || i >= len(p) {
		return ""
	}
	return p[i].text
}

// isValue reports whether token i is a name, a string or a parameter.
func (p pieces) isValue(i int) bool {
	text := p.text(i)
	return text != "" && !strings.Contains("0123456789.,;()+-*/%<>=!&|~", text[:1]) && !slices.Contains(beforeOperand, text)
}

// endsOperand reports whether an operand ends with token i.
func (p pieces) endsOperand(i int) bool {
	text := p.text(i)
	if p.isValue(i) {
		return text != "case"
	}
	return strings.ContainsAny(text, ")0123456789")
}

// markFrame marks the bound of a window frame that ends with token i.
func (p pieces) markFrame(i int) {
	for k := i; k >= 0 && !p[k].inFrame && !slices.Contains(frameUnits, p[k].text); k-- {
		p[k].inFrame = true
	}
}

// beginsOperand reports whether an operand other than a number begins with token i.
func (p pieces) beginsOperand(i int) bool {
	before := p.text(i - 1)
	signed := (before == "-" || before == "+" || before == "~") && !p.endsOperand(i-2) // a sign binds more tightly than any operator
	if signed || p[i].inFrame || p.endsOperand(i-1) || slices.Contains(withinOperand, before) {
		return false
	}
	return p.isValue(i) || p.text(i) == "("
}

// operandEnd returns the last token of the operand that begins with token i.
func (p pieces) operandEnd(i int) int {
	for {
		i = p[i].closer
		next := p.text(i + 1)
		continues := next == "." || next == "over" || next == "filter" || next == "collate" || slices.Contains(tightOperators, next)
		switch {
		case next == "(":
			i++
		case continues && i+2 < len(p):
			i += 2
		default:
			return i
		}
	}
}

// withTimeChecks wraps the operands of each addition and subtraction, and of each cast to a date or a time, in a checking function.
func withTimeChecks(text string) string {
	p := split(text)
	before, after := map[int]string{}, map[int]string{}
	for i := range p {
		if as := p[i].as; as > 0 && p.text(i-1) == "cast" && slices.Contains(timeTypes, p.text(as+1)) {
			before[i+1] += "checked_cast("
			after[as-1] += ")"
		}
		if !p.beginsOperand(i) {
			continue
		}
		switch end := p.operandEnd(i); {
		case p.text(i-1) == "-" || p.text(end+1) == "-":
			before[i] += " checked_operand("
			after[end] += ")"
		case p.text(i-1) == "+" || p.text(end+1) == "+":
			before[i] += " checked_summand("
			after[end] += ")"
		}
	}
	var out strings.Builder
	done := 0
	for i, token := range p {
		out.WriteString(text[done:token.from] + before[i] + text[token.from:token.to] + after[i])
		done = token.to
	}
	return out.String() + text[done:]
}
