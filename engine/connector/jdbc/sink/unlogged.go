package sink

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/plugin"
)

// HasRules implements plugin.RuleChecker. It does not compare the expressions of generated columns.
func (j *joined) HasRules(ctx context.Context, rules []plugin.UnloggedRule) (_ []bool, err error) {
	has := make([]bool, len(rules))
	first := j.first
	if first.own != nil || first.modes.Recreates() || first.c.FileIsMissing(first.Dialect) {
		return has, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	db, conn, err := connection.Open(ctx, first.Dialect, first.c.ForProbe())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, false), db.Close()) }()
	keys, err := j.lastingKeys(ctx, conn)
	if err != nil {
		return nil, err
	}
	var created *schema.Created // if the job gives its own tables the generated columns of the source
	if first.Dialect.Abilities().ObjectRelational != nil && first.followsDefinitions() && first.c.Verbatim {
		if created, err = schema.ReadCreated(ctx, conn, first.Dialect); err != nil {
			return nil, err
		}
	}
	for i, rule := range rules {
		table := slices.IndexFunc(j.tables, func(s *sink) bool { return s.Input.Table() == rule.Difference.Table })
		if table < 0 {
			continue
		}
		if rule.Cascade != nil {
			matches := func(k dialect.ForeignKey) bool { return k.From == table && j.actsLike(k, rule.Cascade) }
			has[i] = slices.ContainsFunc(keys, matches)
			continue
		}
		s := j.tables[table]
		info, err := s.Dialect.Describe(ctx, conn, s.Path)
		if err != nil {
			return nil, err
		}
		createsColumn := created != nil && (info == nil || created.HasTable(s.Path))
		has[i] = createsColumn || (info != nil && slices.ContainsFunc(info.Generated, func(stored string) bool {
			return s.isColumn(stored, rule.Difference.Column)
		}))
	}
	return has, nil
}

// lastingKeys returns the foreign keys without those that Reopen removes before the job writes. It reads the record first,
// because Reopen may be running, and removes the entries last.
func (j *joined) lastingKeys(ctx context.Context, conn *sql.Conn) ([]dialect.ForeignKey, error) {
	d := j.first.Dialect
	var provisional map[[2]string]bool
	if j.first.followsDefinitions() {
		created, err := schema.ReadCreated(ctx, conn, d)
		if err != nil {
			return nil, err
		}
		provisional = j.first.block.migrator.ProvisionalKeys(created)
	}
	keys, err := foreignKeys(ctx, conn, j.tables)
	return slices.DeleteFunc(keys, func(k dialect.ForeignKey) bool {
		return k.From != dialect.Outside && provisional[[2]string{d.Table(j.tables[k.From].Path), k.Name}]
	}), err
}

// actsLike reports whether a foreign key of one of the tables changes the same rows as that of the source.
func (j *joined) actsLike(k dialect.ForeignKey, c *plugin.Cascade) bool {
	if k.To == dialect.Outside {
		return false
	}
	child, parent := j.tables[k.From], j.tables[k.To]
	sameChild := slices.EqualFunc(k.Columns, c.Columns, child.isColumn)
	sameParent := parent.Input.Table() == c.Parent && slices.EqualFunc(k.ParentColumns, c.ParentColumns, parent.isColumn)
	sameActions := (c.OnDelete == "" || c.OnDelete == k.OnDelete) && (c.OnUpdate == "" || c.OnUpdate == k.OnUpdate)
	return sameChild && sameParent && sameActions && parent.Overwrites()
}

// isColumn reports whether a column of the table stands for one of the source.
func (s *sink) isColumn(stored, input string) bool {
	return strings.EqualFold(stored, s.ColumnName(input))
}
