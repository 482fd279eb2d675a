package alert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/wording"
)

// Message is what a channel receives. A webhook gets it as JSON.
type Message struct {
	ID      string      `json:"id"`     // the same if the message is delivered again
	Status  string      `json:"status"` // firing, resolved or test
	Cluster string      `json:"cluster"`
	Title   string      `json:"title"`
	Text    string      `json:"text"` // title, cause, next step and link
	Link    string      `json:"link,omitempty"`
	Alert   state.Alert `json:"alert,omitzero"`
}

// messageOf returns the message about an alert that has fired or resolved.
func (s *Service) messageOf(c Change) Message {
	kind := Kinds[c.Kind]
	page := "/alerts"
	if c.Kind == NodeLost {
		page = "/nodes"
	} else if c.JobID != "" {
		page = "/jobs/" + c.JobID
	}
	subject := clip(c.Subject, 200)
	status := "firing"
	title := fmt.Sprintf(kind.fired, subject)
	lastLine := "Next step: " + cmp.Or(c.nextStep, kind.nextStep)
	if c.ResolvedMS != 0 {
		status = "resolved"
		lastLine = "Duration: " + roundedDuration(c.ResolvedMS-c.FiredMS).String()
		if c.Moot != "" {
			title = fmt.Sprintf("Closed, because %s: %s", c.Moot, title)
		} else {
			title = "Resolved: " + fmt.Sprintf(kind.resolved, subject)
		}
	}
	reader := wording.Reader{Front: advice.Console, Names: &wording.Names{}}
	cause := "Cause: " + clip(reader.Render(advice.Text(c.Cause)), maxCause)
	since := "Since: " + time.UnixMilli(c.FiredMS).UTC().Format("2006-01-02 15:04:05 MST")
	m := s.message(c.ID+"-"+status, status, title, page, cause, since, lastLine)
	m.Alert = c.Alert
	return m
}

func (s *Service) message(id, status, title, page string, lines ...string) Message {
	m := Message{ID: id, Status: status, Cluster: s.Cluster, Title: titlePrefix + oneLine(title)}
	if console := s.Console(); console != "" {
		m.Link = console + page
	}
	lines = slices.Concat([]string{m.Title}, lines, []string{"Cluster: " + s.Cluster, m.Link})
	m.Text = strings.TrimSpace(strings.Join(lines, "\n"))
	return m
}

const titlePrefix = "[Seikan] "

// translated returns the message with its title and text in another language.
func (m Message) translated(translate func(string) string) Message {
	body := strings.TrimPrefix(m.Text, m.Title)
	m.Title = titlePrefix + translate(strings.TrimPrefix(m.Title, titlePrefix))
	m.Text = m.Title + translate(body)
	return m
}

// maxCause keeps a message below the 2,048 bytes that WeCom accepts.
const maxCause = 800

// oneLine replaces each run of white space with one space.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// clip cuts a text after a number of bytes, between two characters, and marks the cut.
func clip(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:bytes], "") + "…"
}
