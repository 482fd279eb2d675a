//go:build files

package objects

import (
	"bytes"
	"errors"
	"io/fs"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/blobs"
	"seikan/engine/plugin/endpoint"
	"seikan/storage/azure"
)

func TestAzureMovesALargeFileOnceWithoutADownload(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	server := blobs.SharedAzure(t)
	var interrupts atomic.Bool
	proxy := server.Behind(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/staged") {
			t.Error("the file is downloaded")
		}
		if r.Method == http.MethodDelete && interrupts.Load() {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		server.Forward(w, r)
	})
	c, _ := azure.Parse(proxy.Keys(), "")
	store, err := azure.Open(ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	sys := New(store, "azure", strings.NewReplacer(), nil)
	sys.copiesNew = true
	dir := folder(t, sys)
	from, to := dir+"/staged", dir+"/final"
	if _, err := store.Put(ctx, key(from), bytes.NewReader(make([]byte, firstPart+1))); err != nil {
		t.Fatal(err)
	}
	foreignBlock := endpoint.Request{Method: http.MethodPut, Body: []byte("x"),
		URL: proxy.Endpoint + "/" + proxy.Container + "/" + key(to) + "?comp=block&blockid=YWJj"}
	if _, err := foreignBlock.Send(ctx, http.DefaultClient); err != nil {
		t.Fatal(err)
	}

	interrupts.Store(true)
	if err := sys.RenameNew(ctx, from, to); err == nil {
		t.Error("the move was not interrupted")
	}
	interrupts.Store(false)
	if err := sys.RenameNew(ctx, from, dir+"/other"); err != nil {
		t.Fatal(err)
	}
	if info, err := sys.Stat(ctx, to); err != nil || info.Size != firstPart+1 {
		t.Errorf("%+v, %v", info, err)
	}
	for _, path := range []string{from, from + movedSuffix, dir + "/other"} {
		if _, err := sys.Stat(ctx, path); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %v", path, err)
		}
	}
}
