package excel

import (
	"io"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// annotations are what the cells of a sheet have besides their values and formats.
type annotations struct {
	hasComments bool
	links       map[string]string // the targets of links, by their bareLink
}

// annotations returns those of the worksheet in a part.
func (b *xlsx) annotations(part string) (annotations, error) {
	found := annotations{links: map[string]string{}}
	if b.entry(relationsOf(part)) == nil {
		return found, nil
	}
	list, err := b.relations(part)
	for _, r := range list {
		switch path.Base(r.Type) {
		case "comments", "threadedComment":
			found.hasComments = true
		case "hyperlink":
			found.links[bareLink(r.Target)] = r.Target
		}
	}
	return found, err
}

// bareLink returns an address without what a spreadsheet adds when it makes a link of a cell's text.
func bareLink(address string) string {
	if unescaped, err := url.PathUnescape(address); err == nil {
		address = unescaped
	}
	for _, scheme := range []string{"mailto:", "http://", "https://"} {
		address = strings.TrimPrefix(address, scheme)
	}
	return strings.TrimSuffix(address, "/")
}

// unreadAnnotation describes an annotation of a sheet whose content no cell shows. It returns "" if there is none.
func (b *book) unreadAnnotation(from *sheet) (string, error) {
	if from.annotations == nil {
		return "", nil
	}
	found, err := from.annotations()
	if err != nil {
		return "", err
	}
	if found.hasComments {
		return "comments", nil
	}
	if err := b.dropShownLinks(from, found.links); err != nil || len(found.links) == 0 {
		return "", err
	}
	target := slices.Min(slices.Collect(maps.Values(found.links)))
	withoutQuery, _, _ := strings.Cut(target, "?") // which may have a token
	return "a link to " + withoutQuery, nil
}

// dropShownLinks removes the links whose target is the text of a cell.
func (b *book) dropShownLinks(from *sheet, links map[string]string) error {
	if len(links) == 0 {
		return nil
	}
	rows, err := from.open()
	if err != nil {
		return err
	}
	defer rows.Close()
	s := &scanner{book: b, sheet: from, rows: rows, row: row{all: true}}
	for len(links) > 0 {
		if err := rows.next(&s.row); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		for _, text := range s.texts() {
			delete(links, bareLink(text))
		}
	}
	return b.texts.err
}

// noteAnnotations adds a difference if the sheet that is read has annotations, and the options ask for that.
func (r *reading) noteAnnotations(f plugin.File, b *book, l *layout) error {
	if !r.reportsAnnotations {
		return nil
	}
	unread, err := b.unreadAnnotation(l.sheet)
	if unread != "" {
		l.Differ(report.Difference{Code: report.InputSkipped, Cause: "the comments and link targets of cells are not read",
			Remedy:  plugin.AcceptOmitted,
			Example: f.Name() + " has " + unread})
	}
	return err
}
