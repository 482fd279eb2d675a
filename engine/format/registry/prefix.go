package registry

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"

	"github.com/twmb/franz-go/pkg/sr"
)

// Prefix returns what messages with the schema id begin with.
func Prefix(id int) []byte { return binary.BigEndian.AppendUint32([]byte{0}, uint32(id)) }

// Split returns the number of a message's schema, and the rest of the message.
func Split(message []byte) (id int, rest []byte, err error) {
	if len(message) < 5 || message[0] != 0 {
		return 0, nil, errors.New("the message does not begin with a schema ID; if it was written without a registry, remove " + address)
	}
	return int(binary.BigEndian.Uint32(message[1:])), message[5:], nil
}

// Known returns the typed.Writing.Prefix for a schema that the registry has. more is what follows its number.
func Known(id int, more ...byte) func(context.Context) ([]byte, error) {
	prefix := append(Prefix(id), more...)
	return func(context.Context) ([]byte, error) { return prefix, nil }
}

// Adding returns the typed.Writing.Prefix for a schema that is added to the registry before the first message.
func (r *Registry) Adding(subject string, t sr.SchemaType, text string, more ...byte) func(context.Context) ([]byte, error) {
	var mu sync.Mutex
	var prefix []byte
	return func(ctx context.Context) ([]byte, error) {
		mu.Lock()
		defer mu.Unlock()
		if prefix == nil {
			id, err := r.Add(ctx, subject, t, text)
			if err != nil {
				return nil, err
			}
			prefix = append(Prefix(id), more...)
		}
		return prefix, nil
	}
}
