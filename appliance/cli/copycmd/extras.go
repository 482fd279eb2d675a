package copycmd

import (
	"errors"
	"strconv"

	"github.com/spf13/pflag"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// copyExtras are the flags of copy that stand for one option each.
type copyExtras struct{ limit, nameColumn string }

func (e *copyExtras) addFlags(f *pflag.FlagSet) {
	f.StringVar(&e.limit, "limit", "", "copy only the first `N` rows of one table, and report it if the source has more")
	f.StringVar(&e.nameColumn, "file-name-column", "", "add a `COLUMN` with the name of each row's file")
}

// applyExtras sets the options of the flags in a copy.
func (r *Request) applyExtras(c *jobgen.Copy) error {
	if name := r.extras.nameColumn; name != "" {
		if plugin.FindSpec("source", c.From.Scheme.Plugin).Find(file.NameColumn.Key) == nil {
			return errors.New("--file-name-column is for a source that reads files")
		}
		c.From.Settings = append(c.From.Settings, conf.Entry(file.NameColumn.Key, name))
	}
	if r.extras.limit == "" {
		return nil
	}
	rows, err := strconv.Atoi(r.extras.limit)
	switch {
	case err != nil || rows < 1:
		return errors.New("--limit expects a number of rows, at least 1")
	case r.follows || r.cursors != nil:
		return errors.New("--limit cannot be used with --follow or --incremental, which would take the copy for complete")
	case c.IsDatabase():
		return errors.New("--limit is for one table; name it in the URL of the source")
	}
	c.Env = append(c.Env, conf.Entry(plan.MaxRowsKey, rows))
	return nil
}
