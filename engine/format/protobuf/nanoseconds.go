package protobuf

import (
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"seikan/engine/format/typed"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// withTimestamps returns those of some fields that are read as timestamps, or have such parts.
func (l *layout) withTimestamps(fields []int) (timed []protoreflect.FieldDescriptor) {
	for _, at := range fields {
		f := l.message.Fields().Get(at)
		if t, err := fit.TypeOf(arrowType(f, within(nil, l.message))); err == nil && t.Contains(record.Timestamp) {
			timed = append(timed, f)
		}
	}
	return timed
}

// lostNanoseconds returns a typed.Loss for the first of some fields whose timestamps exceed microseconds, or nil.
func lostNanoseconds(m protoreflect.Message, fields []protoreflect.FieldDescriptor) error {
	at := slices.IndexFunc(fields, func(f protoreflect.FieldDescriptor) bool { return m.Has(f) && fieldHasNanos(f, m.Get(f)) })
	if at < 0 {
		return nil
	}
	return typed.Loss{Difference: report.Difference{Code: report.ValuesRounded, Column: string(fields[at].Name()), Count: 1,
		Cause:  "timestamps have nanoseconds, and are read in microseconds",
		Remedy: "if the nanoseconds matter, send them in a field of their own"}}
}

func fieldHasNanos(f protoreflect.FieldDescriptor, v protoreflect.Value) (found bool) {
	switch {
	case f.IsMap() && f.MapValue().Message() != nil:
		v.Map().Range(func(_ protoreflect.MapKey, value protoreflect.Value) bool {
			found = messageHasNanos(value.Message())
			return !found
		})
	case f.IsMap(), f.Message() == nil:
	case f.IsList():
		for i := 0; i < v.List().Len() && !found; i++ {
			found = messageHasNanos(v.List().Get(i).Message())
		}
	default:
		found = messageHasNanos(v.Message())
	}
	return found
}

func messageHasNanos(m protoreflect.Message) (found bool) {
	if m.Descriptor().FullName() == "google.protobuf.Timestamp" {
		return m.Get(m.Descriptor().Fields().ByName("nanos")).Int()%1000 != 0
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		found = fieldHasNanos(f, v)
		return !found
	})
	return found
}
