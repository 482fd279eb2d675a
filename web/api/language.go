package api

import (
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/manage/savedjob"
)

// say returns a constant text in the language that the client prefers, if that is Chinese and the text is known.
func (c *Call) say(text string) string { return c.translate(advice.Text(text)) }

// translate is say for a message.
func (c *Call) translate(m *advice.Message) string {
	if isChinese(c.Request().Header.Get("Accept-Language")) {
		return preferredWording(c.Request()).render(m, "")
	}
	return m.Error()
}

func isChinese(language string) bool { return strings.HasPrefix(language, "zh") }

// render replaces the texts for the client of a call.
func (j *JobCheck) render(c *Call) {
	for i := range j.Problems {
		j.Problems[i].render(preferredWording(c.Request()))
	}
	if j.Plan != nil {
		for i := range j.Plan.Vertices {
			j.Plan.Vertices[i].Delivery = c.say(j.Plan.Vertices[i].Delivery)
		}
	}
}

// translateReview replaces the texts of a plan that have no code. r may be nil.
func (c *Call) translateReview(r *savedjob.Review) {
	if r == nil {
		return
	}
	r.Problem = c.translate(r.ProblemParts.In(r.Problem))
	if r.Unmasked != nil {
		for i, history := range r.Unmasked.HistoryMessages {
			r.Unmasked.Histories[i] = c.translate(history)
		}
	}
}

func (c *Call) translateRemoval(r savedjob.Removal) {
	for i, h := range r.Holdings {
		r.Holdings[i].Reason = c.translate(h.ReasonParts.In(h.Reason))
	}
}
