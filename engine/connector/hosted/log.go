package hosted

import (
	"cmp"
	"log/slog"
	"sync"

	"golang.org/x/time/rate"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// A connector may log something for each row, so the job's log gets only logBurst records, and then one a second.
const logBurst = 50

// connectorLog takes the warnings and errors of a JVM. It is safe for concurrent use.
type connectorLog struct {
	block  *block
	limit  *rate.Limiter
	errors report.Set // not reported yet

	mu       sync.Mutex
	log      *slog.Logger
	conceals bool // the connector sees values that a mask hides
}

func newConnectorLog(b *block) *connectorLog {
	return &connectorLog{block: b, limit: rate.NewLimiter(1, logBurst), log: slog.New(slog.DiscardHandler)}
}

// serve sends the records to the log of a task.
func (l *connectorLog) serve(task plugin.Task) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.log = cmp.Or(task.Log, l.log)
	l.conceals = l.conceals || task.Conceal != nil
}

// shown returns what users may see of a message. Connectors do not put values in quotes, so masks withhold all of it.
func (l *connectorLog) shown(message string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conceals {
		return conceal.Withheld
	}
	return l.block.clean(message)
}

// add implements jvm.Program.Notice.
func (l *connectorLog) add(_ byte, values jvm.Values) {
	isError := values.Number() != 0
	logger := l.block.clean(values.Text())
	message := l.shown(values.Text())
	text := "the connector has logged a warning"
	if isError {
		text = "the connector has logged an error"
		l.errors.Add(report.Difference{Code: report.ConnectorError, Count: 1, Example: message,
			Remedy: "read the error in the job's log, correct its cause, and compare the target with the source"}.
			Because("%s has logged errors, so rows may be missing", advice.Plain(l.block.name)))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.limit.Allow() {
		l.log.Warn(text, "connector", logger, "message", conceal.Value(message))
	}
}

// reportTo moves the errors into the report of a task. Those of planning concern no rows.
func (l *connectorLog) reportTo(task plugin.Task) {
	for _, d := range l.errors.Take() {
		if task.Differences != nil {
			task.Report(d)
		}
	}
}
