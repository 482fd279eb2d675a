package protobuf

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// sorted calls each for the entries of a map in the order of its keys, so that a message always gives the same row.
func sorted(m protoreflect.Map, each func(protoreflect.MapKey, protoreflect.Value)) {
	keys := make([]protoreflect.MapKey, 0, m.Len())
	m.Range(func(k protoreflect.MapKey, _ protoreflect.Value) bool {
		keys = append(keys, k)
		return true
	})
	slices.SortFunc(keys, func(a, b protoreflect.MapKey) int {
		switch a := a.Interface().(type) {
		case int32:
			return cmp.Compare(int64(a), b.Int())
		case int64:
			return cmp.Compare(a, b.Int())
		case uint32:
			return cmp.Compare(uint64(a), b.Uint())
		case uint64:
			return cmp.Compare(a, b.Uint())
		}
		return cmp.Compare(a.String(), b.String())
	})
	for _, k := range keys {
		each(k, m.Get(k))
	}
}
