package terminal

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

const (
	// ShownExamples is how many examples of a problem a summary has.
	ShownExamples = 3
	// GatherFor is how long a warning waits for others of its kind.
	GatherFor = 2 * time.Second
)

// Problem is one kind of problem in a summary.
type Problem struct {
	title    string
	Count    int64
	examples []string
	remedies []string
	rest     string      // says where the other examples are; may be empty
	Code     report.Code // under which the report has the problem; may be empty
}

// addExample keeps the first examples with their remedies. Both may be empty.
func (p *Problem) addExample(example, remedy string) {
	if len(p.examples) == ShownExamples {
		return
	}
	if example != "" && !slices.Contains(p.examples, example) {
		p.examples = append(p.examples, example)
	}
	if remedy != "" && !slices.Contains(p.remedies, remedy) {
		p.remedies = append(p.remedies, remedy)
	}
}

// String returns the title and the count, with an indented line for each example and remedy.
func (p *Problem) String() string {
	var b strings.Builder
	line := func(label, text string) {
		fmt.Fprintf(&b, "\n  %s%s", label, WithoutControls(strings.ReplaceAll(text, "\n", " ")))
	}
	b.WriteString(p.title)
	if p.Count > 1 || p.Code != "" {
		fmt.Fprintf(&b, " (%s)", Grouped(p.Count))
	}
	for _, example := range p.examples {
		line("", example)
	}
	if p.rest != "" {
		line("", p.rest)
	}
	for _, remedy := range p.remedies {
		line("remedy: ", remedy)
	}
	return b.String()
}

// differenceTitle returns the heading of the differences with a code.
func differenceTitle(code report.Code) string { return "warning: " + Printable(string(code)) }

// Problems returns the differences that a report warns of by kind, the gravest first.
func (f ReportText) Problems(r report.Report) (out []*Problem) {
	f.Limit = ShownExamples
	f.unnamed = unnamedTarget(r.Tables)
	differences := report.Warnings(r.All())
	slices.SortStableFunc(differences, func(a, b report.Difference) int { return cmp.Compare(a.Code.Rank(), b.Code.Rank()) })
	for _, kind := range GroupBy(differences, func(d report.Difference) string { return string(d.Code) }) {
		p := &Problem{title: differenceTitle(kind[0].Code), Code: kind[0].Code}
		for _, d := range kind {
			p.Count += max(d.Count, 1)
		}
		causes := GroupBy(kind, func(d report.Difference) string { return d.Cause })
		for _, same := range causes[:min(len(causes), ShownExamples)] {
			d := same[0]
			text := strings.TrimPrefix(f.places(same)+": ", ": ") + f.Reader.About(d).Render(d.CauseParts.In(d.Cause))
			if d.Example != "" {
				text += " (" + f.example(d) + ")"
			}
			p.addExample(text, f.remedy(slices.DeleteFunc(slices.Clone(kind), func(o report.Difference) bool { return o.Remedy != d.Remedy })))
		}
		if len(kind) > ShownExamples {
			p.rest = "to see all: " + f.Whole
		}
		out = append(out, p)
	}
	return out
}

// Digest gathers the notes and warnings of a run, and prints each kind once. It is safe for concurrent use, and flush accepts nil.
type Digest struct {
	t *Terminal

	mu      sync.Mutex
	waiting []*Problem
	byKind  map[string]*Problem // those that wait
	shown   map[string]bool     // titles
	timer   *time.Timer         // nil unless it runs
	endless bool                // nothing can wait for the end of the job
}

// NewDigest returns an empty digest that prints to t.
func NewDigest(t *Terminal) *Digest {
	return &Digest{t: t, byKind: map[string]*Problem{}, shown: map[string]bool{}}
}

