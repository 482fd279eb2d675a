package ftpfile

import (
	"errors"
	"io/fs"
	"path"
)

func (c *client) makeDir(name string) error {
	at := c.at(name)
	if c.command("CWD", at) == nil {
		return nil
	}
	if at != "/" {
		if err := c.makeDir(path.Dir(at)); err != nil {
			return err
		}
	}
	err := c.command("MKD", at)
	if err != nil && c.command("CWD", at) == nil { // somebody else made it
		return nil
	}
	return err
}

// remove deletes a file or an empty directory. A refusal does not tell whether the name is gone, or what it is.
func (c *client) remove(name string) error {
	at := c.at(name)
	err := c.command("DELE", at)
	if !refuses(err) {
		return err
	}
	if err = c.command("RMD", at); !refuses(err) {
		return err
	}
	info, serr := c.stat(name)
	if serr != nil {
		return serr
	}
	if !info.Dir {
		err = c.command("DELE", at) // it may be new
	}
	return denial(err)
}

// removeAll deletes a tree. Others may remove files from it or add some meanwhile, as uploads of a stopped task do.
func (c *client) removeAll(name string) error {
	var err error
	for rounds, empty := 0, 0; rounds < 100 && empty < 2; rounds++ {
		if err = c.remove(name); err == nil || errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if !refuses(err) {
			return err
		}
		entries, lerr := c.list(name)
		if lerr != nil && !refuses(lerr) && !errors.Is(lerr, fs.ErrNotExist) {
			return lerr
		}
		if len(entries) == 0 {
			empty++
		}
		for _, e := range entries {
			remove := c.removeAll
			if e.Link {
				remove = c.remove // not what it leads to
			}
			if err := remove(c.at(name) + "/" + e.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	return err
}

// rename moves a file and replaces another. Some servers refuse that, so the other is deleted first.
func (c *client) rename(from, to string, again bool) error {
	err := c.move(from, to)
	if err == nil || !refuses(err) {
		return err
	}
	if _, serr := c.stat(from); serr != nil {
		if again && errors.Is(serr, fs.ErrNotExist) { // the answer to an earlier call was lost
			_, serr = c.stat(to)
		}
		return serr
	}
	info, serr := c.stat(to)
	switch {
	case serr == nil && info.Dir:
		return c.refusal(to, err)
	case serr == nil:
		if serr = c.remove(to); errors.Is(serr, fs.ErrNotExist) {
			serr = nil
		}
	case errors.Is(serr, fs.ErrNotExist):
		serr = c.makeDir(path.Dir(c.at(to)))
	}
	if serr != nil {
		return serr
	}
	return c.refusal(from, c.move(from, to))
}

func (c *client) move(from, to string) error {
	if _, err := c.query(continued, "RNFR", c.at(from)); err != nil {
		return err
	}
	return c.command("RNTO", c.at(to))
}
