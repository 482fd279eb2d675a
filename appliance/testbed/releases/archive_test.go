//go:build releases

package releases

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
)

// pack writes the files and folders of the site to an archive, except for the named ones.
func (s *site) pack(file string, except ...string) {
	s.t.Helper()
	var packed bytes.Buffer
	compressor, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	must(s.t, err)
	archive := tar.NewWriter(compressor)
	must(s.t, fs.WalkDir(os.DirFS(s.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains(except, name) {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		header := &tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: int64(info.Mode().Perm()), ModTime: info.ModTime()}
		var content string
		if !entry.IsDir() {
			content = s.read(name)
			header.Typeflag, header.Size = tar.TypeReg, int64(len(content))
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		_, err = io.WriteString(archive, content)
		return err
	}))
	must(s.t, archive.Close())
	must(s.t, compressor.Close())
	must(s.t, os.WriteFile(file, packed.Bytes(), 0o644))
}

// unpack adds the files of an archive to the site, and adapts them to its ports and to the current date.
func (s *site) unpack(file string) {
	s.t.Helper()
	packed, err := os.ReadFile(file)
	must(s.t, err)
	decompressor, err := zstd.NewReader(bytes.NewReader(packed))
	must(s.t, err)
	defer decompressor.Close()
	for archive := tar.NewReader(decompressor); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(s.t, err)
		path := s.path(header.Name)
		mode := header.FileInfo().Mode().Perm()
		if header.Typeflag == tar.TypeDir {
			must(s.t, os.MkdirAll(path, mode))
			continue
		}
		content, err := io.ReadAll(archive)
		must(s.t, err)
		must(s.t, os.WriteFile(path, content, mode))
		must(s.t, os.Chtimes(path, header.ModTime, header.ModTime))
	}
	s.configure()
	s.renewLocalJobs()
	s.renewRejectedRows()
}

// renewRejectedRows moves the files of rejected rows to the present. They expire 30 days after the time in their names.
func (s *site) renewRejectedRows() {
	s.t.Helper()
	files, err := filepath.Glob(s.path("checkpoints", "seikan-rejected", "*", "*.json"))
	must(s.t, err)
	for _, file := range files {
		_, rest, _ := strings.Cut(filepath.Base(file), "-")
		must(s.t, os.Rename(file, fmt.Sprintf("%s/%d-%s", filepath.Dir(file), time.Now().UnixMilli(), rest)))
	}
}

// renewLocalJobs moves the ends of the local jobs to the present. They expire after 90 days, which no setting
// changes, and samples get older than that.
func (s *site) renewLocalJobs() {
	s.t.Helper()
	file := filepath.Join(localState, "local.db")
	if !s.exists(file) {
		return
	}
	db := s.sqlite(file)
	var age int64
	must(s.t, db.QueryRow("SELECT coalesce(? - max(finish_ms), 0) FROM job", time.Now().UnixMilli()).Scan(&age))
	for _, table := range []string{"job", "job_run"} {
		db.exec("UPDATE "+table+" SET submit_ms = submit_ms + ?1, start_ms = start_ms + ?1, finish_ms = finish_ms + ?1", age)
	}
	must(s.t, db.Close())
}
