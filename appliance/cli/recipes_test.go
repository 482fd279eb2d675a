package cli_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"seikan/appliance/testbed/manual"
)

// readme is the path of the README for manual.Page.
const readme = "../../README.md"

// TestRecipes runs the manual's examples for files. The sections of one case share a directory.
func TestRecipes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		page     string
		sections []string
	}{
		{"load-files.md", []string{"Load a CSV file into a table", "Try a copy with a few rows", "CSV headers, delimiters and short rows"}},
		{"load-files.md", []string{"Preview a file and its schema"}},
		{"load-files.md", []string{"Load nested JSON into a table"}},
		{"load-files.md", []string{"Load the sheets of an Excel workbook"}},
		{"load-files.md", []string{"Move or delete files after loading"}},
		{"export.md", []string{"Export a table to Parquet, CSV or Excel", "Split the output into files by rows", "Write one file per month",
			"Write partitioned Parquet", "Add files to an existing folder", "Replace the files of a folder", "Copy files unchanged"}},
		{"how-seikan-works.md", []string{"Example"}},
		{"masks.md", []string{"Mask or anonymize a column"}},
		{"incremental.md", []string{"How a cursor works", "Load only new files"}},
		{"types.md", []string{"Choose the type of a column"}},
		{"jobs.md", []string{"Resume a failed run"}},
		{"connections.md", []string{"Keep a password or secret out of the job file"}},
		{"schedules.md", []string{"Run a job every night, with an alert"}},
		{"report.md", []string{"Compare source and target after a load"}},
		{"rejected-rows.md", []string{"Skip bad rows"}},
	} {
		t.Run(c.page+"/"+c.sections[0], func(t *testing.T) {
			t.Parallel()
			r := manual.NewReader(t)
			writeBranches(t, filepath.Join(r.Dir, "branches.xlsx"))
			r.FollowSections(c.page, c.sections...)
		})
	}
}

// TestManualExamples runs the examples on other pages that need no server.
func TestManualExamples(t *testing.T) {
	t.Parallel()
	packaging, err := filepath.Abs("../../packaging")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ page, from, to, setup string }{
		{"quick-start.md", "## Copy a file into a table", "## Run it on a cluster", ""},
		{readme, "For most copies, you don't need a job file:", "## Compared with SeaTunnel", "ln -s " + packaging + " ."},
		{readme, "## Examples", "**Copy a database,** with its indexes and constraints. Create the target database first.", ""},
		{"load-files.md", "## Load many files with a wildcard", "## CSV headers, delimiters and short rows",
			`mkdir -p exports logs/may; printf 'id,city\n1,Osaka\n' >exports/a.csv; echo '{"id":1}' >logs/may/a.json`},
		{"load-files.md", "## Load XML", "## Load a zip or tar file", `echo '<items><item><price currency="USD">3</price></item></items>' >catalog.xml`},
		{"job-files.md", "# Job files", "## SQL", ""},
		{"schedules.md", "## Schedule a job on one machine", "## Saved jobs", "seikan init FakeSource Console >sales.conf"},
		{"sql.md", "## Your first query", "## Views", "echo id,1 | seikan copy - out.csv"},
	} {
		t.Run(c.page, func(t *testing.T) {
			t.Parallel()
			_, text, _ := strings.Cut(manual.Page(t, c.page), c.from+"\n")
			text, _, found := strings.Cut(text, c.to+"\n")
			if !found {
				t.Fatalf("no example between %q and %q", c.from, c.to)
			}
			r := manual.NewReader(t)
			r.Must(c.setup)
			r.Follow(text)
		})
	}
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

// TestTheExamplesForAClusterAreSilent runs the commands for jobs on a cluster that need no other server.
func TestTheExamplesForAClusterAreSilent(t *testing.T) {
	b := newBench(t)
	r := manual.NewReader(t)
	c := b.startDevIn(r.Dir, 1)
	_, local, _ := strings.Cut(manual.Page(t, "quick-start.md"), "## Copy a file into a table\n")
	local, _, _ = strings.Cut(local, "## Run it on a cluster\n")
	r.Follow(local)
	r.Follow("```sh\nexport SEATUNNEL_HOME=" + filepath.Join(c.dir, "node-1") + "\nsed 's/job.name = .orders./job.name = sales/; s/path = .out./path = sales/' orders.conf >sales.conf\n```")
	for _, example := range []struct{ page, command string }{
		{"quick-start.md", "seikan jobs run orders.conf --wait -m cluster"},
		{"jobs.md", "seikan jobs show orders -m cluster"},
		{"schedules.md", `seikan jobs save sales.conf --schedule "0 2 * * *" -m cluster`},
		{"schedules.md", "seikan jobs run sales -m cluster"},
		{"schedules.md", "seikan jobs pause sales -m cluster"},
	} {
		if !strings.Contains(manual.Page(t, example.page), example.command+"\n") {
			t.Errorf("%s lacks %s", example.page, example.command)
		}
		r.Follow("```sh\n" + example.command + "\n```")
	}
}
