package builtin

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// manualSection returns the text below a heading of a handwritten page.
func manualSection(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "web", "docs", page))
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", page, heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// inTable reports whether a row of a table begins with a connector. LocalFile stands for all file systems.
func inTable(section string, s *option.Spec) bool {
	name := s.Name
	if s.Find("file_format_type") != nil && s.Find("path") != nil {
		name = "LocalFile"
	}
	return regexp.MustCompile(`(?m)^\|[^|]* ` + regexp.QuoteMeta(name) + `[, ]`).MatchString(section)
}

func TestTheManualSaysOfEachSourceHowItContinues(t *testing.T) {
	t.Parallel()
	section := manualSection(t, "guarantees.md", "Kinds of source")
	for _, s := range plugin.Specs("source") {
		if !inTable(section, s) {
			t.Errorf("guarantees.md: the table of sources lacks %s", s.Name)
		}
	}
}

func TestTheManualSaysOfEachSinkWhenItDeletesOldData(t *testing.T) {
	t.Parallel()
	section := manualSection(t, "job-files.md", "Save modes")
	for _, s := range plugin.Specs("sink") {
		mode := s.Find("data_save_mode")
		if mode != nil && slices.Contains(mode.Choices, "DROP_DATA") && !inTable(section, s) {
			t.Errorf("job-files.md does not say when %s deletes old data", s.Name)
		}
	}
}

func TestTheManualNamesTheTargetsThatVerifyReads(t *testing.T) {
	t.Parallel()
	section := strings.ToLower(manualSection(t, "report.md", "Verify"))
	files, err := filepath.Glob("../../engine/connector/*/*.go")
	if err != nil {
		t.Fatal(err)
	}
	sinks, err := filepath.Glob("../../engine/connector/*/sink/*.go")
	if err != nil {
		t.Fatal(err)
	}
	files = append(files, sinks...)
	names := map[string][]string{"streamload": {"doris", "starrocks"}} // packages that are not named after a connector
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(file, "_test.go") || !strings.Contains(string(text), ") ReadBack(") {
			continue
		}
		dir := filepath.Base(strings.TrimSuffix(filepath.Dir(file), "/sink"))
		connectors, special := names[dir]
		if !special {
			connectors = []string{dir}
		}
		for _, name := range connectors {
			if !strings.Contains(section, name) {
				t.Errorf("report.md does not say that verify reads %s", name)
			}
		}
	}
}

func TestTheManualOfSavedJobsUsesTheCommandsForAClusterJob(t *testing.T) {
	t.Parallel()
	for _, page := range []string{"schedules.md", "jobs.md"} {
		text, err := os.ReadFile("../../web/docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "seikan jobs forget") {
			t.Errorf("%s names seikan jobs forget, which is for jobs on this machine", page)
		}
	}
}

func TestTheTableOfGuaranteesHasEverySink(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seikan(t, "docs", dir)
	_, table, _ := strings.Cut(pages(t, dir)["connectors.md"], "\n## Guarantees\n")
	for _, s := range plugin.Specs("sink") {
		if !strings.Contains(table, "["+s.Name+"]") {
			t.Errorf("the table lacks %s", s.Name)
		}
	}
	for _, row := range []string{
		"(sink/Jdbc.md) | exactly once | at least once | at least once |",
		"(sink/SftpFile.md) | exactly once | exactly once if the source does not change | at least once |",
		"(sink/Kafka.md) with `semantics = EXACTLY_ONCE` | exactly once | rejected | rejected |",
		"(sink/StarRocks.md) with `sink.enable-2pc = true` | exactly once | exactly once if the source does not change | at least once |",
	} {
		if !strings.Contains(table, row) {
			t.Errorf("no row ends with %s in\n%s", row, table)
		}
	}
}
