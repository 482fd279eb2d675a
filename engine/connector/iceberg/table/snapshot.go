package table

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/foundation/retry"
)

const (
	// Manifests with up to smallManifest entries are merged into each new one, and no manifest gets more than fullManifest.
	smallManifest = 32
	fullManifest  = 10_000
)

// manifestKind is what the files of a manifest have in common.
type manifestKind struct {
	spec    int
	content ice.ManifestContent
}

func kindOf(f *datafile.File) manifestKind {
	if f.Content == ice.EntryContentData {
		return manifestKind{f.Spec, ice.ManifestContentData}
	}
	return manifestKind{f.Spec, ice.ManifestContentDeletes}
}

// writeSnapshot sets Update.Snapshot if the edit changes files.
func (e *Edit) writeSnapshot(ctx context.Context) error {
	if err := e.dropUnused(ctx); err != nil || len(e.added)+len(e.removed) == 0 {
		return err
	}
	t, parent := e.Table, e.Table.Base(e.Branch)
	s := &catalog.Snapshot{ID: 1 + rand.Int64N(math.MaxInt64), Time: e.Time, SchemaID: &t.SchemaID, ManifestList: e.NewLocation(t.MetadataDir(), "-list.avro")}
	if parent != nil {
		s.Parent = &parent.ID
	}
	e.Snapshot = s
	if t.Version > 1 {
		s.Sequence = e.sequence()
	}
	list, err := e.writeManifests(ctx, parent)
	if err != nil {
		return err
	}
	if t.Version >= 3 {
		s.FirstRowID, s.AddedRows = &t.NextRowID, new(int64)
		for _, m := range list {
			if m.ManifestContent() == ice.ManifestContentData && m.FirstRowID() == nil {
				*s.AddedRows += m.AddedRows() + m.ExistingRows()
			}
		}
	}
	var content bytes.Buffer
	if s.Summary, err = json.Marshal(e.summarize(parent)); err == nil {
		err = ice.WriteManifestList(t.Version, &content, s.ID, s.Parent, &s.Sequence, t.NextRowID, list)
	}
	if err != nil {
		return retry.Permanent(err)
	}
	return t.Files.Write(ctx, s.ManifestList, content.Bytes())
}

// writeManifests rewrites the manifests that lose files. It also merges those that are not much larger than the new ones, which keeps their
// number logarithmic.
func (e *Edit) writeManifests(ctx context.Context, parent *catalog.Snapshot) (list []ice.ManifestFile, _ error) {
	old, err := Manifests(ctx, e.Table, parent)
	if err != nil {
		return nil, err
	}
	writers := map[manifestKind]*manifestWriter{}
	changed := map[string]bool{}
	writerOf := func(f *datafile.File) *manifestWriter {
		kind := kindOf(f)
		if writers[kind] == nil {
			writers[kind] = &manifestWriter{edit: e, content: kind.content, spec: avroSafe(e.Table.Spec(kind.spec)), schema: e.Table.SchemaFor(e.Table.Spec(kind.spec))}
		}
		return writers[kind]
	}
	for _, f := range e.stored {
		changed[e.origin[f]] = changed[e.origin[f]] || e.removed[f.ID()] != nil
	}
	for _, f := range e.added {
		w := writerOf(f)
		entry, err := f.Entry(w.spec, w.schema)
		if err == nil {
			err = w.write(ctx, (*ice.ManifestWriter).Add, entry)
		}
		if err != nil {
			return nil, err
		}
	}
	size := func(m ice.ManifestFile) int { return int(m.AddedDataFiles() + m.ExistingDataFiles()) }
	slices.SortStableFunc(old, func(a, b ice.ManifestFile) int { return size(a) - size(b) })
	merges := e.Table.Properties.GetBool("commit.manifest-merge.enabled", true)
	for _, m := range slices.DeleteFunc(old, func(m ice.ManifestFile) bool { return !isLive(m) }) {
		w := writers[manifestKind{int(m.PartitionSpecID()), m.ManifestContent()}]
		if !changed[m.FilePath()] && (!merges || w == nil || size(m) > max(smallManifest, w.entries) || w.entries+size(m) > fullManifest) {
			list = append(list, m)
			continue
		}
		err := Entries(ctx, e.Table, m, nil, func(entry ice.ManifestEntry, f *datafile.File) error {
			switch {
			case entry.Status() == ice.EntryStatusDELETED:
				return nil
			case e.removed[f.ID()] != nil:
				return writerOf(f).write(ctx, (*ice.ManifestWriter).Delete, entry)
			}
			return writerOf(f).write(ctx, (*ice.ManifestWriter).Existing, entry)
		})
		if err != nil {
			return nil, err
		}
	}
	for _, w := range writers {
		if err := w.flush(ctx); err != nil {
			return nil, err
		}
		list = append(w.done, list...)
	}
	return list, nil
}

