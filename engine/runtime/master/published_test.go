package master

import (
	"strings"
	"testing"
)

func TestAFailedJobSaysWhatItLeftBehind(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		all  []published
		want string
	}{
		{nil, ""},
		{[]published{{0, rerunDoubles}, {7, rerunHarmless}}, ""},
		{[]published{{1200, rerunDoubles}, {3, rerunReplaces}}, "1203 rows are already in the target. Resume job 5 after"},
		{[]published{{1, rerunReplaces}}, "1 row is already in the target. Submitting the job again replaces it"},
		{[]published{{2, rerunRepeats}, {1, rerunDoubles}}, "3 rows are already in the target. Running the job again adds them again"},
	} {
		if got := remark("5", c.all, ""); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%v: %q, want %q", c.all, got, c.want)
		}
	}
}

func TestStagedRowsAreNotSaidToBeInTheTarget(t *testing.T) {
	t.Parallel()
	got := remark("5", []published{{5000, rerunReplaces}}, "t_new")
	if strings.Contains(got, "in the target") || !strings.Contains(got, "such as t_new, have not replaced the old data") {
		t.Errorf("the remark is %q", got)
	}
}
