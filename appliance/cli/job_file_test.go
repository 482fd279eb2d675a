package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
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

func TestAClusterKeepsTheFileOfASavedJob(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	const text = `env { job.name = j }
		source { FakeSource { schema { fields { id = int } } } }
		sink { LocalFile { path = "%s/out", file_format_type = json, data_save_mode = DROP_DATA } }`
	inside, outside := filepath.Join(h.dir, "out", "j.conf"), filepath.Join(h.dir, "j.conf")
	if err := os.Mkdir(filepath.Dir(inside), 0o755); err != nil {
		t.Fatal(err)
	}
	h.file("out/j.conf", fmt.Sprintf(text, h.dir))
	h.output(0, "job", "save", "out/j.conf")
	h.output(0, "job", "run", "j")
	h.ended(node, 1)
	if err := os.Rename(inside, outside); err != nil {
		t.Fatalf("the job has deleted its file: %v", err)
	}

	h.file("out/old.json", "{}")
	h.says(0, "unchanged", "job", "save", "j.conf")
	h.output(0, "job", "run", "j")
	h.ended(node, 2)
	if _, err := os.Stat(filepath.Join(h.dir, "out", "old.json")); err == nil {
		t.Error("the job has not replaced the old data")
	}
}
