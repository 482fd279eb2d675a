package hazard

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
)

// decide returns the hazards that follow from some facts.
func decide(f facts) Review {
	review := Review{WhollyCutOver: f.targets != nil}
	for _, t := range f.targets {
		d := decision{facts: f, target: t}
		d.run()
		review.Hazards = append(review.Hazards, d.hazards...)
		review.Fills = review.Fills || t.Fills
		review.WhollyCutOver = review.WhollyCutOver && t.whollyCutOver
		review.Continues = cmp.Or(review.Continues, d.continues)
		review.Completes = cmp.Or(review.Completes, d.completes)
	}
	if review.Refusal() == nil {
		review.Hazards = append(review.Hazards, f.masks.refusals(f.intent)...)
	}
	return review
}

// decision collects the hazards of one target.
type decision struct {
	facts
	target
	hazards []Hazard

	continues, completes string // see Review
}

// run applies the rules until one refuses the run, because the later ones would describe what does not happen.
func (d *decision) run() {
	rules := []func(){d.deletedSource, d.sameTable, d.cutover, d.otherCutover, d.feeds}
	if d.isNew {
		rules = append(rules, d.nameClashes, d.leftRows, d.listing, d.unfitTables, d.outsideRows, d.linkedTables, d.existingRows)
	}
	for _, rule := range rules {
		rule()
		if n := len(d.hazards); n > 0 && d.hazards[n-1].Level == Refusal {
			return
		}
	}
}

func (d *decision) add(kind Kind, level Level, problem, remedy *advice.Message) {
	message := advice.New("%s; %s", problem, remedy).For(advice.Copy, "%s\n  %s", problem, remedy)
	if level == Refusal {
		message = message.For(advice.Copy, "%s\n  nothing was copied or deleted; %s", problem, remedy)
	}
	d.addMessage(kind, level, message)
}

func (d *decision) addMessage(kind Kind, level Level, message *advice.Message) {
	if level == Question && d.intent.Confirmed {
		level = Warning
	}
	d.hazards = append(d.hazards, Hazard{Kind: kind, Level: level, Message: message, Pipeline: d.pipeline, Sink: d.sink})
}

func (d *decision) deletedSource() {
	if d.Deleted == nil {
		return
	}
	d.add(SameTable, Refusal,
		advice.New("custom_sql, or a routine that it calls, deletes rows of the source, so the job would overwrite what it reads: %s",
			list(d.Deleted)),
		advice.New("change custom_sql so that it keeps the rows that the source selects"))
}

func (d *decision) sameTable() {
	if d.read == nil {
		return
	}
	if d.ReadIndirectly {
		d.add(SameTable, Refusal,
			advice.New("a routine or a condition of the source uses the target, so the job would overwrite what it reads: %s", list(d.read)),
			advice.New("write to another table, or keep the rows of the target"))
		return
	}
	d.add(SameTable, Refusal,
		advice.New("the source and the target are the same database, or one is a replica of the other, "+
			"so the job would overwrite what it reads: %s", list(d.read)),
		advice.New("check where both addresses lead, and write to another table or database"))
}

func (d *decision) cutover() {
	if d.cutOver.IsZero() {
		return
	}
	problem := advice.New("this copy was cut over at %s, so an application may be using its target", shownTime(d.cutOver))
	facts := feed.Facts{Request: feed.Request{StartsOver: d.intent.StartsOver}, Table: feed.Table{CutOver: true}}
	if feed.Decide(facts) != feed.RefuseCutOver {
		d.add(CutOver, Question, problem, advice.New("copying again overwrites the target with the old source"))
		return
	}
	d.add(CutOver, Refusal, problem,
		advice.New("to overwrite the target with the old source, empty its tables, add --restart, or start a saved job with --start-over").
			For(advice.Console, "to overwrite the target with the old source, empty its tables, or start the job over").
			For(advice.Copy, "with --restart, the copy starts over and overwrites the target with the old source"))
}

