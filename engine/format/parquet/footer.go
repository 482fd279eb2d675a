package parquet

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/parquet/metadata"
	"github.com/apache/arrow-go/v18/parquet/schema"
	"github.com/apache/thrift/lib/go/thrift"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// tailBytes is how much of the end of a file is read first. It holds most footers.
const tailBytes = 64 << 10

// readFooter returns the footer and the content of each column. arrow-go would refuse files whose schema has types that it
// does not know, or older forms of maps. found gets the logical types that are not applied.
func readFooter(in io.ReaderAt, size int64, found marks) (*metadata.FileMetaData, []record.Content, error) {
	if size < 12 {
		return nil, nil, fmt.Errorf("it is not a parquet file: %d bytes are too few", size)
	}
	tail := make([]byte, min(size, tailBytes))
	if err := readAt(in, tail, size-int64(len(tail))); err != nil {
		return nil, nil, err
	}
	end := len(tail) - 8
	switch string(tail[end+4:]) {
	case "PAR1":
	case "PARE":
		return nil, nil, errors.New("the file is encrypted, and encrypted files cannot be read")
	default:
		return nil, nil, errors.New("it is not a parquet file, or it is truncated (the magic number PAR1 is missing at its end); get a complete copy of it")
	}
	length := int64(binary.LittleEndian.Uint32(tail[end:]))
	if length > size-8 {
		return nil, nil, fmt.Errorf("the file is damaged: it claims a footer of %d bytes", length)
	}
	foot := tail[max(0, end-int(length)):end]
	if int64(len(foot)) < length {
		foot = make([]byte, length)
		if err := readAt(in, foot, size-8-length); err != nil {
			return nil, nil, err
		}
	}
	out, contents, err := parseFooter(foot, found)
	if err != nil {
		return nil, nil, err
	}
	out.SetSourceFileSize(size)
	return out, contents, nil
}

func readAt(in io.ReaderAt, p []byte, at int64) error {
	n, err := in.ReadAt(p, at)
	if n == len(p) {
		return nil
	}
	if err == nil || errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

func parseFooter(foot []byte, found marks) (*metadata.FileMetaData, []record.Content, error) {
	out := &metadata.FileMetaData{}
	out.FileMetaData = newOf(out.FileMetaData)
	// A list has at least one byte per element, so this limits the memory that a damaged footer can claim.
	limits := &thrift.TConfiguration{MaxMessageSize: int32(max(len(foot), 1))}
	text := thrift.NewTCompactProtocolConf(&thrift.TMemoryBuffer{Buffer: bytes.NewBuffer(foot)}, limits)
	if err := out.Read(context.Background(), text); err != nil {
		return nil, nil, fmt.Errorf("the file is damaged: reading the footer: %w", err)
	}
	if err := repair(out, found); err != nil {
		return nil, nil, err
	}
	root, err := schema.FromParquet(out.FileMetaData.Schema)
	if err != nil {
		return nil, nil, fmt.Errorf("the file is damaged: %w", err)
	}
	found.addLogicalTypes(root.(*schema.GroupNode))
	out.Schema = schema.NewSchema(standard(root, 0).(*schema.GroupNode))
	out.WriterVersion() // sets a field that is read without this function
	return out, contentsOf(root.(*schema.GroupNode)), nil
}

// newOf returns a new T. The types of the footer are in an internal package of arrow-go, so they cannot be named.
func newOf[T any](*T) *T { return new(T) }

var errTree = errors.New("the file is damaged: its schema is not a tree")

// repair removes from the list of schema elements what arrow-go cannot parse: logical types that it does not know, so that
// the physical type is read, as parquet-format demands, and groups without columns.
func repair(footer *metadata.FileMetaData, found marks) error {
	in := footer.FileMetaData.Schema
	out, at := in[:0:0], 0
	column := ""
	var next func(depth int) (bool, error)
	next = func(depth int) (bool, error) {
		if at >= len(in) || depth > textvalue.MaxDepth {
			return false, errTree
		}
		e := in[at]
		at++
		if depth == 1 {
			column = e.Name
		}
		group := e.Type == nil || e.GetNumChildren() > 0 // some writers give the root a physical type
		check := func() (known bool, err error) {
			defer func() {
				if recover() != nil { // arrow-go panics
					known, err = false, nil
				}
			}()
			if group {
				_, err = schema.GroupNodeFromThrift(e, nil)
				return err == nil, nil
			}
			_, err = schema.PrimitiveNodeFromThrift(e)
			return true, err
		}
		known, err := check()
		if !known {
			found[column] = "an unknown logical type"
			e.LogicalType = nil
			if group {
				e.ConvertedType = nil
			}
			_, err = check()
		}
		if err != nil {
			return false, fmt.Errorf("the file is damaged: column %q: %w", e.Name, err)
		}
		place := len(out)
		out = append(out, e)
		if !group {
			return true, nil
		}
		var children int32
		for range e.GetNumChildren() {
			kept, err := next(depth + 1)
			if err != nil {
				return false, err
			}
			if kept {
				children++
			}
		}
		e.NumChildren = &children
		if children == 0 {
			out = out[:place]
		}
		return children > 0, nil
	}
	kept, err := next(0)
	switch {
	case err != nil:
		return err
	case at != len(in):
		return errTree
	case !kept || out[0].GetNumChildren() == 0:
		return errors.New("the file has no columns")
	}
	footer.FileMetaData.Schema = out
	return nil
}
