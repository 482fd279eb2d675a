package open

import (
	"context"
	"io"
	"strings"

	"seikan/storage"
)

// Lazy returns a store for settings whose server is offline. The first call that reaches the server
// opens it; until then every call fails like Open.
func Lazy(s Settings) storage.Store { return &lazy{settings: s, turn: make(chan struct{}, 1)} }

type lazy struct {
	settings Settings
	turn     chan struct{} // holds one token while the store is being opened
	store    storage.Store // nil until opened; guarded by turn
	notify   func(note string)
	expected string // identity of the directory, if the store has one
}

func (l *lazy) open(ctx context.Context) (storage.Store, error) {
	select {
	case l.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, &storage.Error{Op: "open", Path: l.String(), Err: ctx.Err()}
	}
	defer func() { <-l.turn }()
	if l.store != nil {
		return l.store, nil
	}
	s, err := Open(ctx, l.settings)
	if err == nil {
		l.store = s
		if l.notify != nil {
			storage.OnNotice(s, l.notify)
		}
		if f := storage.FolderOf(s); f != nil {
			f.Expect(l.expected)
		}
	}
	return s, err
}

func (l *lazy) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	s, err := l.open(ctx)
	if err != nil {
		return storage.Info{}, err
	}
	return s.Put(ctx, name, r)
}

func (l *lazy) Create(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	s, err := l.open(ctx)
	if err != nil {
		return storage.Info{}, err
	}
	return s.Create(ctx, name, r)
}

func (l *lazy) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	s, err := l.open(ctx)
	if err != nil {
		return nil, err
	}
	return s.Get(ctx, name, offset, length)
}

func (l *lazy) Stat(ctx context.Context, name string) (storage.Info, error) {
	s, err := l.open(ctx)
	if err != nil {
		return storage.Info{}, err
	}
	return s.Stat(ctx, name)
}

func (l *lazy) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	s, err := l.open(ctx)
	if err != nil {
		return storage.Page{}, err
	}
	return s.List(ctx, prefix, after, limit)
}

func (l *lazy) Delete(ctx context.Context, names ...string) error {
	s, err := l.open(ctx)
	if err != nil {
		return err
	}
	return s.Delete(ctx, names...)
}

// Sweep is called by the function Sweep.
func (l *lazy) Sweep(ctx context.Context) error {
	s, err := l.open(ctx)
	if err != nil {
		return err
	}
	return Sweep(ctx, s)
}

// OnNotice is called by storage.OnNotice.
func (l *lazy) OnNotice(notify func(note string)) {
	l.turn <- struct{}{}
	defer func() { <-l.turn }()
	l.notify = notify
	if l.store != nil {
		storage.OnNotice(l.store, notify)
	}
}

// ListingsLag is called by storage.ListingsLag.
func (l *lazy) ListingsLag() bool { return l.settings.Kind == Swift }

func (l *lazy) String() string { return strings.TrimSuffix(l.settings.Location, "/") }

func (l *lazy) Close() error {
	l.turn <- struct{}{}
	defer func() { <-l.turn }()
	if l.store == nil {
		return nil
	}
	return l.store.Close()
}

// Folder is called by storage.FolderOf.
func (l *lazy) Folder() storage.Folder {
	if l.settings.Kind != Local {
		return nil
	}
	return lazyFolder{l}
}

// lazyFolder is the directory of a store that may not be open yet.
type lazyFolder struct{ *lazy }

func (l lazyFolder) Path() string { return strings.TrimPrefix(l.String(), "file://") }

func (l lazyFolder) Identity(ctx context.Context) (string, error) {
	s, err := l.open(ctx)
	if err != nil {
		return "", err
	}
	return storage.FolderOf(s).Identity(ctx)
}

func (l lazyFolder) Identify(ctx context.Context) (string, error) {
	s, err := l.open(ctx)
	if err != nil {
		return "", err
	}
	return storage.FolderOf(s).Identify(ctx)
}

func (l lazyFolder) Expect(identity string) {
	l.turn <- struct{}{}
	defer func() { <-l.turn }()
	l.expected = identity
	if l.store != nil {
		storage.FolderOf(l.store).Expect(identity)
	}
}
