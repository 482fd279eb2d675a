package local

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
)

func TestJobsThatRequireTagsAreRejected(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"tag_filter { team = night }": "job.conf:1:1: tag_filter", "tag_filter { }": "", "job.mode = BATCH": ""} {
		root, err := conf.Parse("job.conf", []byte(text), conf.Options{})
		if err != nil {
			t.Fatal(err)
		}
		env, problems := plan.ParseEnv(root)
		if problems.Err() != nil {
			t.Fatal(problems)
		}
		if err := checkTags(env); (want == "" && err != nil) || (want != "" && (err == nil || !strings.HasPrefix(err.Error(), want))) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
