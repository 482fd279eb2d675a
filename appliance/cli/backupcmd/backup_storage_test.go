package backupcmd

import (
	"maps"
	"strings"
	"testing"

	"seikan/storage/open"
)

func TestBackupURLSelectsTheStorage(t *testing.T) {
	t.Parallel()
	mapStore := map[string]string{"storage.type": "s3", "s3.bucket": "s3a://configured", "namespace": "/of/the/map-store",
		"fs.s3a.access.key": "a", "fs.s3a.secret.key": "s", "fs.s3a.endpoint": "http://127.0.0.1:9"}
	s3 := []string{"fs.s3a.access.key=a", "fs.s3a.secret.key=s"}
	oss := []string{"fs.oss.accessKeyId=a", "fs.oss.accessKeySecret=s", "fs.oss.endpoint=oss.example.com"}
	swift := []string{"swift.auth-url=http://127.0.0.1:9/v3", "swift.user=u", "swift.key=p"}
	for _, c := range []struct {
		url      string
		set      []string
		given    map[string]string
		kind     string
		location string // as storage/open understands it
	}{
		{"", nil, mapStore, open.S3, "s3://configured/of/the/map-store/"},
		{"", []string{"namespace=/other"}, mapStore, open.S3, "s3://configured/other/"},
		{"s3a://b/dir/imap", s3, nil, open.S3, "s3://b/dir/imap/"},
		{"s3://b/dir", s3, nil, open.S3, "s3://b/dir/"},
		{"s3n://b/dir/", s3, nil, open.S3, "s3://b/dir/"},
		{"S3A://b", s3, nil, open.S3, "s3://b/"},
		{"s3a://b/dir", nil, mapStore, open.S3, "s3://b/dir/"}, // with the keys of the map-store
		{"oss://b/dir/imap", oss, nil, open.OSS, "oss://b/dir/imap/"},
		{"abfss://box@acct.dfs.core.windows.net/dir", nil, nil, open.Azure, "az://box/dir/"},
		{"az://box", []string{"azure.account=acct"}, nil, open.Azure, "az://box/"},
		{"gs://b/dir", nil, nil, open.GCS, "gs://b/dir/"},
		{"oss://b", oss, nil, open.OSS, "oss://b/"},
		{"oss://b/dir", oss, mapStore, open.OSS, "oss://b/dir/"}, // of a different kind than the map-store
		{"swift://c/dir/imap", swift, nil, open.Swift, "swift://c/dir/imap/"},
		{"swift://c.x", swift, mapStore, open.Swift, "swift://c.x/"}, // a name may have dots
		{"hdfs://namenode:9000/dir/imap", nil, nil, open.HDFS, "hdfs://namenode:9000/dir/imap/"},
		{"hdfs://namenode:9000", nil, nil, open.HDFS, "hdfs://namenode:9000/"},
		{"HDFS://namenode:9000/dir", nil, mapStore, open.HDFS, "hdfs://namenode:9000/dir/"},
		{"hdfs://ns/dir", []string{"dfs.nameservices=ns", "dfs.ha.namenodes.ns=a,b", "dfs.namenode.rpc-address.ns.a=n1:9000", "dfs.namenode.rpc-address.ns.b=n2:9000"}, nil,
			open.HDFS, "hdfs://ns/dir/"},
		{"file:///mnt/imap", nil, nil, open.Local, "/mnt/imap/"},
		{"file:/mnt/imap", nil, mapStore, open.Local, "/mnt/imap/"},
		{"/mnt/imap", nil, mapStore, open.Local, "/mnt/imap/"},
	} {
		given := maps.Clone(c.given)
		if given == nil {
			given = map[string]string{}
		}
		p := backupPlace{url: c.url, set: c.set}
		if err := p.place(given); err != nil {
			t.Errorf("%q: %v", c.url, err)
			continue
		}
		s, errs := open.Parse("hdfs", given)
		if errs != nil || s.Kind != c.kind || s.Location != c.location {
			t.Errorf("%q is %s %s, expected %s %s: %v", c.url, s.Kind, s.Location, c.kind, c.location, errs)
		}
	}
	for url, want := range map[string]string{"ftp://x/y": "expected file, s3a, az, abfss, gs, oss, swift or hdfs", "s3a:///dir": "bucket", "oss://": "bucket", "swift:///dir": "container", "hdfs:///dir": "host"} {
		p := backupPlace{url: url}
		if err := p.place(map[string]string{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", url, err)
		}
	}
	p := backupPlace{set: []string{"fs.s3a.secret.key"}}
	if err := p.place(map[string]string{}); err == nil || !strings.Contains(err.Error(), "KEY=VALUE") {
		t.Errorf("a --set without a value: %v", err)
	}
}
