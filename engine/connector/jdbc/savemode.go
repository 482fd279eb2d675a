package jdbc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The save modes, as named by SeaTunnel.
const (
	recreateSchema     = "RECREATE_SCHEMA"
	createWhenNotExist = "CREATE_SCHEMA_WHEN_NOT_EXIST"
	errorWhenNotExist  = "ERROR_WHEN_SCHEMA_NOT_EXIST"
	ignoreSchema       = "IGNORE"

	dropData            = "DROP_DATA"
	appendData          = "APPEND_DATA"
	customProcessing    = "CUSTOM_PROCESSING"
	errorWhenDataExists = "ERROR_WHEN_DATA_EXISTS"
)

// saveModes applies the save modes. info is nil if the table does not exist.
func (s *sink) saveModes(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) error {
	exec := func(statement string) error {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return dialect.Failed(s.Dialect, err, statement)
		}
		return nil
	}
	if s.own != nil {
		return exec(s.customSQL)
	}
	table := s.Dialect.Table(s.Path)
	exists := info != nil
	create := !exists
	if s.stages() && exists { // old rows are replaced when new ones are published
		if s.schemaMode == recreateSchema {
			return nil
		}
		return plugin.Permanent(s.fits(info))
	}
	switch s.schemaMode {
	case recreateSchema:
		if exists {
			if err := exec("DROP TABLE " + table); err != nil {
				return err
			}
		}
		create = true
	case errorWhenNotExist:
		if !exists {
			//lint:ignore ST1005 SeaTunnel's own words
			return plugin.Permanent(fmt.Errorf("The sink table not exist: %s; create it, or set schema_save_mode = %s", s.Path, createWhenNotExist))
		}
	case ignoreSchema:
		create = false
	}
	switch {
	case create:
		statements, err := s.createTableOn(ctx, conn)
		if err != nil {
			return err
		}
		for _, ddl := range statements {
			if err := exec(ddl); err != nil {
				return err
			}
		}
	case exists:
		if err := s.fits(info); err != nil {
			return plugin.Permanent(err)
		}
	}
	return s.saveData(ctx, conn, exec, exists || create)
}

func (s *sink) saveData(ctx context.Context, conn *sql.Conn, exec func(string) error, exists bool) error {
	table := s.Dialect.Table(s.Path)
	switch {
	case s.dataMode == customProcessing:
		return exec(s.customSQL)
	case s.dataMode == dropData && exists:
		return exec(s.Dialect.Truncate(table))
	case s.dataMode == errorWhenDataExists && exists:
		var one int
		statement := "SELECT 1 FROM " + table
		switch err := conn.QueryRowContext(ctx, statement).Scan(&one); {
		case err == nil:
			//lint:ignore ST1005 SeaTunnel's own words
			return plugin.Permanent(fmt.Errorf("The target data source already has data: %s; empty it, or set data_save_mode = %s or %s", s.Path, appendData, dropData))
		case !errors.Is(err, sql.ErrNoRows):
			return dialect.Failed(s.Dialect, err, statement)
		}
	}
	return nil
}

// createTableOn returns the statements that create the target table on this server.
func (s *sink) createTableOn(ctx context.Context, conn *sql.Conn) ([]string, error) {
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	if s, err = s.withNativeTypes(ctx, conn); err != nil {
		return nil, err
	}
	if s, err = s.withServerTypes(ctx, conn); err != nil {
		return nil, err
	}
	out, err := s.createTable(known)
	if _, own := s.Dialect.(dialect.TableShaper); own {
		return out, err
	}
	if d, ok := s.Dialect.(dialect.KeyDeclarer); ok && err == nil {
		var suffix string
		suffix, err = d.Suffix(ctx, conn, s.Path)
		if out[0] += suffix; s.Input.Comment != "" {
			out[0] += d.Comment(s.Input.Comment, true)
		}
	}
	return out, err
}

