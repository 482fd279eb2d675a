package convert

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// Target is what a column is converted to.
type Target struct {
	Type    record.Type
	Content record.Content
}

// ParseTarget reads a type of the schema block, uuid or json.
func ParseTarget(text string) (Target, error) {
	if content := record.Content(strings.ToLower(text)); content == record.UUID || content == record.JSON {
		return Target{Type: record.Of(record.String), Content: content}, nil
	}
	t, err := schemaconf.ParseTypeName(text)
	return Target{Type: t}, err
}

// String returns the text that ParseTarget reads.
func (t Target) String() string {
	if t.Content != "" {
		return string(t.Content)
	}
	return t.Type.Text()
}

// rule is an entry of the option columns.
type rule struct {
	name     string
	readings []reading
	target   Target
	at       conf.Pos
}

// reading is one way to divide a name into a table and a column. Each dot is tried, so names with dots need no quotes.
type reading struct {
	table  *regexp.Regexp // nil for any table
	column *regexp.Regexp
}

var wildcards = strings.NewReplacer(`\*`, ".*", `\?`, ".")

func pattern(text string) *regexp.Regexp {
	return regexp.MustCompile("(?s)^" + wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(text, "?"))) + "$")
}

func readingsOf(name string) []reading {
	out := []reading{{column: pattern(name)}}
	for i, r := range name {
		if r == '.' {
			out = append(out, reading{table: pattern(name[:i]), column: pattern(name[i+1:])})
		}
	}
	return out
}

func parseRules(opts *option.Values) (rules []*rule, _ error) {
	for _, o := range opts.Objects("columns") {
		target, err := ParseTarget(o.String("type"))
		if err != nil {
			return nil, o.Problem("type", "such as string, uuid or json", "%v", err)
		}
		name := o.String("column")
		rules = append(rules, &rule{name: name, readings: readingsOf(name), target: target, at: o.ValuePos("column")})
	}
	return rules, nil
}

// Matches reports whether a value of the option column names a column of a table.
func Matches(name string, table record.TablePath, column string) bool {
	return Matcher(name)(table, column)
}

// Matcher returns Matches for one name and many columns.
func Matcher(name string) func(table record.TablePath, column string) bool {
	return (&rule{readings: readingsOf(name)}).matches
}

// matches reports whether the rule names a column of a table.
func (r *rule) matches(table record.TablePath, column string) bool {
	inSchema := record.TablePath{Schema: table.Schema, Table: table.Table}
	names := []string{table.Table, inSchema.String(), table.String()}
	return slices.ContainsFunc(r.readings, func(x reading) bool {
		return x.column.MatchString(column) && (x.table == nil || slices.ContainsFunc(names, x.table.MatchString))
	})
}

// lastMatch returns the rule that applies to a column, or nil.
func lastMatch(rules []*rule, table record.TablePath, column string) *rule {
	for _, r := range slices.Backward(rules) {
		if r.matches(table, column) {
			return r
		}
	}
	return nil
}

// conversions implements plugin.TransformFactory.Conversions.
func conversions(opts *option.Values) plugin.Conversions {
	rules, _ := parseRules(opts) // open reports the error
	return func(table record.TablePath, column string) (to record.Column, converted bool) {
		r := lastMatch(rules, table, column)
		if r == nil {
			return to, false
		}
		to.Type = r.target.Type
		to.Content = r.target.Content
		return to, true
	}
}

// problem returns an error about the rule. It names no option, because the rule may come from a flag.
func (r *rule) problem(label, format string, args ...any) conf.Diagnostic {
	return conf.Diagnostic{Code: "CFG-040", Pos: r.at, Label: label}.Saying("cannot convert %q: %s",
		r.name, advice.New(format, args...))
}

// checkInputs reports the rules that match no column.
func checkInputs(ctx context.Context, job plugin.Job, inputs []*record.Schema, opts *option.Values) error {
	problems, err := unmatched(inputs, opts)
	if err != nil {
		return err
	}
	byName := make(map[string][]*record.Schema, len(inputs))
	for _, t := range inputs {
		byName[t.Table()] = []*record.Schema{t}
	}
	for _, entry := range opts.Objects(plugin.TableTransform) {
		table := byName[entry.String(plugin.TablePath)]
		if table == nil { // the plan reports it
			continue
		}
		ofEntry, err := unmatched(table, entry)
		if err != nil {
			return err
		}
		problems = append(problems, ofEntry...)
	}
	if len(problems) == 0 {
		return nil
	}
	begun, err := mayHaveBegun(ctx, job) // then its source may have dropped the column since
	if err != nil {
		return err
	}
	for i := range problems {
		problems[i].Warning = begun
	}
	return problems
}

// unmatched returns a problem for each rule of a block or an entry that matches no column of some tables.
func unmatched(tables []*record.Schema, opts *option.Values) (problems conf.Diagnostics, _ error) {
	rules, err := parseRules(opts)
	for _, r := range rules {
		if !slices.ContainsFunc(tables, r.matchesSome) {
			problems.Add(r.problem("", "no column has this name").Labeled("%s", suggestion(r.name, tables)))
		}
	}
	return problems, err
}

func (r *rule) matchesSome(table *record.Schema) bool {
	return slices.ContainsFunc(table.Columns, func(c record.Column) bool { return r.matches(table.Path, c.Name) })
}

func suggestion(name string, inputs []*record.Schema) *advice.Message {
	var known []string
	for _, table := range inputs {
		for _, c := range table.Columns {
			known = append(known, c.Name, table.Path.Table+"."+c.Name)
		}
	}
	if near := option.Nearest(name, known); near != "" {
		return advice.New("did you mean %q?", near)
	}
	return advice.Text("expected COLUMN or TABLE.COLUMN")
}

// mayHaveBegun reports whether a streaming job has a checkpoint, or is planned without access to its checkpoints.
func mayHaveBegun(ctx context.Context, job plugin.Job) (bool, error) {
	if !job.Streaming || job.Saved == nil {
		return job.Streaming, nil
	}
	state, err := job.Saved(ctx, 1)
	return state != nil, err
}
