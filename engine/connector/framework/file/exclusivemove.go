package file

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"seikan/engine/foundation/retry"
)

// Exclusive is a System that can move a file without ever replacing another one. A System that cannot has a moment in
// which it can replace a file that another job creates under the same name.
type Exclusive interface {
	// RenameNew is like Rename, but fails with fs.ErrExist if there is a file called to. If an earlier call moved the
	// file and was interrupted, whatever the new name was, it completes that call.
	RenameNew(ctx context.Context, from, to string) error
}

// place moves a file into path. A file of another transaction is only replaced by replace_files = NAME: names with the
// transaction or a UUID are free, and other names get the next free number.
func (c *committer) place(ctx context.Context, t *transaction, f written) (final string, err error) {
	from, to := t.from(f), t.to(f)
	if c.sink.naming.unique() || c.sink.mayOverwrite(t, f) {
		return to, c.sink.sys.Rename(ctx, from, to)
	}
	err = c.renameNew(ctx, from, to)
	if !errors.Is(err, fs.ErrExist) {
		return to, err
	}
	if c.sink.binary() {
		same, err := c.sameContent(ctx, from, to)
		switch {
		case err != nil:
			return to, err
		case same:
			return to, c.sink.sys.Remove(ctx, from)
		case f.More:
			return to, retry.Permanent(fmt.Errorf("%s exists and has different content; it is not replaced: "+
				"delete it, or write to another directory", to))
		}
	}
	stem, extension := c.sink.naming.split(f.Name)
	for {
		n, err := c.free(ctx, path.Dir(to), stem, extension)
		if err != nil {
			return to, err
		}
		other := path.Join(path.Dir(to), stem+"_"+strconv.Itoa(n)+extension)
		if err := c.renameNew(ctx, from, other); !errors.Is(err, fs.ErrExist) {
			if err == nil && t.Replaces == replacesNothing { // else the other file is the job's own
				c.besides.Do(func() {
					c.task.Log.Warn("a file with this name already exists; the new one gets the next free number. To keep the name, delete the old file first",
						"exists", to, "new", other)
				})
			}
			return other, err
		}
	}
}

func (c *committer) renameNew(ctx context.Context, from, to string) error {
	if x, ok := c.sink.sys.(Exclusive); ok {
		return x.RenameNew(ctx, from, to)
	}
	if _, err := c.sink.sys.Stat(ctx, from); err != nil {
		return err
	}
	if _, err := c.sink.sys.Stat(ctx, to); err == nil {
		return fmt.Errorf("%s: %w", to, fs.ErrExist)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return c.sink.sys.Rename(ctx, from, to)
}

// split returns the parts of a file name before and after its number.
func (n naming) split(name string) (stem, extension string) {
	extension = n.extension
	if extension == "" || !strings.HasSuffix(name, extension) {
		extension = path.Ext(name)
	}
	stem = strings.TrimSuffix(name, extension)
	if before, number, ok := cutLast(stem, "_"); ok && !n.single && n.expression != "" && isNumber(number) {
		stem = before
	}
	return stem, extension
}

func cutLast(s, sep string) (before, after string, found bool) {
	i := strings.LastIndex(s, sep)
	if i < 0 {
		return s, "", false
	}
	return s[:i], s[i+len(sep):], true
}

func isNumber(s string) bool {
	n, err := strconv.Atoi(s)
	return err == nil && n >= 0 && strconv.Itoa(n) == s
}

// free returns the number after the highest one that files in a directory have. The directory is listed once.
func (c *committer) free(ctx context.Context, dir, stem, extension string) (int, error) {
	c.once.Lock()
	defer c.once.Unlock()
	key := dir + "\x00" + stem + "\x00" + extension
	n, known := c.numbers[key]
	if !known {
		entries, err := c.sink.sys.ReadDir(ctx, dir)
		if err != nil {
			return 0, err
		}
		for _, e := range entries {
			name, ok := strings.CutPrefix(path.Base(e.Path), stem+"_")
			if number, has := strings.CutSuffix(name, extension); ok && has && isNumber(number) {
				used, _ := strconv.Atoi(number) // isNumber has checked it
				n = max(n, used)
			}
		}
	}
	if c.numbers == nil {
		c.numbers = map[string]int{}
	}
	c.numbers[key] = n + 1
	return n + 1, nil
}

// sameContent compares two files.
func (c *committer) sameContent(ctx context.Context, a, b string) (bool, error) {
	one, err := c.sink.sys.Stat(ctx, a)
	if err != nil {
		return false, err
	}
	two, err := c.sink.sys.Stat(ctx, b)
	if err != nil || one.Size != two.Size || two.Dir {
		return false, err
	}
	x, err := c.sink.sys.Open(ctx, a)
	if err != nil {
		return false, err
	}
	defer x.Close()
	y, err := c.sink.sys.Open(ctx, b)
	if err != nil {
		return false, err
	}
	defer y.Close()
	p, q := make([]byte, wholeBuffer), make([]byte, wholeBuffer)
	for left := one.Size; left > 0; {
		n := min(left, wholeBuffer)
		if _, err := io.ReadFull(x, p[:n]); err != nil {
			return false, fmt.Errorf("read %s: %w", a, err)
		}
		if _, err := io.ReadFull(y, q[:n]); err != nil {
			return false, fmt.Errorf("read %s: %w", b, err)
		}
		if !bytes.Equal(p[:n], q[:n]) {
			return false, nil
		}
		left -= n
	}
	return true, nil
}