func (d *decision) otherCutover() {
	var names []string
	for _, table := range d.Tables {
		if table.HasRows && !table.OtherCutOver.IsZero() {
			names = append(names, table.Name)
		}
	}
	facts := feed.Facts{Request: feed.Request{StartsOver: d.intent.StartsOver}, Table: feed.Table{CutOver: names != nil}}
	if feed.Decide(facts) == feed.RefuseCutOver {
		d.add(OtherFeed, Refusal,
			advice.New("these tables were cut over from another source, so a mirror would delete the rows of their application: %s", list(names)),
			advice.New("to keep the rows, %s; to replace them, %s", advice.Set("mirror", "false"), startOver))
	}
}

func (d *decision) nameClashes() {
	var reasons []*advice.Message
	hasRival := false
	for _, table := range d.Tables {
		if table.Clash != nil {
			reasons = append(reasons, clashReason(table))
			hasRival = hasRival || table.Clash.Rival != ""
		}
	}
	if reasons == nil {
		return
	}
	problem := reasons[0]
	if len(reasons) > 1 {
		problem = advice.New("%s; tables with such a problem: %d", problem, advice.Plain(len(reasons)))
	}
	create := advice.Set("field_ide", "ORIGINAL").InSink()
	remedy := advice.New("to write to the existing table, %s; to create a second table, %s", advice.Set("field_ide", "LOWERCASE").InSink(), create)
	if hasRival {
		remedy = advice.New("leave one of the tables out; to create new tables instead, %s", create)
	}
	d.add(NameClash, Refusal, problem, remedy)
}

func clashReason(table plugin.SurveyedTable) *advice.Message {
	missing, folded := shown(table.Name), shown(table.Clash.Folded)
	switch {
	case table.Clash.Rival != "":
		return advice.New("the target has no table %s, and its table %s also matches %s", missing, folded, shown(table.Clash.Rival))
	case table.Clash.HasRows:
		return advice.New("the target has no table %s, and its table %s already has rows", missing, folded)
	}
	return advice.New("the target has no table %s, and the user may not record that table %s takes its place", missing, folded)
}

// LeftRowsRemedy is for the user of a copy whose rows are in the target although the copy has not finished.
const LeftRowsRemedy = "choose another target, or add --replace to replace all rows of the target, or --yes to add all rows anyway"

func (d *decision) leftRows() {
	if d.left == nil || d.intent.Confirmed {
		return
	}
	job, began := shown(d.left.JobID), shownTime(d.left.began)
	if d.intent.Load == nil {
		problem := advice.New("job %s of %s did not finish and has left rows in the target, which this run may add again", job, began)
		if d.intent.Copy {
			d.add(LeftRows, Refusal, problem, advice.New(LeftRowsRemedy))
			return
		}
		d.add(LeftRows, Warning, problem, advice.New("look for duplicates afterwards")) // SeaTunnel runs such a job file
		return
	}
	if d.left.CommitsAt > 0 {
		d.addMessage(LeftRows, Refusal, advice.New("job %s of %s was interrupted while it committed this input, so the target may have "+
			"its rows already\n  nothing was written; look at the target, and add --yes if it lacks them", job, began))
		return
	}
	d.addMessage(LeftRows, Refusal, advice.New("job %s of %s did not finish and seems to have left rows of this input in the target, "+
		"which this copy would add again\n  nothing was written; "+LeftRowsRemedy, job, began))
}

var installerRows = advice.New("if they are an installer's, set data_save_mode = DROP_DATA to delete them").
	For(advice.Copy, "if they are an installer's, add --replace to delete them")

func (d *decision) listing() {
	if d.OnlyTarget != nil {
		d.add(OtherTables, Note, advice.New("only the target has these tables: %s", list(d.OnlyTarget)), advice.New("they stay as they are"))
	}
	if d.Inherited != nil {
		d.add(OtherTables, Note, advice.New("other tables of the target inherit from these: %s", list(d.Inherited)),
			advice.New("a query without ONLY also shows their rows"))
	}
	if d.LooseSequences != nil {
		d.add(OtherTables, Warning,
			advice.New("these sequences of the target match no copied column, so they are not advanced: %s", listAll(d.LooseSequences)),
			advice.New("if one generates keys, set it past the greatest key before you switch; "+
				"for a column of numbers without a default, the job does that if you first run ALTER SEQUENCE name OWNED BY table.column"))
	}
	if d.OnlySource != nil {
		level := Note
		if d.Fills {
			level = Question
		}
		names := d.sourceNames(d.OnlySource)
		d.add(OtherTables, level, advice.New("only the source has these tables, so the copy creates them: %s", list(names)),
			advice.New("exclude those that the target does not need").For(advice.Copy, "to skip them, add %s", excludeFlag(names)))
	}
	if keepsRows := !d.replaces && !d.mirrors; d.WithRows != nil && d.Fills && keepsRows {
		d.add(OtherTables, Question, advice.New("these tables of the target already have rows, which stay unless the source has their keys: %s",
			listAll(d.WithRows)), installerRows)
	}
}

