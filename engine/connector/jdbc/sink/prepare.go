package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

// preparation applies the save modes of some tables on one connection.
type preparation struct {
	d       dialect.Dialect
	conn    *sql.Conn
	task    plugin.Task
	ledger  *ledger.Ledger // may be nil
	allowed func() error

	pipelines  bool // new tables are created in a pipeline
	usedLedger bool // the save modes of a table have a row in the ledger

	hasRows        map[string]bool // by input table, see probeRows
	incompleteList string          // see schema.Table
	ownInput       *ownInput       // may be nil
}

// PrepareTables implements plugin.JoinedPreparer. With a ledger, the save modes take effect once per run, no matter how often it is
// called, and never after a newer attempt has applied them.
func (j *joined) PrepareTables(ctx context.Context, task plugin.Task, tables []int, allowed func() error) error {
	first := j.first
	if first.constraints && !task.Completes {
		return retry.Permanent(errors.New("create_constraints needs all nodes of the cluster to be upgraded"))
	}
	if task.DryRun {
		return j.prepareDry(ctx, task, tables, allowed)
	}
	db, conn, err := connection.Await(ctx, first.Dialect, first.c)
	if err != nil {
		return err
	}
	sinks := make([]*sink, len(tables))
	for i, t := range tables {
		sinks[i] = j.tables[t]
	}
	p := &preparation{d: first.Dialect, conn: conn, task: task, allowed: allowed}
	err = p.run(ctx, j, sinks, tables[0] == 0)
	if retry.IsPermanent(err) && !first.block.captured { // with changes, the other tables may continue
		if failed := j.withdrawDefinitions(ctx, conn); failed != nil {
			task.Log.Warn("cannot restore the objects of an earlier copy", "error", failed)
		}
	}
	return errors.Join(err, connection.Release(conn, err == nil && !first.runsCustomSQL()), db.Close())
}

// run prepares some of the tables of j. warnsOfLedger is set for only one of the calls that prepare them all.
func (p *preparation) run(ctx context.Context, j *joined, sinks []*sink, warnsOfLedger bool) error {
	first := j.first
	if err := checkZones(ctx, p.conn, sinks); err != nil {
		return readiness.Unusable(err)
	}
	if err := p.checkKeptTargets(ctx, j.tables); err != nil {
		return err
	}
	if first.ledgerDenied != nil && warnsOfLedger {
		report.LogStep(p.task.Log, repeatsWithoutLedger, "ledger", first.ledgerOption, "reason", first.ledgerDenied)
	}
	if err := p.recordMatches(ctx, sinks); err != nil {
		return err
	}
	if first.constraints {
		if err := j.prepareDefinitions(ctx, p.conn, p.task); err != nil {
			return err
		}
	}
	if err := j.checkTriggers(ctx, p.conn, p.task.Report); err != nil {
		return err
	}
	if first.own == nil || first.runsCustomSQL() {
		kept, denied, err := first.keepLedger(ctx, p.conn, p.task)
		if denied != nil && warnsOfLedger {
			report.LogStep(p.task.Log, repeatsWithoutLedger, "ledger", first.ledger, "reason", denied)
		}
		if err != nil {
			return err
		}
		p.ledger = kept
		if !p.task.DryRun {
			if p.ownInput, err = j.findOwnInput(ctx, p.conn); err != nil {
				return err
			}
		}
		if err := p.prepareAll(ctx, sinks); err != nil {
			return err
		}
		if err := p.beginLoads(ctx, sinks); err != nil {
			return err
		}
		if p.usedLedger {
			first.block.usedLedgers.Store(first.ledgerUse(p.task), p.ledger.Name())
		}
	}
	if first.own != nil {
		return p.prepareQueryTargets(ctx, sinks)
	}
	return nil
}

// prepareQueryTargets examines the tables that the job's own query writes, and builds their deferred keys.
func (p *preparation) prepareQueryTargets(ctx context.Context, sinks []*sink) error {
	writers, infos, err := describeTargets(ctx, p.conn, sinks)
	for i, info := range infos {
		writers[i].reportAlteredText(info, p.task.Report)
	}
	if err != nil || p.task.DryRun {
		return err
	}
	return commitKeys(ctx, p.conn, p.d, p.task.Log, awaitingKeys(infos...))
}

