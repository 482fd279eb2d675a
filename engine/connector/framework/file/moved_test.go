package file_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/foundation/report"
)

func (i *inbox) must(err error) {
	i.Helper()
	if err != nil {
		i.Fatal(err)
	}
}

func (i *inbox) rename(from, to string) {
	i.Helper()
	i.must(os.Rename(filepath.Join(i.dir, from), filepath.Join(i.dir, to)))
}

// expectCodes checks the differences since its last call.
func (i *inbox) expectCodes(want ...report.Code) {
	i.Helper()
	var got []report.Code
	for _, d := range i.task.Differences.List() {
		got = append(got, d.Code)
	}
	if !slices.Equal(got, want) {
		i.Errorf("got the differences %v, want %v", got, want)
	}
	i.task.Differences = &report.Set{}
}

// interrupt begins a run that writes nothing, so that the next one resumes it.
func (i *inbox) interrupt() {
	i.Helper()
	splitsOf(i.T, i.source(), i.task)
	i.task.Attempt = 2
}

func TestARotatedFileDeliversOnlyItsNewRows(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.send("1,a\n")
	i.expect("1|a")
	i.rename("a", "a.1")
	i.send("2,b\n")
	i.expect("2|b")

	i.send("2,b\n3,c\n")
	i.rename("a.1", "a.2")
	i.rename("a", "a.1")
	i.send("")
	i.expect("3|c")
	i.expectNoRead()
	i.send("4,d\n")
	i.expect("4|d")
	i.rename("a", "other")
	i.expect("")
	i.expectCodes()
}

func TestAnotherFileWithTheSameRowsIsDelivered(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.send("1,a\n")
	i.expect("1|a")
	put(t, i.dir, map[string]string{"a.copy": "1,a\n"})
	i.expect("1|a")
	i.expectCodes()
	i.must(os.Remove(filepath.Join(i.dir, "a")))
	put(t, i.dir, map[string]string{"b": "1,a\n"})
	i.expect("1|a")
	i.expectCodes(report.RowsRepeated)
}

func TestARotationWithoutDigestsIsReported(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV+"on_changed_file = skip")
	i.send("1,a\n")
	i.expect("1|a")
	i.rename("a", "a.1")
	i.send("2,b\n")
	i.expect("1|a")
	i.expectCodes(report.RowsRepeated)
}

func TestAResumedRunDoesNotCountAnAbsentFileAsDelivered(t *testing.T) {
	t.Parallel()
	for _, hasLedger := range []bool{true, false} {
		i := newInbox(t, asCSV)
		i.task.ExactlyOnce = hasLedger
		i.send("1,a\n")
		i.interrupt()
		i.rename("a", ".away")
		i.expect("")
		i.rename(".away", "a")
		i.task.Attempt = 1
		i.expect("1|a")
		if hasLedger {
			i.expectCodes()
		} else {
			i.expectCodes(report.ReadIncomplete, report.RowsRepeated)
		}
	}
}

func TestAResumedRunReadsItsClaimOfAFileThatIsTooYoungNow(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV+"min_file_age_seconds = 3600")
	i.send("1,a\n")
	i.interrupt()
	i.send("1,a\n2,b\n")
	i.must(os.Chtimes(filepath.Join(i.dir, "a"), time.Time{}, time.Now()))
	i.expect("1|a")
	i.task.Attempt = 1
	i.send("1,a\n2,b\n")
	i.expect("2|b")
	i.expectCodes()
}

func TestAResumedRunWithdrawsNewRowsThatAreSkippedOrTakenBack(t *testing.T) {
	t.Parallel()
	for options, text := range map[string]string{asCSV: "1,a\n", asCSV + "on_changed_file = skip": "1,a\n2,b\n"} {
		i := newInbox(t, asCSV)
		i.send("1,a\n")
		i.expect("1|a")
		i.send("1,a\n2,b\n")
		i.interrupt()
		i.options = options
		i.send(text)
		i.expect("")
		i.expectCodes(report.ReadIncomplete)
		i.options = asCSV
		i.task.Attempt = 1
		i.send("1,a\n2,b\n")
		i.expect("2|b")
		i.expectCodes(report.RowsRepeated)
	}
}

func TestAFileThatIsReplacedAfterAFailureIsReadByTheNextRun(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV+"on_changed_file = read")
	i.send("1,a\n")
	i.expect("1|a")
	i.send("1,a\nx,b\n")
	split := splitsOf(t, i.source(), i.task)[0]
	i.send("9,z\n")
	i.task.Attempt = 2
	_, err := readSplit(t, i.source(), i.task, split)
	i.must(err)
	i.Finish()
	i.task.Attempt = 1
	i.expect("9|z")
	i.expectCodes(report.ReadIncomplete, report.RowsRepeated)
}

func TestAnEmptiedFileIsReported(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.send("1,a\n")
	i.expect("1|a")
	i.send("")
	i.expect("")
	i.expectCodes(report.RowsExtra)
	i.send("1,a\n")
	i.expect("")
	i.expectCodes()
}

