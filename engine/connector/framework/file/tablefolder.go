package file

import (
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// The folder of a Delta, Hudi, Iceberg or Paimon table also has the files of deleted and replaced rows, and the table's readers do
// not see a file that its log lacks. So such a folder is neither read nor written as a plain one.

var plainFolder = option.Option{Key: "plain_folder", Group: option.Format, Type: option.Bool, Default: false, Since: "0.5.0",
	Doc: "Use the folder of a Delta, Hudi, Iceberg or Paimon table as plain files, without regard to the table's log."}

// The table formats.
const (
	deltaTable   = "Delta Lake"
	hudiTable    = "Hudi"
	icebergTable = "Iceberg"
	paimonTable  = "Paimon"
)

// logFolders are the hidden directories in which table formats keep their logs.
var logFolders = map[string]string{"_delta_log": deltaTable, ".hoodie": hudiTable}

// tableFolder is the folder of a table. The zero value means that there is none.
type tableFolder struct{ format, dir string }

func (t *tableFolder) note(format, dir string) {
	if t.format == "" {
		*t = tableFolder{format, dir}
	}
}

// noteFile notes the table to whose log a file below root belongs. A root inside the log is read as what it is.
func (t *tableFolder) noteFile(root, file string) {
	dir, name := path.Split(file)
	dir = path.Clean(dir)
	switch {
	case strings.HasPrefix(name, ".hoodie_partition_metadata"):
		t.note(hudiTable, dir)
	case dir == path.Clean(root):
	case path.Base(dir) == "metadata" && isIcebergMetadata(name):
		t.note(icebergTable, path.Dir(dir))
	case path.Base(dir) == "schema" && name == "schema-0":
		t.note(paimonTable, path.Dir(dir))
	}
}

// noteEntry is tableAround for a root in an archive, whose directories cannot be asked for. entry is a file that is not listed.
func (t *tableFolder) noteEntry(root, entry string) {
	var owner tableFolder
	owner.noteFile(root, entry)
	if log := path.Dir(entry); logFolders[path.Base(log)] != "" {
		owner.note(logFolders[path.Base(log)], path.Dir(log))
	}
	if owner.format == "" {
		return
	}
	top := abovePartitions(root)
	if top == owner.dir || (owner.format == icebergTable && top == owner.dir+"/data") {
		t.note(owner.format, owner.dir)
	}
}

func isIcebergMetadata(name string) bool {
	return strings.HasSuffix(strings.TrimSuffix(name, ".gz"), ".metadata.json")
}

// tableAt returns the table that has a directory as its folder. A storage that does not answer shows none; the job's own requests fail
// then, or the user may only write.
func tableAt(ctx context.Context, sys System, dir string) tableFolder {
	exists := func(name string) bool {
		_, err := sys.Stat(ctx, path.Join(dir, name))
		return err == nil
	}
	hasMetadata := func() bool {
		entries, err := sys.ReadDir(ctx, path.Join(dir, "metadata"))
		return err == nil && slices.ContainsFunc(entries, func(e Info) bool { return isIcebergMetadata(e.Path) })
	}
	switch { // one request at a time, because an FTP server may limit a user's connections
	case exists("_delta_log"):
		return tableFolder{deltaTable, dir}
	case exists(".hoodie"):
		return tableFolder{hudiTable, dir}
	case hasMetadata():
		return tableFolder{icebergTable, dir}
	case exists("schema/schema-0"):
		return tableFolder{paimonTable, dir}
	}
	return tableFolder{}
}

// tableAround returns the table of which a directory is a partition, a bucket or the data folder.
func (c Connector) tableAround(ctx context.Context, sys System, dir string) tableFolder {
	dir = path.Clean(dir)
	if c.NodeBound != "" {
		dir = realPath(dir)
	}
	top := abovePartitions(dir)
	if top != dir {
		if t := tableAt(ctx, sys, top); t.format != "" {
			return t
		}
	}
	if path.Base(top) != "data" {
		return tableFolder{}
	}
	if t := tableAt(ctx, sys, path.Dir(top)); t.format == icebergTable {
		return t
	}
	return tableFolder{}
}

// abovePartitions returns a directory without the partitions and buckets at the end of its path.
func abovePartitions(dir string) string {
	for strings.Contains(path.Base(dir), "=") || strings.HasPrefix(path.Base(dir), "bucket-") {
		dir = path.Dir(dir)
	}
	return dir
}

// realPath returns the absolute form of a local path without symbolic links, as far as the path exists.
func realPath(p string) string {
	absolute, err := filepath.Abs(p)
	if err != nil {
		return p
	}
	if resolved, err := filepath.EvalSymlinks(absolute); err == nil {
		return resolved
	}
	if parent := filepath.Dir(absolute); parent != absolute {
		return filepath.Join(realPath(parent), filepath.Base(absolute))
	}
	return absolute
}

// guardsTables reports whether a source or sink must stay out of the folders of tables.
func guardsTables(job plugin.Job, opts *option.Values) bool {
	return !opts.Bool(plainFolder.Key) && opts.String("file_format_type") != binaryFormat && job.Has(release.TableFolders)
}

// refuseTableSource fails if a source reads a table's folder, or a part of it. listed is what the listing of root has shown.
func (c Connector) refuseTableSource(ctx context.Context, job plugin.Job, opts *option.Values, sys System, root string, listed tableFolder) error {
	if !guardsTables(job, opts) {
		return nil
	}
	if listed.format == "" {
		listed = c.tableAround(ctx, sys, root)
	}
	if listed.format == "" {
		return nil
	}
	err := advice.Errorf("%s is a table of %s, whose files also have deleted and replaced rows", advice.Place(listed.dir), advice.Plain(listed.format))
	anyway := advice.Set(plainFolder.Key, "true")
	if listed.format == icebergTable {
		return retry.Permanent(advice.Add(err, "read it with the Iceberg connector; to read all files as they are, %s", anyway))
	}
	return retry.Permanent(advice.Add(err, "export the table with a program that reads its log; to read all files as they are, %s", anyway))
}

// refuseTableTarget fails if the sink's directory is a table's folder or a part of it, or if the sink would replace
// the files of a table below it.
func (s *sink) refuseTableTarget(ctx context.Context, exists bool) error {
	if !s.guardsTables {
		return nil
	}
	var t tableFolder
	if exists {
		t = tableAt(ctx, s.sys, s.dir)
	}
	if t.format == "" {
		t = s.connector.tableAround(ctx, s.sys, s.dir)
	}
	if t.format == "" && exists && s.replaces != replacesNothing && s.scope != scopeAll { // the files of subfolders may go
		found, err := filter{}.list(ctx, s.sys, s.dir)
		if err != nil && !permanent(err) { // the save mode meets a permanent error, too, and reports it
			return err
		}
		t = found.table
	}
	if t.format == "" {
		return nil
	}
	err := advice.Errorf("%s is a table of %s, whose files must match its log", advice.Place(t.dir), advice.Plain(t.format))
	anyway := advice.Set(plainFolder.Key, "true").InSink().For(advice.Copy, "use --set sink.plain_folder=true")
	return retry.Permanent(advice.Add(err, "write to another folder; to write there anyway, %s", anyway))
}
