package connect

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/cli/exit"
	"seikan/db/state"
)

func TestPickRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		statuses []state.Status // newest first; the IDs are 1, 2, …
		rule     NameRule
		want     string
		listed   []string // by the error
	}{
		"one run":             {[]state.Status{state.Finished}, CurrentRun, "1", nil},
		"all have ended":      {[]state.Status{state.Failed, state.Finished}, CurrentRun, "1", nil},
		"an older one runs":   {[]state.Status{state.Finished, state.Running, state.Failed}, CurrentRun, "2", nil},
		"two have not ended":  {[]state.Status{state.Pending, state.Finished, state.Running}, CurrentRun, "", []string{"1", "3"}},
		"the only one":        {[]state.Status{state.Failed}, OnlyRun, "1", nil},
		"not the only one":    {[]state.Status{state.Running, state.Finished}, OnlyRun, "", []string{"1", "2"}},
		"more than are shown": {make([]state.Status, 12), OnlyRun, "", strings.Fields("1 2 3 4 5 6 7 8 9 10 and")},
	} {
		var runs []state.Job
		for i, status := range c.statuses {
			runs = append(runs, state.Job{ID: strconv.Itoa(i + 1), Name: "orders", Status: status})
		}
		got, err := pickRun(runs, c.rule)
		var listed []string
		if failure, ok := errors.AsType[exit.Error](err); ok && failure.Code == exit.Usage {
			for _, line := range strings.Split(err.Error(), "\n")[1:] {
				listed = append(listed, strings.Fields(line)[0])
			}
		}
		if got.ID != c.want || strings.Join(listed, " ") != strings.Join(c.listed, " ") {
			t.Errorf("%s: job %q, %v; want job %q, or the candidates %v", name, got.ID, err, c.want, c.listed)
		}
	}
}

func TestJobIDsAreNumbers(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"", "1", "871234567890123456", "9223372036854775807"} {
		if err := CheckID(id); err != nil {
			t.Errorf("%s: %v", id, err)
		}
	}
	for _, id := range []string{"0", "-1", "+1", "01", "../x", "1.5", "9223372036854775808", " 1"} {
		if CheckID(id) == nil {
			t.Errorf("%q is taken for a job id", id)
		}
	}
}
