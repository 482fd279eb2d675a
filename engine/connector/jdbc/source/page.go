package source

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Limits of a Page, which is held in memory.
const (
	pageRows  = 4 * plugin.BatchRows
	pageBytes = 8 * plugin.BatchBytes
)

// NamedKey reports whether the job names the key of a table.
func (c *Capture) NamedKey(table string) bool {
	i, known := c.byName[table]
	return known && len(c.options.Tables[i].Key) > 0
}

// Current returns the definition that a table has now. The error is permanent if the table does not exist.
func (c *Capture) Current(ctx context.Context, name string) (*record.Schema, error) {
	s, err := c.current(ctx, name, nil)
	if err == nil && s == nil {
		err = retry.Permanent(advice.Errorf("table %s %w", advice.Table(name), cdc.ErrGone))
	}
	if err != nil {
		return nil, err
	}
	return s.tables[0].logged, nil
}

// current returns a source that reads one table as it is now in the order of its key, or nil if it does not exist. key replaces a key that
// the job names, unless it is nil.
func (c *Capture) current(ctx context.Context, name string, key *record.PrimaryKey) (out *Source, err error) {
	i, known := c.byName[name]
	if !known {
		return nil, retry.Permanent(fmt.Errorf("the job has no table %s", name))
	}
	wanted := c.options.Tables[i]
	wanted.Whole = true
	if key != nil && (len(wanted.Key) > 0 || key.Name == "") { // a key without a name is not that of the catalog
		wanted.Key = key.Columns
	}
	err = (&Connection{c.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		info, err := c.dialect.Describe(ctx, conn, wanted.Path)
		if err != nil || info == nil {
			return err
		}
		t, err := capturedTable(ctx, conn, c.dialect, wanted, info, c.options)
		s := *c.Source
		s.tables = []*table{t}
		out = &s
		return err
	})
	return out, err
}

// Page reads the rows of a table that follow after, which is the Next of the previous page or nil. It may repeat the last row of that page.
// The rows have the visible columns of t; if the table has others, the error is a ChangedError.
func (c *Capture) Page(ctx context.Context, t *record.Schema, after []byte) (page *cdc.Page, err error) {
	// The table may change between its description and the query, which then fails or rejects rows.
	repeated := false
	policy := retry.Policy{Attempts: 3, OnRetry: func(error, time.Duration) {
		if page != nil {
			page.Release()
		}
		page = nil
		repeated = true
	}}
	err = policy.While(context.WithoutCancel(ctx), func() (bool, error) { // the queries notice the end of ctx
		s, err := c.unchanged(ctx, t)
		if err != nil {
			return false, err
		}
		if page, err = s.page(ctx, c.Visible(t), after); err != nil {
			return retry.IsPermanent(err), err
		}
		return len(page.Rejected) > 0 && !repeated, nil
	})
	return page, err
}

// unchanged returns a source for a table that still has a key and the columns of t.
func (c *Capture) unchanged(ctx context.Context, t *record.Schema) (*Source, error) {
	s, err := c.current(ctx, t.Table(), t.PrimaryKey)
	if err != nil {
		return nil, err
	}
	if s == nil {
		return nil, &cdc.ChangedError{}
	}
	now := s.tables[0]
	if !sameColumns(t, now.logged) {
		return nil, &cdc.ChangedError{Now: now.logged}
	}
	if len(now.key) == 0 {
		return nil, retry.Permanent(advice.Errorf("table %s has no key", advice.Table(t.Table())))
	}
	return s, nil
}

// sameColumns reports whether two definitions have the same key, and the same names and types in any order.
func sameColumns(a, b *record.Schema) bool {
	if len(a.Columns) != len(b.Columns) {
		return false
	}
	if a.PrimaryKey != nil && b.PrimaryKey != nil && !slices.Equal(a.PrimaryKey.Columns, b.PrimaryKey.Columns) {
		return false
	}
	for _, c := range a.Columns {
		if i := b.Index(c.Name); i < 0 || !b.Columns[i].Type.Equal(c.Type) {
			return false
		}
	}
	return true
}

// page reads a page of the source's only table, with its columns in the order of t.
func (s *Source) page(ctx context.Context, t *record.Schema, after []byte) (_ *cdc.Page, err error) {
	p := &cdc.Page{}
	r, err := s.Reader(ctx, plugin.Task{First: pageRows, Dirty: func(_ context.Context, row plugin.DirtyRow) error {
		p.Rejected = append(p.Rejected, row)
		return nil
	}})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err = errors.Join(err, r.Close()); err != nil {
			p.Release()
		}
	}()
	split := plugin.Split{ID: t.Table() + ":page", Table: t.Table(), Data: []byte("{}"), At: record.Position{Token: after}}
	if after != nil {
		split.At.Rows = 1
	}
	if err := r.Add(ctx, split); err != nil {
		return nil, err
	}
	var to record.Position
	for size := int64(0); !to.Done && (size < pageBytes || to.Rows <= split.At.Rows+1); {
		e, err := r.Poll(ctx)
		if err != nil {
			return nil, err
		}
		if b := e.Batch; b != nil {
			to = b.To
			size += b.Bytes
			if b.Rows() > 0 {
				p.Batches = append(p.Batches, inOrderOf(t, b))
			}
			b.Release()
		}
	}
	var at positionToken
	if err := json.Unmarshal(to.Token, &at); err != nil {
		return nil, err
	}
	if n := len(at.Snapshots); n > 0 {
		p.Snapshot = at.Snapshots[n-1].Snapshot
	}
	if to.Done && to.Rows-split.At.Rows < pageRows { // the query has not reached its limit
		return p, nil
	}
	p.Next, err = json.Marshal(positionToken{Key: at.Key})
	if err == nil && (bytes.Equal(p.Next, after) || slices.ContainsFunc(at.Key, storedValue.isNull)) {
		err = retry.Permanent(advice.Errorf("the key of table %s does not identify its rows: it has nulls or many equal values",
			advice.Table(t.Table())))
	}
	return p, err
}

// inOrderOf returns the rows of b with the columns of t, which has the same ones.
func inOrderOf(t *record.Schema, b *record.Batch) *record.Batch {
	columns := make([]arrow.Array, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = b.Data.Column(b.Schema.Index(c.Name))
	}
	return record.NewBatch(t, array.NewRecordBatch(t.Arrow(), columns, b.Data.NumRows()))
}
