package localfile

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"strings"
	"time"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// uploaded is a file.System with one file, for a source.
type uploaded struct {
	file.System // nil: only sinks write
	data        []byte
}

func openSystem(ctx context.Context, job plugin.Job, opts *option.Values) (file.System, error) {
	if opts == nil || opts.Raw().Get("path") == nil || !strings.HasPrefix(opts.String("path"), plugin.UploadPrefix) {
		return System{Private: job.Guard}, nil
	}
	if job.ReadUpload == nil {
		return nil, opts.Problem("path", "", "an uploaded file can only be read, and only on its cluster")
	}
	data, err := job.ReadUpload(ctx, opts.String("path"))
	if errors.Is(err, fs.ErrNotExist) {
		err = opts.Problem("path", "", "%v", err)
	}
	return uploaded{data: data}, err
}

func (u uploaded) Stat(_ context.Context, path string) (file.Info, error) {
	return file.Info{Path: path, Size: int64(len(u.data)), ModTime: time.Unix(0, 0)}, nil
}

func (uploaded) ReadDir(context.Context, string) ([]file.Info, error) { return nil, nil }

type content struct{ *bytes.Reader }

func (content) Close() error { return nil }

func (u uploaded) Open(context.Context, string) (io.ReadCloser, error) {
	return content{bytes.NewReader(u.data)}, nil
}

func (u uploaded) OpenAt(context.Context, string) (plugin.ReaderAtCloser, error) {
	return content{bytes.NewReader(u.data)}, nil
}
