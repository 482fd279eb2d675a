package api

import (
	"mime"
	"net/http"
	"path"

	"seikan/web/manual"
)

// The operations of the manual.
var (
	ListManual = Operation{Summary: "Lists the pages of the manual with their headings.", Answer: []ManualPage{}, Do: (*API).manual}
	GetManual  = Operation{Summary: "Shows a page of the manual.", Answer: ManualText{}, Do: (*API).manualPage}
	GetPicture = Operation{Summary: "Downloads a picture of the manual.", Types: []string{"image/webp", "image/svg+xml"}, Do: (*API).manualPicture}
)

// ManualPage is a page of the manual in the list.
type ManualPage struct {
	Page     string `json:"page"` // its name in addresses, such as error-codes
	Title    string `json:"title"`
	Question string `json:"question,omitempty"` // what it answers, as Markdown
	Group    string `json:"group"`              // the part of the manual, such as Start
	Above    string `json:"above,omitempty"`    // the page that lists it, such as storage for storage-s3
	// Sections are its headings of the second and third level.
	Sections []ManualSection `json:"sections"`
}

// ManualSection is a heading.
type ManualSection struct {
	Title  string `json:"title"`
	Anchor string `json:"anchor"`
	Level  int    `json:"level"` // 2 or 3
}

// ManualText is a page of the manual.
type ManualText struct {
	Page  string `json:"page"`
	Title string `json:"title"`
	Text  string `json:"text"` // Markdown. Its links lead to pages of the web console, such as /manual/sql#limits.
	// Moved has the new addresses, such as sql#limits, of former headings of the requested page, by their anchors. If the page itself
	// has moved, the empty anchor has its address, and the other fields describe the new page.
	Moved map[string]string `json:"moved,omitempty"`
}

// manual implements ListManual.
func (a *API) manual(c *Call) error {
	out := []ManualPage{}
	for _, p := range manual.Pages() {
		page := ManualPage{Page: p.Name, Title: p.Title, Question: p.Question, Group: p.Group, Above: p.Above, Sections: []ManualSection{}}
		for _, s := range p.Sections {
			if s.Level == 2 || s.Level == 3 {
				page.Sections = append(page.Sections, ManualSection{Title: s.Title, Anchor: s.Anchor, Level: s.Level})
			}
		}
		out = append(out, page)
	}
	return c.unchanging(out)
}

// manualPage implements GetManual.
func (a *API) manualPage(c *Call) error {
	p, _, ok := manual.Resolve(c.Param("page"))
	if !ok {
		return &Problem{Status: http.StatusNotFound, Detail: "The manual has no such page. GET /api/v1/manual lists all of them."}
	}
	return c.unchanging(ManualText{Page: p.Name, Title: p.Title, Text: p.Text, Moved: manual.Moved(c.Param("page"))})
}

// manualPicture implements GetPicture.
func (a *API) manualPicture(c *Call) error {
	data, ok := manual.Picture(c.Param("picture"))
	if !ok {
		return &Problem{Status: http.StatusNotFound, Detail: "The manual has no such picture."}
	}
	c.Response().Header().Set("Cache-Control", "private, max-age=600")
	return c.Blob(http.StatusOK, mime.TypeByExtension(path.Ext(c.Param("picture"))), data)
}

// unchanging answers with what only an upgrade changes.
func (c *Call) unchanging(v any) error {
	c.Response().Header().Set("Cache-Control", "private, max-age=600")
	return c.answer(v)
}
