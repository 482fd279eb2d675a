package protobuf

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/twmb/franz-go/pkg/sr"

	"seikan/engine/format/registry"
	"seikan/engine/format/typed"
	"seikan/engine/record"
)

// stripped is the layout of messages that may begin with the header of a schema registry. The header starts with a zero byte, which
// no Protobuf message does.
type stripped struct{ *layout }

// Reader implements typed.Layout.
func (s stripped) Reader(fields []int, into []array.Builder) (typed.Reader, error) {
	read, err := s.layout.Reader(fields, into)
	if err != nil {
		return nil, err
	}
	return func(message []byte) ([]record.RowKind, error) {
		if _, rest, err := registry.Split(message); err == nil {
			if _, message, err = new(sr.ConfluentHeader).DecodeIndex(rest, maxIndexDepth); err != nil {
				return nil, fmt.Errorf("header of the schema registry: %w", err)
			}
		}
		return read(message)
	}, nil
}
