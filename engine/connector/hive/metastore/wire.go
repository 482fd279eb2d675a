package metastore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/apache/thrift/lib/go/thrift"
)

// fields is a Thrift struct by field ID, as numbered in hive_metastore.thrift. A value is a bool, int8, int16, int32, int64,
// float64, string, fields or collection. Decoding without a schema preserves the fields of newer servers.
type fields map[int16]any

// collection is a Thrift list, set or map. In a map, keys and values alternate.
type collection struct {
	kind, key, element thrift.TType
	items              []any
}

// get returns a field, or the zero value if it is absent.
func get[T any](f fields, id int16) T {
	v, _ := f[id].(T)
	return v
}

// with returns a copy of f in which the changes are made.
func (f fields) with(changes fields) fields {
	merged := fields{}
	maps.Copy(merged, f)
	maps.Copy(merged, changes)
	return merged
}

// optional returns nil, which omits a field, for an empty string.
func optional(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func identity[T any](v T) T { return v }

func encodeList[T, W any](items []T, encode func(T) W) collection {
	list := collection{kind: thrift.LIST, element: typeOf(*new(W))}
	for _, item := range items {
		list.items = append(list.items, encode(item))
	}
	return list
}

func decodeList[W, T any](f fields, id int16, decode func(W) T) (items []T) {
	for _, item := range get[collection](f, id).items {
		w, _ := item.(W)
		items = append(items, decode(w))
	}
	return items
}

func decodeStrings(f fields, id int16) []string { return decodeList(f, id, identity[string]) }

func encodeMap(m map[string]string) collection {
	c := collection{kind: thrift.MAP, key: thrift.STRING, element: thrift.STRING}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		c.items = append(c.items, key, m[key])
	}
	return c
}

func decodeMap(f fields, id int16) map[string]string {
	m := map[string]string{}
	for items := decodeStrings(f, id); len(items) > 1; items = items[2:] {
		m[items[0]] = items[1]
	}
	return m
}

func typeOf(value any) thrift.TType {
	switch v := value.(type) {
	case bool:
		return thrift.BOOL
	case int8:
		return thrift.BYTE
	case int16:
		return thrift.I16
	case int32:
		return thrift.I32
	case int64:
		return thrift.I64
	case float64:
		return thrift.DOUBLE
	case string:
		return thrift.STRING
	case collection:
		return v.kind
	}
	return thrift.STRUCT
}

// write encodes a value. The binary protocol has no end markers except for structs, and encodes sets like lists.
func write(ctx context.Context, p *thrift.TBinaryProtocol, value any) (err error) {
	switch v := value.(type) {
	case bool:
		return p.WriteBool(ctx, v)
	case int8:
		return p.WriteByte(ctx, v)
	case int16:
		return p.WriteI16(ctx, v)
	case int32:
		return p.WriteI32(ctx, v)
	case int64:
		return p.WriteI64(ctx, v)
	case float64:
		return p.WriteDouble(ctx, v)
	case string:
		return p.WriteString(ctx, v)
	case fields:
		for _, id := range slices.Sorted(maps.Keys(v)) {
			if v[id] != nil {
				err = errors.Join(err, p.WriteFieldBegin(ctx, "", typeOf(v[id]), id), write(ctx, p, v[id]))
			}
		}
		return errors.Join(err, p.WriteFieldStop(ctx))
	case collection:
		if v.kind == thrift.MAP {
			err = p.WriteMapBegin(ctx, v.key, v.element, len(v.items)/2)
		} else {
			err = p.WriteListBegin(ctx, v.element, len(v.items))
		}
		for _, item := range v.items {
			err = errors.Join(err, write(ctx, p, item))
		}
		return err
	}
	return fmt.Errorf("cannot encode %T in Thrift", value)
}

const maxDepth = 32

func read(ctx context.Context, p *thrift.TBinaryProtocol, kind thrift.TType, depth int) (any, error) {
	if depth > maxDepth {
		return nil, errors.New("the response is nested too deeply")
	}
	switch kind {
	case thrift.BOOL:
		return p.ReadBool(ctx)
	case thrift.BYTE:
		return p.ReadByte(ctx)
	case thrift.I16:
		return p.ReadI16(ctx)
	case thrift.I32:
		return p.ReadI32(ctx)
	case thrift.I64:
		return p.ReadI64(ctx)
	case thrift.DOUBLE:
		return p.ReadDouble(ctx)
	case thrift.STRING:
		return p.ReadString(ctx)
	case thrift.STRUCT:
		return readFields(ctx, p, depth)
	case thrift.LIST, thrift.SET, thrift.MAP:
		return readCollection(ctx, p, kind, depth)
	}
	return nil, fmt.Errorf("the response has the unknown Thrift type %d", kind)
}

func readFields(ctx context.Context, p *thrift.TBinaryProtocol, depth int) (fields, error) {
	for f := (fields{}); ; {
		_, kind, id, err := p.ReadFieldBegin(ctx)
		if err != nil || kind == thrift.STOP {
			return f, err
		}
		if f[id], err = read(ctx, p, kind, depth+1); err != nil {
			return nil, err
		}
	}
}

func readCollection(ctx context.Context, p *thrift.TBinaryProtocol, kind thrift.TType, depth int) (c collection, err error) {
	var size int
	var types []thrift.TType
	c.kind = kind
	if kind == thrift.MAP {
		c.key, c.element, size, err = p.ReadMapBegin(ctx)
		types = []thrift.TType{c.key, c.element}
	} else {
		c.element, size, err = p.ReadListBegin(ctx)
		types = []thrift.TType{c.element}
	}
	for i := 0; err == nil && i < size*len(types); i++ {
		var item any
		item, err = read(ctx, p, types[i%len(types)], depth+1)
		c.items = append(c.items, item)
	}
	return c, err
}
