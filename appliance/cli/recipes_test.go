package cli_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"seikan/appliance/testbed"
)

var codeBlock = regexp.MustCompile("(?s)```(sh)?\n(.*?)```")

// TestRecipes runs the commands of the manual's recipes, each section in its own folder. In blocks of sh, every
// line is run. In the others, a command follows "$ ", and then lines that its output must have in this order. A line
// "…" stands for any lines, and "…" in a line for any text.
func TestRecipes(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../web/docs/recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	if err := os.Symlink(testbed.Seikan(t), filepath.Join(bin, "seikan")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(bin, "systemctl"), []byte(noSystemd), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, section := range strings.Split(string(page), "\n## ")[1:] {
		title, text, _ := strings.Cut(section, "\n")
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			shell := func(command string) string {
				c := exec.Command("bash", "-euo", "pipefail", "-c", command)
				c.Dir = dir
				c.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "SEIKAN_STATE_DIR="+filepath.Join(dir, ".state"), "UNITS="+filepath.Join(dir, ".units"))
				out, err := c.CombinedOutput()
				if err != nil {
					t.Fatalf("%s\n%v\n%s", command, err, out)
				}
				return string(out)
			}
			if strings.Contains(text, "branches.xlsx") {
				writeBranches(t, filepath.Join(dir, "branches.xlsx"))
			}
			for _, block := range codeBlock.FindAllStringSubmatch(text, -1) {
				if block[1] == "sh" {
					shell(block[2])
					continue
				}
				for _, step := range strings.Split("\n"+block[2], "\n$ ")[1:] {
					command, want, _ := strings.Cut(step, "\n")
					if out := shell(command); !shows(out, want) {
						t.Errorf("%s prints\n%s\nnot\n%s", command, out, want)
					}
				}
			}
		})
	}
}

// shows reports whether an output has the lines of a recipe.
func shows(out, want string) bool {
	var pattern strings.Builder
	for _, line := range strings.Split(strings.TrimSpace(want), "\n") {
		if line = strings.TrimSpace(line); line == "…" {
			pattern.WriteString(`(?s:.*?)`)
			continue
		}
		pattern.WriteString(strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + ` *\n\s*`)
	}
	return regexp.MustCompile(`^\s*` + pattern.String()).MatchString(out + "\n")
}

// writeBranches writes the workbook of a recipe: a title above the columns of each of its three sheets.
func writeBranches(t *testing.T, path string) {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	for sheet, rows := range map[string][][]any{
		"Osaka": {{"Sales in Osaka"}, {"Day", "Product", "Price"}, {"2024-12-30", "Tea", 4.5}, {"2024-12-31", "Rice", 12}},
		"Kyoto": {{"Sales in Kyoto"}, {"Day", "Product", "Price"}, {"2024-12-31", "Tea", 5}},
		"Staff": {{"Everybody"}, {"Name", "Branch"}, {"Ann", "Osaka"}, {"Bob", "Kyoto"}},
	} {
		if _, err := f.NewSheet(sheet); err != nil {
			t.Fatal(err)
		}
		for i, row := range rows {
			if err := f.SetSheetRow(sheet, fmt.Sprintf("A%d", i+1), &row); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := errors.Join(f.DeleteSheet("Sheet1"), f.SaveAs(path)); err != nil {
		t.Fatal(err)
	}
}
