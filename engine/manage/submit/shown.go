package submit

import (
	"fmt"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

// Shown returns the configuration of a job as people see it: formatted as HOCON, with secrets masked.
func Shown(file *job.File) string { return string(conf.Format(Redact(file.Root))) }

// PlaceAsShown gives every value of a stored job the position that it has in the text of Shown, so that errors name a
// line that people can look up. Jobs are stored on a single line.
func PlaceAsShown(file *job.File) error {
	shown, err := job.Parse("job.conf", []byte(Shown(file)), job.Options{Raw: true})
	if err != nil {
		return fmt.Errorf("read the formatted job file: %w", err)
	}
	copyPositions(file.Root, shown.Root)
	return nil
}

// copyPositions copies positions between trees with the same keys. A masked value may have been an object or a list.
func copyPositions(to, from *conf.Node) {
	to.Pos = from.Pos
	for _, f := range to.Fields {
		if same := from.Get(f.Key); same != nil {
			f.KeyPos = same.KeyPos
			copyPositions(f.Value, same.Value)
		}
	}
	for i, item := range to.Items {
		if i < len(from.Items) {
			copyPositions(item, from.Items[i])
		}
	}
}
