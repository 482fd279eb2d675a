package textvalue

import (
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/record/javacompat/datepattern"
)

var (
	dateFormats     = []string{"yyyy-MM-dd", "yyyy.MM.dd", "yyyy/MM/dd"}
	dateTimeFormats = []string{"yyyy-MM-dd HH:mm:ss", "yyyy-MM-dd HH:mm:ss.SSSSSS", "yyyy.MM.dd HH:mm:ss", "yyyy/MM/dd HH:mm:ss",
		"yyyyMMddHHmmss", "yyyy-MM-dd'T'HH:mm:ss", "yyyy-MM-dd'T'HH:mm:ss.SSS", "yyyy-MM-dd'T'HH:mm:ss.SSSSSS",
		"yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS", ExactDateTime}
	timeFormats = []string{"HH:mm:ss", "HH:mm:ss.SSS", ExactTime}
)

// ExactDateTime and ExactTime are the values of datetime_format and time_format that write as many fractional digits as a value has.
// Java reserves #, so they are not valid as Java patterns.
const (
	ExactDateTime = "yyyy-MM-dd HH:mm:ss.#"
	ExactTime     = "HH:mm:ss.#"
)

// The options for dates and times are the same in all formats that write text. A format without a default of its own
// writes those of ISO 8601, see GivenFormats.
var (
	DateFormatOption = option.Option{Key: "date_format", Type: option.String, Default: dateFormats[0], Choices: dateFormats,
		Doc: "How to write DATE."}
	DateTimeFormatOption = option.Option{Key: "datetime_format", Type: option.String, Default: dateTimeFormats[0], Choices: dateTimeFormats,
		Copy: option.ForFormats(ExactDateTime, "csv", "text"),
		Doc:  "How to write TIMESTAMP. Fractional digits beyond the pattern are truncated; the format that ends in `.#` keeps all of them. json and xml: ISO 8601 by default."}
	TimeFormatOption = option.Option{Key: "time_format", Type: option.String, Default: timeFormats[0], Choices: timeFormats,
		Copy: option.ForFormats(ExactTime, "csv", "text"),
		Doc:  "How to write TIME. Fractional digits beyond the pattern are truncated; the format that ends in `.#` keeps all of them. json and xml: all digits by default."}
)

// FormatOptions returns these three options, for sinks.
func FormatOptions() []option.Option {
	return []option.Option{DateFormatOption, DateTimeFormatOption, TimeFormatOption}
}

// SourceFormatOptions returns the options of sources for how values are written.
func SourceFormatOptions() []option.Option { return append(valueOptions(), ColumnFormatsOption) }

// valueOptions returns the options that apply to all columns of a source, or to one.
func valueOptions() []option.Option {
	out := FormatOptions()
	for i := range out {
		out[i].Copy = nil
		out[i].Doc = "Java pattern of values that are not written in one of these formats, which are recognized without it, such as `dd.MM.yyyy`."
	}
	return append(out, DecimalSeparatorOption, ThousandsSeparatorOption, TrueValuesOption, FalseValuesOption, StrictnessOption)
}

// FromSourceOptions reads the SourceFormatOptions of a plugin block.
func FromSourceOptions(opts *option.Values) (Options, error) {
	var out Options
	if err := out.override(opts); err != nil {
		return Options{}, err
	}
	for key, known := range map[string][]string{DateFormatOption.Key: dateFormats, DateTimeFormatOption.Key: dateTimeFormats, TimeFormatOption.Key: timeFormats} {
		if slices.Contains(known, opts.String(key)) {
			opts.Ignore(key, "a source recognizes this format automatically")
		}
	}
	err := out.readColumns(opts)
	return out, err
}

// GivenFormats reads the FormatOptions of a plugin block for a format that writes dates and times like ISO 8601 unless the
// job file says otherwise.
func GivenFormats(opts *option.Values) (Options, error) {
	out, err := FromOptions(opts)
	if !opts.Given(DateTimeFormatOption.Key) {
		out.DateTime = DateTimeISO
	}
	if !opts.Given(TimeFormatOption.Key) {
		out.Time = TimeISO
	}
	return out, err
}

// FromOptions reads the FormatOptions of a plugin block.
func FromOptions(opts *option.Values) (Options, error) {
	var own patterns
	date, err := pick(opts, DateFormatOption.Key, dateFormats, &own.date, true, false)
	if err != nil {
		return Options{}, err
	}
	dateTime, err := pick(opts, DateTimeFormatOption.Key, dateTimeFormats, &own.dateTime, true, true)
	if err != nil {
		return Options{}, err
	}
	clock, err := pick(opts, TimeFormatOption.Key, timeFormats, &own.clock, false, true)
	if err != nil {
		return Options{}, err
	}
	out := Options{Date: DateFormat(date), DateTime: DateTimeDash + DateTimeFormat(dateTime), Time: TimeSecond + TimeFormat(clock)}
	if own != (patterns{}) {
		out.patterns = &own
	}
	return out, nil
}

// pick returns the index of the given format among the known ones, or stores its pattern in own.
func pick(opts *option.Values, key string, known []string, own **datepattern.Pattern, date, clock bool) (int, error) {
	given := opts.String(key)
	if i := slices.Index(known, given); i >= 0 {
		return i, nil
	}
	p, err := datepattern.Compile(given)
	if err != nil {
		return 0, opts.Problem(key, "a Java date pattern such as "+known[0], "Illegal format [%s]: %v", given, err)
	}
	if p.NeedsDate() != date || p.NeedsTime() != clock || p.NeedsZone() {
		return 0, opts.Problem(key, "all parts of the value and no others, as in "+known[0], "Illegal format [%s]", given)
	}
	*own = p
	return 0, nil
}
