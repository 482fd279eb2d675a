package api

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/labstack/echo/v4"

	_ "seikan/engine/connector/console"
	_ "seikan/engine/connector/fakesource"
	_ "seikan/engine/connector/jdbc"
	_ "seikan/engine/transform/fieldrename"
	_ "seikan/engine/transform/sql"
	_ "seikan/engine/transform/tablefilter"
	_ "seikan/engine/transform/tablemerge"
)

var rewrite = flag.Bool("update", false, "rewrite testdata")

// askIn calls an operation with a preferred language.
func askIn(t *testing.T, language string, o *Operation, body any) string {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	request := httptest.NewRequest("POST", "/?depth=syntax", bytes.NewReader(text))
	answer := httptest.NewRecorder()
	request.Header.Set("Accept-Language", language)
	c := echo.New().NewContext(request, answer)
	if err := Fail(c, o.Do(New(alone{}, Config{}), &Call{Context: c})); err != nil {
		t.Fatal(err)
	}
	return answer.Body.String()
}

func TestPluginsAreDescribedInTheLanguageOfTheClient(t *testing.T) {
	t.Parallel()
	for accepted, want := range map[string]string{"": "in milliseconds", "en-US,zh;q=0.5": "in milliseconds", "zh-CN": "单位为毫秒"} {
		if got := askIn(t, accepted, &ListPlugins, nil); !strings.Contains(got, want) {
			t.Errorf("%q: no %q", accepted, want)
		}
	}
}

func TestProblemsLeadToTheOptionsOfTheirPlugin(t *testing.T) {
	t.Parallel()
	file := JobFile{Format: "hocon", Text: `env { parallelism = many }, source { FakeSource {} }, sink { Jdbc { url = "jdbc:sqlite:a" } }`}
	for _, language := range []string{"en", "zh"} {
		got := askIn(t, language, &CheckJobFile, file)
		for _, want := range []string{`"plugin":"env/env","option":"parallelism"`, `"plugin":"source/FakeSource"`} {
			if !strings.Contains(got, want) || strings.Contains(got, "seikan connectors") {
				t.Errorf("%s: no %s, or a shell command, in %s", language, want, got)
			}
		}
	}
}

// TestProblemsInChinese checks the wrong job files that other packages have, and compares with testdata/problems-zh.txt.
func TestProblemsInChinese(t *testing.T) {
	t.Parallel()
	var got strings.Builder
	for _, pattern := range []string{"plan/testdata/*.conf", "jobfile/job/testdata/*.conf", "jobfile/job/testdata/*.sql", "jobfile/job/testdata/*.json", "jobfile/conf/testdata/*.txt"} {
		files, err := filepath.Glob("../../engine/" + pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("no files %s: %v", pattern, err)
		}
		for _, name := range files {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			text, _, _ = bytes.Cut(text, []byte("\n--- ")) // what follows is expected
			format := strings.NewReplacer("conf", "hocon", "txt", "hocon").Replace(filepath.Ext(name)[1:])
			var check JobCheck
			if answer := askIn(t, "zh-CN", &CheckJobFile, JobFile{Text: string(text), Format: format}); json.Unmarshal([]byte(answer), &check) != nil || check.Problems == nil {
				t.Errorf("%s: %s", name, answer)
			}
			for _, p := range check.Problems {
				if line := fmt.Sprintf("%s | %s | %s\n", p.Message, p.Expected, p.Help); !strings.Contains(got.String(), line) {
					got.WriteString(line)
				}
			}
		}
	}
	const file = "testdata/problems-zh.txt"
	if *rewrite {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(file); err != nil || got.String() != string(want) {
		t.Errorf("%s differs (%v); -update rewrites it. Got %s", file, err, &got)
	}
}
