package warehouse

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// Switcher is the part of a Server that puts one table in the place of another, see savemode.StagingTarget.
type Switcher interface {
	// SwitchObstacle returns why the existing table t of s cannot be replaced by one with a name like staging.
	SwitchObstacle(ctx context.Context, s *Sink, t *Table, staging record.TablePath) (plugin.Obstacle, error)
	// CopyDefinition creates an empty table with the definition of another. It fails if the user could not load the table.
	CopyDefinition(ctx context.Context, from, to record.TablePath) error
	// Identify is savemode.StagingTarget.Identify for any table.
	Identify(ctx context.Context, path record.TablePath) (string, error)
	// Exchange atomically gives a staging table the name of a table in the same database. The latter is dropped, or gets
	// the name of the staging table.
	Exchange(ctx context.Context, path, staging record.TablePath) error
}

// named returns a copy of s for another table in the same database, or s for the name "".
func (s *Sink) named(table string) *Sink {
	if table == "" {
		return s
	}
	other := *s
	other.Path.Table = table
	return &other
}

// filled returns s for the table that gets the rows of the run: the target, or its staging table.
func (s *Sink) filled(ctx context.Context, task plugin.Task) (*Sink, error) {
	name, err := s.StagingName(ctx, task)
	return s.named(name), err
}

// Staged reports whether s writes to a staging table.
func (s *Sink) Staged() bool { return s.Path != s.target }

func (t target) Obstacle(ctx context.Context, recreate bool) (plugin.Obstacle, error) {
	if recreate && t.Options.Given(TemplateKey) && !namesOnlyItsTable(t.Options.String(TemplateKey)) {
		return plugin.Obstacle{
			Reason: TemplateKey + " cannot create the table under another name",
			Remedy: "write ${table} once in the template, as the name of the table",
		}, nil
	}
	stored, err := t.describe(ctx)
	if err != nil {
		return plugin.Obstacle{}, err
	}
	return t.Server.SwitchObstacle(ctx, t.Sink, stored, t.named(t.rehearsalName("")).Path)
}

// SwapObstacle implements plugin.Clearer.
func (s *Sink) SwapObstacle(ctx context.Context) (plugin.Obstacle, error) {
	if !s.LoadsAreFinal {
		return plugin.Obstacle{Reason: "this sink cannot swap a table while it loads changes", Remedy: plugin.ReplaceByHand}, nil
	}
	stored, err := s.describe(ctx)
	if err != nil {
		return plugin.Obstacle{}, err
	}
	if len(stored.Merged) > 0 || s.KeyNames != nil {
		return plugin.Obstacle{Reason: "the target has a key that the table lacks", Remedy: plugin.ReplaceByHand}, nil
	}
	return s.Preparer.SwapObstacle(ctx)
}

// Comparer is a Server that can tell what a swap would lose.
type Comparer interface {
	// HasValues reports whether a row of t has another value in a column than a load without that column would give it.
	HasValues(ctx context.Context, t *Table, column string) (bool, error)
	// Contains reports whether another table with the same columns, which has some number of rows, has each row of t.
	Contains(ctx context.Context, other record.TablePath, rows int64, t *Table) (bool, error)
}

// ForeignColumns implements plugin.Clearer.
func (s *Sink) ForeignColumns(ctx context.Context) (names []string, _ error) {
	stored, err := s.describe(ctx)
	if err != nil {
		return nil, err
	}
	written := map[string]bool{}
	for _, name := range s.Input.Names() {
		if c := stored.Find(name); c != nil {
			written[c.Name] = true
		}
	}
	comparer, compares := s.Server.(Comparer)
	for _, c := range stored.Columns {
		isForeign := !written[c.Name]
		if isForeign && compares {
			if isForeign, err = comparer.HasValues(ctx, stored, c.Name); err != nil {
				return nil, err
			}
		}
		if isForeign {
			names = append(names, c.Name)
		}
	}
	return names, nil
}

// SwapKeepsRows implements plugin.Clearer.
func (s *Sink) SwapKeepsRows(ctx context.Context, task plugin.Task, pass int) (bool, error) {
	comparer, compares := s.Server.(Comparer)
	if !compares {
		return false, nil
	}
	stored, err := s.describe(ctx)
	if err != nil {
		return false, err
	}
	staging := s.named(s.PassName(task, pass))
	rows, err := staging.CountRows(ctx)
	if err != nil {
		return false, err
	}
	return comparer.Contains(ctx, staging.Path, rows, stored)
}

// namesOnlyItsTable reports whether the name of the table affects nothing else in a template.
func namesOnlyItsTable(template string) bool {
	template = strings.ReplaceAll(template, "${table_name}", "${table}")
	head, _, _ := SplitCall(template)
	return strings.Count(template, "${table}") == 1 && strings.Contains(head, "${table}")
}

