//go:build cdc

package differential

import (
	"regexp"
	"slices"
)

// reason is a documented cause for which a job may report a table, or fail.
type reason struct {
	applies func(j *stream) bool
	report  *regexp.Regexp // matches a state in seikan jobs show, or the error of a job
}

// The beginnings of reports. What stops a table of a mirror fails any other job.
const (
	outOfSync = `^out of sync since [-\d]+ [:\d]+: `
	stopped   = `^(failed since [-\d]+ [:\d]+|error: job \d+ failed): `
)

// permittedReasons are all that the generated workloads can give. A mirror within PostgreSQL has none, and no mirror is ever out of sync.
var permittedReasons = []reason{
	// The job reads a statement that replaces a table only after another one has changed that table again.
	{readsMySQL, regexp.MustCompile(stopped + `.*neither the log nor the catalog says how table \S+ was defined`)},
	// A conversion in the source has made a value that the target has no way to store.
	{crossesFamilies, regexp.MustCompile(stopped + `.*column .*(invalid byte sequence for encoding "UTF8": 0x00|does not fit the type)`)},

	// Rows have come or gone without row events, and only a mirror may delete the rest.
	{keepsRows, regexp.MustCompile(outOfSync + `.*; the target keeps the rows that the source no longer has$`)},
	{keepsRows, regexp.MustCompile(outOfSync + `(TRUNCATE|(DROP|RENAME) TABLE|ALTER TABLE \w+ (RENAME TO|(TRUNCATE|DROP|EXCHANGE|CONVERT) PARTITION))\b`)},
	{keepsRows, regexp.MustCompile(outOfSync + `(the table was dropped or renamed|a (new )?partition was (attached|detached|dropped|truncated|rewritten))`)},
	// The rows that the target has do not fit a new type or key, and only a mirror may delete them.
	{keepsRows, regexp.MustCompile(stopped + `.*changing the columns of table \S+ .*statement failed: ALTER TABLE .*(SQLSTATE 2[23]|\(2[23]\w{3}\))`)},
}

func readsMySQL(j *stream) bool      { return j.from.family() == "MySQL" }
func crossesFamilies(j *stream) bool { return j.from.family() != j.to.family() }
func keepsRows(j *stream) bool       { return !j.mirror }

// permits reports whether the state of a table, or the error of the job, has one of the permittedReasons.
func (j *stream) permits(report string) bool {
	return slices.ContainsFunc(permittedReasons, func(r reason) bool { return r.applies(j) && r.report.MatchString(report) })
}
