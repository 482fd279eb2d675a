package delimited

import (
	"context"
	"encoding/binary"
	"errors"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The sizes of a token without and with a checksum; see Source.
const (
	offsetSize = 8
	summedSize = offsetSize + 4
)

var _ plugin.PrefixChecker = (*Source)(nil)

// SamePrefix implements plugin.PrefixChecker.
func (s *Source) SamePrefix(ctx context.Context, f plugin.File, piece plugin.Range, at record.Position) (isSame bool, err error) {
	if len(at.Token) != summedSize {
		return false, nil
	}
	end, sum := int64(binary.BigEndian.Uint64(at.Token)), binary.BigEndian.Uint32(at.Token[offsetSize:])
	r := &reader{source: s, file: f}
	if err := r.open(ctx, piece.From, piece.To); err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	for {
		r.consume(int(max(0, min(int64(len(r.in.data())), end-r.in.offset))))
		if len(r.in.data()) > 0 || r.in.eof {
			break
		}
		if err := errors.Join(ctx.Err(), r.in.fill()); err != nil {
			return false, err
		}
	}
	hasMore := len(r.in.data()) > 0
	return r.in.offset == end && r.sum == sum && !(at.Done && hasMore), nil
}

// summed returns a position at the current offset with the checksum of the text before it, if that is known.
func (r *reader) summed(at record.Position) record.Position {
	if !r.lacksSum {
		at.Token = binary.BigEndian.AppendUint32(at.Token, r.sum)
	}
	return at
}
