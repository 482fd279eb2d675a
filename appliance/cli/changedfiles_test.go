package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// loadFiles writes a job that loads the new files of the folder in.
func (d secondDay) loadFiles(env, options string) {
	if err := os.MkdirAll(filepath.Join(d.dir, "in"), 0o755); err != nil {
		d.t.Fatal(err)
	}
	d.file("j.conf", fmt.Sprintf(`env { job.name = j, job.retry.times = 0
%s }
source { LocalFile { path = in, file_format_type = csv, discovery_mode = new, schema { fields { id = int, total = int } }
%s } }
sink { %s }`, env, options, d.sink))
}

func TestAChangedFileIsJudgedByItsContent(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, upserts bool) {
		repeats := func(exit int, text, counts string) bool {
			d.file("in/a.csv", text)
			output := d.output(exit, "run", "j.conf")
			d.expect("out.db", countsOfA, counts)
			return strings.Contains(output, "rows_repeated")
		}
		if upserts {
			d.sink = strings.Replace(d.sink, " }", ", primary_keys = [id] }", 1)
		}
		d.loadFiles("", "on_changed_file = read")
		for _, step := range []struct {
			exit         int
			text, counts string
		}{
			{0, "1,1\n", "1 1"},
			{0, "1,1\n", "1 1"},
			{1, "1,1\n2,bad\n", "1 1"},
			{0, "1,1\n2,2\n", "2 2"},
			{0, "1,1\n2,2\n3,3\n", "3 3"},
		} {
			if repeats(step.exit, step.text, step.counts) {
				d.t.Errorf("%q is reported as repeated", step.text)
			}
		}
		counts := "6 3"
		if upserts {
			counts = "3 3"
		}
		if isReported := repeats(0, "1,9\n2,2\n3,3\n", counts); isReported == upserts {
			d.t.Errorf("a corrected file is reported as repeated: %v", isReported)
		}
	})
}

func TestAFileThatIsReadAgainFailsAStrictJobOnce(t *testing.T) {
	d := newSecondDay(t, "")
	d.loadFiles("strict = true", "on_changed_file = read")
	d.file("in/a.csv", "1,1\n")
	d.output(0, "run", "j.conf")
	d.file("in/a.csv", "1,20\n")
	d.says(1, "the job is strict.*rows_repeated", "run", "j.conf")
	d.file("in/b.csv", "2,2\n")
	d.output(0, "run", "j.conf")
	d.expect("out.db", countsOfA, "3 2")
}

func TestAFileThatGrowsAfterAKillDeliversEachRowOnce(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, _ bool) {
		var text strings.Builder
		growTo := func(rows int) {
			for id := strings.Count(text.String(), "\n"); id < rows; id++ {
				fmt.Fprintf(&text, "%d,1\n", id)
			}
			d.file("in/a.csv", text.String())
		}
		d.loadFiles(slowly, "")
		growTo(300)
		p := d.begin(d.command("run", "j.conf"))
		d.awaitRows(p)
		p.signal(syscall.SIGKILL)
		p.wait()
		growTo(310)
		d.loadFiles("", "")
		if output := d.output(0, "run", "j.conf"); strings.Contains(output, "read_incomplete") {
			d.t.Errorf("the growth is reported:\n%s", output)
		}
		d.expect("out.db", countsOfA, "310 310")
	})
}

func TestWhatACopyInfersFromNewFilesIsNoEdit(t *testing.T) {
	seeds.Variation(t)
	eachTarget(t, func(d secondDay, upserts bool) {
		args := []string{"copy", "in/", "sqlite:out.db/b", "--set", "discovery_mode=new"}
		totals := "5 6"
		if upserts {
			args = append(args, "--key", "id")
			totals = "6"
		}
		d.loadFiles("", "")
		d.says(0, "Nothing is new", args...)
		for _, file := range [][2]string{{"9", "1,5"}, {"10", "1,6"}, {"11", "2,NA"}} {
			d.file("in/"+file[0]+".csv", "id,total\n"+file[1]+"\n")
			if output := d.output(0, args...); strings.Contains(output, "out_of_sync") {
				d.t.Errorf("%s is taken for an edit:\n%s", file[1], output)
			}
		}
		d.expect("out.db", "SELECT group_concat(total, ' ') FROM b", totals)
		if !upserts {
			d.file("in/12.csv", "id,total\n3,7\n")
			d.says(0, "out_of_sync", append(args, "--set", "null_format=7")...)
		}
	})
}

func TestARestoreReportsOnlyEditsOfDeliveredFiles(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, isEdited := range []bool{false, true} {
		t.Run(fmt.Sprint("edited=", isEdited), func(t *testing.T) {
			d := newSecondDay(t, "")
			d.loadFiles("", "")
			d.file("j.conf", fmt.Sprintf(`env { job.name = j, strict = true, job.retry.times = 0, checkpoint.interval = 100, read_limit.rows_per_second = 20 }
source { LocalFile { path = in, file_format_type = csv, schema { fields { id = int, total = int } } } }
sink { %s }`, d.sink))
			rows := strings.Repeat("2,2\n", 25) // until a checkpoint has the file before them
			for name, text := range map[string]string{"1": "1,1\n", "2": rows, "3": "3,bad\n", "4": rows, "5": "5,bad\n"} {
				d.file("in/"+name+".csv", text)
			}
			d.output(1, "run", "j.conf")
			d.file("in/0.csv", "9,9\n")
			d.file("in/3.csv", "3,3\n")
			if isEdited {
				d.file("in/1.csv", "1,100\n")
			}
			d.output(1, "run", "j.conf", "--restore", "last")
			d.file("in/5.csv", "5,5\n")
			output := d.output(0, "run", "j.conf", "--restore", "last")
			if strings.Contains(output, "was written again") != isEdited || strings.Contains(output, "3.csv") {
				t.Errorf("wrong differences:\n%s", output)
			}
		})
	}
}
