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
		{[]published{{3, rerunDoubles, true, false}}, "3 rows are prepared or committed: the last commit is not known to have succeeded. Resume"},
		{[]published{{2, rerunDoubles, false, true}}, "2 rows are already in the target. Resume job 5 after fixing the cause. " +
			"If it cannot finish, empty its targets and reset its position with seikan jobs forget (add -m cluster on a cluster)"},
		{[]published{{0, rerunDoubles, false, false}, {7, rerunHarmless, false, false}}, ""},
		{[]published{{1200, rerunDoubles, false, false}, {3, rerunReplaces, false, false}}, "1203 rows are already in the target. Resume job 5 after"},
		{[]published{{1, rerunReplaces, false, false}}, "1 row is already in the target. Submitting the job again replaces it"},
		{[]published{{2, rerunRepeats, false, false}, {1, rerunDoubles, false, false}}, "3 rows are already in the target. Running the job again adds them again"},
	} {
		if got := remark("5", c.all, ""); !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%v: %q, want %q", c.all, got, c.want)
		}
	}
}

func TestStagedRowsAreNotSaidToBeInTheTarget(t *testing.T) {
	t.Parallel()
	got := remark("5", []published{{5000, rerunReplaces, false, false}}, "t_new")
	if strings.Contains(got, "in the target") || !strings.Contains(got, "such as t_new, have not replaced the old data") {
		t.Errorf("the remark is %q", got)
	}
}
