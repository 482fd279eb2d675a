// Package file has what all file connectors share: options, listing, reading in splits, and writing with two-phase
// commit. A connector adds a System and its connection options.
package file

import (
	"context"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Info describes a file or a directory.
type Info struct {
	Path    string // full, slash-separated
	Size    int64  // bytes
	ModTime time.Time
	Version Version // of an object; 0 for other files
	Dir     bool
	Link    bool // ReadDir found a symbolic link; the other fields describe its target
	// Unreadable is set by a Lister for a file that Path cannot address.
	Unreadable error
}

// System is the file system of a connector. Paths are slash-separated and written as in the job file. If a file does
// not exist, the error wraps fs.ErrNotExist. A System is safe for concurrent use. It connects on first use and closes
// idle connections.
type System interface {
	// Stat follows symbolic links.
	Stat(ctx context.Context, path string) (Info, error)
	// ReadDir lists a directory and follows links. It omits anything that is neither a file nor a directory. The Path
	// of each entry is dir, a slash and the name.
	ReadDir(ctx context.Context, dir string) ([]Info, error)
	// Open reads a file from the start.
	Open(ctx context.Context, path string) (io.ReadCloser, error)
	// OpenAt gives random access to a file. The error is plugin.ErrNotSeekable if the system does not support it.
	OpenAt(ctx context.Context, path string) (plugin.ReaderAtCloser, error)
	// Create creates or truncates a file. It creates missing parent directories.
	Create(ctx context.Context, path string) (Handle, error)
	// Rename moves a file and replaces the file to if it exists. It creates missing parent directories.
	Rename(ctx context.Context, from, to string) error
	// MkdirAll creates a directory and missing parents, and makes their names durable.
	MkdirAll(ctx context.Context, dir string) error
	// Remove deletes a file or an empty directory.
	Remove(ctx context.Context, path string) error
	// RemoveAll deletes a tree without following links. A missing path is not an error.
	RemoveAll(ctx context.Context, path string) error
	// Sync makes the names in dir durable, so that they survive a power failure.
	Sync(ctx context.Context, dir string) error
}

// Handle is a file opened for writing.
type Handle interface {
	io.Writer
	// Sync makes the written data durable. Nothing is written after it.
	Sync() error
	Close() error
}

// Volumes is a System with several volumes that can only rename files within one of them.
type Volumes interface {
	// CanRename checks whether files can be renamed from one directory to another. It creates both directories.
	CanRename(ctx context.Context, from, to string) (bool, error)
}

// Stager is a System that cannot move a large file at once, such as an object store. It sends the content of a staged
// file to its final place, where the file appears only with the Rename.
type Stager interface {
	// Stage is like Create for a file that will be renamed to final or removed. It cannot be read before that. Close
	// discards it if there was no Sync.
	Stage(ctx context.Context, path, final string) (Handle, error)
}

// Lister is a System that lists a tree faster than directory by directory.
type Lister interface {
	// Files calls do for each file below dir, at any depth. It calls it for none if there is no such directory.
	Files(ctx context.Context, dir string, do func(Info) error) error
}

// Remover is a System that deletes many files faster than one by one.
type Remover interface {
	// RemoveEach is RemoveAll for each entry of a listing.
	RemoveEach(ctx context.Context, entries []Info) error
}

// Connector describes a file connector.
type Connector struct {
	Name    string // plugin_name
	Summary string
	Doc     string
	Example string // example of Options, one per line, as written in a plugin block
	// Options are the options of the connection. Required has the keys of the required ones.
	Options  []option.Option
	Required []string
	Rules    []option.Rule
	// MultiTable indicates that SeaTunnel runs the sink as a MultiTableSink.
	MultiTable bool
	// NodeBound is why only one node can access the files, or "" if all nodes can.
	NodeBound string
	// Scheme describes the URLs of the files, if they have any. Its Plugin is set by Register.
	Scheme *plugin.Scheme
	// Open creates the System for a plugin block. It may connect later.
	Open func(ctx context.Context, job plugin.Job, opts *option.Values) (System, error)
}

// bound returns the affinity to the node that has the files below roots, if only one node has them. If a root
// contains an expression, whose value is not known yet, it uses the directory before it.
func (c Connector) bound(roots ...string) plugin.NodeAffinity {
	if c.NodeBound == "" || (len(roots) > 0 && !slices.ContainsFunc(roots, func(root string) bool { return !strings.HasPrefix(root, plugin.UploadPrefix) })) {
		return plugin.NodeAffinity{}
	}
	b := plugin.NodeAffinity{Reason: c.NodeBound}
	for _, root := range roots {
		if before, _, has := strings.Cut(root, "${"); has {
			root = path.Dir(before + "x")
		}
		b.Paths = append(b.Paths, root)
	}
	return b
}

// localData returns the plugin.LocalDataFunc of a source or sink, given how its options name directories.
func (c Connector) localData(roots func(*option.Values) []string) plugin.LocalDataFunc {
	if c.NodeBound == "" {
		return nil
	}
	return func(_ plugin.Job, opts *option.Values) plugin.NodeAffinity {
		named := slices.DeleteFunc(roots(opts), func(root string) bool { return root == "" })
		if len(named) == 0 { // the plan reports it
			return plugin.NodeAffinity{}
		}
		return c.bound(named...)
	}
}

func sourceRoots(opts *option.Values) (roots []string) {
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil
	}
	for _, entry := range list.Entries {
		roots = append(roots, entry.Own.String("path"))
	}
	return roots
}

func sinkRoots(opts *option.Values) []string { return []string{opts.String("path")} }

// Register registers the source and sink of a connector. Call it from init.
func Register(c Connector) {
	plugin.RegisterSourceFunc(c.Name, func() *plugin.SourceFactory { return SourceFactory(c) })
	plugin.RegisterSinkFunc(c.Name, func() *plugin.SinkFactory { return SinkFactory(c) })
	connectors[c.Name] = c
	if c.Scheme != nil {
		c.Scheme.Plugin = c.Name
		plugin.RegisterScheme(c.Scheme)
	}
}
