package postgrescdc

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/cdc"
)

// missing is an update whose log entry lacks large values that it has not changed.
type missing struct {
	event  int // of the chunk
	layout *layout
	xid    uint32 // of its transaction
}

// maxParameters is the server's limit for a statement.
const maxParameters = 65535

// complete adds to a chunk what the log does not have.
func (s *stream) complete(c *chunk) error {
	failed, err := s.convert(c.foreign)
	if err != nil {
		return err
	}
	defer c.announce(failed, func(table int) string { return s.tables[table].Table() })
	if len(c.missing) > 0 {
		if err := s.catalog.awaitVisible(s.ctx, c.missing); err != nil {
			return err
		}
	}
	for rest := c.missing; len(rest) > 0; {
		l := rest[0].layout
		n := 1
		for n < len(rest) && rest[n].layout == l && (n+1)*len(l.key) < maxParameters {
			n++
		}
		if err := s.catalog.current(s.ctx, c, l, rest[:n]); err != nil {
			return fmt.Errorf("read the large values of table %s that the log does not have: %w", l.table, err)
		}
		rest = rest[n:]
	}
	return nil
}

// current fills in values from the table, as they are by now. The session must see the updates, so that the values are not older
// than they are. If they have changed once more, that change follows in the log.
func (s *session) current(ctx context.Context, c *chunk, l *layout, updates []missing) error {
	var raw [][]byte
	var oids []uint32
	places := make([]string, 0, len(updates))
	for i, u := range updates {
		place := strconv.Itoa(i)
		for _, k := range l.key {
			raw, oids = append(raw, c.events[u.event].After[k]), append(oids, l.columns[k].sent)
			place += ",$" + strconv.Itoa(len(raw))
		}
		places = append(places, "("+place+")")
	}
	found := make([]bool, len(updates))
	statement := l.selects + strings.Join(places, ",") + l.joins
	err := s.each(ctx, statement, raw, oids, l.formats, func(row [][]byte) error {
		i := binary.BigEndian.Uint32(row[0])
		found[i] = true
		after := c.events[updates[i].event].After
		for j := range after {
			if isUnchanged(after[j]) {
				after[j] = nil
				if v := row[j+1]; v != nil {
					after[j] = append([]byte{}, v...)
				}
			}
		}
		return nil
	})
	if err == nil && slices.Contains(found, false) {
		err = s.checkAllRowsVisible(ctx, l.table)
	}
	if err != nil {
		return err
	}
	for i, u := range updates {
		if !found[i] { // the row was deleted or moved since, which the log will say as well
			e := &c.events[u.event]
			e.Gone = true
			for j, v := range e.After {
				if isUnchanged(v) {
					e.After[j] = nil
				}
			}
		}
	}
	return nil
}

var _ cdc.Log = (*stream)(nil)
