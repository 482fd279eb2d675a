package compress

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

func packWith(t *testing.T, name string, data []byte) []byte {
	t.Helper()
	codec, ok := Find(name)
	if !ok {
		t.Fatal(name)
	}
	var out bytes.Buffer
	w, err := codec.NewWriter(&out)
	if err == nil {
		_, err = w.Write(data)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestCompressedFilesAreRecognized(t *testing.T) {
	t.Parallel()
	text := []byte(strings.Repeat("1,Anna\n", 200))
	for _, name := range []string{"none", "gzip", "zstd", "lz4", "snappy", "lzo"} {
		f := Detect(memory{name: "x", data: packWith(t, name, text)})
		r, err := f.Open(t.Context())
		if err != nil {
			t.Fatal(name, err)
		}
		got, err := io.ReadAll(r)
		if err != nil || !bytes.Equal(got, text) {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
		at, err := f.OpenAt(t.Context())
		if (name == "none" && err != nil) || (name != "none" && !errors.Is(err, plugin.ErrNotSeekable)) {
			t.Errorf("%s: random access: %v", name, err)
		}
		if at != nil {
			at.Close()
		}
	}
}

func TestFilesThatAreNoTextSayWhatTheyAre(t *testing.T) {
	t.Parallel()
	tar := append(make([]byte, 257), "ustar\x00"...)
	for start, want := range map[string]string{
		"PK\x03\x04": "archive_as_directory = true", "PAR1": "parquet", string(tar): "tar archive", string(packWith(t, "gzip", tar)): "tar archive",
		string(packWith(t, "gzip", packWith(t, "zstd", []byte("x")))): "compressed twice",
	} {
		_, err := Detect(memory{name: "data/x.csv", data: []byte(start)}).Open(t.Context())
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "data/x.csv") || !retry.IsPermanent(err) {
			t.Errorf("%.10q: got %v; want %s", start, err, want)
		}
	}
}
