package sink

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// This file decides where statements share round trips, see dialect.Pipelined.

// runsOnlyGeneratedSQL reports whether the job file can add no statement to those of the sink.
func runsOnlyGeneratedSQL(opts *option.Values, input *record.Schema) bool {
	mayEndStatement := func(c record.Column) bool { return strings.Contains(c.Sink, ";") }
	return ownQuery(opts) == "" && opts.String("custom_sql") == "" && !slices.ContainsFunc(input.Columns, mayEndStatement)
}

// plainAfterRefusal is how many commits go without a pipeline after a refusal, because refused rows seldom come alone.
const plainAfterRefusal = 4

// pipelinedTransaction is session.transaction as a pipeline if possible, and otherwise one statement at a time.
// again reports whether a refused pipeline is worth a second one. It may be nil.
func (s *session) pipelinedTransaction(ctx context.Context, do func(ctx context.Context) error, again func(cause error) bool) error {
	if s.plainCommits == 0 && dialect.Pipelines(s.conn) {
		s.pipelined = true
		err := s.transaction(ctx, do)
		refused, isRefused := errors.AsType[*dialect.RefusedPipeline](err)
		if isRefused && s.long == nil && again != nil && again(refused.Cause) {
			err = s.transaction(ctx, do)
			s.expectsKeys = false
		}
		s.pipelined = false
		if !errors.Is(err, dialect.ErrPipelineFailed) || s.long.Lost() {
			return err
		}
		s.plainCommits = plainAfterRefusal
	}
	err := s.transaction(ctx, do)
	if err == nil {
		s.plainCommits = max(s.plainCommits-1, 0)
	}
	return err
}

// attempt runs the transaction with the present strategies.
func (tx *transaction) attempt(ctx context.Context) error {
	if !tx.mayPipeline() {
		return tx.w.transaction(ctx, tx.writeWithoutTriggers)
	}
	tx.w.severalTables = len(tx.tables) > 1
	return tx.w.pipelinedTransaction(ctx, tx.writeWithoutTriggers, tx.pipelinesAgain)
}

// pipelinesAgain reports whether a second pipeline may succeed, and prepares the session for it.
func (tx *transaction) pipelinesAgain(cause error) bool {
	w := tx.w
	if w.changes || !w.severalTables {
		return false
	}
	if isOrphan(w.d, cause) { // another writer may have written the parent meanwhile
		return w.task.Parallelism > 1 && tx.resumed == 0
	}
	w.expectsKeys = w.d.Duplicate(cause) && tx.guessKnownKeys()
	return w.expectsKeys
}

// guessKnownKeys reports whether several tables may have the keys of their rows, as in a repeated copy. Finding that out would
// take some round trips for each. A table counts only once, because that pays if it has many transactions.
func (tx *transaction) guessKnownKeys() bool {
	tables := 0
	for _, t := range tx.tables {
		if !t.keysGuessed && t.bulk != nil && t.bulk.ForKnownKeys() != nil {
			t.keysGuessed = true
			tables++
		}
	}
	return tables > 1
}

// pipelinesAfterHolding limits the pipelines that one transaction may waste if many of its tables have orphans.
const pipelinesAfterHolding = 8

// resumePipelines follows writer.hold: rows that are held are not refused again.
func (tx *transaction) resumePipelines(t *tableWriter) {
	if t.held && tx.resumed < pipelinesAfterHolding {
		tx.resumed++
		tx.w.plainCommits = 0
	}
}

func (tx *transaction) mayPipeline() bool {
	w := tx.w
	// Triggers are enabled again after rejected rows are reported, so a repetition could report those twice.
	suppressesTriggers := w.triggers != nil && w.triggers.suppressed != nil
	if w.first.own != nil || (suppressesTriggers && w.first.block.rejects) {
		return false
	}
	return !slices.ContainsFunc(tx.tables, (*tableWriter).needsEachAnswer)
}

// needsEachAnswer reports whether the table is expected to refuse rows, or may keep rows after a rollback.
func (w *tableWriter) needsEachAnswer() bool {
	if w.holder != nil || w.strategies.has(savepointPerStatement) {
		return true
	}
	if w.d.Abilities().RollbackChecker == nil {
		return false
	}
	return w.stages() || w.s.Info == nil || !w.s.Info.RollsBack
}

// avoidsStatements reports whether even a few rows are written in bulk, because prepared statements would interrupt the pipeline.
func (w *tableWriter) avoidsStatements() bool {
	hasNullKey := func(b *record.Batch) bool { // binding rejects its row
		return slices.ContainsFunc(w.s.Keys, func(k int) bool { return b.Data.Column(k).NullN() > 0 })
	}
	manyStatements := w.severalTables || w.fold.active
	return w.pipelined && manyStatements && w.d.Traits().PreparedStatementsWait && !slices.ContainsFunc(w.pending, hasNullKey)
}

