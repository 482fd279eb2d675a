package plugin

import (
	"context"

	"seikan/engine/foundation/report"
)

// UnloggedRule is a definition by which a database sets values that its log does not have: a cascading foreign key, or
// else the generated column Difference.Column.
type UnloggedRule struct {
	// Difference is what the source has reported. The plan withdraws it if all targets have the rule.
	Difference report.Difference
	Cascade    *Cascade
}

// Cascade is a foreign key that changes the rows of its table.
type Cascade struct {
	Columns       []string
	Parent        string // name of the table in the job's rows
	ParentColumns []string
	// OnDelete and OnUpdate are CASCADE or SET NULL, or "" if no row changes.
	OnDelete, OnUpdate string
}

// UnloggedSource is a ChangeSource whose tables may have such rules.
type UnloggedSource interface {
	// UnloggedRules returns the rules of the planned tables.
	UnloggedRules() []UnloggedRule
	// PassCascades makes the source tell the targets what its foreign keys have changed, see record.Cascade.
	// It is called before the job runs. met has the rules that all targets have. applies reports whether all
	// targets of a table apply cascades and get its rows unchanged. It returns the rules whose changes reach the targets.
	PassCascades(met []UnloggedRule, applies func(table string) bool) []UnloggedRule
}

// RuleChecker is a JoinedSink whose tables can have the rules of the source.
type RuleChecker interface {
	// HasRules reports for each rule whether the existing tables have it. The rows come unchanged from the source.
	HasRules(ctx context.Context, rules []UnloggedRule) ([]bool, error)
	// AppliesCascades reports whether the writers apply record.RowNote.Cascades to those of the tables that are Pruners.
	AppliesCascades() bool
	// Remedied reports whether a user has carried out the remedy of a difference.
	Remedied(ctx context.Context, d report.Difference) (bool, error)
}