// createTable returns the statements that create the target table and its indexes.
func (s *sink) createTable(known dialect.Collations) ([]string, error) {
	layout, err := s.layout(known)
	if err != nil {
		return nil, err
	}
	var lines []string
	restricted, restricts := s.Dialect.(dialect.KeyDeclarer)
	for i, c := range s.Input.Columns {
		typ := layout.Columns[i].Type
		line := s.Dialect.Quote(s.Columns[i]) + " " + typ + dialect.Collate(typ, layout.Columns[i].Collation)
		switch {
		case c.NotNull || s.notNull && slices.Contains(s.Keys, i):
			line += " NOT NULL"
		case restricts && c.Sink == "" && strings.HasPrefix(strings.ToLower(typ), "timestamp"): // older servers of MySQL would store the current time for null
			line += " NULL"
		}
		if restricts && c.Comment != "" {
			line += restricted.Comment(c.Comment, false)
		}
		lines = append(lines, line)
	}
	keys := s.Names(s.Keys)
	if len(keys) > 0 {
		kind := "UNIQUE ("
		if s.notNull {
			kind = "PRIMARY KEY ("
		}
		lines = append(lines, kind+strings.Join(dialect.QuoteAll(s.Dialect, keys), ", ")+")")
	}
	var after []string
	for _, index := range layout.Indexes {
		kind, name, list := "INDEX ", index.Name, s.indexColumns(index)
		if index.Unique {
			kind = "UNIQUE INDEX "
		}
		if restricts { // a table must not be seen without its keys, and CREATE INDEX would come later
			lines = append(lines, kind+s.Dialect.Quote(dialect.Shortened(name, s.Dialect.MaxName()))+list)
			continue
		}
		// Index names must be unique within a database.
		after = append(after, "CREATE "+kind+s.Dialect.Quote(dialect.IndexName(s.Dialect, s.Path.Table, name))+" ON "+s.Dialect.Table(s.Path)+list)
	}
	if d, ok := s.Dialect.(dialect.Commenter); ok {
		var comments [][2]string
		for i, c := range s.Input.Columns {
			if c.Comment != "" {
				comments = append(comments, [2]string{s.Columns[i], c.Comment})
			}
		}
		after = append(after, d.Comments(s.Dialect.Table(s.Path), s.Input.Comment, comments)...)
	}
	usual := append([]string{"CREATE TABLE " + s.Dialect.Table(s.Path) + " (\n  " + strings.Join(lines, ",\n  ") + "\n)"}, after...)
	if d, ok := s.Dialect.(dialect.TableShaper); ok {
		return d.Shape(dialect.NewTable{Name: s.Dialect.Table(s.Path), Columns: lines[:len(s.Input.Columns)], Key: s.Keys,
			Keys: dialect.QuoteAll(s.Dialect, keys), Comment: s.Input.Comment, Usual: usual}), nil
	}
	return usual, nil
}

// inKey reports whether a column is in the key of the table that the sink creates, or in a unique index.
func (s *sink) inKey(i int) bool {
	_, own := s.Dialect.(dialect.TableShaper)
	return slices.Contains(s.Keys, i) || s.index && !own && slices.ContainsFunc(s.Input.Constraints, func(k record.ConstraintKey) bool {
		return k.Kind == record.UniqueKey && slices.ContainsFunc(k.Columns, func(c record.KeyColumn) bool { return c.Name == s.Input.Columns[i].Name })
	})
}

// fits checks that an existing table can store the rows.
func (s *sink) fits(info *dialect.TableInfo) error {
	var missing []string
	other := false // the column exists in another case
	for _, name := range s.Columns {
		if !slices.ContainsFunc(info.Schema.Columns, func(c record.Column) bool { return s.Dialect.SameName(c.Name, name) }) {
			missing = append(missing, name)
			other = other || slices.ContainsFunc(info.Schema.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
		}
	}
	if other {
		return fmt.Errorf("table %s has no column %s; it has %s. Names must have the same case: set field_ide, or rename the column in a transform",
			s.Path, strings.Join(missing, ", "), strings.Join(info.Schema.Names(), ", "))
	}
	if len(missing) > 0 {
		return fmt.Errorf("table %s has no column %s; it has %s. Add it, or leave it out in a transform",
			s.Path, strings.Join(missing, ", "), strings.Join(info.Schema.Names(), ", "))
	}
	if len(s.Keys) == 0 || !s.Upsert || s.InsertOnly {
		return nil
	}
	keys := fold(s.Names(s.Keys))
	for _, k := range dialect.KeysOf(info.Schema) {
		if slices.Equal(fold(k), keys) {
			return nil
		}
	}
	return fmt.Errorf("table %s has no primary key or unique index on (%s), so rows cannot be upserted by it; create one, name another in primary_keys, or set enable_upsert = false",
		s.Path, strings.Join(s.Names(s.Keys), ", "))
}

// fold normalizes a list of columns for comparison, ignoring order and case.
func fold(names []string) []string {
	out := make([]string, len(names))
	for i, n := range names {
		out[i] = strings.ToLower(n)
	}
	slices.Sort(out)
	return out
}