// StagingPrefix has a hash, because long names are cut.
func (t target) StagingPrefix() string {
	return fmt.Sprintf("%.30s_seikan_%.4x_", t.Path.Table, sha256.Sum256([]byte(t.Path.Table)))
}

func (t target) TargetName() string { return t.Path.String() }

// rehearsalName differs for each staging table, so that simultaneous runs do not share it. It has the form of a staging
// table's name, so that the next run removes a table that is left.
func (t target) rehearsalName(staging string) string {
	return fmt.Sprintf("%s%.4x", t.StagingPrefix(), sha256.Sum256([]byte(staging)))
}

func (t target) ListStaging(ctx context.Context) (names []string, _ error) {
	pattern := strings.ReplaceAll(t.StagingPrefix(), `\`, "_") + "%"
	rows, err := t.Server.Query(ctx, "SHOW TABLES FROM "+t.Server.Quote(t.Path.Database)+" LIKE "+Literal(pattern))
	for _, row := range rows {
		names = append(names, row[0])
	}
	return names, err
}

func (t target) CreateStaging(ctx context.Context, name string, recreate bool) error {
	err := t.rehearse(ctx, name)
	if retry.IsPermanent(err) { // a run that has just started may have taken the tables for leftovers
		err = t.rehearse(ctx, name)
	}
	if err != nil {
		return refused(err)
	}
	staging := target{t.named(name)}
	if recreate {
		return staging.Create(ctx)
	}
	if err := t.Server.CopyDefinition(ctx, t.Path, staging.Path); err != nil {
		return refused(err)
	}
	want, unread := t.definitionWithoutName(ctx)
	got, err := staging.definitionWithoutName(ctx)
	if err = cmp.Or(unread, err); err != nil {
		return refused(err)
	}
	if !slices.Equal(got, want) {
		return savemode.Refused{Reason: "the server does not copy all of its definition", Remedy: plugin.ReplaceByHand}
	}
	return nil
}

// refused turns a permanent error into an obstacle.
func refused(err error) error {
	if !retry.IsPermanent(err) {
		return err
	}
	return savemode.Refused{
		Reason: "the server refuses a staging table: " + err.Error(),
		Remedy: "let the user create, read, load, alter and drop the tables of the database",
	}
}

// rehearse exchanges two empty tables, once for each database. A privilege or feature that the switch lacks would
// otherwise show only after the load.
func (t target) rehearse(ctx context.Context, name string) error {
	if _, done := t.block.rehearsed.Load(t.Path.Database); done {
		return nil
	}
	first, second := target{t.named(name)}, target{t.named(t.rehearsalName(name))}
	if err := second.Drop(ctx); err != nil {
		return err
	}
	err := t.Server.CopyDefinition(ctx, t.Path, first.Path)
	if err == nil {
		err = t.Server.CopyDefinition(ctx, t.Path, second.Path)
	}
	if err == nil {
		err = first.Switch(ctx, second.Path.Table)
	}
	if err := cmp.Or(err, first.Drop(ctx), second.Drop(ctx)); err != nil {
		return err
	}
	t.block.rehearsed.Store(t.Path.Database, true)
	return nil
}

// definitionWithoutName returns the items and the clauses of the statement that would create the table.
func (t target) definitionWithoutName(ctx context.Context) ([]string, error) {
	rows, err := t.Server.Query(ctx, "SHOW CREATE TABLE "+QuoteTable(t.Server, t.Path))
	if len(rows) == 0 {
		return nil, err
	}
	_, items, clauses := SplitCall(rows[0][len(rows[0])-1])
	clauses = strings.TrimSpace(strings.TrimSuffix(clauses, "COMMENT ''")) // ClickHouse shows an empty comment, but does not copy it
	return append(items, clauses), err
}

func (t target) Identify(ctx context.Context, name string) (string, error) {
	return t.Server.Identify(ctx, t.named(name).Path)
}

// Switch checks its result, because an earlier exchange whose answer was lost may have taken effect just before.
func (t target) Switch(ctx context.Context, name string) error {
	staged, err := t.Identify(ctx, name)
	if err != nil {
		return err
	}
	if err := t.Server.Exchange(ctx, t.Path, t.named(name).Path); err != nil {
		return err
	}
	left, err := t.Identify(ctx, name)
	if err == nil && left == staged {
		err = errors.New("the staging table has not become the target")
	}
	return err
}

func (t target) DropStaging(ctx context.Context, name string) error {
	return target{t.named(name)}.Drop(ctx)
}
