package jobgen

import (
	"context"
	"math/big"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Other programs write types that a sink does not: unsigned integers, and times in milliseconds. New files get the next wider
// type. Readers cast that to the type of the first file, and fail at a value that it cannot hold.

const widenFolderAdvice = "copy the folder to a new one, which gets wider types, and add the rows there"

var belowMillisecond = lazyregexp.New(`\.\d{3}0*[1-9]`)

// limitOf returns a test for the texts of values that exceed a column of a folder, or nil if it holds all of its Type.
func limitOf(stored record.Column) (exceeds func(value string) bool) {
	if strings.HasPrefix(stored.Source, "timestamp[ms") || stored.Source == "time32[ms]" {
		return belowMillisecond.MatchString
	}
	width, unsigned := strings.CutPrefix(stored.Source, "uint")
	bits, err := strconv.Atoi(width)
	if !unsigned || err != nil {
		return nil
	}
	return func(value string) bool {
		n, ok := new(big.Rat).SetString(value)
		return ok && (n.Sign() < 0 || n.Num().BitLen() > bits)
	}
}

// limit adds a column of the sink's input to those that checkLimits tests, or returns a note if its values are not known before the job.
func (c Copy) limit(t *table, name string, stored record.Column) (notes []*advice.Message) {
	if limitOf(stored) == nil {
		return nil
	}
	rereadable := (c.From.hasFiles() || t.Plugin == "Jdbc") && !t.Source.Traits().OnlyNew
	if !rereadable || c.Query != "" || !c.Choices.empty() {
		return []*advice.Message{advice.New("The files of the target have column %s as %s, and the new values are not checked against that. If one may not fit, %s.",
			name, stored.Source, widenFolderAdvice)}
	}
	if t.limited == nil {
		t.limited = map[string]record.Column{}
	}
	t.limited[name] = stored
	return nil
}

// checkLimits fails if the source has a value that exceeds a limited column.
func (t table) checkLimits(ctx context.Context) error {
	if len(t.limited) == 0 {
		return nil
	}
	task := checkTask(func(plugin.DirtyRow) error { return nil }) // the job reports them
	err := plugin.ReadAll(ctx, t.Source, task, t.checkBatch)
	if plugin.MismatchOf(err) != nil { // so does the job, which then starts over
		return nil
	}
	return err
}

func (t table) checkBatch(b *record.Batch) error {
	for i, column := range b.Schema.Columns {
		stored, isLimited := t.limited[column.Name]
		if !isLimited {
			continue
		}
		exceeds := limitOf(stored)
		values := b.Data.Column(i)
		for row := range b.Rows() {
			if values.IsValid(row) && exceeds(values.ValueStr(row)) {
				return advice.Errorf("column %s has the value %s, but the files of the target have it as %s\n  nothing was written; %s",
					advice.Column(column.Name), advice.Value(values.ValueStr(row)), advice.Plain(stored.Source), advice.New(widenFolderAdvice))
			}
		}
	}
	return nil
}
