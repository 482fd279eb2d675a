package wording

import "testing"

func TestErrorsHaveNoOptionKeysOrRepeatedTables(t *testing.T) {
	for message, want := range map[string]string{
		"3 rejected rows in all pipelines exceed env.dirty.max-count = 2": "3 rows rejected, more than the job's limit of 2",
		"3 rows rejected, more than env.dirty.max-count = 2: too long":    "3 rows rejected, more than the job's limit of 2: too long",
		"writing table big: table big: column v: too long":                "writing table big: column v: too long",
		"writing table big: table other: locked":                          "writing table big: table other: locked",
	} {
		if got := Plain(message, nil); got != want {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
}
