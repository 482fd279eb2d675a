package file

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
)

// nullPartition is Hive's name for the partition with null and empty strings.
const nullPartition = "__HIVE_DEFAULT_PARTITION__"

// partitionNames returns the keys of the k=v directories in the path of a file, outermost first.
func partitionNames(file string) []string {
	var names []string
	for dir := range strings.SplitSeq(path.Dir(file), "/") {
		if k, _, ok := strings.Cut(dir, "="); ok && k != "" && !slices.Contains(names, k) {
			names = append(names, k)
		}
	}
	return names
}

// partitionValue returns the value of key in the path of a file. ok is false if it is null or the path has no such
// directory.
func partitionValue(file, key string) (value string, ok bool) {
	for dir := range strings.SplitSeq(path.Dir(file), "/") {
		if k, v, is := strings.Cut(dir, "="); is && k == key && v != nullPartition {
			value, ok = v, true
		}
	}
	if plain, err := url.PathUnescape(value); err == nil {
		value = plain
	}
	return value, ok
}

// unreadPartitions returns a difference for each name of a k=v directory below the table's path that is no column.
func (t *table) unreadPartitions() (found []report.Difference) {
	if !t.readsAllPartitions {
		return nil
	}
	for f := range t.found.files.all() {
		if !strings.Contains(f.Path, "=") {
			continue
		}
		for _, name := range partitionNames(relative(t.root, f.Path)) {
			isKnown := slices.ContainsFunc(found, func(d report.Difference) bool { return d.Column == name })
			if t.schema.Index(name) < 0 && !isKnown {
				found = append(found, report.Difference{Code: report.ColumnOmitted, Column: name, Example: f.Path,
					Cause:  "some files are in partition directories that the first file lacks, so their values are not read",
					Remedy: "move all files into such directories, or read each layout separately"})
			}
		}
	}
	return found
}
