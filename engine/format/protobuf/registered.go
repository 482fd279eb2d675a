package protobuf

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/reflect/protoreflect"

	"seikan/engine/format/registry"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// maxIndexDepth limits how deeply the type of a message may be nested in its schema.
const maxIndexDepth = 20

// family is a schema of a registry, with a layout for each of its messages.
type family struct {
	file protoreflect.FileDescriptor
	main protoreflect.MessageDescriptor // the one that the table has the columns of

	mu      sync.Mutex
	layouts map[protoreflect.FullName]*layout
}

func parse(s *registry.Schema) (protoreflect.FileDescriptor, error) {
	if s.Type != sr.TypeProtobuf {
		return nil, advice.Errorf("the schema type is %s, not Protobuf; %s accordingly", advice.Plain(s.Type), advice.Set("format", ""))
	}
	others := make(map[string]string, len(s.References))
	for _, r := range s.References {
		others[r.Name] = r.Text
	}
	return compile(context.Background(), s.Text, others)
}

// registered returns how to read messages with a schema of a registry. name is the message that the job names, or "".
func registered(s *registry.Schema, name string) (registry.Layouts, error) {
	file, err := parse(s)
	if err != nil {
		return nil, err
	}
	main, err := find(file, name)
	return &family{file: file, main: main, layouts: map[protoreflect.FullName]*layout{}}, err
}

// Layout implements registry.Layouts. Each message begins with its type's place in the schema.
func (f *family) Layout(message []byte) (typed.Layout, []byte, error) {
	m := f.main
	if message != nil {
		path, rest, err := new(sr.ConfluentHeader).DecodeIndex(message, maxIndexDepth)
		if err != nil {
			return nil, nil, fmt.Errorf("the message does not say which type of the schema it has: %w", err)
		}
		m, message = at(f.file, path), rest
		if m == nil {
			return nil, nil, fmt.Errorf("the schema has no message at %v", path)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	l := f.layouts[m.FullName()]
	if l == nil {
		l = &layout{m}
		f.layouts[m.FullName()] = l
	}
	return l, message, nil
}

// at returns the message at a place: the index of a message in the file, of one inside it, and so on.
func at(file protoreflect.FileDescriptor, path []int) protoreflect.MessageDescriptor {
	messages := file.Messages()
	var m protoreflect.MessageDescriptor
	for _, i := range path {
		if i < 0 || i >= messages.Len() {
			return nil
		}
		m = messages.Get(i)
		messages = m.Messages()
	}
	return m
}

// place returns the bytes for the place of a message in its file.
func place(m protoreflect.MessageDescriptor) []byte {
	var path []int
	for d := protoreflect.Descriptor(m); d.Parent() != nil; d = d.Parent() {
		path = append(path, d.Index())
	}
	if slices.Equal(path, []int{0}) {
		return []byte{0}
	}
	out := binary.AppendVarint(nil, int64(len(path)))
	for _, i := range slices.Backward(path) {
		out = binary.AppendVarint(out, int64(i))
	}
	return out
}

// newRegistered returns how to write messages with a schema of a registry: that of the job, the latest one of the topic, or one made from the
// columns.
func newRegistered(ctx context.Context, job plugin.Job, schemas *registry.Registry, opts *option.Values, table *record.Schema, topic string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	text, name := opts.String(schemaText), opts.String(messageName)
	subject, err := schemas.Subject(topic, part)
	if err != nil && job.ID != "" {
		return nil, err
	}
	if text == "" && err == nil {
		latest, err := schemas.Latest(ctx, subject)
		if err == nil {
			return existing(latest, name, table)
		}
		if !errors.Is(err, registry.ErrUnknown) || !schemas.Register {
			return nil, err
		}
	}
	if text == "" {
		if text, err = describe(table.Columns); err != nil {
			return nil, err
		}
		name = ""
	}
	file, err := compile(ctx, text, nil)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	w, m, err := of(file, name, table)
	if err != nil {
		return nil, err
	}
	w.Prefix = schemas.Adding(subject, sr.TypeProtobuf, text, place(m)...)
	return w, nil
}

func existing(s *registry.Schema, name string, table *record.Schema) (plugin.MessageWriting, error) {
	file, err := parse(s)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	w, m, err := of(file, name, table)
	if err != nil {
		return nil, err
	}
	w.Prefix = registry.Known(s.ID, place(m)...)
	return w, nil
}

func of(file protoreflect.FileDescriptor, name string, table *record.Schema) (*typed.Writing, protoreflect.MessageDescriptor, error) {
	m, err := find(file, name)
	if err != nil {
		return nil, nil, retry.Permanent(err)
	}
	w, err := writing(m, table)
	if err != nil {
		return nil, nil, retry.Permanent(err)
	}
	return w, m, nil
}
