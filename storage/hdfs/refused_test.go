//go:build files

package hdfs

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/storage"
	"seikan/storage/storagetest"
)

func TestErrorsNameTheKeyToChange(t *testing.T) {
	t.Parallel()
	hadoop(t)
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	for name, c := range map[string]struct {
		change map[string]string
		words  []string
	}{
		"no rights":      {map[string]string{keyUser: "nobody"}, []string{"nobody", "namespace", keyUser}},
		"dead endpoint":  {map[string]string{keyFS: "hdfs://" + ports.Closed(t)}, []string{keyFS, "connection refused"}},
		"unknown host":   {map[string]string{keyFS: "hdfs://no-such-host.invalid"}, []string{keyFS, "no-such-host.invalid:8020"}},
		"not a NameNode": {map[string]string{keyFS: strings.Replace(web.URL, "http:", "hdfs:", 1)}, []string{keyFS, "RPC port"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			keys := hadoop(t)
			folder := "/user/" + keys[keyUser] + "/" + storagetest.Folder()
			maps.Copy(keys, c.change)
			config, v := Parse(keys, folder)
			if v.Errors() != nil {
				t.Fatal(v.Errors())
			}
			_, err := Open(t.Context(), config)
			storagetest.CheckRefusal(t, err, c.words)
		})
	}
}

func TestServerKilledDuringPut(t *testing.T) {
	seeds.Variation(t) // the gate kills S3
	t.Parallel()
	hadoop(t)
	server := parts.Own(t, "hdfs", "HDFS_REPORT_MS=500")
	t.Run("the next block waits for the block report", func(t *testing.T) { lateBlockReports(t, keysOf(server.Env)) })
	storagetest.KilledServer(t, server, func(t *testing.T) storage.Store {
		return open(t, keysOf(server.Env), "killed")
	})
}

// lateBlockReports writes several blocks. A NameNode that does not know the replicas of a block yet refuses the next one.
func lateBlockReports(t *testing.T, keys map[string]string) {
	keys[keyBlockSize] = "1048576"
	s := open(t, keys, "late")
	want := bytes.Repeat([]byte("0123456789abcdef"), 3<<16+1)
	if _, err := s.Put(t.Context(), "blocks", bytes.NewReader(want)); err != nil {
		t.Fatal(err)
	}
	r, err := s.Get(t.Context(), "blocks", 0, -1)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%d bytes, %v; want %d", len(got), err, len(want))
	}
}

func TestNameNodeFailover(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	hadoop(t)
	server := parts.Own(t, "hdfs", "HDFS_HA=1")
	s := open(t, keysOf(server.Env), "failover")
	if len(s.c.Addresses) != 2 {
		t.Fatalf("the site file names %q", s.c.Addresses)
	}
	if _, err := s.Put(t.Context(), "a", strings.NewReader("before")); err != nil {
		t.Fatal(err)
	}
	server.Run("active", "nn2") // kills the first one
	for _, name := range []string{"a", "b"} {
		if _, err := s.Put(t.Context(), name, strings.NewReader("after")); err != nil {
			t.Error(err)
		}
	}
	page, err := s.List(t.Context(), "", "", 10)
	if err != nil || len(page.Objects) != 2 {
		t.Errorf("%+v (%v)", page, err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

func TestKerberos(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	hadoop(t)
	const ticketLife = 8 * time.Second
	server := parts.Own(t, "hdfs", "HDFS_KERBEROS=1", fmt.Sprintf("HDFS_TICKET_LIFE=%.0f seconds", ticketLife.Seconds()))
	keys := keysOf(server.Env)
	t.Run("conformance", func(t *testing.T) {
		storagetest.RunSmall(t, func(t *testing.T) storage.Store { return open(t, keys, storagetest.Folder()) })
	})
	t.Run("a ticket that ran out", func(t *testing.T) {
		s := open(t, keys, "renewed")
		expired := time.After(ticketLife)
		server.Kill()
		server.Start() // the store needs a new connection
		<-expired
		if _, err := s.Put(t.Context(), "a", strings.NewReader("x")); err != nil {
			t.Error(err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	for name, c := range map[string]struct {
		change map[string]string
		words  []string
	}{
		"no ticket":         {map[string]string{keyPrincipal: "", keyKeytab: "", keyNameService: ""}, []string{keyPrincipal, keyKeytab}},
		"unknown principal": {map[string]string{keyPrincipal: "nobody@PARTS"}, []string{keyPrincipal, keyKeytab, "clock"}},
		"other service":     {map[string]string{keyNameService: "nn/other@PARTS"}, []string{keyNameService}},
	} {
		t.Run(name, func(t *testing.T) {
			given := maps.Clone(keys)
			maps.Copy(given, c.change)
			config, v := Parse(given, "/user/parts/secure")
			if v.Errors() != nil {
				t.Fatal(v.Errors())
			}
			_, err := Open(t.Context(), config)
			storagetest.CheckRefusal(t, err, c.words)
		})
	}
}

func TestNamesWithAColonAreRefused(t *testing.T) {
	t.Parallel()
	s := connectTo(t, nil)
	_, err := s.Put(t.Context(), "a:b", strings.NewReader("x"))
	storagetest.CheckRefusal(t, err, nil)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}
