package job

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestAFileWithoutEnvIsStoredWithAnEmptyOne(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"plain.conf":  "source { F {} }\nsink { C {} }",
		"shared.conf": "db { url = x }\nsource { F {} }\nsink { C {} }",
		"plain.json":  `{"source":[{"plugin_name":"F"}],"sink":[{"plugin_name":"C"}]}`,
	} {
		f := mustParse(t, name, text, Options{})
		if stored := string(conf.JSON(f.Plain())); !strings.Contains(stored, `"env":{}`) {
			t.Errorf("a node of release 0.3.0 cannot run %s", stored)
		}
	}
}

func TestSettingsOutsideEnvAreNotIgnored(t *testing.T) {
	t.Parallel()
	for _, stray := range []string{"Env { mirror = true }", "settings { job.mode = STREAMING }", "job.mode = STREAMING", "parallelism = 2"} {
		_, err := Parse("j.conf", []byte(stray+"\nsource { F {} }\nsink { C {} }"), Options{})
		if err == nil || !strings.Contains(err.Error(), "the job has no env section") {
			t.Errorf("%s: %v", stray, err)
		}
	}
}
