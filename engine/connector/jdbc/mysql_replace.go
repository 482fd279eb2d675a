package jdbc

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// In MySQL, CREATE, DROP and RENAME end the transaction. So the new rows replace the old ones by RENAME TABLE, which swaps two
// tables at once. Until the job's marker is written, the old table under its new name shows that this is done. A table with
// triggers or foreign keys keeps its place, and gets the rows in one transaction while other sessions are locked out. So does a table
// that may have some which the catalog hides from the user.

// past returns the name of the old table after it was replaced.
func (d mysqlDialect) past(s *sink, job string) record.TablePath {
	out := s.staging(job).target
	out.Table = strings.Replace(out.Table, "_seikan_new_", "_seikan_old_", 1)
	return out
}

func (d mysqlDialect) exists(ctx context.Context, conn *sql.Conn, path record.TablePath) (found bool, err error) {
	const find = "SELECT COUNT(*) > 0 FROM information_schema.tables WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?"
	return found, failed(d, conn.QueryRowContext(ctx, find, d.named(path)...).Scan(&found), find)
}

// hold implements publisher. A transaction keeps the tables that it has read from being renamed.
func (d mysqlDialect) hold(ctx context.Context, conn *sql.Conn, s *sink, job string) (bool, error) {
	if err := s.run(ctx, conn, "SELECT 1 FROM "+d.table(s.target)+" LIMIT 0"); err != nil {
		if there, unknown := d.exists(ctx, conn, s.target); there || unknown != nil {
			return false, err
		}
	}
	return d.exists(ctx, conn, d.past(s, job))
}

// publish implements publisher. It starts and ends inside a transaction, but what it does is not part of it.
func (d mysqlDialect) publish(ctx context.Context, conn *sql.Conn, s *sink, job string, more bool) error {
	if err := s.run(ctx, conn, "COMMIT"); err != nil {
		return err
	}
	name := fmt.Sprintf("'seikan %x'", sha256.Sum256([]byte(s.key())))[:50] + "'"
	lock := "SELECT COALESCE(GET_LOCK(" + name + ", 3600), 0)"
	var locked bool
	if err := conn.QueryRowContext(ctx, lock).Scan(&locked); err != nil || !locked {
		return errors.Join(errors.New("another job has been replacing the table for an hour"), failed(d, err, lock))
	}
	err := d.replaceTable(ctx, conn, s, job, more)
	if err != nil {
		if there, unknown := d.exists(ctx, conn, record.TablePath{Table: markers}); !there && unknown == nil { // another job has just dropped it
			err = errors.Join(errRaced, err)
		}
	}
	if failed := s.run(context.WithoutCancel(ctx), conn, "DO RELEASE_LOCK("+name+")", d.begin()); err == nil {
		err = failed
	}
	return err
}

func (d mysqlDialect) replaceTable(ctx context.Context, conn *sql.Conn, s *sink, job string, more bool) error {
	staging, past := s.staging(job).target, d.past(s, job)
	done, err := d.exists(ctx, conn, past)
	if err != nil {
		return err
	}
	if !done {
		if there, err := d.exists(ctx, conn, staging); err != nil || !there {
			return err
		}
		owner, err := s.owner(ctx, conn)
		if err != nil {
			return err
		}
		triggers, references, err := d.watched(ctx, conn, s.target)
		if err != nil {
			return err
		}
		hidden, err := d.mayHide(ctx, conn, s.target)
		if err != nil {
			return err
		}
		recreate := s.schemaMode == recreateSchema
		switch {
		case owner == job: // another sink of the job has replaced the old rows since these were staged
			return d.exchange(ctx, conn, s, job, more, nil, d.move)
		case recreate && references:
			return plugin.Permanent(fmt.Errorf("table %s cannot be created anew, because foreign keys of other tables refer to it; use data_save_mode = %s alone", s.target, dropData))
		case !recreate && (triggers || references):
			return d.exchange(ctx, conn, s, job, more, nil, d.rowsOf)
		case !recreate && hidden:
			return d.exchange(ctx, conn, s, job, more, d.clearAlone, d.move)
		case owner != "": // another job must notice that its rows are gone
			if err := inTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error { return s.unmark(ctx, conn) }); err != nil {
				return err
			}
		}
		rename := fmt.Sprintf("RENAME TABLE %s TO %s, %s TO %s", d.table(s.target), d.table(past), d.table(staging), d.table(s.target))
		if err := s.run(ctx, conn, fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s LIKE %s", d.table(s.target), d.table(staging)), rename); err != nil {
			return err
		}
	}
	if more {
		if err := s.run(ctx, conn, createMarkers(d)); err != nil {
			return err
		}
		if err := inTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error { return s.mark(ctx, conn, job, "") }); err != nil {
			return err
		}
	}
	return s.run(ctx, conn, "DROP TABLE "+d.table(past))
}

