package excel

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"seikan/engine/format/codec/biff/bifftest"
	"seikan/engine/format/formattest"
)

// xlsLabel returns the record of a text cell.
func xlsLabel(row, column uint16, text string) []byte {
	return bifftest.Record(0x0204, row, column, uint16(0), uint16(len(text)), uint8(0), text)
}

// xlsOf returns an .xls workbook with the records of one sheet.
func xlsOf(records ...[]byte) []byte {
	return bifftest.Workbook(0x0600, nil, bifftest.Sheet{Name: "Data", Records: records})
}

// xml2003Of returns an XML Spreadsheet 2003 with the rows of one sheet.
func xml2003Of(rows string) []byte {
	const space = `"urn:schemas-microsoft-com:office:spreadsheet"`
	return []byte(`<?xml version="1.0"?><Workbook xmlns=` + space + ` xmlns:ss=` + space + `><Worksheet ss:Name="Data"><Table>` +
		rows + `</Table></Worksheet></Workbook>`)
}

func TestAMergedCellHasItsValueInAllItsRows(t *testing.T) {
	t.Parallel()
	// The name of the third column reaches into the data. Row 4 has no value of its own, and no range covers A6.
	xlsx := newWorkbook(t, func(f *excelize.File) error {
		cells := map[string]any{"A1": "region", "B1": "city", "C1": "note", "A2": "West", "B2": "Osaka", "B3": "Nara", "B5": "Kobe", "B6": "Naha"}
		return errors.Join(set(f, "Sheet1", cells), f.MergeCell("Sheet1", "A2", "A5"), f.MergeCell("Sheet1", "C1", "C2"))
	})
	xls := xlsOf(xlsLabel(0, 0, "region"), xlsLabel(0, 1, "city"), xlsLabel(0, 2, "note"), xlsLabel(1, 0, "West"), xlsLabel(1, 1, "Osaka"),
		xlsLabel(2, 1, "Nara"), xlsLabel(4, 1, "Kobe"), xlsLabel(5, 1, "Naha"), bifftest.Record(0x00E5, []uint16{2, 1, 4, 0, 0, 0, 1, 2, 2}))
	cell := func(attributes, text string) string {
		return `<Cell ` + attributes + `><Data ss:Type="String">` + text + `</Data></Cell>`
	}
	city := func(name string) string { return "<Row>" + cell(`ss:Index="2"`, name) + "</Row>" }
	xml := xml2003Of("<Row>" + cell("", "region") + cell("", "city") + cell(`ss:MergeDown="1"`, "note") + "</Row><Row>" +
		cell(`ss:MergeDown="3"`, "West") + cell("", "Osaka") + "</Row>" + city("Nara") + "<Row/>" + city("Kobe") + city("Naha"))

	want := []string{"+I|Osaka|West|∅", "+I|Nara|West|∅", "+I|Kobe|West|∅", "+I|Naha|∅|∅"}
	schema := formattest.Schema(t, "city string", "region string", "note string")
	for name, data := range map[string][]byte{"f.xlsx": xlsx, "f.xls": xls, "f.xml": xml} {
		for _, at := range []int64{0, 2} {
			rows, bad, err := read(t, formattest.File(name, data), "skip_header_row_number = 1", schema, nil, at)
			if err != nil || bad != nil || !slices.Equal(rows, want[at:]) {
				t.Errorf("%s from row %d: %q, %q, %v", name, at, rows, bad, err)
			}
		}
	}
}

func TestAMalformedMergeIsAnError(t *testing.T) {
	t.Parallel()
	book := newWorkbook(t, func(f *excelize.File) error {
		return errors.Join(set(f, "Sheet1", map[string]any{"A1": "West", "B1": "Osaka", "B2": "Nara"}), f.MergeCell("Sheet1", "A1", "A2"))
	})
	xlsx := func(ref string) []byte {
		return replaced(t, book, "xl/worksheets/sheet1.xml", func(sheet []byte) []byte {
			return bytes.Replace(sheet, []byte(`mergeCell ref="A1:A2"`), []byte(`mergeCell ref="`+ref+`"`), 1)
		})
	}
	xml := func(height string) []byte {
		return xml2003Of(`<Row><Cell ss:MergeDown="` + height + `"><Data ss:Type="String">West</Data></Cell></Row>` +
			`<Row><Cell ss:Index="2"><Data ss:Type="String">Nara</Data></Cell></Row>`)
	}
	for _, c := range []struct {
		data          []byte
		last, problem string
	}{
		{xlsx("A1:A2"), "+I|West|Nara", ""},
		{xlsx("$a$1:$a$2"), "+I|West|Nara", ""},
		{xlsx("A2:A1"), "+I|West|Nara", ""},
		{xlsx("A1"), "+I|∅|Nara", ""},
		{xlsx("A1:A"), "", `"A1:A"`},
		{xlsx("A0:A2"), "", `"A0:A2"`},
		{xlsx("A1-A2"), "", `"A1-A2"`},
		{xml("1"), "+I|West|Nara", ""},
		{xml("one"), "", "a merged cell in row 1"},
	} {
		rows, _, err := read(t, formattest.File("f", c.data), "", formattest.Schema(t, "region string", "city string"), nil, 0)
		if c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("error %v, want one with %s", err, c.problem)
		}
		if c.problem == "" && (err != nil || !slices.Contains(rows, c.last)) {
			t.Errorf("%q, %v; want %s", rows, err, c.last)
		}
	}
}
