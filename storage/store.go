// Package storage defines the interface to blob storages, which keep checkpoints, backups and
// archives. Their implementations are sub-packages.
package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"seikan/engine/foundation/cause"
)

// The errors that an *Error may wrap.
var (
	ErrNotExist     = errors.New("object does not exist")
	ErrExist        = errors.New("object exists already")
	ErrNotSupported = errors.New("not supported by this storage")
)

// Info describes an object.
type Info struct {
	Name    string // relative to the store's root, with slashes between its parts
	Size    int64
	ModTime time.Time
	ETag    string // set by Stat and Scan of a transfer.Scanner, with or without quotes
}

// Page is one page of a listing, ordered by the bytes of the names.
type Page struct {
	Objects []Info
	Next    string // pass it as after to get the next page; empty on the last page
}

// Store keeps objects under names. Implementations are safe for concurrent use, use a limited
// amount of memory whatever the object's size, and stop when ctx ends. Every error is an *Error.
type Store interface {
	// Put writes r under name and replaces an existing object. The new object becomes visible
	// atomically and is durable when Put returns nil. After an error there is either the old or the
	// new object, never a part.
	Put(ctx context.Context, name string, r io.Reader) (Info, error)
	// Create is Put that fails with ErrExist if the name is taken. If several writers race, exactly
	// one succeeds. A storage that cannot do this returns ErrNotSupported.
	Create(ctx context.Context, name string, r io.Reader) (Info, error)
	// Get opens length bytes from offset; length < 0 means to the end. A range beyond the end is
	// truncated. It returns ErrNotExist if there is no such object.
	Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error)
	// Stat returns ErrNotExist if there is no such object.
	Stat(ctx context.Context, name string) (Info, error)
	// List returns up to limit objects whose names start with prefix and are greater than after, in
	// byte order. If there are none, the page is empty.
	List(ctx context.Context, prefix, after string, limit int) (Page, error)
	// Delete deletes the names. Missing objects are not an error. After an error, some may be deleted.
	Delete(ctx context.Context, names ...string) error
	// String is the location for messages and logs, without secrets.
	String() string
	Close() error
}

// ListingsLag reports whether new objects may be missing in the listings of a store, although they can
// be read by name at once: usually for seconds, and for minutes after an outage.
func ListingsLag(s Store) bool {
	late, ok := s.(interface{ ListingsLag() bool })
	return ok && late.ListingsLag()
}

// OnNotice registers a function for messages of a store that are not errors of an operation. notify
// must not block or use the store. Most stores have no such messages.
func OnNotice(s Store, notify func(note string)) {
	if n, ok := s.(interface {
		OnNotice(notify func(note string))
	}); ok {
		n.OnNotice(notify)
	}
}

// Folder is the directory of a store. It may be a mount that is missing at times, so that another, empty
// directory is at its path.
type Folder interface {
	Path() string
	// Identity returns the identity of the directory that is at the path now, "" if it has none.
	Identity(ctx context.Context) (string, error)
	// Identify gives the directory an identity unless it has one, and returns it.
	Identify(ctx context.Context) (string, error)
	// Expect makes every operation fail while a directory with another identity is at the path. "" allows any.
	Expect(identity string)
}

// FolderOf returns the directory of a store, nil if the store is a service.
func FolderOf(s Store) Folder {
	if f, ok := s.(interface{ Folder() Folder }); ok {
		return f.Folder()
	}
	return nil
}

// Error describes a failed operation, with a hint for the user.
type Error struct {
	Op   string // put, create, get, stat, list, delete, open
	Path string // full location, without secrets
	Hint string // what to do; may be empty
	Err  error
	// Denied is set by object stores if the account lacks a permission.
	Denied bool
	// LoginRejected is set by object stores if the server does not accept the credentials.
	LoginRejected bool
}

// Error is the text for users, with the hint.
func (e *Error) Error() string {
	s := fmt.Sprintf("storage: %s %s: %v", e.Op, e.Path, e.Err)
	if e.Hint != "" {
		s += " (" + e.Hint + ")"
	}
	return s
}

// IsAboutSetup reports whether a permission or a setting must change, so that the text is not about rows.
func (e *Error) IsAboutSetup() bool { return e.Denied || e.Hint != "" }

// CauseFacts implements cause.Carrier.
func (e *Error) CauseFacts() cause.Facts {
	if e.LoginRejected {
		return cause.Facts{Code: cause.LoginRejected}
	}
	return cause.Facts{}
}

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }
