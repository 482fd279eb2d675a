package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
)

// shownJob is the job for which remedies name commands.
type shownJob struct {
	id, name  string
	onCluster bool
}

// shownIn returns a job of a store.
func shownIn(l jobStore, id, name string) *shownJob {
	_, onCluster := l.(clusterJobs)
	return &shownJob{id, name, onCluster}
}

// reader returns who reads the errors of the command.
func (t *terminal) reader() wording.Reader { return t.readerOf(t.job.Load()) }

// readerOf returns who reads the messages about a job, which may be nil.
func (t *terminal) readerOf(j *shownJob) wording.Reader {
	r := wording.Reader{Front: t.front, Names: t.names.Load(), Paths: t.paths, Tables: t.tables}
	if j == nil {
		return r
	}
	r.Job = j.id
	r.JobName = j.name
	r.Front = cmp.Or(t.front, advice.Local)
	if j.onCluster {
		r.Front = advice.Cluster
	}
	if flags := t.dialed.Load(); flags != nil {
		r.ClusterFlags = slices.Clone(*flags)
	}
	return r
}

// commandOn returns the command line of a subcommand of seikan jobs for a job of a store.
func commandOn(t *terminal, l jobStore, subcommand, id string) string {
	return t.readerOf(shownIn(l, id, "")).JobsCommand(subcommand, id)
}

// clusterCommand returns the command line of seikan jobs for the cluster that this command talks to.
func (t *terminal) clusterCommand(words ...string) string {
	return t.readerOf(&shownJob{onCluster: true}).JobsCommand(words...)
}

// render returns the text of a message for the user of the command.
func (t *terminal) render(message error) string { return t.renderFor(t.reader(), message) }

func (t *terminal) renderFor(reader wording.Reader, message error) string {
	text := reader.Render(message)
	if t.paths != nil { // the errors of the operating system have untyped paths
		return t.paths.Replace(text)
	}
	return text
}

// vertexName returns what the user calls a source, transform or sink.
func (t *terminal) vertexName(name string) string {
	return t.render(advice.New("%s", advice.Vertex(name)))
}

// say prints a message to the error output, after a label such as "error:".
func (t *terminal) say(label string, message error) {
	reader := t.reader()
	if t.concise && label == "error:" {
		reader.Names = cmp.Or(reader.Names, &wording.Names{}) // only scripts need the engine's names of sources and sinks
		message = reader.Concise(message)
	}
	text := t.renderFor(reader, message)
	t.remarks.keep(label+" ", text)
	_, _ = t.err.write(fmt.Appendln(nil, label, text)) // there is nowhere else to report to
}

// eventsOfJob is jobStore.Events.
type eventsOfJob func(ctx context.Context, id string, after int64, limit int) ([]state.Event, error)

// errorOf returns the error of a job with the parts that its events have. If they cannot be read, the text has to do.
func errorOf(ctx context.Context, events eventsOfJob, j state.Job) error {
	const pageSize = 1000
	var cause state.Event
	for after := int64(0); ; {
		page, err := events(ctx, j.ID, after, pageSize)
		for _, e := range slices.Backward(page) {
			if e.Explains(j.RunNo, j.Error) {
				cause = e
				break
			}
		}
		if err != nil || len(page) < pageSize {
			return cause.Explanation(j.Error)
		}
		after = page[len(page)-1].ID
	}
}

// worded returns the problems of a job file for the user of the command.
func (t *terminal) worded(problems conf.Diagnostics) conf.Diagnostics {
	if !t.ownWords {
		return problems
	}
	problems = slices.Clone(problems)
	for i, p := range problems {
		if p.Warning {
			problems[i].Message = advice.Audience{Front: advice.Local}.Render(p.MessageParts.In(p.Message))
			continue
		}
		message := conf.Diagnostic{Message: p.Message, MessageParts: p.MessageParts, Cause: p.Cause}
		sentence, remedy := wording.Reader{Front: advice.Local}.Shorten(message)
		problems[i].Message = sentence.Error()
		if remedy != nil && p.Help == "" {
			problems[i].Help = remedy.Error()
		}
	}
	return problems
}
