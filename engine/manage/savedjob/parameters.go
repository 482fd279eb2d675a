package savedjob

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

// maxValue is how many bytes the value of a parameter may have.
const maxValue = 1000

var parameterName = lazyregexp.New(`^[\pL_][\pL\pN_-]{0,62}$`)

// startLayouts are the formats of the parameters that every saved job has.
var startLayouts = map[string]string{
	job.RunDate:     time.DateOnly,
	job.RunTime:     time.TimeOnly,
	job.PeriodStart: schedule.PeriodLayout,
	job.PeriodEnd:   schedule.PeriodLayout,
}

// fillStart replaces the references to job.StartVariables and the declared parameters in a text, the latter by their defaults.
func fillStart(text string, start time.Time) string {
	filled, _ := fillGiven(text, start, nil)
	return filled
}

// fillGiven is fillStart with values that replace the defaults. It also returns the values that the text uses.
func fillGiven(text string, start time.Time, given map[string]string) (filled string, used map[string]string) {
	values := schedule.Variables(start, state.Period{})
	for name, value := range values {
		values[name] = cmp.Or(given[name], value)
	}
	ofStart := replacerOf(values)
	original := text
	if declared, root := declarationsIn(text); len(declared) > 0 {
		for _, e := range declared {
			values[e.Key] = cmp.Or(given[e.Key], ofStart.Replace(e.Value.Text))
			e.Value = conf.TextAt(e.Value.Pos, values[e.Key]) // the file of the run shows its own values
		}
		text = string(conf.JSON(root))
	}
	filled = replacerOf(values).Replace(text)
	maps.DeleteFunc(values, func(name, _ string) bool { return !strings.Contains(original, reference(name)) })
	return filled, values
}

func reference(name string) string { return "${" + name + "}" }

// replacerOf replaces references inside JSON strings. A value is escaped, so it cannot end its string.
func replacerOf(values map[string]string) *strings.Replacer {
	var pairs []string
	for name, value := range values {
		quoted := strings.TrimSpace(string(conf.JSON(conf.TextAt(conf.Pos{}, value))))
		pairs = append(pairs, reference(name), quoted[1:len(quoted)-1])
	}
	return strings.NewReplacer(pairs...)
}

// declarationsIn returns the entries of env.parameters in the stored text of a job, and the configuration that has them. A job
// of a release before 0.3.0 may have anything there, so only entries that checkParameters accepts count.
func declarationsIn(text string) (declared []*conf.Field, root *conf.Node) {
	if !strings.Contains(text, `"`+job.ParametersKey+`"`) {
		return nil, nil
	}
	root, err := conf.ParseJSON("job.json", []byte(text))
	if err != nil {
		return nil, nil // the planner reports that
	}
	block := root.Lookup("env." + job.ParametersKey)
	if block == nil {
		return nil, nil
	}
	return slices.DeleteFunc(slices.Clone(block.Value.Fields), func(e *conf.Field) bool { return !isDeclaration(e) }), root
}

func isDeclaration(e *conf.Field) bool {
	_, ofStart := startLayouts[e.Key]
	isText := e.Value.Scalar() && e.Value.Kind != conf.Null
	return isText && parameterName.MatchString(e.Key) && !ofStart && !job.IsTablePlaceholder(e.Key)
}

// parametersOf returns the parameters of a version with their defaults. Those of job.StartVariables are empty, and are
// listed only if the file uses them.
func parametersOf(run state.Submit) map[string]string {
	out := map[string]string{}
	for name := range startLayouts {
		if strings.Contains(run.Text, reference(name)) {
			out[name] = ""
		}
	}
	declared, _ := declarationsIn(run.Text)
	for _, e := range declared {
		out[e.Key] = e.Value.Text
	}
	return out
}

// fillRun fills in the newest start of a saved job.
func fillRun(run *state.Submit, s state.SavedJob) {
	start := schedule.StartOf(s)
	period := schedule.PeriodOf(s)
	given := schedule.Variables(start, period)
	maps.Copy(given, s.Origin.Given.Values())
	if s.Origin.Given != "" {
		period = schedule.PeriodAt(s, start)
	}
	withDefaults, _ := fillGiven(run.Text, start, schedule.Variables(start, period))
	var used map[string]string
	run.Name, _ = fillGiven(run.Name, start, given)
	run.Text, used = fillGiven(run.Text, start, given)
	run.Parameters = state.ParametersOf(used)
	run.NoCursors = s.Origin.Backfill || run.Text != withDefaults
}

