package ftpfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/textproto"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
)

// maxLinks limits a chain of symbolic links.
const maxLinks = 8

// refusal turns a reply into an error of the file system. The reply does not tell whether the file is missing.
func (c *client) refusal(name string, err error) error {
	if refuses(err) {
		if _, missing := c.stat(name); errors.Is(missing, fs.ErrNotExist) {
			return fs.ErrNotExist
		}
	}
	return denial(err)
}

// stat follows links. Its time is the most exact one that the server offers.
func (c *client) stat(name string) (file.Info, error) {
	at := c.at(name)
	for range maxLinks {
		e, err := c.lookup(at)
		e.Path = name
		if err != nil || (!e.Link && e.Size != unknownSize) {
			return e.Info, err
		}
		if e.target == "" {
			break
		}
		if !path.IsAbs(e.target) {
			e.target = path.Join(path.Dir(at), e.target)
		}
		at = e.target
	}
	return file.Info{}, retry.Permanent(fmt.Errorf("the server does not report the size of %s; allow SIZE, or remove the file if it is a broken link", name))
}

// checkDangling returns an error if a link that seems to dangle can be read: a server may follow a link whose target it does not show.
func (c *client) checkDangling(link string) error {
	data, err := c.retrieve(link, 0)
	if refuses(err) {
		return nil
	} else if err != nil {
		return err
	}
	if _, err = data.finish(); err != nil && codeOf(err) == 0 {
		return err
	}
	return retry.Permanent(fmt.Errorf("the server does not report the size of %s, which is a link; allow SIZE, or replace the link with its file", link))
}

// lookup tries MLST, SIZE, CWD and a listing, because servers may lack the first two.
func (c *client) lookup(at string) (e entry, err error) {
	if c.mlst {
		text, err := c.query(completed, "MLST", at)
		if lines := strings.Split(text, "\n"); err == nil && len(lines) > 2 {
			if e, err = parseEntry(strings.TrimLeft(lines[1], " "), time.Now()); err == nil && e.Path != "" && e.Size != unknownSize {
				return e, nil
			}
		} else if err != nil && !refuses(err) {
			return e, err
		}
	}
	size, err := c.query(completed, "SIZE", at)
	if err == nil {
		c.login.sizeWorks.Store(true)
		e = entry{}
		if e.Size, err = strconv.ParseInt(strings.TrimSpace(size), 10, 64); err != nil {
			return e, fmt.Errorf("invalid reply to SIZE: %q", size)
		}
	}
	if refuses(err) {
		if err = c.command("CWD", at); !refuses(err) {
			return entry{Info: file.Info{Dir: true}}, err
		}
		if c.login.sizeWorks.Load() {
			return e, fs.ErrNotExist
		}
		e, err = c.findInParent(at)
	}
	if err != nil {
		return e, err
	}
	text, err := c.query(completed, "MDTM", at)
	if refuses(err) {
		return e, nil
	}
	e.ModTime = parseExactTime(text)
	return e, err
}

func (c *client) findInParent(at string) (entry, error) {
	name := path.Base(at)
	var entries []entry
	err := c.command("CWD", path.Dir(at))
	switch {
	case err != nil:
	case strings.ContainsAny(name, `*?[{\ `) || strings.ContainsAny(name[:1], "-."): // LIST would take it for a pattern or an option, or hide it
		entries, err = c.listCurrent()
	default:
		entries, err = c.entries("LIST", name)
	}
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.Path == name }); i >= 0 {
		return entries[i], nil
	}
	if err == nil || refuses(err) || codeOf(err) == codeFileBusy {
		err = fs.ErrNotExist
	}
	return entry{}, err
}

// list lists a directory with hidden files. It enters the directory, because servers take paths in LIST for patterns or options.
func (c *client) list(dir string) ([]entry, error) {
	if err := c.command("CWD", c.at(dir)); err != nil {
		return nil, c.refusal(dir, err)
	}
	entries, err := c.listCurrent()
	return slices.DeleteFunc(entries, func(e entry) bool { return e.Path == "." || e.Path == ".." }), denial(err)
}

func (c *client) listCurrent() ([]entry, error) {
	if c.mlst {
		return c.entries("MLSD", "")
	}
	entries, err := c.entries("LIST", "-a")
	if refuses(err) || (err == nil && len(entries) == 0) { // the server may have looked for a file named -a
		return c.entries("LIST", "")
	}
	return entries, err
}

