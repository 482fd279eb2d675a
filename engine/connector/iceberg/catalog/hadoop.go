package catalog

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/iceberg/fileio"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/storage"
)

// hadoop is a catalog of directories. A commit creates the file vN.metadata.json if it is absent.
type hadoop struct {
	files     *fileio.Files
	warehouse string
	unsafe    bool
	loaded    sync.Map // the version that Load has returned last, by Name
}

const versionHint = "version-hint.text"

func (h *hadoop) namespaceDir(namespace string) string {
	return h.warehouse + "/" + strings.ReplaceAll(namespace, ".", "/")
}

func (h *hadoop) dir(n Name) string { return h.namespaceDir(n.Namespace) + "/" + n.Table }

func (h *hadoop) file(n Name, version int, codec string) string {
	return fmt.Sprintf("%s/metadata/v%d%s.metadata.json", h.dir(n), version, codec)
}

// versionOf returns the number with which the name of a metadata file begins, or 0.
func versionOf(location, prefix string) (version int) {
	if strings.HasSuffix(location, ".metadata.json") {
		_, _ = fmt.Sscanf(path.Base(location), prefix+"%d", &version)
	}
	return version
}

func (h *hadoop) Tables(ctx context.Context, namespace string) (tables []string, _ error) {
	_, dirs, err := h.files.List(ctx, h.namespaceDir(namespace))
	for _, dir := range dirs {
		if _, inside, _ := h.files.List(ctx, h.dir(Name{namespace, dir})); slices.Contains(inside, "metadata") {
			tables = append(tables, dir)
		}
	}
	return tables, err
}

// newest returns the last of the consecutive metadata files from a version on, or "".
func (h *hadoop) newest(ctx context.Context, n Name, version int) (location string, _ error) {
	for found := true; found; version++ {
		for _, codec := range []string{"", ".gz"} {
			var err error
			if found, err = h.files.Exists(ctx, h.file(n, version, codec)); err != nil {
				return "", err
			} else if found {
				location = h.file(n, version, codec)
				break
			}
		}
	}
	return location, nil
}

func (h *hadoop) Load(ctx context.Context, n Name) (*Table, error) {
	hint, err := h.files.Read(ctx, h.dir(n)+"/metadata/"+versionHint)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	version, _ := strconv.Atoi(strings.TrimSpace(string(hint))) // the listing replaces an invalid hint
	var location string
	// The hint may be stale, with deleted versions after it, so the first load lists the directory.
	if last, ok := h.loaded.Load(n); ok {
		if location, err = h.newest(ctx, n, max(version, last.(int))); err != nil {
			return nil, err
		}
	}
	if location == "" {
		if location, err = h.search(ctx, n); err != nil {
			return nil, err
		}
	}
	h.loaded.Store(n, versionOf(location, "v"))
	return read(ctx, h, h.files, n, location)
}

func (h *hadoop) search(ctx context.Context, n Name) (string, error) {
	names, _, err := h.files.List(ctx, h.dir(n)+"/metadata")
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasSuffix(name, ".metadata.json") })
	if len(names) == 0 {
		return "", cmp.Or(err, ErrNotFound)
	}
	last := slices.MaxFunc(names, func(a, b string) int { return versionOf(a, "v") - versionOf(b, "v") })
	if versionOf(last, "v") == 0 {
		return "", retry.Permanent(fmt.Errorf("%s belongs to a REST, Hive or other catalog; connect to that catalog", h.dir(n)))
	}
	return h.dir(n) + "/metadata/" + last, nil
}

func (h *hadoop) Create(ctx context.Context, n Name, d Definition) error {
	data, err := d.metadata(h.dir(n), time.Now())
	if err == nil {
		err = h.create(ctx, h.file(n, 1, ""), data)
	}
	if err != nil {
		return err
	}
	return h.hint(ctx, n, 1)
}

func (h *hadoop) create(ctx context.Context, location string, data []byte) error {
	err := h.files.CreateIfAbsent(ctx, location, data)
	if errors.Is(err, storage.ErrNotSupported) {
		if !h.unsafe {
			return retry.Permanent(advice.Errorf(
				"%s has no atomic create-if-absent, so two writers of a Hadoop catalog could lose a commit; "+
					"use a REST or Hive catalog, or %s if this job is the only writer",
				advice.Place(h.warehouse), advice.Set("allow_unsafe_commits", "true")))
		}
		if found, err := h.files.Exists(ctx, location); found || err != nil {
			return cmp.Or(err, ErrConflict)
		}
		return h.files.Replace(ctx, location, data)
	}
	if errors.Is(err, fs.ErrExist) {
		return ErrConflict
	}
	return err
}

func (h *hadoop) hint(ctx context.Context, n Name, version int) error {
	return h.files.Replace(ctx, h.dir(n)+"/metadata/"+versionHint, []byte(strconv.Itoa(version)))
}

func (h *hadoop) Commit(ctx context.Context, base *Table, u *Update) (*Table, error) {
	if !fileio.Contains(h.dir(base.Name), base.Location+"/") {
		return nil, retry.Permanent(fmt.Errorf("the table is in %s, but its files are in %s; a moved or copied table cannot be changed", h.dir(base.Name), base.Location))
	}
	version, codec := versionOf(base.metadataLocation, "v")+1, ""
	if strings.EqualFold(base.Properties["write.metadata.compression-codec"], "gzip") { // all writers must compete for the same name
		codec = ".gz"
	}
	location := h.file(base.Name, version, codec)
	return commitFile(ctx, base, u, location, func(_ *Metadata, data []byte) error {
		if codec != "" {
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(data) // a buffer cannot fail
			w.Close()
			data = packed.Bytes()
		}
		if err := h.create(ctx, location, data); err != nil {
			return err
		}
		// The name is also free if base is so old that its successor was deleted.
		if found, err := h.files.Exists(ctx, base.metadataLocation); !found {
			return cmp.Or(err, ErrConflict)
		}
		return h.hint(ctx, base.Name, version)
	})
}

func (h *hadoop) Drop(ctx context.Context, t *Table) error {
	if err := h.files.RemoveAll(ctx, h.dir(t.Name)+"/metadata"); err != nil {
		return err
	}
	return h.files.RemoveAll(ctx, h.dir(t.Name)+"/data")
}
