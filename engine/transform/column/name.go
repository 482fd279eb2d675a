package column

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// CheckName returns a problem if name, which the option key gives to a column, is empty.
func CheckName(opts *option.Values, key, name string) error {
	if name == "" {
		return opts.Problem(key, "a name", "the name of a column is empty")
	}
	return nil
}

// At moves a problem with a Map option to the position of one of its entries.
func At(pos conf.Pos, err error) error {
	if d, ok := err.(conf.Diagnostic); ok && pos.Line > 0 {
		d.Pos = pos
		return d
	}
	return err
}
