//go:build files

package endtoend

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed/clock"
	"seikan/appliance/testbed/lacking"
	"seikan/appliance/testbed/parts"
	"seikan/storage/open"
)

// TestAStorageThatCannotBeUsedIsRefusedAtStart starts nodes with common configuration errors against real
// servers. Each node must exit, name the key to change, and show no secret.
func TestAStorageThatCannotBeUsedIsRefusedAtStart(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	const wrong, nowhere = "wrong-secret-value", "no-such-host.invalid"
	for _, c := range []struct {
		kind, what, key, value string
		says                   string // text in the message; default: the key
	}{
		{open.S3, "unknown access key", "fs.s3a.access.key", "nobody", ""},
		{open.S3, "wrong secret", "fs.s3a.secret.key", wrong, "change fs.s3a.secret.key"},
		{open.S3, "missing bucket", "s3.bucket", "s3a://no-such-bucket", "create the bucket no-such-bucket"},
		{open.S3, "unknown host", "fs.s3a.endpoint", "http://" + nowhere, ""},
		{open.S3, "another server", "fs.s3a.endpoint", web.URL, ""},
		{open.OSS, "unknown access key", "fs.oss.accessKeyId", "nobody", ""},
		{open.OSS, "wrong secret", "fs.oss.accessKeySecret", wrong, "change fs.oss.accessKeySecret"},
		{open.OSS, "missing bucket", "oss.bucket", "oss://no-such-bucket", "create the bucket no-such-bucket"},
		{open.OSS, "unknown host", "fs.oss.endpoint", "http://" + nowhere, ""},
		{open.OSS, "another server", "fs.oss.endpoint", web.URL, ""},
		{open.Swift, "unknown user", "swift.user", "parts:nobody", ""},
		{open.Swift, "wrong key", "swift.key", wrong, "change swift.user and swift.key"},
		{open.Swift, "missing container", "swift.container", "no-such-container", "create the container no-such-container"},
		{open.Swift, "unknown host", "swift.auth-url", "http://" + nowhere + "/auth/v1.0", ""},
		{open.Swift, "another server", "swift.auth-url", web.URL + "/auth/v1.0", ""},
		{open.HDFS, "no rights", "remote_user", "nobody", "let the user nobody read and write"},
		{open.HDFS, "unknown host", "fs.defaultFS", "hdfs://" + nowhere + ":8020", ""},
		{open.Local, "no folder can be made", "namespace", "/proc/seikan", "/proc/seikan"},
	} {
		t.Run(c.kind+"/"+c.what, func(t *testing.T) {
			t.Parallel()
			keys, folder := storageKeys(t, c.kind)
			keys["namespace"] = folder
			secret := keys[map[string]string{open.S3: "fs.s3a.secret.key", open.OSS: "fs.oss.accessKeySecret", open.Swift: "swift.key"}[c.kind]]
			keys[c.key] = c.value
			if c.says == "" {
				c.says = c.key
			}
			out := refused(t, keys)
			if !strings.Contains(out, c.says) || strings.Contains(out, wrong) || (secret != "" && strings.Contains(out, secret)) {
				t.Errorf("want %q, and no secret, in\n%s", c.says, out)
			}
		})
	}
}

// TestAWrongClockIsWarnedOfAndSignaturesHold: MinIO and the OSS server reject signatures that are an hour off.
// Their SDKs take the server's time from the response and sign again. The node must run, and say which clock to
// correct.
func TestAWrongClockIsWarnedOfAndSignaturesHold(t *testing.T) {
	t.Parallel()
	if runtime.GOARCH != "amd64" {
		lacking.Skip(t, "a clock can be shifted on amd64 only")
	}
	for _, kind := range []string{open.S3, open.OSS} {
		for _, ahead := range []time.Duration{time.Hour, -time.Hour} {
			t.Run(kind+"/"+ahead.String(), func(t *testing.T) {
				if (kind == open.S3) != (ahead > 0) {
					seeds.Variation(t)
				}
				t.Parallel()
				keys, folder := storageKeys(t, kind)
				keys["namespace"] = folder
				patient := checkpointsAt(keys)
				patient.Timeout = wait.Timeout // only a rejected signature may fail a checkpoint
				c := newCluster(t, 1, patient)
				began := time.Now()
				c.Nodes[0].StartWith(func(cmd *exec.Cmd) error { return clock.Start(cmd, ahead) })
				c.WaitHealthy()
				// Servers may return the time in whole seconds, and the measurement includes the delay of a response.
				most := time.Since(began) + 2*time.Second
				warned := 0
				for by := -time.Second; by <= most; by += time.Second {
					warned += c.Logged("WARN", "the clock of this machine differs from that of the storage", fmt.Sprintf("ahead=%s", ahead+by))
				}
				if warned != 1 {
					t.Errorf("%d words of the clock:\n%s", warned, c.Nodes[0].Log())
				}
				c.Nodes[0].Run("seatunnel.sh", "-c", c.file("endless.conf", endless), "--async", "--set-job-id", "4711")
				c.WaitStatus("4711", "RUNNING")
				c.complete("4711", 2)
				if n := c.Logged("checkpoint failed"); n > 0 {
					t.Errorf("%d checkpoints failed", n)
				}
			})
		}
	}
}