func TestAGrowingFileIsReadUpToItsLastLineEnd(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	for _, step := range []struct{ listed, then, want string }{
		{"1,a\n2,b", "1,a\n2,bc", "+I|1|a"},
		{"1,a\n2,bcd", "1,a\n2,bcde", ""},
	} {
		i.send(step.listed)
		s := i.source()
		i.send(step.then)
		rows, err := i.History.Run(t.Context(), s, i.task)
		i.must(err)
		if got := append(rows, "")[0]; len(rows) > 1 || got != step.want {
			t.Errorf("got the rows %q, want %q", rows, step.want)
		}
	}
	i.send("1,a\n2,bcdef\n")
	i.expect("2|bcdef")
	i.expectCodes()
}

func TestAHalfWrittenLineWaitsForItsEnd(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	write := func(text string) { put(t, i.dir, map[string]string{"a": text}) } // with the present time
	write("1,a\n")
	i.expect("1|a")
	write("1,a\n2,b\n3,c")
	for _, want := range []string{"2|b", ""} {
		i.expect(want)
		i.expectCodes(report.InputSkipped)
	}
	write("1,a\n2,b\n3,cd\n")
	i.expect("3|cd")
	i.expectCodes()

	write("1,a\n2,b\n3,cd\n4,e")
	i.expect("")
	i.expectCodes(report.InputSkipped)
	i.send("1,a\n2,b\n3,cd\n4,e") // long ago
	i.expect("4|e")
	i.expectCodes()
}

func TestTheFilesOfAMovedFolderAreNotDeliveredAgain(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.send("1,a\n")
	i.expect("1|a")
	moved := filepath.Join(t.TempDir(), "moved")
	i.must(os.Rename(i.dir, moved))
	i.dir = moved
	put(t, i.dir, map[string]string{"b": "2,b\n"})
	i.expect("2|b")
	i.expectNoRead()
	i.send("1,a\n3,c\n")
	i.expect("3|c")

	i.expectCodes()

	// The folder of another day may have the same rows.
	i.must(os.RemoveAll(i.dir))
	i.dir = t.TempDir()
	i.send("1,a\n3,c\n")
	i.expect("1|a 3|c")
	i.expectCodes(report.RowsRepeated)

	// The folder of another stage may have another target.
	put(t, i.dir, map[string]string{"c": "4,d\n"})
	i.expect("4|d")
	next := t.TempDir()
	i.must(os.Rename(filepath.Join(i.dir, "c"), filepath.Join(next, "c")))
	i.dir = next
	i.expect("4|d")
	i.expectCodes()
}

func TestAFileWithoutADigestMovesWithItsFolderByItsTime(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		before, after time.Time
		options, rows string
		codes         []report.Code
	}{
		{time.Unix(1, 5), time.Unix(1, 5), "", "", nil},
		{time.Unix(1, 5), time.Unix(1, 5), "on_changed_file = skip", "", nil},
		{time.Unix(1, 0), time.Unix(1, 0), "", "1|a", []report.Code{report.RowsRepeated}},
		{time.Unix(1, 5), time.Unix(2, 5), "", "1|a", nil},
	} {
		i := newInbox(t, asCSV+"on_changed_file = skip") // which stores what earlier releases did
		i.send("1,a\n")
		i.must(os.Chtimes(filepath.Join(i.dir, "a"), time.Time{}, c.before))
		i.expect("1|a")
		moved := filepath.Join(t.TempDir(), "moved")
		i.must(os.Rename(i.dir, moved))
		i.dir, i.options = moved, asCSV+c.options
		i.must(os.Chtimes(filepath.Join(i.dir, "a"), time.Time{}, c.after))
		i.expect(c.rows)
		i.expectCodes(c.codes...)
	}
}

func TestTheFilesOfAMovedFolderKeepTheirPathColumns(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ options, from, to, first, again string }{
		{"file_name_column = file", "old", "new", "1|a|a", ""},
		{"", "old/day=1", "new/day=1", "1|a|1", ""},
		{"", "day=1", "day=2", "1|a|1", "1|a|2"},
	} {
		i := newInbox(t, asCSV+c.options)
		root := i.dir
		i.dir = filepath.Join(root, c.from)
		i.must(os.MkdirAll(i.dir, 0o755))
		i.send("1,a\n")
		i.expect(c.first)
		from, _, _ := strings.Cut(c.from, "/")
		to, _, _ := strings.Cut(c.to, "/")
		i.must(os.Rename(filepath.Join(root, from), filepath.Join(root, to)))
		i.dir = filepath.Join(root, c.to)
		i.expect(c.again)
		i.expect("")
		i.expectCodes()
	}
}

func TestTheFilesOfAMovedFolderAreKnownAlthoughItsOldPathExists(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	i.HasFixedTargets = true
	i.send("1,a\n")
	i.expect("1|a")
	old, moved := i.dir, filepath.Join(t.TempDir(), "moved")
	i.must(os.Rename(old, moved))
	i.must(os.Mkdir(old, 0o755))
	i.send("2,b\n")
	i.dir = moved
	i.expect("")
	i.dir = old
	i.expect("2|b")
	i.expectCodes()

	// A copy with the same time may be meant as another delivery.
	i.dir = t.TempDir()
	i.must(os.Link(filepath.Join(old, "a"), filepath.Join(i.dir, "a")))
	i.expect("2|b")
	i.expectCodes(report.RowsRepeated)
}
