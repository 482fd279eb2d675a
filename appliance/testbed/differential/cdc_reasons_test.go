//go:build cdc

package differential

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// reason is a documented cause for which a job may report a table, or fail.
type reason struct {
	applies func(j *stream, name string) bool // name is the table or column in the group "name" of report
	report  *regexp.Regexp                    // matches a state in seikan jobs show, or the error of a job
}

// The beginnings of reports. What stops a table of a mirror fails any other job.
const (
	outOfSync = `^out of sync since [-\d]+ [:\d]+: `
	stopped   = `^(failed since [-\d]+ [:\d]+|error: job \d+ failed): `
)

// slotTaken is the error of a target in which another row has the same value in the unique column slot.
const slotTaken = stopped + `.*writing table (?P<name>\w+): .*(Duplicate entry '[^']*' for key '[\w.]+_slot'|` +
	`another row has the same value in a different unique key|violates unique constraint "\w+_slot")`

// permittedReasons are all that the generated workloads can give. A mirror within PostgreSQL has none, and no mirror is ever out of sync.
var permittedReasons = []reason{
	// The job reads a statement that replaces a table only after another one has changed that table again.
	{readsMySQL, regexp.MustCompile(stopped + `.*neither the log nor the catalog says how table \S+ was defined`)},
	// A conversion in the source has made a value that the target has no way to store.
	{crossesFamilies, regexp.MustCompile(stopped + `.*column .*(invalid byte sequence for encoding "UTF8": 0x00|does not fit the type)`)},
	// MySQL fills a new NOT NULL column without a default with zero dates, which PostgreSQL cannot store.
	{addedZeroDates, regexp.MustCompile(stopped + `.*, column (?P<name>.*): 0000-00-00[ :.0]* is an invalid date`)},

	// Rows have come or gone without row events, and only a mirror may delete the rest.
	{keepsRows, regexp.MustCompile(outOfSync + `.*; the target keeps the rows that the source no longer has$`)},
	{keepsRows, regexp.MustCompile(outOfSync + `(TRUNCATE|(DROP|RENAME) TABLE|ALTER TABLE \w+ (RENAME TO|(TRUNCATE|DROP|EXCHANGE|CONVERT) PARTITION))\b`)},
	{keepsRows, regexp.MustCompile(outOfSync + `(the table was dropped or renamed|a (new )?partition was (attached|detached|dropped|truncated|rewritten))`)},
	// The rows that the target has do not fit a new type or key, and only a mirror may delete them.
	{keepsRows, regexp.MustCompile(stopped + `.*changing the columns of table \S+ .*statement failed: ALTER TABLE .*(SQLSTATE 2[23]|\(2[23]\w{3}\))`)},
	// A row that the source has lost still holds a unique value, and only a mirror may delete that row.
	{keptLostRows, regexp.MustCompile(slotTaken)},
	// A unique value that moves between rows during the first copy arrives twice, and only a mirror may delete the outdated row.
	{movedValuesDuringCopy, regexp.MustCompile(slotTaken)},
}

func readsMySQL(j *stream, _ string) bool      { return j.from.family() == "MySQL" }
func crossesFamilies(j *stream, _ string) bool { return j.from.family() != j.to.family() }
func keepsRows(j *stream, _ string) bool       { return !j.mirror }

// addedZeroDates reports whether the workload has added the column as a NOT NULL date without a default, and the target is not MySQL.
func addedZeroDates(j *stream, column string) bool {
	logged := strings.Trim(strconv.Quote(backticks(column)), `"`)
	addition := regexp.MustCompile(`(?m)^".*ADD ` + regexp.QuoteMeta(logged) + ` (date|datetime|timestamp)(\(\d\))? NOT NULL( FIRST| AFTER|[,;"])`)
	return j.to.family() != "MySQL" && addition.MatchString(j.history.String())
}

// keptLostRows reports whether the job has warned that the target of the table keeps rows that the source has lost.
func keptLostRows(j *stream, table string) bool {
	warning := regexp.MustCompile(`the table is out of sync.* table=\S+\.` + table + ` cause=".*the target keeps the rows that the source no longer has"`)
	return !j.mirror && warning.MatchString(j.log())
}

// movedValuesDuringCopy reports whether the workload has swapped or shifted id or slot in the table before the job first caught up.
func movedValuesDuringCopy(j *stream, table string) bool {
	move := regexp.MustCompile(`(?m)^".*UPDATE ` + table + ` SET [^;]*( \+ 1 \+ 2 \* | \+ 10000)`)
	return !j.mirror && !j.caughtUp && move.MatchString(j.history.String())
}

// permits reports whether the state of a table, or the error of the job, has one of the permittedReasons.
func (j *stream) permits(report string) bool {
	return slices.ContainsFunc(permittedReasons, func(r reason) bool {
		match := r.report.FindStringSubmatchIndex(report)
		if match == nil {
			return false
		}
		name := r.report.ExpandString(nil, "$name", report, match)
		return r.applies(j, string(name))
	})
}
