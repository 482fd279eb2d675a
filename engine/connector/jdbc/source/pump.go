package source

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

// pump passes on the rows of a statement that are not skipped, up to the stop.
func (s *splitReader) pump(ctx context.Context, rows dialect.RowReader, statement string, skip rowSkipper) error {
	f, err := s.newFiller(rows)
	if err != nil {
		return err
	}
	defer s.dropHeld()
	began := time.Now()
	maxRows := s.reader.task.MaxRows() // each call copies the task
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		switch err := rows.Next(); {
		case err == io.EOF:
			return s.endStatement(ctx, f, &skip)
		case err != nil && errors.As(err, new(dialect.LargeRowError)):
			return f.atNextRow(err)
		case err != nil:
			return dialect.Failed(s.reader.source.dialect, err, statement)
		}
		skipped := f.skippedRow()
		if skipped != nil && f.omitsOrder(skipped) {
			return f.atNextRow(s.reader.source.rowLimit.Exceeded(skipped.Bytes))
		}
		if s.held != nil {
			if err := s.sendHeld(ctx, f.token, !f.hasKey(f.token.Key)); err != nil {
				return err
			}
		}
		known, err := skip.skips(f)
		if err != nil {
			return err
		}
		if known {
			s.filling.drop()
			continue
		}
		if f.rows == 0 {
			began = time.Now()
		}
		f.add(skipped)
		ran := f.addRun(maxRows) // no row is skipped after one that is not
		// Asking for the time costs a few percent, so a row that comes quickly after many others does not do it.
		late := (ran || f.rows < 64 || f.rows%64 == 0) && time.Since(began) > maxWait/4
		full := f.rows == maxRows || f.bytes >= plugin.BatchBytes || s.filling.release != nil
		switch {
		case s.stop.reachedBy(f):
			return s.flushAtStop(ctx, f)
		case s.stop.exhaustedBy(f) && f.bytes > maxSurplusBytes:
			return errGapChanged
		case (full || late) && !s.stop.exhaustedBy(f):
			if err := s.flush(ctx, f); err != nil {
				return err
			}
		}
	}
}

// skips reports whether the reader's current row precedes the position. It fails if the rows before the position have changed.
func (p *rowSkipper) skips(f *filler) (bool, error) {
	if err := p.check(f.key); err != nil {
		return false, err
	}
	if f.checksum != nil {
		f.checksum.add(f.reader)
		if p.sum != nil && p.rows == 1 && *p.sum != f.checksum.sum {
			return false, errTableChanged
		}
	}
	covered, counted := p.covers(f.key)
	if !covered {
		return false, p.ties.end(f.reader)
	}
	if counted {
		p.ties.add(f.reader)
	}
	return true, nil
}

// endStatement follows the last row of a statement.
func (s *splitReader) endStatement(ctx context.Context, f *filler, skip *rowSkipper) error {
	switch {
	case skip.last != nil && skip.rows > 0:
		return errResultChanged
	case skip.sum != nil && skip.rows > 0:
		return errTableChanged
	}
	if err := skip.ties.end(f.reader); err != nil {
		return err
	}
	if s.stop == nil && f.rows > 0 {
		if err := s.flush(ctx, f); err != nil {
			return err
		}
	}
	if err := s.sendHeld(ctx, f.token, true); err != nil || s.stop == nil {
		return err
	}
	return s.flushAtStop(ctx, f)
}

// takeChunk returns the rows that f has collected.
func (s *splitReader) takeChunk(ctx context.Context, f *filler) (chunk, error) {
	release, err := s.filling.take(ctx, int64(f.bytes))
	if err != nil {
		return chunk{}, err
	}
	b, bad, err := f.batch()
	if err != nil {
		release()
		return chunk{}, err
	}
	if err := f.selector.note(ctx, s.reader.task.Notes); err != nil {
		b.Release()
		release()
		return chunk{}, err
	}
	return chunk{batch: padded(b, s.whole), bad: bad, release: release}, nil
}

// flush sends the rows that f has collected. If their key may have ties, they are held until the next row shows whether it has.
func (s *splitReader) flush(ctx context.Context, f *filler) error {
	isSmall := f.bytes < 2*plugin.BatchBytes
	c, err := s.takeChunk(ctx, f)
	if err != nil {
		return err
	}
	if f.token.Ties == 0 || !isSmall {
		s.send(ctx, c)
		return nil
	}
	c.release() // the next row may need the whole budget
	c.release = nil
	s.held = &c
	return nil
}

// sendHeld sends the rows that flush has held, if any. token is that of their end, and complete is positionToken.Complete.
func (s *splitReader) sendHeld(ctx context.Context, token positionToken, complete bool) (err error) {
	if s.held == nil {
		return nil
	}
	token.Complete = complete
	if s.held.batch.To.Token, err = json.Marshal(token); err != nil {
		return err
	}
	s.send(ctx, *s.held)
	s.held = nil
	return nil
}

func (s *splitReader) dropHeld() {
	if s.held != nil {
		s.held.batch.Release()
		s.held = nil
	}
}

// flushAtStop sends the last rows before the stop, which may be none.
func (s *splitReader) flushAtStop(ctx context.Context, f *filler) error {
	if s.reader.task.RoutesByCount && f.at.Rows+int64(f.rows) != s.stop.at.Rows {
		return errGapChanged
	}
	c, err := s.takeChunk(ctx, f)
	if err != nil {
		return err
	}
	s.stop.renumber(c.batch)
	s.send(ctx, c)
	return nil
}
