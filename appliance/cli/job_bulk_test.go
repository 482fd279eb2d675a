package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
)

func TestFiltersChooseJobsToPauseUndoAndRemove(t *testing.T) {
	h := newHunt(t)
	h.startNode()
	h.file("wh.db", "")
	h.output(0, "connection", "set", "wh", "-m", "cluster", "--type", "Jdbc", "url=jdbc:sqlite:"+h.dir+"/wh.db")
	const fake = "source { FakeSource { row.num = 1, schema { fields { id = int } } } }\n"
	h.file("writer.conf", fake+"sink { Jdbc { connection = wh, generate_sink_sql = true, table = t } }")
	h.file("reader.conf", `source { Jdbc { connection = wh, query = "select 1 as id" } }, sink { Console {} }`)
	for name, file := range map[string]string{"early": "writer.conf", "load": "writer.conf", "report": "reader.conf"} {
		h.output(0, "job", "save", file, "-n", name, "--schedule", "0 2 1 1 *")
	}
	h.says(0, `HEALTH\nreport [^\n]*\n$`, "job", "saved", "--reads", "wh")
	h.says(3, "--writes is empty", "job", "pause", "--writes", "", "--trigger", "schedule")
	h.says(3, "show: expected", "job", "pause", "--show", "broken")
	h.says(2, "--dry-run needs a filter", "job", "run", "load", "--dry-run")
	h.says(0, `EFFECT\nearly +starts a new run\nload +starts a new run\nnote: no job was changed\n$`, "job", "run", "--writes", "wh", "--dry-run")
	h.output(0, "job", "run", "load")
	wait.For(t, "the first run", func() bool { return strings.Contains(h.output(0, "job", "saved", "--writes", "wh"), "FINISHED") })
	h.says(0, `early +starts a new run\nload +starts a new run, which appends`, "job", "run", "--writes", "wh", "--dry-run")

	h.output(0, "job", "pause", "early")
	h.says(0, "skipped early: it is already paused", "job", "pause", "--writes", "wh")
	undo := regexp.MustCompile(`1 job paused together.* --undo (\w+)`).FindStringSubmatch(h.output(0, "job", "saved"))
	if undo == nil {
		t.Fatal("the list does not say how to undo the pause")
	}
	h.output(0, "job", "unpause", "--undo", undo[1])
	h.says(0, `HEALTH\nearly [^\n]*\n$`, "job", "saved", "--show", "paused")

	h.says(1, `(?s)job load: versions \(1\): released.*add --yes`, "job", "remove", "--writes", "wh")
	h.says(0, `early +versions.*\nload +versions`, "job", "remove", "--writes", "wh", "--yes")
	h.says(0, `HEALTH\nreport [^\n]*\n$`, "job", "saved")
}
