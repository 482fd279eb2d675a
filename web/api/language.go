package api

import (
	"strings"

	"seikan/engine/manage/savedjob"
	"seikan/web/api/chinese"
)

// say returns a text in the language that the client prefers, if it is Chinese and the text is known.
func (c *Call) say(text string) string {
	if isChinese(c.Request().Header.Get("Accept-Language")) {
		return chinese.Text(text)
	}
	return text
}

func isChinese(language string) bool { return strings.HasPrefix(language, "zh") }

// translate replaces the texts for readers.
func (p *Plugin) translate(say func(string) string) {
	p.Summary = say(p.Summary)
	p.Doc = say(p.Doc)
	p.Instead = say(p.Instead)
	for i := range p.Rules {
		p.Rules[i] = say(p.Rules[i])
	}
	translateOptions(p.Options, say)
}

func translateOptions(options []PluginOption, say func(string) string) {
	for i := range options {
		options[i].Doc, options[i].Group = say(options[i].Doc), say(options[i].Group)
		translateOptions(options[i].Options, say)
	}
}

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
func translateReview(r *savedjob.Review, say func(string) string) {
	if r == nil {
		return
	}
	r.Problem = say(r.Problem)
	if r.Unmasked != nil {
		for i, history := range r.Unmasked.Histories {
			r.Unmasked.Histories[i] = say(history)
		}
	}
}

func translateRemoval(r savedjob.Removal, say func(string) string) {
	for i := range r.Holdings {
		r.Holdings[i].Reason = say(r.Holdings[i].Reason)
	}
}
