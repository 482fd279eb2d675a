package excel

import (
	"bytes"
	"errors"
	"testing"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"

	"seikan/engine/format/codec/biff/bifftest"
	"seikan/engine/format/formattest"
)

// xlsLink returns the record of a link in A1 to an address, which may be empty, and a place in it.
func xlsLink(address, place string) []byte {
	const urlMoniker = "\xe0\xc9\xea\x79\xf9\xba\xce\x11\x8c\x82\x00\xaa\x00\x4b\xa9\x0b"
	units := func(text string) []uint16 { return utf16.Encode([]rune(text + "\x00")) }
	parts := []any{make([]byte, 28), uint32(0x18), uint32(2), units("x")}
	if address != "" {
		parts[1] = uint32(0x1B)
		parts = append(parts, urlMoniker, uint32(2*len(units(address))), units(address))
	}
	return bifftest.Record(0x01B8, append(parts, uint32(len(units(place))), units(place))...)
}

func TestAnnotationsThatNoCellShowsAreFound(t *testing.T) {
	t.Parallel()
	const page = "https://example.com/a"
	formula := func(text string) []byte {
		return newWorkbook(t, func(f *excelize.File) error {
			return errors.Join(f.SetCellStr("Sheet1", "A1", page), f.SetCellFormula("Sheet1", "B1", text))
		})
	}
	link := func(shown, kind, target string) []byte {
		return newWorkbook(t, func(f *excelize.File) error {
			return errors.Join(f.SetCellStr("Sheet1", "A1", shown), f.SetCellHyperLink("Sheet1", "A1", target, kind))
		})
	}
	fragment := func(shown string) []byte { // Excel stores it apart from the address
		return replaced(t, link(shown, "External", page), "xl/worksheets/sheet1.xml", func(sheet []byte) []byte {
			return bytes.Replace(sheet, []byte("<hyperlink "), []byte(`<hyperlink location="top" `), 1)
		})
	}
	tokens := "\x17\x15\x00" + page + "\x17\x01\x00x\x42\x02\x67\x01"
	xlsFormula := bifftest.Record(0x0006, make([]byte, 20), uint16(len(tokens)), tokens)
	cell2003 := func(attributes, text, more string) []byte {
		return xml2003Of(`<Row><Cell ` + attributes + `><Data ss:Type="String">` + text + `</Data>` + more + `</Cell></Row>`)
	}
	for name, c := range map[string]struct {
		data []byte
		want string
	}{
		"formula":              {formula(`IF(A1="","",HYPERLINK("https://example.com/b,(c","x"))`), "a link to https://example.com/b,(c"},
		"computed address":     {formula(`HYPERLINK(CONCAT(A1,"/b"),"x")`), `a link to CONCAT(A1,"/b")`},
		"formula, shown":       {formula(`HYPERLINK("` + page + `","x")`), ""},
		"formula, no label":    {formula(`HYPERLINK(CONCAT(A1,"/b"))`), ""},
		"formula, from a cell": {formula(`HYPERLINK($A$1,"x")`), ""},
		"formula, internal":    {formula(`HYPERLINK("#Sheet1!A"&2,"x")`), ""},
		"formula, as label":    {formula(`HYPERLINK(CONCAT(A1,"/b"), CONCAT(A1,"/b"))`), ""},
		"formula, scheme":      {formula(`HYPERLINK("mailto:" & A1,A1)`), ""},
		"formula, prefix":      {formula(`HYPERLINK("http://x/"&A1,A1)`), `a link to "http://x/"&A1`},
		"formula, in a table":  {formula(`HYPERLINK(Sites[[#This Row],[url]],"x")`), ""},
		"other case":           {link("Ann@Example.com ", "External", "mailto:ann@example.com"), ""},
		"telephone":            {link("+81312345678", "External", "tel:+81312345678"), ""},
		"shared folder":        {link(`\\host\a b.pdf`, "External", `file:///\\host\a%20b.pdf`), ""},
		"added slash":          {link("example.com?a=1", "External", "http://example.com/?a=1"), ""},
		"in a sentence":        {link("See "+page+".", "External", page), ""},
		"a longer address":     {link(page+"b", "External", page), "a link to " + page},
		"internal":             {link("back", "Location", "Sheet1!A2"), ""},
		"fragment":             {fragment(page), "a link to " + page + "#top"},
		"fragment, shown":      {fragment(page + "#top"), ""},
		"xls comment":          {xlsOf(xlsLabel(0, 0, "x"), bifftest.Record(0x001C, make([]byte, 12))), "comments"},
		"xls link":             {xlsOf(xlsLabel(0, 0, page), xlsLink(page, "top")), "a link to " + page + "#top"},
		"xls link, shown":      {xlsOf(xlsLabel(0, 0, page+"#top"), xlsLink(page, "top")), ""},
		"xls link, internal":   {xlsOf(xlsLabel(0, 0, "x"), xlsLink("", "Data!A2")), ""},
		"xls formula":          {xlsOf(xlsFormula), "a link to " + page},
		"2003 comment":         {cell2003("", "x", "<Comment><Data>y</Data></Comment>"), "comments"},
		"2003 link":            {cell2003(`ss:HRef="`+page+`"`, "x", ""), "a link to " + page},
		"2003 link, shown":     {cell2003(`ss:HRef="`+page+`"`, page, ""), ""},
		"2003 formula":         {cell2003(`ss:Formula="=HYPERLINK(&quot;`+page+`&quot;,1)"`, "x", ""), "a link to " + page},
	} {
		b, err := openBook(t.Context(), formattest.File(name, c.data))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got, err := b.unreadAnnotation(&b.sheets[0])
		if err = errors.Join(err, b.Close()); err != nil || got != c.want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
}
