package hazard

import (
	"cmp"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/feed"
)

var startOver = advice.New("add --restart, or start a saved job with --start-over").
	For(advice.Console, "start the job over").
	For(advice.Copy, "add --restart")

// outcomes are those of feed.Decide that a user must know of, in the order in which they are explained.
var outcomes = []feed.Outcome{
	feed.RefuseSuperseded, feed.RefuseBackwards, feed.RefuseOtherSource, feed.RefuseUnmasked, feed.RefuseExcluded,
	feed.RefuseUnfinished, feed.Complete, feed.RefuseUnknownFeed, feed.Inherit, feed.Supersede, feed.Displace, feed.Begin,
}

// feeds explains the first of the outcomes that any table of the target has.
func (d *decision) feeds() {
	byOutcome := map[feed.Outcome][]fedTable{}
	for _, t := range d.fed {
		outcome := feed.Decide(t.Facts)
		byOutcome[outcome] = append(byOutcome[outcome], t)
	}
	for _, outcome := range outcomes {
		if tables := byOutcome[outcome]; tables != nil {
			d.explain(outcome, tables)
			return
		}
	}
}

func (d *decision) explain(outcome feed.Outcome, tables []fedTable) {
	var names, sources, columns []string
	for _, t := range tables {
		names = append(names, t.name)
		sources = append(sources, t.source)
		for _, column := range t.unmasked {
			columns = append(columns, d.sourceNames([]string{t.source})[0]+"."+column)
		}
	}
	first := tables[0]
	other := shown(cmp.Or(first.run.ID, first.rival.JobID))
	switch outcome {
	case feed.RefuseSuperseded:
		d.add(OtherFeed, Refusal, advice.New("job %s has taken over the tables of the target", other),
			advice.New("remove this job; to take the tables back, %s", startOver))
	case feed.RefuseBackwards:
		d.add(OtherFeed, Refusal,
			advice.New("an unfinished copy writes the source from this target, so a mirror would delete the newest rows of %s", list(names)),
			advice.New("swap the source and the target, or cut the first copy over; if the direction is right, %s", startOver))
	case feed.RefuseOtherSource:
		d.otherSource(first, other, names)
	case feed.RefuseUnmasked:
		if columns == nil {
			columns = d.sourceNames(sources)
		}
		if first.maskedBy != "" {
			d.add(Exposure, Refusal,
				advice.New("job %s masks %s in the target, and this job would write the values in clear", shown(first.maskedBy), list(columns)),
				advice.New("mask the same columns, or choose another target; to stop masking, %s", startOver))
			return
		}
		d.add(Exposure, Refusal, advice.New("the earlier copy masks %s, and this command would write the values in clear", list(columns)),
			advice.New("repeat its --mask, or add --yes to stop masking"))
	case feed.RefuseExcluded:
		sources = d.sourceNames(sources)
		d.add(Exposure, Refusal, advice.New("this cutover selects tables that the copy has left out: %s", list(sources)),
			advice.New("repeat its --tables and --exclude, or add --yes to copy them too"))
	case feed.RefuseUnfinished, feed.Complete:
		if outcome == feed.Complete {
			d.completes = first.run.ID
		}
		d.add(SameFeed, Refusal, advice.New("this job has run under another name, and its job %s has left a part of its rows in %s", other, list(names)),
			advice.New("run seikan jobs restore %s first", other))
	case feed.Inherit:
		d.inherit(first, other)
	case feed.RefuseUnknownFeed:
		d.unknownFeed(first, other, names)
	default:
		d.takeover(tables)
	}
}

func (d *decision) otherSource(first fedTable, other advice.Arg, names []string) {
	remedy := advice.New("to keep its rows, %s for both jobs; to replace them and stop that job, %s", advice.Set("mirror", "false"), startOver)
	if first.Table.Rival.Source == feed.Unsure {
		vouch := advice.Set("same_source", "true").Worded("add --same-source, or set same_source = true in env").For(advice.Copy, "add --same-source")
		remedy = advice.New("if only the address has changed, %s; otherwise, %s", vouch, remedy)
	}
	d.add(OtherFeed, Refusal,
		advice.New("job %s fills these tables from another source, and a mirror would delete its rows: %s", other, list(names)), remedy)
}

func (d *decision) inherit(first fedTable, other advice.Arg) {
	if first.estate != nil {
		d.addMessage(SameFeed, Note, advice.New("the job continues after job %s, which has copied the same source under another name", other))
		return
	}
	d.continues = first.run.Name
	d.add(SameFeed, Refusal, advice.New("job %s is the same copy with other addresses", other), advice.New("repeat its command"))
}

func (d *decision) unknownFeed(first fedTable, other advice.Arg, names []string) {
	remedy := advice.New("run that job instead, with the state that has its position; to add all rows anyway, %s", startOver)
	if first.hasMoved {
		remedy = advice.New("move the files back, or remove those that are loaded; to add all rows anyway, %s", startOver)
	}
	if saved := first.estate.SavedJob; saved != "" {
		remedy = advice.New("to continue from its position, remove the saved job %s first; to add all rows anyway, %s", shown(saved), startOver)
	}
	d.add(OtherFeed, Refusal,
		advice.New("job %s has appended the rows of the same source to %s, and this job would add them again", other, list(names)), remedy)
}

// takeover names the feeds whose place the run takes, and what they leave behind.
func (d *decision) takeover(tables []fedTable) {
	var named []string
	for _, t := range tables {
		if t.Table.Rival.Source == feed.None || slices.Contains(named, t.rival.JobID) {
			continue
		}
		named = append(named, t.rival.JobID)
		other, outcome := shown(t.rival.JobID), feed.Decide(t.Facts)
		if t.estate == nil && !t.hasSameTarget {
			d.add(OtherFeed, Warning, advice.New("job %s has written these tables at another address", other),
				advice.New("if the target has moved, remove that job, which releases its slot; if this is a copy of its target, that job is not affected"))
			continue
		}
		if outcome == feed.Supersede {
			d.addMessage(OtherFeed, Warning, advice.New("job %s also writes these tables; this job takes them over, and that one stops", other))
		}
		if outcome == feed.Begin && t.rival.Role == feed.Mirror && !t.Table.Mirrors && t.Table.Rival.Source != feed.Same {
			d.add(OtherFeed, Warning, advice.New("job %s mirrors these tables, so it may delete the rows of this job", other),
				advice.New("resume that job with mirror = false"))
		}
		if t.slot != "" && outcome != feed.Begin && t.run.ID == "" {
			d.add(OtherFeed, Warning, advice.New("the source keeps its log for the replication slot %s of job %s", shown(t.slot), other),
				advice.New("when that job has ended, remove it with seikan jobs remove on its machine, or run SELECT pg_drop_replication_slot('%s')", shown(t.slot)))
		} else if t.slot != "" && outcome != feed.Begin {
			d.add(OtherFeed, Warning, advice.New("the source keeps its log for the replication slot %s of job %s", shown(t.slot), other),
				advice.New("release it with seikan jobs remove %s", other))
		}
		mayBeSame := t.estate != nil && t.Table.Rival.Source == feed.Unsure && t.rival.Origin.Database != ""
		if mayBeSame && t.Table.Appends && t.Table.HasRows && !t.StartsOver {
			d.add(OtherFeed, Question, advice.New("job %s has appended to %s from a source of the same name, at another address or with another login", other, shown(t.name)),
				advice.New("if that is this source, its rows are added again unless you add --same-source"))
		}
	}
}