// repeatsHarmlessly reports whether the data save mode may be applied again after rows were written.
func (s *sink) repeatsHarmlessly() bool {
	step := s.modes.DataStep()
	return step == savemode.KeepRows || step == savemode.RequireKey
}

// pipelined runs do in a pipeline if the transaction of the save modes uses them, see prepareAll.
func (p *preparation) pipelined(ctx context.Context, do func(ctx context.Context) error) error {
	if !p.pipelines {
		return do(ctx)
	}
	return dialect.Pipelined(ctx, p.conn, p.d, do)
}

// prepareApart prepares tables one after the other, in a database whose DDL commits.
func (p *preparation) prepareApart(ctx context.Context, sinks []*sink) error {
	first := sinks[0]
	onlyCreates := first.own == nil && first.modes.Creates() && !first.modes.Recreates() && first.repeatsHarmlessly()
	var infos []*dialect.TableInfo
	if onlyCreates && len(sinks) > 2 && dialect.Pipelines(p.conn) {
		var err error
		if infos, err = dialect.DescribeAll(ctx, p.conn, p.d, pathsOf(sinks)); err != nil {
			return err
		}
	}
	firstMissing := slices.Index(infos, nil) // it checks the ledger, and creates what all tables need
	var unchanged []*sink
	for i, info := range infos {
		if info != nil && sinks[i].onlyChecks() {
			unchanged = append(unchanged, sinks[i])
		}
	}
	if unchanged != nil {
		if err := p.prepareDespiteRaces(ctx, unchanged...); err != nil {
			return err
		}
	}
	for i, s := range sinks {
		if slices.Contains(unchanged, s) {
			continue
		}
		if infos != nil && infos[i] == nil && i > firstMissing {
			err := p.createMissing(ctx, s)
			if err == nil {
				continue
			}
			if !errors.Is(err, dialect.ErrPipelineFailed) && p.d.Classify(err) != dialect.Raced {
				return s.notPrepared(err)
			}
		}
		if err := p.prepareDespiteRaces(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// prepareDespiteRaces repeats prepare if another sink creates a table at the same time.
func (p *preparation) prepareDespiteRaces(ctx context.Context, sinks ...*sink) error {
	return dialect.RetryRaces(ctx, func() (bool, error) {
		err := p.prepare(ctx, sinks)
		return err != nil && p.d.Classify(err) == dialect.Raced, err
	})
}

// onlyChecks reports whether save modes that repeat harmlessly can neither alter nor empty an existing table.
func (s *sink) onlyChecks() bool {
	return !s.evolves && s.sharing <= 1 && (s.modes.DataStep() == savemode.KeepRows || s.Overwrites())
}

// probeRows saves requireKey a round trip for each table. A table whose query is refused is left to it.
func (p *preparation) probeRows(ctx context.Context, sinks []*sink, infos []*dialect.TableInfo) error {
	p.hasRows = map[string]bool{}
	var tables, queries []string
	for i, s := range sinks {
		// Two jobs that read a table before they alter it could deadlock.
		if infos[i] != nil && s.modes.DataStep() == savemode.RequireKey && !s.modes.Recreates() && !s.evolves {
			tables = append(tables, s.Input.Table())
			queries = append(queries, s.anyRow())
		}
	}
	if len(queries) < 2 {
		return nil
	}
	if !p.pipelines {
		results, err := dialect.Prefetch(ctx, p.conn, p.d, queries)
		for i, rows := range results {
			p.hasRows[tables[i]] = len(rows) > 0
		}
		return err
	}
	return dialect.Pipelined(ctx, p.conn, p.d, func(ctx context.Context) (err error) {
		results := make([]sql.Result, len(queries))
		for i, query := range queries {
			if results[i], err = p.conn.ExecContext(ctx, query); err != nil {
				return dialect.Failed(p.d, err, query)
			}
		}
		for i, result := range results {
			rows, err := result.RowsAffected()
			if err != nil {
				return err
			}
			p.hasRows[tables[i]] = rows > 0
		}
		return nil
	})
}

// createMissing prepares a table in one round trip. It changes nothing if the table has appeared meanwhile.
func (p *preparation) createMissing(ctx context.Context, s *sink) error {
	knownSchema := map[record.TablePath]bool{{Database: s.Path.Database, Schema: s.Path.Schema}: true} // or else the pipeline fails
	if _, err := p.inspect(ctx, s, nil, false, knownSchema); err != nil {
		return err
	}
	err := dialect.Pipelined(ctx, p.conn, p.d, func(ctx context.Context) error {
		if err := p.d.Abilities().RollbackChecker.RequireAbsent(ctx, p.conn, s.Path); err != nil {
			return err
		}
		return p.prepareOnce(ctx, s, nil, true)
	})
	if err == nil {
		p.notePrepared(s, nil)
	}
	return err
}
