package file

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"seikan/engine/plugin"
)

// Stream reads a file with random access from the start, and asks for that many bytes at once.
func Stream(r plugin.ReaderAtCloser, ahead int) io.ReadCloser {
	return struct {
		io.Reader
		io.Closer
	}{bufio.NewReaderSize(io.NewSectionReader(r, 0, 1<<62), ahead), r}
}

// Chain implements Locator for a server whose paths are known without links.
func Chain(server, name string) []string {
	out := []string{server + "/"}
	for i, r := range name {
		if r == '/' && i > 0 {
			out = append(out, server+name[:i])
		}
	}
	if name != "/" {
		out = append(out, server+name)
	}
	return out
}

var errNoRename = errors.New("the server refuses to rename files")

// ProbeRename implements Volumes for systems that do not say what lies on which volume: it moves a small file from one directory
// to the other. The file never stays in the target, even if the account may not delete.
func ProbeRename(ctx context.Context, sys System, from, to string) (bool, error) {
	for _, dir := range []string{from, to} {
		if err := sys.MkdirAll(ctx, dir); err != nil {
			return false, err
		}
	}
	if path.Base(from) == hiddenTemp && path.Dir(from) == path.Clean(to) {
		return true, nil
	}
	name := ".seikan-probe-" + rand.Text()
	probe, moved := path.Join(from, name), path.Join(to, name)
	f, err := sys.Create(ctx, probe)
	if err != nil {
		return false, err
	}
	if err := f.Close(); err != nil {
		return false, err
	}
	if err = sys.Rename(ctx, probe, moved); err == nil {
		if err = sys.Remove(ctx, moved); errors.Is(err, fs.ErrPermission) {
			err = sys.Rename(ctx, moved, probe)
		}
		return true, err
	}
	if inPlace := sys.Rename(ctx, probe, probe+"-moved"); inPlace == nil {
		probe += "-moved"
	} else if errors.Is(inPlace, fs.ErrPermission) {
		err = fmt.Errorf("%w: %w", errNoRename, inPlace)
	}
	if err = errors.Join(err, sys.Remove(ctx, probe)); errors.Is(err, fs.ErrPermission) || ctx.Err() != nil {
		return false, err
	}
	return false, nil
}

// UploadBody is the content of an upload. An upload can only be repeated as long as nothing of it was read.
type UploadBody struct {
	io.Reader
	touched bool
}

// Read implements io.Reader.
func (u *UploadBody) Read(p []byte) (int, error) {
	u.touched = true
	return u.Reader.Read(p)
}

// Again returns an error if an upload cannot be repeated.
func (u *UploadBody) Again() error {
	if u.touched {
		return errors.New("the connection was lost while the file was written")
	}
	return nil
}

// Upload returns a file that send writes: it reads all content until the file is synced or closed.
func Upload(send func(content *UploadBody) error) Handle {
	r, w := io.Pipe()
	u := &upload{PipeWriter: w, done: make(chan error, 1)}
	go func() {
		err := send(&UploadBody{Reader: r})
		_ = r.CloseWithError(err) // never fails
		u.done <- err
	}()
	return u
}

type upload struct {
	*io.PipeWriter
	done  chan error
	ended bool
	err   error
}

// Sync ends the file: only then the server answers whether it has all.
func (u *upload) Sync() error {
	if !u.ended {
		u.ended = true
		_ = u.PipeWriter.Close() // never fails
		u.err = <-u.done
	}
	return u.err
}

// Close implements Handle.
func (u *upload) Close() error { return u.Sync() }
