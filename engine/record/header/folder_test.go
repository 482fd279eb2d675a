package header

import (
	"context"
	"errors"
	"slices"
	"testing"
)

func TestOtherFilesMayHaveAColumn(t *testing.T) {
	names := map[string][]string{"a": {"id"}, "c": {"id", "City"}, "d": {"id", "name"}}
	files, reads := []string{"a", "b", "c", "d"}, 0
	f := NewFolder(files, func(_ context.Context, file string) ([]string, error) {
		reads++
		if names[file] == nil {
			return nil, errors.New("damaged")
		}
		return names[file], nil
	})
	for _, c := range []struct {
		columns, lacks []string
		reads          int
	}{{[]string{"name"}, nil, 1}, {[]string{"id", "city"}, nil, 2}, {[]string{"city", "street"}, []string{"street"}, 4}, {[]string{"street"}, []string{"street"}, 4}} {
		lacks, err := f.Lacks(context.Background(), c.columns)
		if err != nil || !slices.Equal(lacks, c.lacks) || reads != c.reads {
			t.Errorf("%v: got %v, %v after %d reads; expected %v after %d", c.columns, lacks, err, reads, c.lacks, c.reads)
		}
	}
}
