package fit

import (
	"seikan/engine/foundation/advice"
)

// Phrases for the remedies of values that do not fit their columns.
var (
	InTransform     = advice.New("in a transform").For(advice.Copy, "in --query")
	InSQL           = advice.New("in a Sql transform").For(advice.Copy, "in --query")
	WithReadColumns = advice.New("with read_columns").For(advice.Copy, "with --set read_columns=COLUMN,…")
	WiderType       = advice.Do(advice.Widen, "give the column a wider type")
	AllowRounding   = advice.Set("rounding", "ALLOW").InSink()
	TextInNewTarget = advice.New("to keep it as text in a new target, %s",
		Convert("string").InSink().Worded("use copy --type COLUMN=string"))
	ClampOrNull = advice.Set("out_of_range", "CLAMP").InSink().Worded("set out_of_range = CLAMP or NULL in the sink").
			For(advice.Copy, "use --set out_of_range=CLAMP or NULL for the target")
)

// SetFirst is advice.Set without a value, for the beginning of a sentence.
func SetFirst(key string) *advice.Message {
	return advice.Set(key, "").Worded("Set %s", advice.Option(key)).For(advice.Copy, "Use --set %s=VALUE", advice.Option(key))
}

// SetIn is advice.Set for a key within an option that is a map.
func SetIn(option, key, value string) *advice.Message {
	m := advice.Set(option+"."+key, value)
	if value == "" {
		return m.Worded("set %s in %s", advice.Plain(key), advice.Option(option))
	}
	return m.Worded("set %s = %s in %s", advice.Plain(key), advice.Plain(value), advice.Option(option))
}

// Convert is advice.ChangeType for a column whose type a job file cannot declare in its source.
func Convert(typeName string) *advice.Message {
	words := advice.New("make the column a %s with the Convert transform", advice.Plain(typeName))
	return advice.ChangeType(typeName).For(advice.Local, "%s", words).For(advice.Cluster, "%s", words)
}
