package jobgen

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// stallTime is how long a web server may send nothing.
const stallTime = time.Minute

// Fetch saves standard input, a pipe or a download in a temporary file, because the data is read more than once, and sets Path to
// that file. It does nothing for other places. The caller must call remove, even after an error.
func (p *Endpoint) Fetch(ctx context.Context, stdin io.Reader) (remove func(), err error) {
	remove = func() {}
	if info, err := os.Stat(p.Path); p.IsLocal() && err == nil && info.Mode()&fs.ModeNamedPipe != 0 {
		pipe, err := os.Open(p.Path)
		if err != nil {
			return remove, err
		}
		defer pipe.Close()
		p.Stream, stdin = true, pipe
	}
	if !p.IsTemporary() {
		return remove, nil
	}
	dir, err := os.MkdirTemp("", "seikan-copy-")
	if err != nil {
		return remove, err
	}
	remove = func() { _ = os.RemoveAll(dir) } // the system cleans up its temporary files, too
	name := "input"
	if at, err := url.Parse(p.Download); err == nil && strings.Trim(path.Base(at.Path), "./") != "" {
		name = path.Base(at.Path) // it tells the format
	}
	p.Path = filepath.Join(dir, name)
	f, err := os.Create(p.Path)
	if err != nil {
		return remove, err
	}
	if p.Stream {
		_, err = io.Copy(f, stdin)
	} else {
		err = download(ctx, p.Download, f)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return remove, fmt.Errorf("read %s: %w", p.Origin(), err)
	}
	return remove, nil
}

// IsTemporary reports whether Fetch saves the data in a temporary file.
func (p Endpoint) IsTemporary() bool { return p.Stream || p.Download != "" }

// Origin names a temporary place. It leaves out the user and the parameters of a URL, which may be secret.
func (p Endpoint) Origin() string {
	if p.Stream {
		return "standard input"
	}
	at, err := url.Parse(p.Download)
	if err != nil {
		return "the URL"
	}
	return at.Scheme + "://" + at.Host + at.EscapedPath()
}

func download(ctx context.Context, address string, to io.Writer) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(stallTime, func() { cancel(fmt.Errorf("the server has sent nothing for %s", stallTime)) })
	defer stall.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return errors.New("it is not valid") // the error would show secrets
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL
	}
	defer response.Body.Close()
	body := bufio.NewReader(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the server answered %s", response.Status)
	}
	for first := true; ; first = false {
		data, err := body.Peek(body.Size())
		if first && isWebPage(data) {
			return errors.New("the server answered with a web page, such as a login or a preview; use the URL of the file itself")
		}
		if _, err := to.Write(data); err != nil {
			return err
		}
		_, _ = body.Discard(len(data))
		if err == io.EOF { // the bytes are buffered
			return nil
		}
		if err != nil {
			return err
		}
		stall.Reset(stallTime)
	}
}

// isWebPage reports whether data begins like HTML.
func isWebPage(data []byte) bool {
	start := bytes.TrimSpace(data[:min(len(data), 64)])
	start = bytes.ToLower(start)
	return bytes.HasPrefix(start, []byte("<!doctype html")) || bytes.HasPrefix(start, []byte("<html"))
}
