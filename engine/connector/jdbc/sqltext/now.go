package sqltext

import (
	"fmt"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// clock is an expression that reads the current time.
type clock struct {
	format string // of the result, as in SQLite's strftime
	digits int    // of the fraction of a second
	utc    bool   // otherwise the time is local
}

// The formats of SQLite's own functions.
const (
	dateFormat      = "%Y-%m-%d"
	timeFormat      = "%H:%M:%S"
	timestampFormat = dateFormat + " " + timeFormat
	epochFormat     = "%s"
)

const maxDigits = 6

var (
	serverClocks = map[string]clock{
		"current_timestamp": {format: timestampFormat}, "localtimestamp": {format: timestampFormat},
		"now": {format: timestampFormat}, "transaction_timestamp": {format: timestampFormat},
		"statement_timestamp": {format: timestampFormat}, "clock_timestamp": {format: timestampFormat},
		"current_date": {format: dateFormat}, "curdate": {format: dateFormat},
		"current_time": {format: timeFormat}, "curtime": {format: timeFormat},
		"utc_timestamp": {format: timestampFormat, utc: true}, "utc_date": {format: dateFormat, utc: true},
		"unix_timestamp": {format: epochFormat, utc: true},
	}
	sqliteFormats = map[string]string{
		"current_timestamp": timestampFormat, "datetime": timestampFormat, "current_date": dateFormat, "date": dateFormat,
		"current_time": timeFormat, "time": timeFormat, "unixepoch": epochFormat,
	}

	clockCall = lazyregexp.New(`^(\w+)(?:\(([0-6]?)\))?$`)
	nowInUTC  = lazyregexp.New(`^(timezone\('utc',(now\(\)|current_timestamp)\)|(now\(\)|current_timestamp)attimezone'utc')$`)
	// isoFormat matches the formats of a date with a time of day.
	isoFormat = lazyregexp.New(`^%Y-%m-%d[ T]%H:%M:%[Sf]Z?$`)
	// plainFormat matches the formats that all databases can produce.
	plainFormat = lazyregexp.New(`^(%[YmdHMSf]|[-:/ TZ])+$`)

	postgresFormat = strings.NewReplacer("%Y", "YYYY", "%m", "MM", "%d", "DD", "%H", "HH24", "%M", "MI", "%S", "SS", "%f", "SS.MS",
		"T", `"T"`, "Z", `"Z"`)
)

// parseClock returns the clock that an expression reads, or false for any other expression.
func parseClock(ts Tokens, f Flavor) (clock, bool) {
	if f == SQLite {
		return parseSQLiteClock(ts)
	}
	text := ts.folded()
	if nowInUTC.MatchString(text) {
		return clock{format: timestampFormat, digits: maxDigits, utc: true}, true
	}
	call := clockCall.FindStringSubmatch(text)
	if call == nil {
		return clock{}, false
	}
	c, known := serverClocks[call[1]]
	if call[2] != "" {
		c.digits = int(call[2][0] - '0')
	} else if f == PostgreSQL {
		c.digits = maxDigits
	}
	return c, known
}

func parseSQLiteClock(ts Tokens) (clock, bool) {
	inside, rest := ts.Group()
	isCall := ts.At(1).Is("(") && len(rest) == 0
	if as := inside.Find("AS"); isCall && ts[0].Is("CAST") && as == len(inside)-2 && inside[as+1].Is("INT", "INTEGER") {
		c, ok := parseSQLiteClock(inside[:as])
		return c, ok && c.format == epochFormat
	}
	var arguments []string
	for _, argument := range inside.Split() {
		if len(argument) != 1 {
			return clock{}, false
		}
		arguments = append(arguments, argument[0].Name())
	}
	name := strings.ToLower(ts.At(0).Text)
	c := clock{format: sqliteFormats[name], utc: true}
	if name == "strftime" && len(arguments) > 0 {
		c.format, arguments = arguments[0], arguments[1:]
	}
	for i, argument := range arguments {
		switch argument = strings.ToLower(argument); {
		case i == 0 && (argument == "now" || argument == "current_timestamp"):
		case i > 0 && argument == "localtime" && c.format != epochFormat:
			c.utc = false
		case i > 0 && strings.HasPrefix(argument, "subsec") && (name == "datetime" || name == "time"):
			c.format = strings.Replace(c.format, "%S", "%f", 1)
		default:
			return clock{}, false
		}
	}
	if strings.Contains(c.format, "%f") {
		c.digits = 3
	}
	return c, c.format != "" && (isCall || (len(ts) == 1 && strings.HasPrefix(name, "current_")))
}

// as returns the expression that stores the time in a column of a kind and a type, or false if there is none.
func (c clock) as(kind record.Kind, typ string, to Flavor) (string, bool) {
	isEpoch := c.format == epochFormat
	isMoment := isEpoch || isoFormat.MatchString(c.format)
	isDate := c.format == dateFormat
	switch {
	case kind.Numeric():
		return epochs[to], isEpoch
	case kind == record.String:
		return c.text(to)
	case kind == record.TimestampTZ && isMoment:
		c.utc = to == SQLite // the servers convert an instant themselves
		return c.timestamp(typ, to), true
	case kind == record.Timestamp && isMoment:
		return c.timestamp(typ, to), true
	case (kind == record.Date || kind == record.Timestamp) && (isDate || isMoment):
		return c.date(to), true
	case kind == record.Time && (isMoment || c.format == timeFormat || c.format == "%H:%M:%f"):
		return c.timeOfDay(to), true
	}
	return "", false
}

var epochs = [...]string{
	PostgreSQL: "floor(extract(epoch FROM CURRENT_TIMESTAMP))",
	MySQL:      "(UNIX_TIMESTAMP())",
	SQLite:     "(CAST(strftime('%s', 'now') AS INTEGER))",
}

func (c clock) timestamp(typ string, to Flavor) string {
	switch {
	case to == PostgreSQL:
		return c.inPostgres()
	case to == MySQL && c.utc:
		return "(" + c.inMySQL() + ")"
	case to == MySQL: // the digits must be those of the type
		return "CURRENT_TIMESTAMP" + digits.FindString(typ)
	case c.utc && c.digits == 0:
		return "CURRENT_TIMESTAMP"
	}
	return c.inSQLite(timestampFormat)
}

func (c clock) date(to Flavor) string {
	switch {
	case to == SQLite:
		return c.inSQLite(dateFormat)
	case !c.utc:
		return "(CURRENT_DATE)"
	case to == MySQL:
		return "(UTC_DATE())"
	}
	return "CAST(CURRENT_TIMESTAMP AT TIME ZONE 'UTC' AS date)"
}

func (c clock) timeOfDay(to Flavor) string {
	switch to {
	case SQLite:
		return c.inSQLite(timeFormat)
	case MySQL:
		return "(TIME(" + c.inMySQL() + "))"
	}
	return "CAST(" + c.inPostgres() + " AS time)"
}

// text returns the expression for the time in its format.
func (c clock) text(to Flavor) (string, bool) {
	switch {
	case !plainFormat.MatchString(c.format), c.digits > 0 && !strings.Contains(c.format, "%f") && c.format != dateFormat:
		return "", false
	case to == SQLite:
		return c.inSQLite(c.format), true
	case to == PostgreSQL:
		return "to_char(" + c.inPostgres() + ", '" + postgresFormat.Replace(c.format) + "')", true
	}
	// DATE_FORMAT prints six digits, of which the last three are zeros.
	format := strings.NewReplacer("%M", "%i", "%f", "%S.%f#").Replace(c.format)
	text := "DATE_FORMAT(" + c.inMySQL() + ", '" + format + "')"
	if strings.Contains(format, "#") {
		text = "REPLACE(" + text + ", '000#', '')"
	}
	return "(" + text + ")", true
}

// inPostgres truncates the time, because a precision would round it into the future.
func (c clock) inPostgres() string {
	now := "CURRENT_TIMESTAMP"
	if c.utc {
		now = "(CURRENT_TIMESTAMP AT TIME ZONE 'UTC')"
	}
	if unit := map[int]string{0: "second", 3: "milliseconds"}[c.digits]; unit != "" {
		return fmt.Sprintf("date_trunc('%s', %s)", unit, now)
	}
	return now
}

func (c clock) inMySQL() string {
	name := "NOW"
	if c.utc {
		name = "UTC_TIMESTAMP"
	}
	return name + "(" + strconv.Itoa(c.digits) + ")"
}

// inSQLite has at most milliseconds.
func (c clock) inSQLite(format string) string {
	if c.digits > 0 {
		format = strings.Replace(format, "%S", "%f", 1)
	}
	if c.utc {
		return "(strftime('" + format + "', 'now'))"
	}
	return "(strftime('" + format + "', 'now', 'localtime'))"
}
