package contract

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// Zone is the variable that gives a process a time zone other than that of the servers, with daylight saving.
const Zone = "TZ=America/New_York"

// referenceFile has the columns of kinds and the IDs 1 to 3. PyArrow has written it, see testdata/meaning.py.
//
//go:embed testdata/meaning.parquet
var referenceFile string

// kind is a column whose values can arrive with all their bytes and still lose their meaning.
type kind struct {
	column string
	values [3]string
	// normal gives one form to all spellings of a value.
	normal func(any) string
}

const firstUUID = "7d1f0c52-93ab-4e6d-8c21-5f0e9b3a47da"

var kinds = []kind{
	{"m_decimal", [3]string{"240.15", "99.95", "9.55"}, normalNumber}, // as texts, they have another order
	{"m_int64", [3]string{"9223372036854775807", "9223372036854775806", "-9223372036854775808"}, normalNumber},
	{"m_date", [3]string{"2024-02-29", "2024-03-01", "1969-12-31"}, normalTime},
	// Zone skips the second time, and repeats the third.
	{"m_local", [3]string{"2024-03-01 12:00:00.123", "2024-03-10 02:30:00", "2024-11-03 01:30:00"}, normalTime},
	{"m_micro", [3]string{"2024-03-01 12:00:00.123456", "2024-03-01 12:00:00.123457", "2024-07-01 23:59:59.999999"}, normalTime},
	// The last two instants have the same local time in Zone.
	{"m_instant", [3]string{
		"2024-03-01 02:00:00.123+08:00", "2024-11-03 13:30:00+08:00", "2024-11-03 14:30:00+08:00"}, normalTime},
	{"m_uuid", [3]string{firstUUID, firstUUID[:35] + "b", firstUUID[:35] + "c"}, normalText},
	{"m_json", [3]string{
		`{"to":{"city":"Oslo"},"n":1}`, `{"to":{"city":"Zürich"},"n":2}`, `{"to":{"city":"Lima"},"n":3}`}, normalJSON},
	{"m_array", [3]string{"[10,20,30]", "[20]", "[]"}, normalJSON},
}

// checkValues compares what a target has stored with the values. key returns the ID of a row, counted from 0.
func (k kind) checkValues(stored content, key func(row int) string) error {
	for row, want := range k.values {
		if got := stored.rows[key(row)][k.column]; k.normal(got) != k.normal(want) {
			return fmt.Errorf("%s has %v for %s", k.column, got, want)
		}
	}
	return nil
}

// useTarget prepares a check that needs Case.Target. A sink that declares types cannot omit it without a reason.
func (r *trial) useTarget() error {
	switch {
	case r.Target != nil:
		r.Env = append(r.Env, Zone)
		return nil
	case r.WithoutTarget != "":
		return inapplicable(r.WithoutTarget)
	case len(r.typeTables) > 0:
		return errors.New("the sink declares types, so the case needs Target or WithoutTarget")
	}
	return inapplicable("the sink declares no types")
}

// nativeJob returns a job with native types and without retries, whose sink meets the conditions of its promises.
func (r *trial) nativeJob(env, source, options string) string {
	options = strings.Join([]string{r.Conditions, r.Target.Options, options}, "\n")
	return r.Job("types = native, job.retry.times = 0\n"+env, source, r.block(r.Sink, "", options))
}

// meaning checks P11: each kind of value arrives in a type that keeps its meaning, or the report names its column.
func (r *trial) meaning() error {
	if err := r.useTarget(); err != nil {
		return err
	}
	// As in seikan copy, strictness makes the source declare its instants. Otherwise they are local times in UTC.
	source := fmt.Sprintf("LocalFile { path = %q, file_format_type = parquet, strictness = EXACT }", r.File(".parquet", referenceFile))
	job := r.nativeJob("", source, "")
	if err := r.keepsMeaning(job); err != nil {
		return err
	}
	if r.keeps(plugin.Verifies) {
		if err := r.Run("verify", job); err != nil {
			return fmt.Errorf("verify: %w", err)
		}
	}
	if !r.Keyed && !r.keeps(plugin.AppliesKeys) {
		return nil
	}
	if err := r.keepsMeaning(job); err != nil {
		return fmt.Errorf("second run: %w", err)
	}
	return nil
}

