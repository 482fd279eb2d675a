package fileio

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/objects"
	"seikan/engine/connector/hdfsfile"
	"seikan/engine/connector/localfile"
	"seikan/storage"
)

// Output is a new file, which the first Write creates.
type Output struct {
	Size int64 // so far

	ctx      context.Context
	files    *Files
	location string
	handle   file.Handle
	buffer   *bufio.Writer
}

// Create returns an output for a unique location. ctx must last until Close or Abort.
func (f *Files) Create(ctx context.Context, location string) *Output {
	return &Output{ctx: ctx, files: f, location: location}
}

// Write implements io.Writer.
func (o *Output) Write(p []byte) (int, error) {
	if o.handle == nil {
		err := o.files.do(o.ctx, o.location, func(sys system, path string) (err error) {
			o.handle, err = sys.Create(o.ctx, path)
			return err
		})
		o.buffer = bufio.NewWriterSize(o.handle, 32<<10)
		if err != nil {
			return 0, err
		}
	}
	o.Size += int64(len(p))
	return o.buffer.Write(p)
}

// Close makes the file and its name durable. It must follow a Write.
func (o *Output) Close() error {
	err := cmp.Or(o.buffer.Flush(), o.handle.Sync(), o.handle.Close())
	o.handle = nil
	if err != nil {
		return err
	}
	return o.files.do(o.ctx, o.location, func(sys system, name string) error { return sys.Sync(o.ctx, path.Dir(name)) })
}

// Abort frees an output, and may leave a partial file. It does nothing after Close.
func (o *Output) Abort() {
	if o.handle != nil {
		o.handle.Close()
		o.handle = nil
	}
}

// Write writes a file at a unique location.
func (f *Files) Write(ctx context.Context, location string, data []byte) error {
	out := f.Create(ctx, location)
	defer out.Abort()
	if _, err := out.Write(data); err != nil {
		return err
	}
	return out.Close()
}

// publish writes a temporary file, and then renames it.
func (f *Files) publish(ctx context.Context, location string, data []byte, rename func(ctx context.Context, from, to string) error) error {
	suffix := "." + rand.Text() + ".tmp"
	defer f.Discard(ctx, location+suffix)
	if err := f.Write(ctx, location+suffix, data); err != nil {
		return err
	}
	return f.do(ctx, location, func(sys system, name string) error {
		return cmp.Or(rename(ctx, name+suffix, name), sys.Sync(ctx, path.Dir(name)))
	})
}

// Replace creates or replaces a file atomically.
func (f *Files) Replace(ctx context.Context, location string, data []byte) error {
	return f.do(ctx, location, func(sys system, name string) error {
		switch sys := sys.(type) {
		case localfile.System:
			_ = sys.Remove(ctx, path.Dir(name)+"/."+path.Base(name)+".crc") // Hadoop may have left the checksum of the old content
			return f.publish(ctx, location, data, sys.Rename)
		case *hdfsfile.System:
			return f.publish(ctx, location, data, sys.Rename)
		}
		return f.Write(ctx, location, data)
	})
}

// CreateIfAbsent creates a file atomically, or fails with fs.ErrExist. It returns storage.ErrNotSupported if the storage cannot do that.
func (f *Files) CreateIfAbsent(ctx context.Context, location string, data []byte) error {
	return f.do(ctx, location, func(sys system, name string) error {
		switch sys := sys.(type) {
		case localfile.System:
			return f.publish(ctx, location, data, link)
		case *hdfsfile.System:
			return f.publish(ctx, location, data, sys.RenameIfAbsent)
		case *objects.System:
			return sys.CreateIfAbsent(ctx, name, data)
		}
		return storage.ErrNotSupported
	})
}

func link(_ context.Context, from, to string) error {
	err := os.Link(from, to)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) { // the file system has no hard links
		return storage.ErrNotSupported
	}
	return err
}
