package contract

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/report"
)

// declarable are the columns of kinds that a schema option describes fully, each with its counterpart in typed.
var declarable = []struct{ column, kind, counterpart string }{
	{"m_decimal", `"decimal(12,2)"`, "c_decimal"},
	{"m_int64", "bigint", "c_bigint"},
	{"m_date", "date", "c_date"},
	{"m_local", "timestamp", "c_timestamp"},
	{"m_instant", "timestamp_tz", "c_instant"},
}

// sourceMeaning checks P11 for the source: what the sink has stored without a difference is read with its meaning. A
// source gets a schema only if its system has no types.
func (r *trial) sourceMeaning() error {
	r.Env = append(r.Env, Zone)
	var columns, fields []string
	for _, c := range declarable {
		if !slices.Contains(r.Without, c.counterpart) {
			columns = append(columns, c.column)
			fields = append(fields, c.column+" = "+c.kind)
		}
	}
	schema := "schema { fields { id = bigint, " + strings.Join(fields, ", ") + " } }"
	r.Target = cmp.Or(r.Target, &Target{Schemaless: true})
	if !r.Target.Schemaless {
		schema = ""
		columns = nil
		for _, k := range kinds {
			columns = append(columns, k.column)
		}
	}
	input := fmt.Sprintf("LocalFile { path = %q, file_format_type = parquet, strictness = EXACT, read_columns = [id, %s] }",
		r.File(".parquet", referenceFile), strings.Join(columns, ", "))
	_, differences, err := r.reportOf(r.nativeJob("", input, ""))
	if err != nil {
		return err
	}
	columns = slices.DeleteFunc(columns, func(column string) bool {
		return slices.ContainsFunc(differences, func(d report.Difference) bool { return d.Column == column })
	})
	zoneless := r.Target.Zoneless || slices.Contains(r.WriteOnly, "c_instant")
	instants := map[string]bool{"m_instant": !zoneless, "m_local": false}
	if native := r.Target.Native; schema == "" && native["m_local"] == native["m_instant"] { // the system cannot tell them apart
		delete(instants, "m_local")
	}
	return r.readsMeaning(r.block(r.Source, schema, ""), columns, instants)
}

// ReadsInstants checks that a source delivers the instants that another program has stored. store is called for each
// row, with its column id and its column m_instant in ISO 8601.
func (s *Shell) ReadsInstants(source string, store func(id int, instant string) error) error {
	k := kinds[slices.IndexFunc(kinds, func(k kind) bool { return k.column == "m_instant" })]
	for row, value := range k.values {
		if err := store(row+1, strings.Replace(value, " ", "T", 1)); err != nil {
			return err
		}
	}
	s.Env = append(s.Env, Zone)
	return s.readsMeaning(source, []string{k.column}, map[string]bool{k.column: true})
}

var withOffset = regexp.MustCompile(`(Z|[+-]\d\d:\d\d)$`)

// readsMeaning copies a source to JSON with native types, where only instants have an offset, and checks some columns of
// kinds. instants says for some of them whether they must be instants or local times.
func (s *Shell) readsMeaning(source string, columns []string, instants map[string]bool) error {
	out := s.t.TempDir()
	sink := fmt.Sprintf("LocalFile { path = %q, tmp_path = tmp, file_format_type = json }", out)
	if err := s.Run("run", s.Job("types = native, job.retry.times = 0", source, sink)); err != nil {
		return err
	}
	read, err := InJSON(Files).read(out)
	if err != nil {
		return err
	}
	var violations []error
	for _, k := range kinds {
		if !slices.Contains(columns, k.column) {
			continue
		}
		violations = append(violations, k.checkValues(read, func(row int) string { return strconv.Itoa(row + 1) }))
		first := fmt.Sprint(read.rows["1"][k.column])
		if want, checked := instants[k.column]; checked && withOffset.MatchString(first) != want {
			violations = append(violations, fmt.Errorf("%s is read as %s, which confuses instants and local times", k.column, first))
		}
	}
	return errors.Join(violations...)
}