// TestAStorageThatDoesNotAnswerIsWarnedOfAtStart: a storage that is offline looks like one that never existed,
// so the node runs and names the key.
func TestAStorageThatDoesNotAnswerIsWarnedOfAtStart(t *testing.T) {
	t.Parallel()
	dead := ports.Closed(t)
	web := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(web.Close)
	for _, c := range []struct{ kind, key, value, says string }{
		{open.S3, "fs.s3a.endpoint", "http://" + dead, "connection refused"},
		{open.OSS, "fs.oss.endpoint", "http://" + dead, "connection refused"},
		{open.Swift, "swift.auth-url", "http://" + dead + "/auth/v1.0", "connection refused"},
		{open.HDFS, "fs.defaultFS", "hdfs://" + dead, "connection refused"},
		{open.HDFS, "fs.defaultFS", strings.Replace(web.URL, "http:", "hdfs:", 1), "RPC port"},
	} {
		t.Run(c.kind+"/"+c.says, func(t *testing.T) {
			t.Parallel()
			keys, folder := storageKeys(t, c.kind)
			keys["namespace"], keys[c.key] = folder, c.value
			p := startCluster(t, 1, checkpointsAt(keys))
			if p.Logged("WARN", "is not available", c.key, c.says) == 0 {
				t.Errorf("want %q and %q in\n%s", c.key, c.says, p.Nodes[0].Log())
			}
		})
	}
}

// TestKerberosIsRefusedAtStart uses its own realm. The node gets tickets from the keytab, so they cannot be
// expired at startup, but the principal or keytab can be wrong.
func TestKerberosIsRefusedAtStart(t *testing.T) {
	seeds.Variation(t) // storage/hdfs tests the errors with a realm of its own
	t.Parallel()
	s := parts.Own(t, open.HDFS, "HDFS_KERBEROS=1")
	given, folder := keysOf(open.HDFS, s.Env)
	given["namespace"] = folder
	maps.Copy(given, map[string]string{"kerberosPrincipal": s.Env["HDFS_PRINCIPAL"], "kerberosKeytabFilePath": s.Env["HDFS_KEYTAB"], "krb5_path": s.Env["HDFS_KRB5"],
		"seatunnel.hadoop.dfs.namenode.kerberos.principal": s.Env["HDFS_NAMENODE_PRINCIPAL"]})
	for _, c := range []struct {
		what   string
		change map[string]string
		ahead  time.Duration
		says   []string
	}{
		{"no ticket", map[string]string{"kerberosPrincipal": "", "kerberosKeytabFilePath": "", "seatunnel.hadoop.dfs.namenode.kerberos.principal": ""}, 0, []string{"kerberosPrincipal", "kerberosKeytabFilePath"}},
		{"unknown principal", map[string]string{"kerberosPrincipal": "nobody@PARTS"}, 0, []string{"kerberosPrincipal nobody@PARTS"}},
		{"a clock ahead", nil, time.Hour, []string{"clock of this machine"}},
		{"an account that ran out", nil, 0, []string{"kerberosPrincipal " + s.Env["HDFS_PRINCIPAL"]}}, // must be last, since the account stays expired
	} {
		t.Run(c.what, func(t *testing.T) {
			if c.ahead != 0 && runtime.GOARCH != "amd64" {
				lacking.Skip(t, "a clock can be shifted on amd64 only")
			}
			keys := maps.Clone(given)
			maps.Copy(keys, c.change)
			if c.what == "an account that ran out" {
				data := filepath.Dir(s.Env["HDFS_KRB5"])
				cmd := exec.Command("kadmin.local", "-q", `modprinc -expire "2 days ago" `+s.Env["HDFS_PRINCIPAL"])
				cmd.Env = append(os.Environ(), "KRB5_CONFIG="+s.Env["HDFS_KRB5"], "KRB5_KDC_PROFILE="+filepath.Join(data, "kdc.conf"))
				if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "modified") {
					t.Fatalf("%v\n%s", err, out)
				}
			}
			start := func(cmd *exec.Cmd) error {
				if c.ahead == 0 {
					return cmd.Start()
				}
				return clock.Start(cmd, c.ahead)
			}
			if c.what == "no ticket" { // the NameNode rejects the request or closes the connection, which may be temporary
				n := newCluster(t, 1, checkpointsAt(keys))
				n.Nodes[0].StartWith(start)
				wait.For(n.t, "the keys are named", func() bool { return n.Logged(c.says...) > 0 })
				return
			}
			out := refusedBy(t, keys, start)
			for _, w := range c.says {
				if !strings.Contains(out, w) {
					t.Errorf("want %q in\n%s", w, out)
				}
			}
		})
	}
}
