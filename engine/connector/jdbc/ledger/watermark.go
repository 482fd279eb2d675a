package ledger

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
)

// Watermark has the positions that a writer has committed. It can be compared with the ledger while the writer continues.
type Watermark struct {
	ledger Ledger
	rows   []ledgerRow
}

// Watermark returns that of the open splits, or nil if nothing of them is committed.
func (p *Positions) Watermark() *Watermark {
	m := &Watermark{ledger: *p.ledger}
	for _, s := range p.splits {
		if s.anchor.committed > 0 {
			m.rows = append(m.rows, *s.anchor)
		}
	}
	if m.rows == nil {
		return nil
	}
	return m
}

// IsLost reports whether the ledger is gone, or has an earlier position. It changes nothing.
func (m *Watermark) IsLost(ctx context.Context, conn *sql.Conn) (bool, error) {
	l := &m.ledger
	for _, r := range m.rows {
		isHeld := false
		where, args := l.where(nil, append(l.key(&r), "position_rows >=", r.committed)...)
		err := dialect.ScanWith(ctx, conn, l.d, "SELECT 1 FROM "+l.d.Quote(l.name)+where, args, func([]any) { isHeld = true })
		if err != nil {
			return l.isGone(ctx, conn, err)
		}
		if !isHeld {
			return true, nil
		}
	}
	return false, nil
}

// isGone reports whether the table is missing, and otherwise returns the error of a query of it.
func (l *Ledger) isGone(ctx context.Context, conn *sql.Conn, failure error) (bool, error) {
	found, err := l.list().Find(ctx, conn, l.d)
	if _, exists := found.Table(l.name); err != nil || exists {
		return false, failure
	}
	return true, nil
}
