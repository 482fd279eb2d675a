package excel

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"seikan/engine/format/numfmt"
	"seikan/engine/foundation/retry"
)

// Limits for the parts of a workbook that are kept in memory.
const (
	maxDirectory = 64 << 20  // bytes of workbook.xml or styles.xml
	maxTexts     = 512 << 20 // bytes of shared texts
)

// xlsx is a workbook that is a zip file of XML parts (ECMA-376, parts 1 and 2).
//
// It does not use excelize, which reads a damaged sheet up to the damage without an error.
type xlsx struct {
	*book
	zip *zip.Reader
}

// xlsx reads an .xlsx workbook.
func (b *book) xlsx(at io.ReaderAt, size int64) error {
	files, err := zip.NewReader(at, size)
	if err != nil {
		if errors.Is(err, zip.ErrFormat) {
			err = retry.Permanent(fmt.Errorf("it is not an .xlsx workbook, or it is truncated (%w); get a complete copy of it", err))
		}
		return err
	}
	x := &xlsx{b, files}
	if err := x.foreign(); err != nil {
		return retry.Permanent(err)
	}
	main, err := x.target("", "officeDocument")
	if err != nil {
		return err
	}
	if err := x.workbook(main); err != nil {
		return err
	}
	if part, err := x.target(main, "styles"); err == nil {
		if err := x.styles(part); err != nil {
			return err
		}
	}
	if part, err := x.target(main, "sharedStrings"); err == nil && x.entry(part) != nil { // some programs omit an empty one
		in, err := x.open(part)
		if err != nil {
			return err
		}
		b.texts = shared{part: part, in: in, parser: newParser(in)}
	}
	return nil
}

// entry returns a part of the package, or nil if there is none.
func (b *xlsx) entry(part string) *zip.File {
	for _, f := range slices.Backward(b.zip.File) { // the last one counts if there are several
		if strings.EqualFold(f.Name, part) || strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), part) {
			return f
		}
	}
	return nil
}

// open opens a part of the package.
func (b *xlsx) open(part string) (io.ReadCloser, error) {
	f := b.entry(part)
	if f == nil {
		return nil, retry.Permanent(fmt.Errorf("the workbook has no part %s; it is damaged", part))
	}
	in, err := f.Open()
	if err != nil {
		return nil, err
	}
	return toUTF8(in), nil
}

// directory parses a small part as a whole.
func (b *xlsx) directory(part string, into any) error {
	in, err := b.open(part)
	if err != nil {
		return err
	}
	defer in.Close()
	limit := &io.LimitedReader{R: in, N: maxDirectory}
	decoder := xml.NewDecoder(limit)
	decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // open has converted it
	if err := decoder.Decode(into); err != nil {
		if limit.N == 0 {
			err = fmt.Errorf("it is longer than %d MiB", maxDirectory>>20)
		}
		return retry.Permanent(fmt.Errorf("part %s: %w", part, err))
	}
	return nil
}

type relation struct {
	ID     string `xml:"Id,attr"`
	Type   string `xml:"Type,attr"`
	Target string `xml:"Target,attr"`
}

// relationsOf returns the part that has the relationships of another.
func relationsOf(part string) string {
	dir, base := path.Split(part)
	return dir + "_rels/" + base + ".rels"
}

// relations returns the relationships of a part, or of the package if part is "".
func (b *xlsx) relations(part string) ([]relation, error) {
	var list struct {
		Relations []relation `xml:"Relationship"`
	}
	dir, _ := path.Split(part)
	err := b.directory(relationsOf(part), &list)
	for i, r := range list.Relations {
		if path.Base(r.Type) == "hyperlink" { // its target is no part
			continue
		}
		if abs, ok := strings.CutPrefix(r.Target, "/"); ok {
			list.Relations[i].Target = abs
		} else {
			list.Relations[i].Target = path.Join(dir, r.Target)
		}
	}
	return list.Relations, err
}

// target returns the part to which part has a relationship. kind is the last word of its type.
func (b *xlsx) target(part, kind string) (string, error) {
	list, err := b.relations(part)
	for _, r := range list {
		if strings.HasSuffix(r.Type, "/"+kind) {
			return r.Target, nil
		}
	}
	if err == nil {
		err = retry.Permanent(fmt.Errorf("it is not an .xlsx workbook: it has no %s", kind))
	}
	return "", err
}

func (b *xlsx) workbook(part string) error {
	var list struct {
		Properties struct {
			Date1904 string `xml:"date1904,attr"`
		} `xml:"workbookPr"`
		Sheets []struct {
			Name  string `xml:"name,attr"`
			ID    string `xml:"id,attr"`
			State string `xml:"state,attr"`
		} `xml:"sheets>sheet"`
	}
	if err := b.directory(part, &list); err != nil {
		return err
	}
	links, err := b.relations(part)
	if err != nil {
		return err
	}
	p := list.Properties.Date1904
	b.since1904 = p == "1" || p == "true"
	for _, s := range list.Sheets {
		for _, l := range links {
			if l.ID == s.ID && strings.HasSuffix(l.Type, "/worksheet") {
				hidden := s.State != "" && s.State != "visible"
				b.sheets = append(b.sheets, sheet{name: s.Name, hidden: hidden,
					open:        func() (rowReader, error) { return b.sheet(l.Target) },
					tall:        func() (tallCells, error) { return b.tallCells(l.Target) },
					spans:       func(last int64) ([]span, error) { return b.spans(l.Target, last) },
					annotations: func() (annotations, error) { return b.annotations(l.Target) }})
			}
		}
	}
	return nil
}

func (b *xlsx) styles(part string) error {
	var list struct {
		Formats []struct {
			ID   int    `xml:"numFmtId,attr"`
			Code string `xml:"formatCode,attr"`
		} `xml:"numFmts>numFmt"`
		Cells []struct {
			Format int `xml:"numFmtId,attr"`
		} `xml:"cellXfs>xf"`
	}
	if err := b.directory(part, &list); err != nil {
		return err
	}
	codes, known := map[int]string{}, map[string]*numfmt.Format{}
	for _, f := range list.Formats {
		codes[f.ID] = f.Code
	}
	for _, c := range list.Cells {
		b.addFormat(known, c.Format, codes[c.Format])
	}
	return nil
}
