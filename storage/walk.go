package storage

import (
	"context"
	"io"
)

// All lists the objects whose names start with prefix, for lists that fit into memory.
func All(ctx context.Context, s Store, prefix string) (out []Info, _ error) {
	for after := ""; ; {
		page, err := s.List(ctx, prefix, after, 1000)
		out, after = append(out, page.Objects...), page.Next
		if err != nil || after == "" {
			return out, err
		}
	}
}

// ReadAll returns the content of an object.
func ReadAll(ctx context.Context, s Store, name string) ([]byte, error) {
	r, err := s.Get(ctx, name, 0, -1)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}
