package cli_test

import (
	"fmt"
	"testing"
)

func TestAClusterKeepsTheFileOfANamedJob(t *testing.T) {
	b := newBench(t)
	c := b.startDev(1)
	text := fmt.Sprintf(`env { job.name = nightly }
		source { FakeSource { schema { fields { id = int } } } }
		sink { LocalFile { path = "%s/out", file_format_type = json, data_save_mode = DROP_DATA } }`, b.dir)
	b.put("out/job.conf", text)
	c.run("job", "submit", b.dir+"/out/job.conf", "--wait").check(t, 1, nil, []string{"the job file", "is protected"})
	b.wantContent("out/job.conf", text)
}