// avroSafe replaces the names of partition fields that are invalid in Avro. Readers go by ID.
func avroSafe(spec ice.PartitionSpec) ice.PartitionSpec {
	var fields []ice.PartitionField
	for _, f := range spec.Fields() {
		if valid, _ := regexp.MatchString(`^[A-Za-z_]\w*$`, f.Name); !valid {
			f.Name = fmt.Sprint("_", f.FieldID)
		}
		fields = append(fields, f)
	}
	return ice.NewPartitionSpecID(spec.ID(), fields...)
}

// manifestWriter writes the new manifests of one kind.
type manifestWriter struct {
	edit    *Edit
	spec    ice.PartitionSpec
	content ice.ManifestContent
	schema  *ice.Schema
	buffer  bytes.Buffer
	open    *ice.ManifestWriter
	entries int
	done    []ice.ManifestFile
}

func (w *manifestWriter) write(ctx context.Context, status func(*ice.ManifestWriter, ice.ManifestEntry) error, entry ice.ManifestEntry) (err error) {
	if t := w.edit.Table; w.open == nil {
		w.buffer.Reset()
		w.open, err = ice.NewManifestWriter(t.Version, &w.buffer, w.spec, w.schema, w.edit.Snapshot.ID, ice.WithManifestWriterContent(w.content))
	}
	if err == nil {
		err = status(w.open, entry)
	}
	w.entries++
	if err != nil || w.entries%fullManifest != 0 {
		return retry.Permanent(err)
	}
	return w.flush(ctx)
}

func (w *manifestWriter) flush(ctx context.Context) error {
	if w.open == nil {
		return nil
	}
	location := w.edit.NewLocation(w.edit.Table.MetadataDir(), "-m0.avro")
	_ = w.open.Close() // ToManifestFile returns its error
	m, err := w.open.ToManifestFile(location, int64(w.buffer.Len()))
	if err != nil {
		return retry.Permanent(err)
	}
	w.done, w.open = append(w.done, withEmptyBounds(m)), nil
	return w.edit.Table.Files.Write(ctx, location, w.buffer.Bytes())
}

// withEmptyBounds corrects a new manifest. iceberg-go would store the bound "" as null, and Java's reader would then skip the manifest.
func withEmptyBounds(m ice.ManifestFile) ice.ManifestFile {
	summaries := m.Partitions()
	for _, s := range summaries {
		for _, bound := range []*[]byte{s.LowerBound, s.UpperBound} {
			if bound != nil && *bound == nil {
				*bound = []byte{}
			}
		}
	}
	return ice.NewManifestFile(m.Version(), m.FilePath(), m.Length(), m.PartitionSpecID(), m.SnapshotID()).Partitions(summaries).
		Content(m.ManifestContent()).SequenceNum(m.SequenceNum(), m.MinSequenceNum()).
		AddedFiles(m.AddedDataFiles()).ExistingFiles(m.ExistingDataFiles()).DeletedFiles(m.DeletedDataFiles()).
		AddedRows(m.AddedRows()).ExistingRows(m.ExistingRows()).DeletedRows(m.DeletedRows()).Build()
}

// summarize returns the operation and the counters of the new snapshot.
func (e *Edit) summarize(parent *catalog.Snapshot) ice.Properties {
	added := count(e.added)
	removed := count(slices.Collect(maps.Values(e.removed)))
	out := ice.Properties{"operation": "overwrite", "engine-name": "seikan"}
	before := parent.Properties()
	if added["data-files"] == 0 {
		out["operation"] = "delete"
	} else if len(removed) == 0 && added["delete-files"] == 0 {
		out["operation"] = "append"
	}
	for name, verb := range map[string]string{"data-files": "deleted-", "records": "deleted-", "files-size": "removed-", "delete-files": "removed-", "position-deletes": "removed-", "equality-deletes": "removed-"} {
		if added[name] > 0 {
			out["added-"+name] = fmt.Sprint(added[name])
		}
		if removed[name] > 0 {
			out[verb+name] = fmt.Sprint(removed[name])
		}
		if total, err := strconv.ParseInt(before["total-"+name], 10, 64); err == nil || parent == nil {
			out["total-"+name] = fmt.Sprint(total + added[name] - removed[name])
		}
	}
	maps.Copy(out, e.Summary)
	return out
}

func count(files []*datafile.File) map[string]int64 {
	out := map[string]int64{}
	for _, f := range files {
		switch f.Content {
		case ice.EntryContentData:
			out["data-files"]++
			out["records"] += f.Rows
		case ice.EntryContentPosDeletes:
			out["delete-files"]++
			out["position-deletes"] += f.Rows
		case ice.EntryContentEqDeletes:
			out["delete-files"]++
			out["equality-deletes"] += f.Rows
		}
		out["files-size"] += f.Size
	}
	return out
}
