// Package hadoop opens the file systems to which the locations in a table catalog refer, with Hadoop's settings.
package hadoop

import (
	"path"
	"strings"
)

// Location is a Hadoop path. It looks like a URL, but is not percent-encoded.
type Location struct{ Scheme, Authority, Path string }

// ParseLocation splits a location. Its path becomes clean and absolute.
func ParseLocation(text string) (l Location) {
	if scheme, rest, ok := strings.Cut(text, ":"); ok && !strings.Contains(scheme, "/") {
		l.Scheme, text = strings.ToLower(scheme), rest
	}
	if rest, ok := strings.CutPrefix(text, "//"); ok {
		l.Authority, text, _ = strings.Cut(rest, "/")
	}
	l.Path = path.Clean("/" + text)
	return l
}

// String returns scheme://authority/path.
func (l Location) String() string { return l.Scheme + "://" + l.Authority + l.Path }

// Join returns a location below l.
func (l Location) Join(name string) Location {
	l.Path = path.Join(l.Path, name)
	return l
}

// IsLocal reports whether l is on the node's own file system.
func (l Location) IsLocal() bool { return l.Scheme == "file" }