// keepsMeaning runs a job that reads referenceFile, and returns all violations in its target and its report.
func (r *trial) keepsMeaning(job string) error {
	_, differences, err := r.reportOf(job)
	if err != nil {
		return err
	}
	stored, err := r.Target.read(r.table)
	if err != nil {
		return err
	}
	if len(stored.rows) != 3 {
		return fmt.Errorf("the target has %d rows instead of 3", len(stored.rows))
	}
	var violations []error
	for _, d := range differences {
		if !r.Target.loses(d.Column) {
			violations = append(violations, fmt.Errorf("the report has a difference that the case does not expect: %v", d))
		}
	}
	for _, k := range kinds {
		reported := slices.DeleteFunc(slices.Clone(differences), func(d report.Difference) bool { return d.Column != k.column })
		if !hasCode(reported, report.ValuesRounded, report.ValuesChanged, report.TimesShifted) {
			violations = append(violations, k.checkValues(stored, func(row int) string { return strconv.Itoa(row + 1) }))
		}
		switch {
		case !r.Target.loses(k.column):
			violations = append(violations, r.isNative(k, stored))
		case len(reported) == 0:
			violations = append(violations, fmt.Errorf("%s is stored as %s without a report", k.column, stored.types[k.column]))
		}
	}
	return errors.Join(violations...)
}

// isNative checks the type of a column, and the target's answer to its question.
func (r *trial) isNative(k kind, stored content) error {
	if err := r.Target.checkType(k.column, stored.types[k.column]); err != nil {
		return err
	}
	question, asked := r.Target.Questions[k.column]
	if !asked {
		return nil
	}
	ids, err := r.Target.Ask(r.table, question)
	if err != nil || strings.TrimSpace(ids) != "1" {
		return errors.Join(fmt.Errorf("%s finds the rows %q instead of 1", question, ids), err)
	}
	return nil
}

// limits lets a job create narrow columns, and others write values that these may be unable to hold.
func (r *trial) limits() error {
	if err := r.useTarget(); err != nil {
		return err
	}
	const narrow = `schema { fields { id = bigint, amount = int, price = "decimal(4,2)" } }`
	const wide = `schema { fields { id = bigint, amount = bigint, price = "decimal(10,3)" } }`
	const beyond, precise = "5000000000", "1.006"
	if err := r.Run("run", r.nativeJob("", r.Input(narrow, `{"id":0,"amount":1,"price":1.25}`), "")); err != nil {
		return err
	}
	if r.Target.Ranged {
		job := r.nativeJob("", r.Input(wide, `{"id":9,"amount":`+beyond+`,"price":1}`), "")
		if err := mustFail("a value beyond the range", r.Run("run", job)); err != nil {
			return err
		}
	}
	for id, c := range []struct {
		option, column, value string
		limited               bool
		changed               any
		code                  report.Code
	}{
		{"out_of_range = CLAMP", "amount", beyond, r.Target.Ranged, "2147483647", report.ValuesChanged},
		{`out_of_range = "NULL"`, "amount", beyond, r.Target.Ranged, nil, report.ValuesNulled},
		{"rounding = ALLOW", "price", precise, r.Target.Scaled, "1.01", report.ValuesRounded},
	} {
		// The second row fits, so it must not be counted.
		rows := fmt.Sprintf(`{"id":%d,%q:%s}`+"\n"+`{"id":%d,%[2]q:2}`, id+1, c.column, c.value, id+11)
		_, differences, err := r.reportOf(r.nativeJob("", r.Input(wide, rows), c.option))
		stored, unread := r.Target.read(r.table)
		if err := cmp.Or(err, unread); err != nil {
			return fmt.Errorf("%s: %w", c.option, err)
		}
		var want any = c.value
		var wantCount, count int64
		if c.limited {
			want, wantCount = c.changed, 1
		}
		for _, d := range differences {
			if d.Code == c.code && d.Column == c.column {
				count += d.Count
			}
		}
		row, arrived := stored.rows[strconv.Itoa(id+1)]
		if !arrived || normalNumber(row[c.column]) != normalNumber(want) || count != wantCount {
			return fmt.Errorf("%s: got %v and a count of %d, want %v and %d; %v",
				c.option, row, count, want, wantCount, differences)
		}
	}
	return nil
}
