package alert

import (
	"cmp"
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
func (s *Service) messageOf(c Change, to Channel) Message {
	kind := Kinds[c.Kind]
	page := "/alerts"
	if c.Kind == NodeLost {
		page = "/nodes"
	} else if c.JobID != "" {
		page = "/jobs/" + c.JobID
	}
	subject := verbatim(clip(c.Subject, 200))
	status := "firing"
	title := advice.New(kind.fired, subject)
	lastLine := advice.New("Next step: %s", advice.Text(cmp.Or(c.nextStep, kind.nextStep)))
	if c.ResolvedMS != 0 {
		status = "resolved"
		lastLine = advice.New("Duration: %s", roundedDuration(c.ResolvedMS-c.FiredMS))
		if c.Moot != "" {
			title = advice.New("Closed, because %s: %s", advice.Text(c.Moot), title)
		} else {
			title = advice.New("Resolved: %s", advice.New(kind.resolved, subject))
		}
	}
	cause := advice.New("Cause: %s", c.CauseParts.In(c.Cause))
	since := advice.New("Since: %s", advice.Plain(time.UnixMilli(c.FiredMS).UTC().Format("2006-01-02 15:04:05 MST")))
	m := s.message(to, page, title, cause, since, lastLine)
	m.ID = c.ID + "-" + status
	m.Status = status
	m.Alert = c.Alert
	return m
}

// testMessage returns the message that tests a channel.
func (s *Service) testMessage(to Channel) Message {
	m := s.message(to, "/alerts", advice.New("Test message"), advice.New("Channel %s works.", verbatim(to.Name)))
	m.ID = state.RandomID()
	m.Status = "test"
	return m
}

// message renders a title and lines in the language of a channel, with a link to a page of the console.
func (s *Service) message(to Channel, page string, title *advice.Message, lines ...*advice.Message) Message {
	reader := wording.Reader{Front: advice.Console, Names: &wording.Names{}}
	if to.Settings.Language == chinese {
		reader.Language = s.Chinese
	}
	m := Message{Cluster: s.Cluster, Title: "[Seikan] " + oneLine(reader.Render(title))}
	if console := s.Console(); console != "" {
		m.Link = console + page
	}
	text := []string{m.Title}
	for _, line := range lines {
		text = append(text, clip(reader.Render(line), maxCause))
	}
	text = append(text, reader.Render(advice.New("Cluster: %s", verbatim(s.Cluster))), m.Link)
	m.Text = strings.TrimSpace(strings.Join(text, "\n"))
	return m
}

// verbatim is a name that a user has chosen, which is not translated even if it equals a known text.
func verbatim(name string) advice.Arg { return advice.Value(name) }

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
