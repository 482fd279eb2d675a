package task

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/reporting"
)

// The names of the counts that a sink with an error handler adds to checkpoint.Account.
const (
	handledRows = "handled" // rejected
	offeredRows = "offered" // written or rejected
)

// handlerLimitError says that a stage has exceeded a limit of its error handler. It fails the job, and not only a table.
type handlerLimitError struct{ error }

func (e handlerLimitError) Unwrap() error { return e.error }

func exceededHandler(err error) error { return retry.Permanent(rejectedError{handlerLimitError{err}}) }

func tooManyHandled(count, limit int64) *advice.Message {
	return advice.New("%d rows rejected, more than %s = %d", int(count), advice.Plain("max_error_records"), int(limit))
}

// checkOwnRejections counts a row of one plugin in one subtask. If these alone are too many, the job need not wait for checkHandlers.
func checkOwnRejections(ctx context.Context, h *plan.Handler, own *atomic.Int64, row plugin.DirtyRow) error {
	if h == nil || h.MaxRecords == 0 || own.Add(1) <= h.MaxRecords {
		return nil
	}
	return exceededHandler(advice.Errorf("%s: %w", tooManyHandled(own.Load(), h.MaxRecords), advice.AboutRows(errorWithLocation(ctx, row))))
}

// checkHandlers checks the totals of all subtasks against the limits of the error handlers.
func (pc *PipelineCoordinator) checkHandlers() error {
	dirty, p := pc.cfg.Plan.Env.Dirty, pc.cfg.Pipeline
	if dirty.Transforms == nil && dirty.Sinks == nil {
		return nil
	}
	counts := pc.account.Counts()
	var inTransforms int64
	for i := range p.Transforms {
		inTransforms += sumAt(counts, reporting.RejectedRows, i+1)
	}
	if err := checkHandler(dirty.Transforms, inTransforms, Sum(pc.account.Counters(), "SourceReceivedCount")); err != nil {
		return err
	}
	for i := range p.Sinks {
		vertex := p.SinkVertex(i)
		if err := checkHandler(dirty.Sinks, sumAt(counts, handledRows, vertex), sumAt(counts, offeredRows, vertex)); err != nil {
			return err
		}
	}
	return nil
}

// sumAt adds up a count of a vertex over all tables.
func sumAt(counts map[string]int64, name string, vertex int) int64 {
	return Sum(counts, strings.TrimSuffix(reporting.CountKey(name, plan.Step{Vertex: vertex}), "#"))
}

func checkHandler(h *plan.Handler, rejected, all int64) error {
	if h == nil || rejected == 0 {
		return nil
	}
	if h.MaxRecords > 0 && rejected > h.MaxRecords {
		return exceededHandler(tooManyHandled(rejected, h.MaxRecords))
	}
	ratioApplies := h.MaxRatio > 0 && all >= h.MinRecords
	if ratioApplies && float64(rejected)/float64(max(all, rejected)) > h.MaxRatio {
		return exceededHandler(advice.Errorf("%d of %d rows rejected, more than max_error_ratio = %s",
			int(rejected), int(all), advice.Plain(strconv.FormatFloat(h.MaxRatio, 'g', -1, 64))))
	}
	return nil
}

// appendErrorRow is deadLetters.appendRow for the error table of a handler. The columns about Java's exceptions stay null.
func (c *Subtask) appendErrorRow(b *array.RecordBuilder, row plugin.DirtyRow) {
	stage := c.cfg.Pipeline.StageOf(row.Action)
	name := c.cfg.Pipeline.PluginOf(row.Action)
	data := printable(string(row.Raw), c.cfg.Env.Dirty.Handler(stage).DataLength)
	message := printable(secret.Conceal(row.Err.Error()), maxErrorMessage)
	jobID, err := strconv.ParseInt(c.cfg.Task.JobID, 10, 64)
	for i, text := range []string{string(stage), string(stage), name, row.Table, "", message, "", "", data} {
		switch column := b.Field(i).(type) {
		case *array.StringBuilder:
			column.AppendValues([]string{text}, []bool{text != ""})
		case *array.Int64Builder:
			column.AppendValues([]int64{jobID}, []bool{err == nil})
		}
	}
}

// maxErrorMessage is the number of characters that fit a TEXT column of MySQL in any case.
const maxErrorMessage = 16000

// printable returns the first characters of a text in a form that every database takes, although the target has just refused them.
func printable(text string, length int) string {
	characters := []rune(strings.ReplaceAll(text[:min(len(text), 4*length)], "\x00", "\uFFFD"))
	return string(characters[:min(len(characters), length)])
}