// addRecord adds a record of the log, whose logger has the attributes in common.
func (d *Digest) addRecord(ctx context.Context, label string, r slog.Record, common []slog.Attr) {
	if report.IsStep(ctx) {
		return
	}
	values := map[string]string{}
	var details []string
	for _, a := range slices.Concat(common, slices.Collect(r.Attrs)) {
		value := a.Value.Resolve().String()
		if a.Key == "table" {
			value = cmp.Or(d.t.Tables[value], value)
		}
		values[a.Key] = value
		if !isForLogFile(a) && !slices.Contains([]string{"action", "help", "difference"}, a.Key) {
			details = append(details, a.Key+": "+value)
		}
	}
	example := strings.Join(details, "; ")
	about, isDifference := report.Logged(ctx)
	p := Problem{title: differenceTitle(about.Code), Code: about.Code}
	switch typed := advice.Logged(ctx); {
	case about.Code == report.RowsRejected && about.Cause == "":
		example = values["error"]
	case isDifference:
		example = strings.TrimSuffix(r.Message+" ("+example+")", " ()")
	case typed != nil && example == "" && values["help"] == "":
		d.AddMessage(label, typed)
		return
	default:
		p.title = label + r.Message
	}
	d.add(p.title, p, example, values["help"])
}

// AddMessage adds a message. Its kind is its format, and the first one is the title.
func (d *Digest) AddMessage(label string, message error) {
	var kind strings.Builder
	advice.Of(message).Find(func(part *advice.Message) bool {
		if part.Kind == advice.KindSentence || part.Kind == advice.KindText {
			kind.WriteString(part.Text)
		}
		return false
	})
	var lines []string
	for line := range strings.SplitSeq(d.t.Render(message), "\n") {
		lines = append(lines, WithoutControls(line))
	}
	text := strings.Join(lines, "\n")
	d.mu.Lock()
	defer d.mu.Unlock()
	p := d.count(label+kind.String(), Problem{title: label + text})
	if p.title != label+text && len(p.examples) < ShownExamples-1 {
		p.addExample(text, "")
	}
}

func (d *Digest) add(kind string, first Problem, example, remedy string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.count(kind, first).addExample(example, remedy)
}

// count notes an occurrence, and returns its problem. d.mu is held.
func (d *Digest) count(kind string, first Problem) *Problem {
	if d.byKind[kind] == nil {
		d.byKind[kind] = &first
		d.waiting = append(d.waiting, &first)
	}
	if d.timer == nil {
		d.timer = time.AfterFunc(GatherFor, func() { d.Flush(false) })
	}
	d.byKind[kind].Count++
	return d.byKind[kind]
}

// SetEndless says whether the job runs until it is stopped.
func (d *Digest) SetEndless(endless bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.endless = endless
}

// Flush prints the problems that wait. Until a batch job has ended, it keeps differences for the report, and repetitions.
func (d *Digest) Flush(ended bool) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.timer != nil {
		d.timer.Stop()
		d.timer = nil
	}
	d.take(func(p *Problem) bool {
		canWait := p.Code != "" || d.shown[p.title]
		if canWait && !ended && !d.endless {
			return false
		}
		d.shown[p.title] = true
		fmt.Fprintln(d.t.Err, p)
		return true
	})
}

// take removes the waiting problems that handle has dealt with. d.mu is held.
func (d *Digest) take(handle func(*Problem) bool) {
	d.waiting = slices.DeleteFunc(d.waiting, handle)
	maps.DeleteFunc(d.byKind, func(_ string, p *Problem) bool { return !slices.Contains(d.waiting, p) })
}

// YieldTo drops what a problem of the report says too. Rejected rows become its examples, because the report has none.
func (d *Digest) YieldTo(reported *Problem) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.take(func(p *Problem) bool {
		if p.Code == reported.Code && p.Code == report.RowsRejected {
			reported.examples = p.examples
		}
		return p.Code == reported.Code
	})
}

// Discard drops the differences of a run whose rows were not kept.
func (d *Digest) Discard() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.take(func(p *Problem) bool { return p.Code != "" })
}