// checkGiven returns a submit.ErrInvalid unless a version can run with these values.
func (v *Service) checkGiven(run state.Submit, given map[string]string) error {
	if run.Mode == streaming {
		return submit.Invalid("a streaming job continues from its position, so a run cannot be given values; save it with other defaults")
	}
	declared := parametersOf(run)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		value := given[name]
		if layout, ofStart := startLayouts[name]; ofStart {
			if at, err := time.Parse(layout, value); err != nil || at.Format(layout) != value {
				return submit.Invalid("%s: expected a value such as %s", name, layout)
			}
			continue
		}
		if _, known := declared[name]; !known {
			return submit.Invalid("the job has no parameter %.70q; declare it with its default in env { parameters { … } }", name)
		}
		if problem := problemOfValue(value); problem != "" {
			return submit.Invalid("the value of parameter %s %s", name, problem)
		}
	}
	if err := checkPeriod(given, v.Now()); err != nil {
		return err
	}
	run.Text, _ = fillGiven(run.Text, v.Now(), given)
	file, err := v.Open(rowOf(run))
	if err != nil {
		return err
	}
	if err := submit.Review(file, submit.NodeGrants().Allows).Err(); err != nil {
		return submit.Invalid("the job cannot run with these values: %s", submit.HideSecrets(err.Error(), file.Root))
	}
	return nil
}

// problemOfValue completes "the value" if it cannot be that of a parameter, and otherwise returns "".
func problemOfValue(value string) string {
	switch {
	case value == "":
		return "is empty"
	case len(value) > maxValue || !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl):
		return fmt.Sprintf("must be one line of at most %d bytes", maxValue)
	case strings.Contains(value, "${"):
		return "must not refer to a variable"
	case slices.Contains(strings.Split(value, "/"), ".."):
		return "must not name a parent directory"
	case secret.Contains(value) || strings.Contains(`"`+value, job.Sealed):
		return "contains a secret, and parameters are stored and shown in clear text"
	}
	return ""
}

// checkParameters returns a submit.ErrInvalid if a file that is to be saved declares an invalid parameter, or uses one where a
// value could reveal or redirect a secret, or change more than the text of an option.
func checkParameters(file *job.File) error {
	block := file.Env.Get(job.ParametersKey)
	if block == nil {
		return nil
	}
	shown := submit.Redact(file.Root).Lookup("env." + job.ParametersKey).Value
	for i, e := range block.Value.Fields {
		if !isDeclaration(e) {
			return submit.Invalid("invalid parameter %.70q: expected name = \"default\", with a name other than run_date, run_time "+
				"and the placeholders of tables", e.Key)
		}
		if shown.Fields[i].Value.Text != e.Value.Text {
			return submit.Invalid("parameter %s is a secret; use a variable, which is resolved on saving", e.Key)
		}
		fallback := fillStart(e.Value.Text, time.Time{})
		if problem := problemOfValue(fallback); problem != "" && fallback != "" {
			return submit.Invalid("the default of parameter %s %s", e.Key, problem)
		}
		if place := misplaced(file, reference(e.Key)); place != "" {
			return submit.Invalid("parameter %s cannot be used in %s; use a variable, which is resolved on saving", e.Key, place)
		}
	}
	return nil
}

// misplaced describes the first place of a file that has a reference and must not have it, or returns "".
func misplaced(file *job.File, ref string) string {
	if strings.Contains(string(conf.JSON(file.Env)), ref) {
		return "env"
	}
	for _, section := range []struct {
		kind   string
		blocks []*conf.Node
	}{{"source", file.Source}, {"transform", file.Transform}, {"sink", file.Sink}} {
		for _, block := range section.blocks {
			spec := submit.Specs(section.kind, pluginOf(block))
			if spec == nil {
				return "an unknown plugin"
			}
			if place := misplacedIn(spec, block, submit.Redact(block), "", ref); place != "" {
				return place + " of " + section.kind + " " + spec.Name
			}
		}
	}
	return ""
}

// namesData reports whether an option of the group Connection chooses files, and not the server that gets the secrets.
func namesData(o option.Option) bool {
	return o.PerJob && (o.Path || slices.ContainsFunc(o.Fields, namesData))
}

// structuralKeys are the options that choose a plugin, its connection or its place in the job.
var structuralKeys = []string{
	"plugin_name", "plugin_input", "plugin_output", "source_table_name", "result_table_name", option.ConnectionKey,
}

// misplacedIn is misplaced for the value at key in the block of a plugin. shown is the value with its secrets masked.
func misplacedIn(spec *option.Spec, v, shown *conf.Node, key, ref string) string {
	if !strings.Contains(string(conf.JSON(v)), ref) {
		return ""
	}
	o := spec.At(key)
	switch {
	case v.Kind != shown.Kind || v.Text != shown.Text:
		return fmt.Sprintf("the secret option %q", key)
	case o != nil && o.Group == option.Connection && !namesData(*o):
		return fmt.Sprintf("the connection option %q", key)
	case slices.Contains(structuralKeys, key):
		return fmt.Sprintf("the option %q", key)
	case o != nil && o.PerTable: // its objects have the options of the plugin
		key = ""
	}
	for i, item := range v.Items {
		if place := misplacedIn(spec, item, shown.Items[i], key, ref); place != "" {
			return place
		}
	}
	for i, e := range v.Fields {
		if strings.Contains(e.Key, ref) {
			return "the name of an option"
		}
		if place := misplacedIn(spec, e.Value, shown.Fields[i].Value, strings.TrimPrefix(key+"."+e.Key, "."), ref); place != "" {
			return place
		}
	}
	return ""
}
