package wording

import (
	"cmp"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/infer"
)

// phrase returns the reader's words for an action, or nil if those for job files apply. Each is an imperative clause.
func (r Reader) phrase(a advice.Action, s advice.Subject) *advice.Message {
	switch r.Front {
	case advice.Copy:
		return cmp.Or(flagFor(a, s), r.commandFor(a, s))
	case advice.Local, advice.Cluster:
		return cmp.Or(optionFor(a), r.commandFor(a, s))
	case advice.Console:
		return stepFor(a)
	}
	return nil
}

var flags = map[advice.Verb]*advice.Message{
	advice.Evolve:       advice.New("use --evolve"),
	advice.ChooseKey:    advice.New("use --key COLUMN"),
	advice.ChooseCursor: advice.New("name a column with --incremental"),
	advice.Exclude:      advice.New("skip the table with --exclude"),
	advice.Replace:      advice.New("use --replace"),
	advice.StartOver:    advice.New("run the copy again with --restart"),
}

func flagFor(a advice.Action, s advice.Subject) *advice.Message {
	const dropFirst = " (drop the table if this copy has created it)"
	column := cmp.Or(s.Column, "COLUMN")
	qualified := column
	if s.Table != "" {
		qualified = s.Table + "." + column
	}
	switch {
	case a.Verb == advice.SetOption && a.Sink:
		return advice.New("use --set %s for the target", infer.ShellWord(a.Option+"="+a.Target()))
	case a.Verb == advice.SetOption:
		return advice.New("use --set %s", infer.ShellWord(a.Option+"="+a.Target()))
	case a.Verb == advice.SetType && a.Sink:
		return advice.New("use --type %s"+dropFirst, infer.ShellWord(qualified+"="+a.Target()))
	case a.Verb == advice.SetType:
		return advice.New("use --type %s", infer.ShellWord(column+"="+a.Target()))
	case a.Verb == advice.Widen && s.Column != "":
		return advice.New("give the column a wider type in the target, or use --type %s for a new table"+dropFirst,
			infer.ShellWord(qualified+"=string"))
	}
	return flags[a.Verb]
}

// optionFor words an action for the author of a job file. The message's own words are for logs, and may name a flag of copy too.
func optionFor(a advice.Action) *advice.Message {
	if a.Verb == advice.Replace {
		return advice.New("set data_save_mode = DROP_DATA in the sink")
	}
	return nil
}

// JobsCommand returns the command line of seikan jobs that acts where the reader's job runs. The words are already quoted for a shell.
func (r Reader) JobsCommand(words ...string) string {
	return "seikan jobs " + strings.Join(words, " ") + r.placeFlags()
}

func (r Reader) placeFlags() string {
	if r.Front != advice.Cluster {
		return ""
	}
	return " " + cmp.Or(strings.Join(r.ClusterFlags, " "), "-m cluster")
}

// commandFor words an action as a command.
func (r Reader) commandFor(a advice.Action, s advice.Subject) *advice.Message {
	job := infer.ShellWord(cmp.Or(r.Job, r.JobName, "JOB"))
	switch a.Verb {
	case advice.Resync:
		return advice.New("copy the table again with %s", r.JobsCommand("resync", job, infer.ShellWord(cmp.Or(s.Table, "TABLE"))))
	case advice.Forget:
		return advice.New("run %s", r.JobsCommand("forget", infer.ShellWord(cmp.Or(r.JobName, "NAME"))))
	case advice.ReviewSchema:
		return advice.New("review the change with %s", r.JobsCommand("schema", job))
	case advice.ViewRejected:
		return advice.New("list the rows with %s", r.JobsCommand("rejected", job))
	case advice.Verify:
		return advice.New("check the result with seikan verify %s", job+r.placeFlags())
	case advice.StartOver:
		if r.Front == advice.Local {
			return advice.New("run the job again from the start")
		}
		return advice.New("submit the job again")
	}
	return nil
}

var steps = map[advice.Verb]*advice.Message{
	advice.Evolve:       advice.New("let the target follow schema changes"),
	advice.ChooseKey:    advice.New("choose a key"),
	advice.ChooseCursor: advice.New("choose a cursor column"),
	advice.Exclude:      advice.New("deselect the table"),
	advice.Replace:      advice.New("replace the existing rows"),
	advice.Resync:       advice.New("copy the table again"),
	advice.StartOver:    advice.New("start the job over"),
	advice.Forget:       advice.New("choose Reset cursors in the job's menu"),
	advice.ReviewSchema: advice.New("review the change"),
	advice.ViewRejected: advice.New("see the rows on the Problems tab"),
	advice.Verify:       advice.New("check the result with Compare rows"),
}

func stepFor(a advice.Action) *advice.Message {
	if a.Verb == advice.SetType {
		return advice.New("change the column's type to %s", a.Target())
	}
	return steps[a.Verb]
}
