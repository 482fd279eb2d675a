//go:build kafka

package kafka

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/plugintest"
)

func (c cluster) kerberosLogin(options string) string {
	return fmt.Sprintf("sasl.mechanism = GSSAPI, sasl.kerberos.service.name = kafka, java.security.krb5.conf = %q, sasl.jaas.config = %q\n",
		c.Env["KAFKA4_KRB5"], "com.sun.security.auth.module.Krb5LoginModule required \n    "+options+";")
}

func (c cluster) keytabLogin() string {
	return c.kerberosLogin(fmt.Sprintf("useKeyTab=true \n storeKey=true \n keyTab=%q \n principal=%q", c.Env["KAFKA4_KEYTAB"], c.Env["KAFKA4_PRINCIPAL"]))
}

func (c cluster) logsIn(t *testing.T, login string) error {
	t.Helper()
	return opens(t, c.Env["KAFKA4_SASL_TLS_ADDR"], c.encrypted(login))
}

// guards checks that a login cannot use a file of the node.
func (c cluster) guards(t *testing.T, login, file string) {
	t.Helper()
	guard := pathguard.Of(file)
	_, err := plugintest.Connect(t, "source", "Kafka", c.connection(login), "", guard)
	if err == nil || !strings.Contains(err.Error(), guard.Path("open", file).Error()) {
		t.Errorf("with %s guarded: %v", file, err)
	}
}

func (c cluster) kerberos(t *testing.T) {
	dir, keytab := t.TempDir(), c.Env["KAFKA4_KEYTAB"]
	mit := func(input string, command ...string) {
		wait.NoError(t, command[0]+" succeeds", func() error { // on a busy machine, a brief ticket may expire before it is issued
			tool := exec.Command(command[0], command[1:]...)
			tool.Env = append(os.Environ(), "KRB5_CONFIG="+c.Env["KAFKA4_KRB5"])
			tool.Stdin = strings.NewReader(input)
			return tool.Run()
		})
	}
	mit("", "kinit", "-k", "-t", keytab, "-c", dir+"/cache", "client")
	mit("", "kinit", "-k", "-t", keytab, "-c", dir+"/brief", "-l", "2s", "client")
	mit("addent -password -p client -k 2 -e aes256-cts\nhunter22\nwkt "+dir+"/outdated\n", "ktutil")
	cached := func(name string) string {
		return fmt.Sprintf(`useTicketCache=true ticketCache="FILE:%s/%s" `, dir, name)
	}
	keyed := func(path, user string) string {
		return fmt.Sprintf("useKeyTab=true keyTab=%q principal=%s", path, user)
	}
	wait.For(t, "the ticket expires", func() bool {
		return strings.Contains(fmt.Sprint(c.logsIn(t, c.kerberosLogin(cached("brief")))), "has no valid ticket")
	})
	for name, login := range map[string]string{
		"keytab":                     c.keytabLogin(),
		"ticket cache":               c.kerberosLogin(cached("cache")),
		"keytab after expired cache": c.kerberosLogin(cached("brief") + keyed(keytab, "client")),
		"only the login module":      c.kerberosLogin(cached("cache")+"serviceName=kafka") + "sasl.mechanism = null, sasl.kerberos.service.name = null",
	} {
		if err := c.logsIn(t, login); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for want, login := range map[string]string{
		"has no key for ann@PARTS":          c.kerberosLogin(keyed(keytab, "ann")),
		"keytab may be outdated":            c.kerberosLogin(keyed(dir+"/outdated", "client")),
		"run kinit":                         c.kerberosLogin(cached("missing")),
		"belongs to client@PARTS":           c.kerberosLogin(cached("cache") + "principal=ann"),
		"other/localhost: the KDC does not": c.keytabLogin() + "sasl.kerberos.service.name = other",
	} {
		permanently(t, c.logsIn(t, login), want)
	}
	conf := "[libdefaults]\nudp_preference_limit = 1\n[realms]\nPARTS = {\nkdc = " + ports.Closed(t) + "\n}\n"
	if err := os.WriteFile(dir+"/krb5.conf", []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	err := c.logsIn(t, c.keytabLogin()+fmt.Sprintf("java.security.krb5.conf = %q", dir+"/krb5.conf"))
	if retry.IsPermanent(err) || !strings.Contains(fmt.Sprint(err), "no KDC answers") {
		t.Errorf("without a KDC: %v", err)
	}
	c.guards(t, c.keytabLogin(), keytab)
	c.guards(t, c.keytabLogin(), c.Env["KAFKA4_KRB5"])
	c.guards(t, c.kerberosLogin(cached("cache")), dir+"/cache")
}

func (c cluster) oauth(t *testing.T) {
	var issued atomic.Int64
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		issued.Add(1)
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"access_token":%q,"token_type":"bearer","expires_in":3600}`, token(t, "client"))
	}))
	defer server.Close()
	sh := contract.NewShell(t)
	file := func(text string) string { return filepath.Join(sh.Dir, sh.File("", text)) }
	login := func(url, options string) string {
		return fmt.Sprintf("sasl.oauthbearer.token.endpoint.url = %q, sasl.jaas.config = %q", url, "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "+options+";")
	}
	authority := file(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	sh.Must(c.logsIn(t, login(server.URL, fmt.Sprintf("clientId=client clientSecret=right ssl.truststore.location=%q", authority))))
	if n := issued.Load(); n != 1 {
		t.Errorf("%d tokens for the connections of one client", n)
	}
	valid := file(token(t, "client") + "\n")
	sh.Must(c.logsIn(t, login("file://"+valid, "")))
	c.guards(t, login("file://"+valid, ""), valid)
	permanently(t, c.logsIn(t, login("file://"+file("hunter22"), "")), "refuses the login")
}