// watched reports whether a table has triggers or foreign keys, and whether foreign keys of other tables refer to it.
func (d mysqlDialect) watched(ctx context.Context, conn *sql.Conn, path record.TablePath) (watched, referenced bool, err error) {
	const find = `SELECT (SELECT COUNT(*) FROM information_schema.triggers WHERE event_object_schema = COALESCE(?, DATABASE()) AND event_object_table = ?) +
  (SELECT COUNT(*) FROM information_schema.referential_constraints WHERE constraint_schema = COALESCE(?, DATABASE()) AND table_name = ?) > 0,
  (SELECT COUNT(*) FROM information_schema.referential_constraints WHERE unique_constraint_schema = COALESCE(?, DATABASE()) AND referenced_table_name = ? AND table_name <> referenced_table_name) > 0`
	table := d.named(path)
	err = conn.QueryRowContext(ctx, find, slices.Concat(table, table, table)...).Scan(&watched, &referenced)
	return watched, referenced, failed(d, err, find)
}

// exchange moves the staged rows to the table while no other session can use either. The marker that it writes with them tells a
// repetition that they are there. clear, unless it is nil, runs first in the same transaction.
func (d mysqlDialect) exchange(ctx context.Context, conn *sql.Conn, s *sink, job string, more bool, clear func(context.Context, *sql.Conn, *sink) error,
	statements func(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error)) error {
	staging := s.staging(job).target
	list, err := statements(ctx, conn, staging, s.target)
	if err != nil {
		return err
	}
	from := d.table(staging)
	drop := list[len(list)-1]
	err = s.run(ctx, conn, createMarkers(d), "SET autocommit = 0", fmt.Sprintf("LOCK TABLES %s WRITE, %s WRITE, %s WRITE", d.table(s.target), from, d.quote(markers)))
	if err == nil && clear != nil {
		err = clear(ctx, conn, s)
	}
	if err == nil {
		err = s.run(ctx, conn, list[:len(list)-1]...)
	}
	if err == nil {
		err = errors.Join(s.mark(ctx, conn, job, ""), s.run(ctx, conn, "DELETE FROM "+from))
	}
	end := "COMMIT"
	if err != nil {
		end = "ROLLBACK"
	}
	if err = errors.Join(err, s.run(context.WithoutCancel(ctx), conn, end, "UNLOCK TABLES", "SET autocommit = 1, foreign_key_checks = 1")); err != nil {
		return err
	}
	if err := s.run(ctx, conn, drop); err != nil || more {
		return err
	}
	return s.unmark(ctx, conn)
}

// rowsOf returns the statements that replace all rows. Those to which foreign keys may refer are updated.
func (d mysqlDialect) rowsOf(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error) {
	move, err := d.move(ctx, conn, from, to)
	if err != nil {
		return nil, err
	}
	info, err := d.describe(ctx, conn, to)
	if err != nil || info == nil {
		return nil, err
	}
	keys := keysOf(info.schema)
	if len(keys) == 0 {
		return append([]string{"DELETE FROM " + d.table(to)}, move...), nil
	}
	var others []string
	for _, c := range info.schema.Names() {
		if !slices.Contains(keys[0], c) && !slices.Contains(info.generated, c) {
			others = append(others, c)
		}
	}
	// The columns get other names, so that those of the update are clear.
	var into, renamed []string
	for i, c := range append(slices.Clone(keys[0]), others...) {
		into, renamed = append(into, d.quote(c)), append(renamed, fmt.Sprintf("%s AS seikan_%d", d.quote(c), i))
	}
	insert := fmt.Sprintf("INSERT INTO %s (%s) SELECT * FROM (SELECT %s FROM %s) seikan", d.table(to), strings.Join(into, ", "), strings.Join(renamed, ", "), d.table(from))
	return []string{d.deleteMissing(from, to, keys[0]), insert + d.upsert(keys[0], others), move[1]}, nil
}

// deleteMissing returns the statement that deletes the rows of to whose key is not in from.
func (d mysqlDialect) deleteMissing(from, to record.TablePath, key []string) string {
	same := make([]string, len(key))
	for i, k := range key {
		same[i] = fmt.Sprintf("%s.%s <=> %s.%s", d.table(from), d.quote(k), d.table(to), d.quote(k))
	}
	return fmt.Sprintf("DELETE FROM %s WHERE NOT EXISTS (SELECT 1 FROM %s WHERE %s)", d.table(to), d.table(from), strings.Join(same, " AND "))
}

// tidy implements publisher.
func (d mysqlDialect) tidy(ctx context.Context, conn *sql.Conn, s *sink) error {
	if there, err := d.exists(ctx, conn, record.TablePath{Table: markers}); err != nil || !there {
		return err
	}
	table := d.quote(markers)
	if err := s.run(ctx, conn, "LOCK TABLES "+table+" WRITE"); err != nil {
		return nil // it stays, empty
	}
	var used bool
	err := conn.QueryRowContext(ctx, "SELECT COUNT(*) > 0 FROM "+table).Scan(&used)
	if err == nil && !used {
		err = s.run(ctx, conn, "DROP TABLE "+table)
	}
	return errors.Join(err, s.run(context.WithoutCancel(ctx), conn, "UNLOCK TABLES"))
}
