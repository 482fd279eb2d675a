package schema

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"seikan/engine/connector/jdbc/replaytest"
)

var update = flag.Bool("update", false, "rewrite the results in the scripts and, with the tag databases, the recordings")

// recordings has the files of package replaytest by their names. They repeat the same catalogs, so they are compressed together.
type recordings map[string]string

func readRecordings(t *testing.T, file string) recordings {
	r := recordings{}
	packed, err := os.ReadFile(file)
	if os.IsNotExist(err) && *update {
		return r
	}
	must(t, err)
	in, err := zstd.NewReader(bytes.NewReader(packed))
	must(t, err)
	defer in.Close()
	must(t, json.NewDecoder(in).Decode(&r))
	return r
}

func (r recordings) write(t *testing.T, file string) {
	text, err := json.Marshal(r)
	must(t, err)
	out, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	must(t, err)
	must(t, os.WriteFile(file, out.EncodeAll(text, nil), 0o644))
}

// open returns an empty database. It changes the working directory, after which replaytest.Server names the database.
func (r recordings) open(t *testing.T, product, role string) *database {
	if product == "sqlite" {
		return newSQLite(t)
	}
	name := strings.ReplaceAll(strings.TrimPrefix(t.Name(), "Test"), "/", ".") + ".wire"
	folder := filepath.Join(t.TempDir(), role)
	file, key := filepath.Join(folder, "testdata", name), role+" of "+name
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte(r[key]), 0o644))
	t.Chdir(folder)
	t.Cleanup(func() {
		text, err := os.ReadFile(file)
		must(t, err)
		r[key] = string(text)
	})
	return newServer(t, replaytest.Server(t, product))
}