// entries runs a listing command. A line that it cannot parse is an error.
func (c *client) entries(verb, argument string) ([]entry, error) {
	data, err := c.start(verb, argument, 0)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(data)
	if errors.Is(err, io.ErrUnexpectedEOF) && bytes.HasSuffix(text, []byte("\n")) { // some servers do not shut TLS down; the reply has the outcome
		err = nil
	}
	outcome, failed := data.finish()
	if err = cmp.Or(failed, err); err != nil {
		return nil, err
	}
	if strings.Contains(outcome, "failed to open directory") { // vsftpd reports this as a success
		return nil, &textproto.Error{Code: codeFileUnavailable, Msg: outcome}
	}
	if truncated.MatchString(outcome) {
		return nil, retry.Permanent(fmt.Errorf("the server has truncated the listing (%q); raise its limit, or use smaller directories", outcome))
	}
	var out []entry
	for line := range strings.Lines(string(text)) {
		line, err := c.decode(strings.TrimRight(line, "\r\n"))
		if err != nil {
			return nil, err
		}
		switch e, err := parseEntry(line, time.Now()); {
		case err != nil:
			return nil, err
		case strings.Contains(e.Path, "/"):
			return nil, retry.Permanent(fmt.Errorf("the server's listing has a path instead of a name: %q", line))
		case e.Path != "":
			out = append(out, e)
		}
	}
	return out, nil
}

// truncated matches the reply of Pure-FTPd after a listing that exceeds its limit.
var truncated = lazyregexp.New(`(?i)output truncated`)

// describe is stat with the precision of time that listings have, unless exact is set.
func (c *client) describe(name string, exact bool) (file.Info, error) {
	info, err := c.stat(name)
	if !exact && !c.mlst {
		info.ModTime = listed(info.ModTime, time.Now())
	}
	return info, err
}

// readDir lists a directory, and asks separately for what its lines lack.
func (c *client) readDir(dir string, exact bool) ([]file.Info, error) {
	entries, err := c.list(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = c.missingOrForbidden(c.at(dir))
	}
	if err != nil {
		return nil, err
	}
	prefix := strings.TrimSuffix(dir, "/") + "/"
	trusted := c.mlst || (!exact && c.listsUTC(prefix, entries))
	var out []file.Info
	gone := map[string]bool{}
	for _, e := range entries {
		info := e.Info
		info.Path = prefix + e.Path
		isIncomplete := !trusted || e.ModTime.IsZero() || e.Size == unknownSize
		if e.Link || (!e.Dir && isIncomplete) {
			if info, err = c.describe(info.Path, exact); errors.Is(err, fs.ErrNotExist) {
				if e.Link {
					if err := c.checkDangling(info.Path); err != nil {
						return nil, err
					}
				}
				gone[e.Path] = !e.Link
				continue
			} else if err != nil {
				return nil, err
			}
			info.Link = e.Link
			if info.ModTime.IsZero() {
				info.ModTime = e.ModTime
			}
		}
		out = append(out, info)
	}
	if len(gone) == 0 {
		return out, nil
	}
	entries, err = c.list(dir)
	if i := slices.IndexFunc(entries, func(e entry) bool { return gone[e.Path] }); i >= 0 {
		err = fmt.Errorf("the server lists %q but cannot access it; check its name, its permissions and %s: %w", entries[i].Path, controlEncoding, fs.ErrInvalid)
	}
	return out, err
}

// missingOrForbidden returns why a directory cannot be entered, which only the listing of its parent shows.
func (c *client) missingOrForbidden(at string) error {
	entries, err := c.list(path.Dir(at))
	if slices.ContainsFunc(entries, func(e entry) bool { return e.Dir && e.Path == path.Base(at) }) {
		if err = c.command("CWD", at); refuses(err) { // else it is new
			return fmt.Errorf("%w: %w", fs.ErrPermission, err)
		}
	}
	if lost(err) {
		return err
	}
	return fs.ErrNotExist
}

// listsUTC reports whether the listed time of the newest file agrees with MDTM. Many servers list their local time.
func (c *client) listsUTC(prefix string, entries []entry) bool {
	var newest entry
	for _, e := range entries {
		if !e.Dir && !e.Link && e.ModTime.After(newest.ModTime) {
			newest = e
		}
	}
	if newest.Path == "" {
		return false
	}
	info, err := c.describe(prefix+newest.Path, false)
	return err == nil && (info.ModTime.IsZero() || info.ModTime.Equal(newest.ModTime))
}
