package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/db/state"
	_ "seikan/engine/connector/console"
	_ "seikan/engine/connector/localfile"
	"seikan/engine/manage/submit"
)

// TestAJobCannotReachTheNodesOwnFiles: jobs run with the permissions of the node's user, who can read the
// cluster key and write the state.
func TestAJobCannotReachTheNodesOwnFiles(t *testing.T) {
	secrets, credentials := t.TempDir(), t.TempDir()
	storage := t.TempDir()
	referenced := t.TempDir()
	keytabs := t.TempDir()
	c := startCluster(t, 1, func(cfg *config.Config) {
		cfg.Secrets.Directory = secrets
		cfg.CredentialsDir = credentials
		cfg.Referenced = []string{referenced + "/a"}
		cfg.Checkpoint.Storage.Keytab = keytabs + "/a"
		cfg.Logs.Dir = storage // which the jobs below also use for data
	})
	rejected := filepath.Join(storage, "seikan-rejected", "1")
	if err := errors.Join(os.MkdirAll(rejected, 0o700), os.Mkdir(storage+"/links", 0o700), os.Symlink(rejected+"/a", storage+"/links/a")); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{secrets, credentials, rejected, referenced, keytabs} {
		if err := os.WriteFile(dir+"/a", []byte("private"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(storage+"/job-1.log.2026-01-31-1", []byte("private"), 0o600); err != nil {
		t.Fatal(err)
	}
	own, out := c.nodes[0].Config.StateDir, t.TempDir()
	if err := os.WriteFile(filepath.Join(own, "secret"), []byte("the cluster's key"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(own, filepath.Join(out, "link")); err != nil {
		t.Fatal(err)
	}
	read := `source { LocalFile { path = "%s", file_format_type = text, schema { fields { line = string } } } }
sink { Console {} }`
	write := `source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { LocalFile { path = "%s", file_format_type = text, data_save_mode = DROP_DATA } }`
	refused := func(name, text string) {
		j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: "env { parallelism = 1 }\n" + text})
		if err == nil {
			j = c.ended(j.ID)
			err = fmt.Errorf("%s: %s", j.Status, j.Error)
		}
		if j.Status == state.Finished || !strings.Contains(err.Error(), "jobs must not reach") {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, text := range map[string]string{
		"read":                    fmt.Sprintf(read, own+"/secret"),
		"read by a link":          fmt.Sprintf(read, out+"/link/secret"),
		"environment":             fmt.Sprintf(read, "/proc/self/environ"),
		"secret":                  fmt.Sprintf(read, secrets+"/a"),
		"referenced file":         fmt.Sprintf(read, referenced),
		"keytab":                  fmt.Sprintf(read, keytabs),
		"delete a keytab":         fmt.Sprintf(write, keytabs),
		"log":                     fmt.Sprintf(read, storage+"/job-1.log.2026-01-31-1"),
		"credential":              fmt.Sprintf(read, credentials),
		"rejected rows":           fmt.Sprintf(read, rejected),
		"rejected rows by a link": fmt.Sprintf(read, storage+"/links"),
		"write":                   fmt.Sprintf(write, own+"/raft"),
		"database": `source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:` + own + `/x.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t } }`,
	} {
		refused(name, text)
	}

	// Sinks stage their files in a folder that has the name of the storage's own, as in every job that the console writes.
	staged := fmt.Sprintf(`env { job.retry.times = 0 }
source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { LocalFile { path = "%[1]s/export", tmp_path = "%[1]s/export/.seikan-tmp", file_format_type = text } }`, storage)
	if j := c.ended(submitText(t, c, staged)); j.Status != state.Finished {
		t.Errorf("a sink that stages in .seikan-tmp: %s %s", j.Status, j.Error)
	}

	custom := `env { job.retry.times = 0 }
source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%s/x.db", generate_sink_sql = true, table = t, data_save_mode = CUSTOM_PROCESSING, custom_sql = %q } }`
	c.ended(submitText(t, c, fmt.Sprintf(custom, storage, "SELECT 1"))) // custom_sql runs only if the table exists
	for statement, allowed := range map[string]bool{
		"ATTACH '" + storage + "/y.db' AS y": true,
		"ATTACH '" + secrets + "/y.db' AS y": false,
	} {
		j := c.ended(submitText(t, c, fmt.Sprintf(custom, storage, statement)))
		if (j.Status == state.Finished) != allowed || (!allowed && !strings.Contains(j.Error, "authoriz")) {
			t.Errorf("%s: %s %s", statement, j.Status, j.Error)
		}
	}

	// Last, because that folder also has the test's checkpoint storage, which is not in the configuration and so is not protected.
	refused("empty what is above", fmt.Sprintf(write, filepath.Dir(own)))
	for _, path := range []string{own + "/secret", keytabs + "/a"} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}

func TestTheKeytabsOfANodeServeJobsOnlyForALogin(t *testing.T) {
	r := &reloaded{t: t, home: t.TempDir(), port: [2]int{1, 2}}
	keys := t.TempDir()
	t.Setenv("KRB5_CLIENT_KTNAME", "FILE:"+keys+"/client")
	if err := errors.Join(os.Mkdir(r.home+"/config", 0o700), os.WriteFile(keys+"/checkpoints", nil, 0o600),
		os.WriteFile(keys+"/backups", nil, 0o600), os.WriteFile(keys+"/krb5.conf", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	storage := `storage.type: hdfs, fs.defaultFS: "hdfs://127.0.0.1:1", kerberosPrincipal: a@B, krb5_path: ` + keys +
		"/krb5.conf, seatunnel.hadoop.dfs.namenode.kerberos.principal: nn/_HOST@B, "
	guard := privateOf(r.load(files{
		members:   "127.0.0.1",
		engine:    "    checkpoint: {storage: {type: hdfs, plugin-config: {" + storage + "kerberosKeytabFilePath: " + keys + "/checkpoints}}}\n",
		hazelcast: "  map: {engine*: {map-store: {enabled: true, properties: {type: hdfs, " + storage + "kerberos_keytab_path: " + keys + "/backups}}}}\n",
	}))
	for path, want := range map[string]struct{ read, login bool }{
		keys + "/checkpoints":     {false, true},
		keys + "/backups":         {false, true},
		keys + "/client":          {false, true},
		keys + "/other":           {true, true},
		r.home + "/config/keytab": {false, false},
	} {
		read, login := guard.Path("open", path), guard.Keytab(path)
		if (read == nil) != want.read || (login == nil) != want.login {
			t.Errorf("%s: read: %v; login: %v", path, read, login)
		}
	}
}

func submitText(t *testing.T, c *testCluster, text string) (id string) {
	t.Helper()
	j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: text})
	if err != nil {
		t.Fatal(err)
	}
	return j.ID
}
