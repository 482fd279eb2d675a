//go:build files

package sftpfile

import (
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file/filetest"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/plugintest"
)

// server returns the options of the connection to a server. more replaces some.
func server(e map[string]string, more map[string]string) string {
	at, number, _ := strings.Cut(e["SFTP_ADDR"], ":")
	values := map[string]string{host: at, port: number, user: e["SFTP_USER"], password: e["SFTP_PASSWORD"]}
	maps.Copy(values, more)
	var b strings.Builder
	for key, value := range values {
		if value != "" {
			fmt.Fprintf(&b, "%s = %q\n", key, value)
		}
	}
	return b.String()
}

func shared(t testing.TB) map[string]string {
	return parts.Env(t, "sftp", "SFTP_ADDR", "SFTP_USER", "SFTP_PASSWORD", "SFTP_KEY_FILE", "SFTP_HOST_KEY", "SFTP_DIR")
}

func TestConnection(t *testing.T) {
	t.Parallel()
	e := shared(t)
	s := filetest.Open(t, connector, server(e, nil))
	dir := filetest.Make(t, s, e["SFTP_DIR"])
	if err := s.MkdirAll(t.Context(), dir+"/orders 2024"); err != nil {
		t.Fatal(err)
	}
	local := t.TempDir()
	key, err := ssh.ParseRawPrivateKey([]byte(read(t, e["SFTP_KEY_FILE"])))
	if err != nil {
		t.Fatal(err)
	}
	locked, err := ssh.MarshalPrivateKeyWithPassphrase(key, "", []byte("open sesame"))
	if err != nil {
		t.Fatal(err)
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey([]byte(e["SFTP_HOST_KEY"]))
	if err != nil {
		t.Fatal(err)
	}
	userKey, err := ssh.ParsePrivateKey([]byte(read(t, e["SFTP_KEY_FILE"])))
	if err != nil {
		t.Fatal(err)
	}
	at := strings.Replace(e["SFTP_ADDR"], "127.0.0.1:", "[127.0.0.1]:", 1)
	other := strings.TrimSpace(string(ssh.MarshalAuthorizedKey(userKey.PublicKey())))
	write := func(name, text string) string {
		p := filepath.Join(local, name)
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	encrypted := write("encrypted", string(pem.EncodeToMemory(locked)))
	known := write("known", at+" "+e["SFTP_HOST_KEY"]+"\n")
	wrong := write("wrong", at+" "+other+"\n")
	none := write("none", "")
	secret := write("secret", "")
	for name, c := range map[string]struct {
		options map[string]string
		problem string
	}{
		"password":        {nil, ""},
		"key":             {map[string]string{password: "", keyFile: e["SFTP_KEY_FILE"]}, ""},
		"encrypted":       {map[string]string{password: "", keyFile: encrypted, passphrase: "open sesame"}, ""},
		"noPassphrase":    {map[string]string{keyFile: encrypted}, `"key_passphrase"`},
		"wrongPassphrase": {map[string]string{keyFile: encrypted, passphrase: "open"}, `"key_passphrase"`},
		"noKey":           {map[string]string{keyFile: none}, `"key_file"`},
		"guarded":         {map[string]string{keyFile: secret}, "jobs must not reach"},
		"guardedHosts":    {map[string]string{knownHosts: secret}, "jobs must not reach"},
		"neither":         {map[string]string{password: ""}, `"password"`},
		"wrongPassword":   {map[string]string{password: "guess"}, `option "password" of source SftpFile: ` + e["SFTP_ADDR"] + ` rejected the login of user "` + e["SFTP_USER"] + `"`},
		"wrongPort":       {map[string]string{port: "1"}, `option "host" of source SftpFile: cannot connect to 127.0.0.1:1: connection refused`},
		"hostKey":         {map[string]string{hostKey: e["SFTP_HOST_KEY"], strict: "true"}, ""},
		"scanned":         {map[string]string{hostKey: at + " " + e["SFTP_HOST_KEY"]}, ""},
		"fingerprint":     {map[string]string{hostKey: ssh.FingerprintSHA256(public)}, ""},
		"otherHostKey":    {map[string]string{hostKey: other}, `"host_key"`},
		"noHostKey":       {map[string]string{hostKey: "ssh-ed25519"}, `"host_key"`},
		"known":           {map[string]string{knownHosts: known, strict: "true"}, ""},
		"notKnown":        {map[string]string{knownHosts: none}, ""},
		"notKnownStrict":  {map[string]string{knownHosts: none, strict: "true"}, `host_key = "SHA256:`},
		"knownWrong":      {map[string]string{knownHosts: wrong}, `"known_hosts_file"`},
		"nothingKnown":    {map[string]string{strict: "true"}, `"strict_host_key_checking"`},
		"noDirectory":     {map[string]string{"path": dir + "/none"}, dir + "/none does not exist"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := map[string]string{"path": dir}
			maps.Copy(options, c.options)
			got, err := plugintest.Connect(t, "source", connector.Name, server(e, options), "", pathguard.Of(secret))
			if c.problem != "" {
				if err == nil || !strings.Contains(err.Error(), c.problem) {
					t.Errorf("%v", err)
				}
				return
			}
			if err != nil || strings.Join(got.Tables, " ") != dir+"/orders 2024" {
				t.Errorf("%+v, %v", got, err)
			}
		})
	}
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
