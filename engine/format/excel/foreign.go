package excel

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// ascii returns the start of a text, without the zeros of UTF-16: all keywords are ASCII.
func ascii(start []byte) []byte {
	if bytes.HasPrefix(start, []byte("\xff\xfe")) || bytes.HasPrefix(start, []byte("\xfe\xff")) {
		return bytes.ReplaceAll(start, []byte{0}, nil)
	}
	return start
}

// isXML2003 reports whether a file begins like an XML Spreadsheet 2003.
func isXML2003(start []byte) bool {
	text := ascii(start)
	tag := bytes.Index(text, []byte("Workbook"))
	return tag > 0 && bytes.Contains(text[tag:], []byte("urn:schemas-microsoft-com:office:spreadsheet"))
}

// foreign describes a file that is no workbook, although its name may end in .xls or .xlsx. Many programs export
// tables as text or web pages with these names, because Excel opens them.
func foreign(start []byte) error {
	text := ascii(start)
	lower := bytes.ToLower(text)
	has := func(s string) bool { return bytes.Contains(lower, []byte(s)) }
	const save = "open it in Excel and save it as .xlsx"
	switch {
	case len(start) == 0:
		return errors.New("it is empty")
	case has("<html"), has("<table"), has("<!doctype html"):
		return errors.New("it is a web page (HTML), not an .xlsx or .xls workbook; " + save)
	case has("mime-version:"):
		return errors.New("it is a web archive (MHTML), not an .xlsx or .xls workbook; " + save)
	case binary(text):
		return errors.New("it is not an .xlsx or .xls workbook")
	}
	line, _, _ := strings.Cut(string(text), "\n")
	switch {
	case strings.Contains(line, "\t"):
		return advice.Errorf("it is a text file with tabs, not an .xlsx or .xls workbook; %s and %s",
			advice.Set("file_format_type", "text").Worded("read it with file_format_type = text"),
			advice.Set("field_delimiter", `"\t"`).Worded(`field_delimiter = "\t"`))
	case strings.Contains(line, ";"):
		return advice.Errorf("it is a text file, not an .xlsx or .xls workbook; %s and %s",
			advice.Set("file_format_type", "csv").Worded("read it with file_format_type = csv"),
			advice.Set("field_delimiter", `";"`).Worded(`field_delimiter = ";"`))
	}
	return advice.Errorf("it is a text file, not an .xlsx or .xls workbook; %s",
		advice.Set("file_format_type", "csv").Worded("read it with file_format_type = csv"))
}

// binary reports whether bytes are no text in any character set.
func binary(start []byte) bool {
	high := 0
	for _, c := range start {
		if c < ' ' && c != '\t' && c != '\n' && c != '\r' {
			return true
		}
		if c >= 0x80 {
			high++
		}
	}
	return high > len(start)/2 && !utf8.Valid(start[:len(start)-min(len(start), utf8.UTFMax)])
}

// foreign describes a zip file that is not an .xlsx workbook, or returns nil.
func (b *xlsx) foreign() error {
	for _, f := range b.zip.File {
		switch {
		case f.Name == "mimetype" || f.Name == "content.xml":
			return errors.New("it is an OpenDocument file (.ods); open it in Excel or LibreOffice and save it as .xlsx")
		case strings.EqualFold(f.Name, "xl/workbook.bin"):
			return errors.New("it is a binary workbook (.xlsb); open it in Excel and save it as .xlsx")
		}
	}
	return nil
}
