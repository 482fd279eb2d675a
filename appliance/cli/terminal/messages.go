package terminal

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
)

// ShownJob is the job for which remedies name commands.
type ShownJob struct {
	ID, Name  string
	OnCluster bool
}

// Reader returns who reads the errors of the command.
func (t *Terminal) Reader() wording.Reader { return t.ReaderOf(t.Job.Load()) }

// ReaderOf returns who reads the messages about a job, which may be nil.
func (t *Terminal) ReaderOf(j *ShownJob) wording.Reader {
	r := wording.Reader{Front: t.Front, Names: t.Names.Load(), Paths: t.Paths, Tables: t.Tables}
	if j == nil {
		return r
	}
	r.Job = j.ID
	r.JobName = j.Name
	r.Front = cmp.Or(t.Front, advice.Local)
	if j.OnCluster {
		r.Front = advice.Cluster
	}
	if flags := t.Dialed.Load(); flags != nil {
		r.ClusterFlags = slices.Clone(*flags)
	}
	return r
}

// ClusterCommand returns the command line of seikan jobs for the cluster that this command talks to.
func (t *Terminal) ClusterCommand(words ...string) string {
	return t.ReaderOf(&ShownJob{OnCluster: true}).JobsCommand(words...)
}

// Render returns the text of a message for the user of the command.
func (t *Terminal) Render(message error) string { return t.renderFor(t.Reader(), message) }

func (t *Terminal) renderFor(reader wording.Reader, message error) string {
	text := reader.Render(message)
	if t.Paths != nil { // the errors of the operating system have untyped paths
		return t.Paths.Replace(text)
	}
	return text
}

// VertexName returns what the user calls a source, transform or sink.
func (t *Terminal) VertexName(name string) string {
	return t.Render(advice.New("%s", advice.Vertex(name)))
}

// Say prints a message to the error output, after a label such as "error:".
func (t *Terminal) Say(label string, message error) {
	reader := t.Reader()
	if t.Concise && label == "error:" {
		reader.Names = cmp.Or(reader.Names, &wording.Names{}) // only scripts need the engine's names of sources and sinks
		message = reader.Concise(message)
	}
	text := t.renderFor(reader, message)
	t.Remarks.Keep(label+" ", text)
	_, _ = t.Err.write(fmt.Appendln(nil, label, text)) // there is nowhere else to report to
}

// eventsOfJob is connect.JobStore.Events.
type eventsOfJob func(ctx context.Context, id string, after int64, limit int) ([]state.Event, error)

// ErrorOf returns the error of a job with the parts that its events have. If they cannot be read, the text has to do.
func ErrorOf(ctx context.Context, events eventsOfJob, j state.Job) error {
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
func (t *Terminal) worded(problems conf.Diagnostics) conf.Diagnostics {
	if !t.OwnWords {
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

// ShowFiles prints problems together with the lines of the files that they are about.
func (t *Terminal) ShowFiles(problems conf.Diagnostics) {
	t.Show(problems, func(file string) []byte {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil
		}
		return text
	})
}

// PrintNotes prints what is in doubt about the data, apart from the output.
func PrintNotes(t *Terminal, notes ...string) {
	for _, note := range slices.Compact(slices.Clone(notes)) {
		t.Remark(NoteLabel, WithoutControls(note))
	}
}

// RenderAll returns the texts of notes.
func (t *Terminal) RenderAll(notes []*advice.Message) (texts []string) {
	for _, note := range notes {
		texts = append(texts, t.Render(note))
	}
	return texts
}
