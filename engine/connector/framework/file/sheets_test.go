package file_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/xuri/excelize/v2"
)

// A workbook as people keep it: each sheet has a title above its own columns, one is empty and one hidden.
func workbook(t *testing.T, path string) {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	for name, rows := range map[string][][]any{
		"Sheet1":      {{"Our customers"}, nil, {"id", "name"}, {1, "Ann"}, {2, "Bob"}},
		"Orders 2.24": {{"No", "Customer", "Price"}, {"A1", 1, 9.5}},
		"Empty":       nil,
		"Old":         {{"x", "y"}, {1, 2}},
	} {
		if _, err := f.NewSheet(name); err != nil {
			t.Fatal(err)
		}
		for i, row := range rows {
			cell, err := excelize.CoordinatesToCellName(1, i+1)
			if err == nil {
				err = f.SetSheetRow(name, cell, &row)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := f.SetSheetVisible("Old", false); err != nil {
		t.Fatal(err)
	}
	if err := f.SaveAs(path); err != nil {
		t.Fatal(err)
	}
}

func TestEachSheetIsATable(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	workbook(t, filepath.Join(dir, "shop.xlsx"))
	s := mustSource(t, dir, `path = "$DIR"`+"\nfile_format_type = excel\nsheet_name = \"*\"")
	tables := map[string]string{}
	for _, table := range s.Tables() {
		tables[table.Table()] = ""
		for _, c := range table.Columns {
			tables[table.Table()] += c.Name + " " + c.Type.String() + ","
		}
	}
	want := map[string]string{"Sheet1": "id BIGINT,name STRING,", "Orders 2_24": "No STRING,Customer BIGINT,Price DOUBLE,"}
	if len(tables) != len(want) {
		t.Errorf("the tables are %v", tables)
	}
	for name, columns := range want {
		if tables[name] != columns {
			t.Errorf("%s has %s, not %s", name, tables[name], columns)
		}
	}
	if err := os.Remove(filepath.Join(dir, "shop.xlsx")); err != nil {
		t.Fatal(err)
	}
	if _, err := newSource(t, dir, `path = "$DIR"`+"\nfile_format_type = excel\nsheet_name = \"*\""); err == nil {
		t.Error("no workbook, and no error")
	}
}
