package endtoend

import (
	"fmt"
	"regexp"
)

var versionField = regexp.MustCompile(`"version":(\d+)`)

// repeated compares the rows of a table in an append-only target with the source. A state that a row has must be there once,
// and one that it had twice: when it came and when it went. It returns "" if that is so.
func (s *site) repeated(table string, text []byte) string {
	rows, err := s.db.Query("SELECT version FROM " + table)
	if err != nil {
		return err.Error()
	}
	defer rows.Close()
	want := map[string]bool{}
	for rows.Next() {
		var version string
		if err := rows.Scan(&version); err != nil {
			return err.Error()
		}
		want[version] = true
	}
	if err := rows.Err(); err != nil {
		return err.Error()
	}
	seen := map[string]int{}
	for _, m := range versionField.FindAllSubmatch(text, -1) {
		seen[string(m[1])]++
	}
	missing := 0
	wrong := 0
	example := ""
	for version := range want {
		if seen[version] == 0 {
			missing++
			example = version
		}
	}
	for version, n := range seen {
		if (want[version] && n != 1) || (!want[version] && n != 2) {
			wrong++
			example = fmt.Sprintf("%s is there %d times, and %t in the source", version, n, want[version])
		}
	}
	if missing+wrong == 0 {
		return ""
	}
	return fmt.Sprintf("%s: of %d states, %d are missing, and %d are there too rarely or too often: %s", table, len(want), missing, wrong, example)
}
