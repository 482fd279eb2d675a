package conf

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
)

// Diagnostic is one problem in a file: what is wrong, where, what was expected and how to fix it.
type Diagnostic struct {
	Code    string // stable, such as "CFG-012"
	Pos     Pos
	Message string // what is wrong, naming the option or token
	Label   string // printed next to the caret: what was expected
	Help    string // how to fix it
	Warning bool   // does not stop the job
	Cause   error  // that Message quotes; may be nil

	// Origin is that of a warning about an option: report.Chosen for a harmless one, which only a check and a verbose run show,
	// report.Unfollowed for one that could change the result, and report.Predicted for a risk that follows from the definitions,
	// which is a note after the first run of a version. Other problems have none.
	Origin report.Origin `json:",omitempty"`

	Statement string // complete SQL that solves the problem, and that Help contains; may be ""

	Plugin string // whose options it is about, as kind/name: sink/Jdbc; may be ""
	Option string // the one it is about, with those around it: schema.fields; may be ""

	Facts cause.Facts `json:"-"` // of the failure, if the problem ends a run

	MessageParts, LabelParts, HelpParts advice.Packed `json:"-"` // not sent, because callers conceal more in the texts
}

// Saying returns the problem with a Message that has arguments, as for advice.New.
func (p Diagnostic) Saying(format string, args ...any) Diagnostic {
	m := advice.New(format, args...)
	p.Message = m.Error()
	p.MessageParts = advice.Pack(m)
	return p
}

// Labeled returns the problem with a Label that has arguments, as for advice.New.
func (p Diagnostic) Labeled(format string, args ...any) Diagnostic {
	m := advice.New(format, args...)
	p.Label = m.Error()
	p.LabelParts = advice.Pack(m)
	return p
}

// Suggestion returns the name that the label proposes in place of a misspelled one, or "".
func (p Diagnostic) Suggestion() string {
	suggests := func(m *advice.Message) bool { return m.Text == "did you mean %s?" && len(m.Args) == 1 }
	label := p.LabelParts.In(p.Label).Find(suggests)
	if label == nil || label.Error() != p.Label {
		return ""
	}
	return strings.Trim(label.Args[0].Text, `"`)
}

// Advise returns the problem with a Help that has arguments, as for advice.New.
func (p Diagnostic) Advise(format string, args ...any) Diagnostic {
	m := advice.New(format, args...)
	p.Help = m.Error()
	p.HelpParts = advice.Pack(m)
	return p
}

// IsNote reports whether the problem is harmless.
func (p Diagnostic) IsNote() bool { return p.Origin == report.Chosen }

// IsUnfollowed reports whether the problem is an ignored option that could change the result.
func (p Diagnostic) IsUnfollowed() bool { return p.Origin == report.Unfollowed }

// Unwrap returns the cause.
func (p Diagnostic) Unwrap() error { return p.Cause }

// CauseFacts implements cause.Carrier.
func (p Diagnostic) CauseFacts() cause.Facts { return p.Facts }

// IsPermanentError implements retry.PermanentError.
func (Diagnostic) IsPermanentError() {}

// Error returns position, message and label on one line.
func (p Diagnostic) Error() string {
	var b strings.Builder
	if p.Pos.File != "" || p.Pos.Line > 0 {
		fmt.Fprintf(&b, "%s:%d:%d: ", p.Pos.File, p.Pos.Line, p.Pos.Col)
	}
	b.WriteString(p.Message)
	if p.Label != "" {
		b.WriteString(" (" + p.Label + ")")
	}
	return b.String()
}

// Parts implements advice.Structured.
func (p Diagnostic) Parts() *advice.Message {
	m := p.MessageParts.In(p.Message)
	if p.MessageParts == "" {
		m = advice.Pack(p.Cause).In(p.Message)
	}
	if p.Pos.File != "" || p.Pos.Line > 0 {
		m = advice.New("%s: %s", advice.Plain(fmt.Sprintf("%s:%d:%d", p.Pos.File, p.Pos.Line, p.Pos.Col)), m)
	}
	if p.Label != "" {
		m = advice.New("%s (%s)", m, p.LabelParts.In(p.Label))
	}
	return m
}

// Diagnostics are all problems in a file, as one error.
type Diagnostics []Diagnostic

// IsPermanentError implements retry.PermanentError.
func (Diagnostics) IsPermanentError() {}

// Error returns one line for each problem.
func (ps Diagnostics) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.Error()
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns each problem.
func (ps Diagnostics) Unwrap() []error {
	out := make([]error, len(ps))
	for i, p := range ps {
		out[i] = p
	}
	return out
}

// Err returns ps as an error, or nil if all problems are warnings.
func (ps Diagnostics) Err() error {
	for _, p := range ps {
		if !p.Warning {
			return ps
		}
	}
	return nil
}

// Notes returns the harmless problems, and the rest.
func (ps Diagnostics) Notes() (notes, rest Diagnostics) {
	notes = slices.DeleteFunc(slices.Clone(ps), func(p Diagnostic) bool { return !p.IsNote() })
	return notes, slices.DeleteFunc(slices.Clone(ps), Diagnostic.IsNote)
}

// Add appends a problem. It shortens the texts, which may quote the file.
func (ps *Diagnostics) Add(p Diagnostic) {
	p.Message = shorten(secret.Conceal(p.Message))
	p.Label = shorten(secret.Conceal(p.Label))
	p.Help = shorten(secret.Conceal(p.Help))
	p.Statement = secret.Conceal(p.Statement)
	*ps = append(*ps, p)
}

func shorten(text string) string {
	const limit = 1000 // bytes
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}

// AddErr appends the problems inside err, or err itself at pos.
func (ps *Diagnostics) AddErr(pos Pos, err error) {
	var many Diagnostics
	var one Diagnostic
	switch {
	case err == nil:
	case errors.As(err, &many):
		for _, p := range many {
			ps.Add(p)
		}
	case errors.As(err, &one):
		ps.Add(one)
	default:
		ps.Add(Diagnostic{Pos: pos, Message: err.Error(), MessageParts: advice.Pack(err), Cause: CauseAmong(err), Facts: FactsAmong(err)})
	}
}

// Codes for errors in the syntax of a file.
const (
	codeSyntax       = "CFG-001" // not valid HOCON or JSON
	codeLimit        = "CFG-002" // too large, too deep
	codeInclude      = "CFG-003"
	codeSubstitution = "CFG-004" // a cycle, or parts that cannot be joined
	codeSection      = "CFG-005" // a plugin section that does not hold plugins
	codeDuplicate    = "CFG-006"
)
