package db

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"seikan/migrations"
)

// ErrBusy is inside the error of a Write that was refused only because others were writing. Nothing
// took effect, and the Write can be retried.
var ErrBusy = errors.New("state store is busy")

// ErrNewer is inside the error of a store whose schema this program does not support.
var ErrNewer = errors.New("schema is newer than this program")

// IsGuard reports whether sql is the statement of a Guard that fails if its condition is false.
func IsGuard(sql string) bool { return strings.HasPrefix(sql, "INSERT INTO guard(ok)") }

// Schema is the version of a store's tables.
type Schema struct {
	// Version is the newest migration applied, 0 for an empty store.
	Version int
	// ReadableFrom is the oldest version whose programs support the store.
	ReadableFrom int
}

// Check returns ErrNewer if a program that knows the migrations up to known does not support the
// store.
func (s Schema) Check(known int) error {
	if s.ReadableFrom > known {
		return fmt.Errorf("%w: its version %d requires a program that supports %d, and this one supports up to %d; "+
			"install the version of Seikan that wrote it, or a later one", ErrNewer, s.Version, s.ReadableFrom, known)
	}
	return nil
}

// Migrate applies the missing migrations, one Write each. all are numbered from 1 without gaps.
// Several processes may do it at the same time: the row with the version is written with its
// changes, so only one succeeds. A store with a newer schema is not changed; Schema.Check tells
// whether this program supports it.
func Migrate(ctx context.Context, s Store, nowMs int64, all []migrations.Migration) error {
	const tries = 20
	var last error
	for failures := 0; failures < tries && ctx.Err() == nil; {
		schema, err := SchemaOf(ctx, s)
		switch {
		case err != nil:
			return err
		case schema.Version >= len(all):
			return schema.Check(len(all))
		}
		version := schema.Version
		outcome, err := apply(ctx, s, nowMs, all[:version+1])
		for err == nil && version+1 < len(all) { // reading the version in between would parse each new schema
			version++
			outcome, err = apply(ctx, s, nowMs, all[:version+1])
		}
		if err == nil {
			continue
		}
		last = err
		failures++
		// Another process may have been first, or the outcome is unknown: read the version again. If
		// it is unchanged after a refusal, the migration itself fails.
		if now, err := SchemaOf(ctx, s); err == nil && now.Version == version && outcome == Refused {
			return last
		}
	}
	return errors.Join(last, ctx.Err())
}

// readableFromVersion is the migration that adds schema_version.readable_from.
const readableFromVersion = 5

// SchemaOf reads the store's schema.
func SchemaOf(ctx context.Context, s Store) (Schema, error) {
	rows, err := s.Query(ctx, S("SELECT COALESCE(max(sql), '') FROM sqlite_master WHERE type='table' AND name='schema_version'"))
	if err != nil {
		return Schema{}, fmt.Errorf("read the schema version: %w", err)
	}
	table, _ := rows.Values[0][0].(string)
	query := "SELECT COALESCE(max(version), 0), COALESCE(max(version), 0) FROM schema_version"
	switch {
	case table == "":
		return Schema{}, nil
	case strings.Contains(table, "readable_from"):
		query = "SELECT max(version), max(readable_from) FROM schema_version"
	}
	if rows, err = s.Query(ctx, S(query)); err != nil {
		return Schema{}, fmt.Errorf("read the schema version: %w", err)
	}
	version, ok := rows.Values[0][0].(int64)
	from, ok2 := rows.Values[0][1].(int64)
	if !ok || !ok2 {
		return Schema{}, fmt.Errorf("read the schema version: got %v", rows.Values[0])
	}
	return Schema{int(version), int(from)}, nil
}

// apply applies the last of steps.
func apply(ctx context.Context, s Store, nowMs int64, steps []migrations.Migration) (Outcome, error) {
	m := steps[len(steps)-1]
	var batch []Statement
	done := S("INSERT INTO schema_version(version, name, applied_ms) VALUES (?, ?, ?)", int64(m.Version), m.Name, nowMs)
	if m.Version > 1 {
		batch = append(batch, done) // first: it fails if another process has applied the migration
	}
	for _, sql := range m.SQL {
		batch = append(batch, S(sql))
	}
	if m.Version == 1 {
		batch = append(batch, done) // this migration creates the table
	}
	if m.Version >= readableFromVersion {
		batch = append(batch, S("UPDATE schema_version SET readable_from = ? WHERE version = ?", int64(migrations.ReadableFrom(steps)), int64(m.Version)))
	}
	res, err := s.Write(ctx, batch...)
	if err != nil {
		return res.Outcome, fmt.Errorf("migration %04d_%s (%v): %w", m.Version, m.Name, res.Outcome, err)
	}
	return Done, nil
}
