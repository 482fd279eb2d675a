package alert

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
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

func (s *Service) messageOf(c Change) Message {
	kind, page := Kinds[c.Kind], "/alerts"
	if c.Kind == NodeLost {
		page = "/nodes"
	} else if c.JobID != "" {
		page = "/jobs/" + c.JobID
	}
	status := "firing"
	title := fmt.Sprintf(kind.fired, clip(c.Subject, 200))
	lines := []string{"Cause: " + clip(c.Cause, maxCause), "Since: " + time.UnixMilli(c.FiredMS).UTC().Format("2006-01-02 15:04:05 MST"), "Next step: " + kind.nextStep}
	if c.ResolvedMS != 0 {
		status = "resolved"
		lines[2] = "Duration: " + (time.Duration(c.ResolvedMS-c.FiredMS) * time.Millisecond).Round(time.Second).String()
		title = "Closed, because " + c.Moot + ": " + title
		if c.Moot == "" {
			title = "Resolved: " + fmt.Sprintf(kind.resolved, clip(c.Subject, 200))
		}
	}
	m := s.message(c.ID+"-"+status, status, title, page, lines...)
	m.Alert = c.Alert
	return m
}

func (s *Service) message(id, status, title, page string, lines ...string) Message {
	m := Message{ID: id, Status: status, Cluster: s.Cluster, Title: "[Seikan] " + strings.Join(strings.Fields(title), " ")}
	if console := s.Console(); console != "" {
		m.Link = console + page
	}
	m.Text = strings.TrimSpace(strings.Join(slices.Concat([]string{m.Title}, lines, []string{"Cluster: " + s.Cluster, m.Link}), "\n"))
	return m
}

// maxCause keeps a message below the 2,048 bytes that WeCom accepts.
const maxCause = 800

func clip(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:bytes], "") + "…"
}
