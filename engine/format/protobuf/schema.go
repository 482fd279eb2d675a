package protobuf

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// mainFile is the name of the schema's text, for messages.
const mainFile = "protobuf_schema"

// compile reads the text of a .proto file. It may import others, by name, and Google's own types.
func compile(ctx context.Context, text string, others map[string]string) (protoreflect.FileDescriptor, error) {
	files := map[string]string{mainFile: text}
	maps.Copy(files, others)
	known := protocompile.SourceResolver{Accessor: protocompile.SourceAccessorFromMap(files)}
	resolver := protocompile.ResolverFunc(func(path string) (protocompile.SearchResult, error) {
		found, err := known.FindFileByPath(path)
		if errors.Is(err, fs.ErrNotExist) {
			err = fmt.Errorf("the schema imports %q, but only google/protobuf/… can be imported; copy its messages into the schema", path)
		}
		return found, err
	})
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(resolver), MaxParallelism: 1}
	compiled, err := compiler.Compile(ctx, mainFile)
	if err != nil {
		return nil, fmt.Errorf("the Protobuf schema is invalid: %w", err)
	}
	return compiled[0], nil
}

// find returns the message called name, with or without its package, in any letter case. Without a name, it is the first message.
func find(file protoreflect.FileDescriptor, name string) (protoreflect.MessageDescriptor, error) {
	var all, loose []protoreflect.MessageDescriptor
	var collect func(protoreflect.MessageDescriptors)
	collect = func(messages protoreflect.MessageDescriptors) {
		for i := range messages.Len() {
			if m := messages.Get(i); !m.IsMapEntry() {
				all = append(all, m)
				collect(m.Messages())
			}
		}
	}
	collect(file.Messages())
	if len(all) == 0 {
		return nil, errors.New("the Protobuf schema has no message")
	}
	if name == "" {
		return all[0], nil
	}
	names := make([]string, len(all))
	for i, m := range all {
		full := string(m.FullName())
		names[i] = full
		if full == name {
			return m, nil
		}
		if strings.EqualFold(full, name) || strings.HasSuffix(strings.ToLower("."+full), strings.ToLower("."+name)) {
			loose = append(loose, m)
		}
	}
	if len(loose) != 1 {
		return nil, fmt.Errorf("the Protobuf schema has no message %q, only %s", name, strings.Join(names, ", "))
	}
	return loose[0], nil
}
