package file

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
)

// Values of publish_mode.
const (
	publishStaged = "staged"
	publishDirect = "direct"
)

// directHint ends the errors that publish_mode = direct avoids.
var directHint = advice.New("if the account may not create directories or rename files, %s, which is at-least-once",
	advice.Set(publishMode.Key, publishDirect))

var publishMode = option.Option{Key: "publish_mode", Group: option.Writing, Type: option.Enum, Choices: []string{publishStaged, publishDirect}, Default: publishStaged,
	Doc: "`direct` uploads each finished file under its final name, for accounts that may not rename, delete or create directories. It is at-least-once, and an interrupted upload can leave a partial file."}

// Uploader is a System whose Create may send a file in several transfers.
type Uploader interface {
	// Upload writes a file in one transfer.
	Upload(ctx context.Context, path string, content *Spool) error
}

func (c Connector) publishesDirectly(opts *option.Values) bool {
	return c.NodeBound == "" && opts.String(publishMode.Key) == publishDirect
}

// directFile is a file that Sync uploads to its final place. A file that is abandoned never reaches the server.
type directFile struct {
	*Spool
	path     string
	activity *Activity
	publish  func() error
}

func (f directFile) Sync() error {
	if err := f.publish(); err != nil {
		return err
	}
	f.activity.addFile(f.path)
	return nil
}

func (w *writer) createDirect(ctx context.Context, file written) (Handle, error) {
	if file.At > 0 {
		return nil, retry.Permanent(errors.New("a checkpoint occurred in the middle of this binary file, so the uploaded file is incomplete; with publish_mode = direct, run the job without checkpoint.interval"))
	}
	s := w.sink
	to, err := w.unusedName(ctx, w.transaction.to(file))
	if err != nil {
		return nil, err
	}
	spool, err := NewSpool()
	return directFile{spool, to, activityOf(ctx), func() error {
		if u, ok := s.sys.(Uploader); ok {
			return u.Upload(ctx, to, spool)
		}
		h, err := s.sys.Create(ctx, to)
		if err != nil {
			return err
		}
		if _, err = io.CopyBuffer(struct{ io.Writer }{h}, spool.From(0), make([]byte, wholeBuffer)); err == nil {
			err = h.Sync()
		}
		return cmp.Or(err, h.Close())
	}}, err
}

// reserved has the fixed names that writers of this process are about to upload.
var reserved sync.Map

// unusedName reserves a name, or that name with the first free number, until releaseNames.
func (w *writer) unusedName(ctx context.Context, planned string) (string, error) {
	if w.sink.naming.unique() {
		return planned, nil
	}
	stem, extension := w.sink.naming.split(path.Base(planned))
	for n, name := 1, planned; ; n, name = n+1, path.Join(path.Dir(planned), fmt.Sprint(stem, "_", n, extension)) {
		chain := w.sink.within(ctx, name)
		id := chain[len(chain)-1]
		if _, taken := reserved.LoadOrStore(id, true); taken {
			continue
		}
		w.reserved = append(w.reserved, id)
		if _, err := w.sink.sys.Stat(ctx, name); errors.Is(err, fs.ErrNotExist) {
			w.sink.listable.Do(func() { w.warnIfUnlistable(ctx, name) })
			return name, nil
		} else if err != nil {
			return "", err
		}
		w.sink.warned.Warn(w.task.Log, "name", "a file with this name already exists; the new one gets the next free number", "exists", name)
	}
}

// warnIfUnlistable warns if a file may only seem to be missing: FTP has the same reply for a file that the account may not see.
func (w *writer) warnIfUnlistable(ctx context.Context, name string) {
	if _, objectStore := w.sink.sys.(Stager); objectStore { // its Stat tells the two apart
		return
	}
	if _, err := w.sink.sys.ReadDir(ctx, path.Dir(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		w.task.Log.Warn("the directory cannot be listed, so an existing file with this name may be overwritten; "+
			"use unique file names, or allow listing",
			"file", conceal.Value(name), "error", advice.AboutRows(withPublicReason(err)))
	}
}

// releaseNames forgets the files of a direct writer, which are uploaded or abandoned: there is nothing to commit or discard.
func (w *writer) releaseNames() {
	if !w.sink.direct {
		return
	}
	for _, id := range w.reserved {
		reserved.Delete(id)
	}
	w.reserved, w.transaction.Files = nil, nil
}
