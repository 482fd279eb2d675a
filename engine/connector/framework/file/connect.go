package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
)

// Permissions is a System that can tell whether files may be created, without creating one.
type Permissions interface {
	// Writable returns why no file can be created in an existing directory, or nil.
	Writable(ctx context.Context, dir string) error
}

// connectSource checks that the files to read are there and may be read. It lists what is in their directories.
func (c Connector) connectSource(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	found := plugin.Connection{Option: "path"}
	entries := []tables.Entry{tables.Single(opts)}
	if opts.Given(tableList.Key) && !opts.Given("path") {
		entries = tableList.Listed(opts)
		found.Option = ""
	}
	var names []string
	for _, entry := range entries {
		inside, err := c.readable(ctx, job, entry.Own)
		if err != nil {
			return plugin.Connection{}, err
		}
		for _, i := range inside {
			if plugin.MatchesSearch(path.Base(i.Path), search) {
				names = append(names, i.Path)
			}
		}
	}
	found.List(names)
	return found, nil
}

// readable returns the file at path, or the files and directories in it. It omits those that a source skips.
func (c Connector) readable(ctx context.Context, job plugin.Job, opts *option.Values) ([]Info, error) {
	root, err := c.sourcePath(opts)
	if err != nil {
		return nil, err
	}
	if root == "" {
		return nil, opts.Problem("path", "a file or directory", "no path is given")
	}
	sys, err := c.Open(ctx, job, opts)
	if err != nil {
		return nil, err
	}
	info, err := sys.Stat(ctx, root)
	stored := root
	if err != nil && leadsIntoArchive(root) {
		info, _, err = statUpTo(ctx, sys, root)
		stored = info.Path
	}
	if err == nil && !info.Dir {
		f, err := sys.Open(ctx, stored)
		if err != nil {
			return nil, c.unusable(opts, root, err)
		}
		return []Info{info}, f.Close()
	}
	var out []Info
	if err == nil {
		var all []Info
		all, err = sys.ReadDir(ctx, root)
		for _, i := range all {
			if base := path.Base(i.Path); !hidden(base) && !unfinished(base) {
				out = append(out, i)
			}
		}
	}
	return out, c.unusable(opts, root, err)
}

// connectSink checks that files may be created in path or, if it does not exist, in the directory that will contain it.
func (c Connector) connectSink(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	found := plugin.Connection{Option: "path"}
	dir, err := c.pathOf(opts, "path")
	if err != nil {
		return found, err
	}
	if dir == "" || (c.NodeBound != "" && strings.Trim(dir, "/. ") == "") {
		return found, opts.Problem("path", "a directory for these files", "%q cannot be the directory of a table", dir)
	}
	job.ReadUpload = nil // read-only
	sys, err := c.Open(ctx, job, opts)
	if err != nil {
		return found, err
	}
	if before, _, has := strings.Cut(dir, "${"); has {
		dir = path.Dir(before + "x")
	}
	there := dir
	info, err := sys.Stat(ctx, there)
	for errors.Is(err, fs.ErrNotExist) && there != path.Dir(there) {
		there = path.Dir(there)
		info, err = sys.Stat(ctx, there)
	}
	if there != dir && c.NodeBound == "" && errors.Is(err, fs.ErrPermission) { // the account is limited to dir
		info.Dir, err = true, nil
	}
	if err == nil && !info.Dir {
		err = fmt.Errorf("%s is a file, not a directory", there)
	}
	if p, ok := sys.(Permissions); ok && err == nil {
		err = p.Writable(ctx, there)
	}
	if err != nil {
		return found, c.unusable(opts, there, err)
	}
	if there != dir {
		found.System = "new folder"
		return found, nil
	}
	inside, err := sys.ReadDir(ctx, dir)
	if errors.Is(err, fs.ErrPermission) { // a directory may be writable and not readable
		err = nil
	}
	var names []string
	for _, i := range inside {
		if base := path.Base(i.Path); i.Dir && !hidden(base) && plugin.MatchesSearch(base, search) {
			names = append(names, i.Path)
		}
	}
	found.List(names)
	return found, c.unusable(opts, dir, err)
}

// unusable points an error to the path, unless it names another option.
func (c Connector) unusable(opts *option.Values, name string, err error) error {
	var other conf.Diagnostic
	switch {
	case err == nil:
		return nil
	case errors.As(err, &other): // about the connection
		return other
	case !errors.Is(err, fs.ErrNotExist):
		return opts.Problem("path", "", "%v", err)
	case c.NodeBound != "":
		if abs, err := filepath.Abs(name); err == nil {
			name = abs
		}
		return opts.Problem("path", "a path that exists there", "%s does not exist on this node", name)
	}
	missing := opts.Problem("path", "a path that exists", "%s does not exist", name)
	missing.Cause = err
	return missing
}