// prepareAll uses one transaction for all tables, unless DDL or the job's own SQL could end it.
func (p *preparation) prepareAll(ctx context.Context, sinks []*sink) error {
	if p.task.DryRun {
		return p.prepare(ctx, sinks)
	}
	if !p.d.Traits().TransactionalDDL {
		return p.prepareApart(ctx, sinks)
	}
	together := len(sinks)
	if sinks[0].runsCustomSQL() {
		together = 1
	}
	for some := range slices.Chunk(sinks, together) {
		prepare := func(ctx context.Context) error { return p.prepare(ctx, some) }
		p.pipelines = sinks[0].c.Generated && dialect.Pipelines(p.conn)
		err := dialect.InTransaction(ctx, context.WithoutCancel(ctx), p.conn, p.d, prepare)
		if errors.Is(err, dialect.ErrPipelineFailed) {
			p.pipelines = false
			err = dialect.InTransaction(ctx, context.WithoutCancel(ctx), p.conn, p.d, prepare)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *preparation) prepare(ctx context.Context, sinks []*sink) error {
	infos, err := p.lockAndDescribe(ctx, sinks)
	if err != nil {
		return err
	}
	if err := p.dropOutgrown(ctx, sinks, infos); err != nil {
		return err
	}
	if err := p.probeRows(ctx, sinks, infos); err != nil {
		return err
	}
	p.reportDiscards(ctx, sinks, infos)
	someExist := slices.ContainsFunc(infos, func(info *dialect.TableInfo) bool { return info != nil })
	if !p.pipelines || someExist {
		return p.prepareEach(ctx, sinks, infos)
	}
	if err := dialect.Pipelined(ctx, p.conn, p.d, func(ctx context.Context) error { return p.prepareEach(ctx, sinks, infos) }); err != nil {
		return err
	}
	return p.allowed() // the statements have run some time after their checks
}

// prepareEach applies the save modes of tables that have the given definitions.
func (p *preparation) prepareEach(ctx context.Context, sinks []*sink, infos []*dialect.TableInfo) error {
	if sinks[0].constraints && slices.Contains(infos, nil) && !p.task.DryRun {
		list, err := schema.OpenIncompleteList(ctx, p.conn, p.d)
		if err != nil {
			return err
		}
		p.incompleteList = list
	}
	var created []*sink // those that get the rows directly
	prepared := map[string]bool{}
	schemas := map[record.TablePath]bool{}
	for i, s := range sinks {
		info, err := p.inspect(ctx, s, infos[i], prepared[s.key()], schemas)
		if err == nil {
			err = p.prepareOnce(ctx, s, info, i > 0)
		}
		if err != nil {
			return s.notPrepared(err)
		}
		prepared[s.key()] = true
		if info == nil && !s.stages() && p.ledger != nil {
			created = append(created, s)
		}
		p.notePrepared(s, info)
	}
	return deferKeys(ctx, p.conn, p.task, created)
}

func (s *sink) notPrepared(err error) error {
	return advice.Errorf("prepare table %s: %w", s.tableName(), err)
}

// notePrepared tells the task about a table whose save modes are applied. info is the table before them, or nil.
func (p *preparation) notePrepared(s *sink, info *dialect.TableInfo) {
	if p.task.Emptied != nil && s.startsEmpty(info) {
		p.task.Emptied(s.Input.Table())
	}
	if !s.modes.Recreates() {
		s.reportAlteredText(info, p.task.Report)
	}
}

// inspect does what precedes the save modes of a table, and returns its current definition, or nil if it does not exist.
// stale says that info is out of date, because another input table has the same target. schemas is for createSchema.
func (p *preparation) inspect(
	ctx context.Context,
	s *sink,
	info *dialect.TableInfo,
	stale bool,
	schemas map[record.TablePath]bool,
) (*dialect.TableInfo, error) {
	err := p.allowed()
	if err != nil {
		return nil, err
	}
	if stale {
		wasMissing := info == nil
		if info, err = p.d.Describe(ctx, p.conn, s.Path); err != nil {
			return nil, err
		}
		if wasMissing {
			p.reportDiscards(ctx, []*sink{s}, []*dialect.TableInfo{info})
		}
	}
	if s.dry {
		if err := s.checkPrivileges(ctx, p.conn, info); err != nil {
			return nil, err
		}
		if err := s.checkObstacles(ctx, p.conn, info, p.task); err != nil {
			return nil, err
		}
	}
	if isNew := info == nil || s.modes.Recreates(); isNew && s.block.continuous() && s.Upserts() { // a batch run counts its rows
		if err := s.ReportNearKeys(ctx, p.conn, p.task.Report); err != nil {
			return nil, err
		}
	}
	if info == nil {
		return nil, p.createSchema(ctx, s, schemas)
	}
	if s.evolves && s.dry {
		evolved, statements, err := s.PlanEvolution(ctx, p.conn, info)
		if err != nil || len(statements) > 0 { // the stored types are not those that the run would find
			return evolved, err
		}
	} else if s.evolves {
		if info, err = s.Evolve(ctx, p.conn, info, p.task.Log); err != nil {
			return nil, err
		}
	}
	if s.modes.Recreates() {
		return info, nil
	}
	if err := s.checkRetyped(info); err != nil {
		return nil, err
	}
	if err := s.checkKeyForm(ctx, p.conn, info); err != nil {
		return nil, err
	}
	if err := s.markEmptyKeys(ctx, p.conn, info); err != nil {
		return nil, err
	}
	if !s.isFilled() {
		s.ReportStoredTypes(info, p.task.Report)
	}
	s.reportLocalForms(info, p.task.Report)
	return info, s.reportLooseKey(ctx, p.conn, info, p.task.Report)
}

// createSchema creates the schema or database of a missing table if the save mode creates the table. known has those that exist.
func (p *preparation) createSchema(ctx context.Context, s *sink, known map[record.TablePath]bool) error {
	schema := record.TablePath{Database: s.Path.Database, Schema: s.Path.Schema}
	d := p.d.Abilities().Server
	if d == nil || known[schema] || s.own != nil || !s.modes.Creates() || s.dry {
		return nil
	}
	known[schema] = true
	return d.CreateSchema(ctx, p.conn, schema)
}

// lockAndDescribe keeps other jobs from creating or replacing the targets, builds their deferred keys, and returns their definitions.
func (p *preparation) lockAndDescribe(ctx context.Context, sinks []*sink) ([]*dialect.TableInfo, error) {
	if sinks[0].own != nil {
		return make([]*dialect.TableInfo, len(sinks)), nil
	}
	var locks []string
	var paths []record.TablePath
	for _, s := range sinks {
		paths = append(paths, s.Path)
		if lock := p.d.Guard(s.key(), false); lock != "" {
			locks = append(locks, lock)
		}
	}
	slices.Sort(locks)
	if len(locks) > 1 && !p.pipelines {
		locks = []string{strings.Join(locks, "; ")}
	}
	var infos []*dialect.TableInfo
	err := p.pipelined(ctx, func(ctx context.Context) (err error) {
		if !p.task.DryRun { // in one order, so that two jobs do not deadlock
			if err := dialect.ExecAll(ctx, p.conn, p.d, locks...); err != nil {
				return err
			}
		}
		infos, err = dialect.DescribeAll(ctx, p.conn, p.d, paths)
		return err
	})
	incomplete := awaitingKeys(infos...)
	if err != nil || incomplete == nil || p.task.DryRun {
		return infos, err
	}
	if err := buildKeys(ctx, p.conn, p.d, p.task.Log, incomplete); err != nil {
		return nil, err
	}
	return dialect.DescribeAll(ctx, p.conn, p.d, paths)
}

// prepareOnce applies the save modes of a table unless the ledger says that they are applied. info is nil if the table does not exist.
// fenced says that the transaction has taken the row of another table, so that no newer attempt has prepared the tables.
func (p *preparation) prepareOnce(ctx context.Context, s *sink, info *dialect.TableInfo, fenced bool) error {
	if dialect.IsBridged(s.Dialect) && s.joins && s.sharing > 1 {
		return retry.Permanent(fmt.Errorf("several tables are written to %s, and each would delete the rows of the others; empty it before the job, and append", s.Path))
	}
	if p.task.Revision != "" && s.runsCustomSQL() && (info != nil || s.own != nil) { // it may delete what the job has written
		return nil
	}
	prepared := *s
	prepared.redefined = p.task.Redefined
	prepared.Report = p.task.Report
	prepared.IncompleteList = p.incompleteList
	prepared.ownInput = p.ownInput
	s = &prepared
	if s.own == nil && (s.modes.Recreates() || (info == nil && s.modes.Creates())) {
		s.reportDefaults(p.task)
	}
	if s.stages() && s.modes.Recreates() { // a writer will create the table, and report nothing
		if _, err := s.CreateStatements(ctx, p.conn); err != nil {
			return err
		}
	}
	if staged, err := s.stageBridged(ctx, p.conn, p.task, info); staged || err != nil {
		return err
	}
	if p.ledger == nil || s.stages() || (fenced && s.repeatsHarmlessly()) {
		return s.applySaveModes(ctx, p.conn, p.task, info, p.hasRows)
	}
	p.usedLedger = true
	name := s.Input.Table() + p.task.Revision // a changed job may give the table another target
	return p.ledger.ApplySaveModesOnce(ctx, p.conn, name, func() error { return s.applySaveModes(ctx, p.conn, p.task, info, p.hasRows) })
}
