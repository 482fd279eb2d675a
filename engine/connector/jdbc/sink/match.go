package sink

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"unicode"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// An installer that does not quote names creates Channels in MySQL, and channels in PostgreSQL. So if a target is missing, the
// sink takes the table with the folded name, provided that this table is empty. A mark lets later plans make the same choice.

// nameMatcher has what the sinks of a block know about the tables of their database.
type nameMatcher struct {
	tables     map[string]bool // names without their schemas; nil until they are read
	marks      map[ledger.Mark]ledger.Marking
	unanswered bool // the database did not answer while the job was planned
}

// foldName returns a name as PostgreSQL stores it if it is not quoted.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII {
			return r
		}
		return unicode.ToLower(r)
	}, name)
}

// matchName gives the sink the existing table with its folded name, or notes why it cannot use that table.
func (s *sink) matchName(ctx context.Context, job plugin.Job, opts *option.Values) error {
	folds := s.Dialect.Traits().FoldsNames && job.Has(release.SurveyedTargets)
	if !folds || !generates(opts) || opts.Given("field_ide") || s.modes.Recreates() {
		return nil
	}
	s.matcher = &nameMatcher{}
	if previous, ok := job.Previous.(*sink); ok && previous.matcher != nil && previous.c.URL == s.c.URL {
		s.matcher = previous.matcher
	}
	if !s.mayFold() || s.matcher.unanswered {
		return nil
	}
	db, conn, err := s.openToRead(ctx, job.Started)
	if err == nil {
		err = s.takeFoldedName(ctx, conn)
		err = errors.Join(err, connection.Release(conn, err == nil), db.Close())
	}
	if err != nil && !job.Started { // the job waits for its target, see checkUnmatched
		s.matcher.unanswered = true
		return nil
	}
	return err
}

func (s *sink) mayFold() bool {
	folded := foldName(s.Path.Table)
	return folded != s.Path.Table && (s.matcher.tables == nil || s.matcher.tables[folded])
}

func (m *nameMatcher) read(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	if m.tables != nil {
		return nil
	}
	names, err := dialect.StoredTables(ctx, conn, d)
	if err != nil {
		return err
	}
	if m.marks, _, err = ledger.ReadMarks(ctx, conn, d, nil); err != nil {
		return err
	}
	m.tables = map[string]bool{}
	for _, name := range names {
		if path, err := record.ParseTablePath(name, true); err == nil { // no job can name the other tables
			m.tables[path.Table] = true
		}
	}
	return nil
}

func (s *sink) takeFoldedName(ctx context.Context, conn *sql.Conn) error {
	if err := s.matcher.read(ctx, conn, s.Dialect); err != nil || !s.mayFold() {
		return err
	}
	folded := *s
	folded.Path.Table = foldName(s.Path.Table)
	infos, err := dialect.DescribeExpected(ctx, conn, s.Dialect, []record.TablePath{s.Path, folded.Path})
	if err != nil || infos[0] != nil || infos[1] == nil {
		return err
	}
	mark := ledger.Mark{Kind: ledger.Matched, Target: folded.key(), Origin: s.Path.Table}
	if _, marked := s.matcher.marks[mark]; !marked {
		rival, rivalIsExact := s.rival()
		if rivalIsExact {
			return nil
		}
		if s.clash, err = folded.findClash(ctx, conn, rival); s.clash != nil || err != nil {
			return err
		}
		s.newMatch = &mark
	}
	s.Path = folded.Path
	isQuoted := func(name string) bool { return name != foldName(name) && infos[1].Schema.Index(name) >= 0 }
	if !slices.ContainsFunc(s.Input.Names(), isQuoted) {
		s.NameCase = "LOWERCASE"
	}
	return nil
}

// rival returns another input table whose name differs only in case, and whether that name is the folded one.
func (s *sink) rival() (name string, isFolded bool) {
	own := s.Input.Path.Table
	if !strings.Contains(s.Path.Table, own) {
		return "", false
	}
	for _, other := range s.tables {
		if other == s.Input.Table() || !strings.EqualFold(other, s.Input.Table()) {
			continue
		}
		name = other
		isFolded = isFolded || (s.Path.Table == own && strings.HasSuffix(other, foldName(own)))
	}
	return name, isFolded
}

// findClash returns why a job must not begin to fill this table under another name, or nil.
func (s *sink) findClash(ctx context.Context, conn *sql.Conn, rival string) (*plugin.NameClash, error) {
	hasRows, err := s.hasRows(ctx, conn)
	if err == nil {
		err = ledger.CheckMayMark(ctx, conn, s.Dialect)
	}
	denied := retry.IsPermanent(err)
	if hasRows || denied || rival != "" {
		return &plugin.NameClash{Folded: s.table(), Rival: rival, HasRows: hasRows}, nil
	}
	return nil, err
}

// checkUnmatched fails if the plan would have other targets, had their database answered.
func (v *survey) checkUnmatched(ctx context.Context) error {
	matcher := &nameMatcher{}
	for i, s := range v.sinks {
		again := *s
		again.matcher = matcher
		if err := again.takeFoldedName(ctx, v.conn); err != nil {
			return err
		}
		v.Tables[i].Clash = again.clash
		if again.Path != s.Path {
			return advice.Errorf("table %s was not found, because the target did not answer while the job was planned; start the job again",
				advice.Plain(again.Path))
		}
	}
	return nil
}

// recordMatches precedes the first rows of tables that were matched by their folded names. A clash stops a new run before its
// save modes, so a table that has one here joins a running job.
func (p *preparation) recordMatches(ctx context.Context, sinks []*sink) error {
	if p.task.DryRun {
		return nil
	}
	var marks []ledger.Mark
	for _, s := range sinks {
		if s.newMatch != nil {
			marks = append(marks, *s.newMatch)
		}
		if s.clash != nil {
			p.task.Report(report.Difference{
				Code:    report.SchemaDiffers,
				Table:   s.Input.Table(),
				Cause:   "the table is created beside one whose name differs only in case",
				Remedy:  "if your application uses the other table, drop the new one, empty the other one, and start the job over",
				Example: s.table() + " and " + s.clash.Folded,
			})
		}
	}
	if marks == nil {
		return nil
	}
	return sinks[0].setMarks(ctx, p.conn, p.task, marks)
}