// unfitTables names all tables at which the save modes would fail one by one. Another job may alter its tables first.
func (d *decision) unfitTables() {
	if d.Unfit == nil || !d.intent.Copy {
		return
	}
	var lines, tables []string
	onlyColumns := true
	for _, t := range d.Unfit {
		var lacks []string
		if t.Columns != nil {
			lacks = append(lacks, "no column "+strings.Join(t.Columns, ", "))
		}
		if t.Key != nil {
			lacks = append(lacks, "no primary key or unique index on ("+strings.Join(t.Key, ", ")+")")
			onlyColumns = false
		}
		name := cmp.Or(d.sources[t.Table], t.Table)
		tables = append(tables, name)
		lines = append(lines, name+" has "+strings.Join(lacks, ", and "))
	}
	remedy := advice.New("to skip them, add %s; seikan copy --query then copies the columns that both sides have", excludeFlag(tables))
	if onlyColumns {
		remedy = advice.New("%s\n  to add the columns to the target instead, add --evolve", remedy)
	}
	d.addMessage(UnfitTables, Refusal, advice.New(
		"nothing was copied, because these tables of the target cannot take the rows of the source:%s\n  %s", indented(lines), remedy))
}

// outsideRows refuses a job that is known to need a deletion which the sink will not make. A copy into the tables of an application is
// refused in any case, because it would give the rows that are referred to another meaning.
func (d *decision) outsideRows() {
	if d.References == nil {
		return
	}
	refuses := d.intent.Copy && d.Fills
	isOnlySink := len(d.targets) == 1 // another one may write the referring table
	var references []string
	for _, r := range d.References {
		references = append(references, r.Child+" to "+r.Parent)
		refuses = refuses || (r.Dangles && isOnlySink)
	}
	problem := advice.New("in the target, rows of tables outside the copy refer to rows that the copy may delete: %s", listAll(references))
	switch {
	case !refuses:
		d.add(OutsideRows, Warning, problem, advice.New("if the source lacks such a row, the job keeps the row and reports that"))
	case d.replaces:
		d.add(OutsideRows, Refusal, problem, advice.New("the job changes no other table, so delete the referring rows first"))
	default:
		d.add(OutsideRows, Refusal, problem,
			advice.New("delete the referring rows first, or %s to keep the rows of the target", advice.Set("mirror", "false")))
	}
}

func (d *decision) linkedTables() {
	isEmptied := func(table plugin.SurveyedTable) bool { return table.Linked && table.HasRows }
	if d.References == nil && slices.ContainsFunc(d.Tables, isEmptied) {
		d.addMessage(LinkedTables, Warning, advice.New("foreign keys link the tables of the target, so their rows are deleted before the copy"))
	}
}

func (d *decision) existingRows() {
	if d.pruned == nil {
		return
	}
	lines := d.pruned
	if d.Fills {
		lines = append(slices.Clip(lines), "if they are an installer's, add --replace to delete them before the copy")
	}
	d.addMessage(ExistingRows, Question,
		advice.New("these tables of the target already have rows, and a mirror deletes those that the source does not have: %s", list(d.pruned)).
			For(advice.Copy, "these tables of the target already have rows, and --follow deletes those that the source does not have:%s",
				indented(lines)))
}

func (d *decision) sourceNames(tables []string) []string {
	names := make([]string, len(tables))
	for i, table := range tables {
		names[i] = cmp.Or(d.sources[table], table)
	}
	return names
}
