//go:build kafka

package kafka

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/plugintest"
)

// secured returns the variables of the test broker's listeners with login and encryption.
func secured(t *testing.T) map[string]string {
	t.Helper()
	return parts.Env(t, "kafka", "KAFKA_ADDR", "KAFKA_SASL_ADDR", "KAFKA_TLS_ADDR", "KAFKA_SASL_TLS_ADDR", "KAFKA_USER", "KAFKA_GUEST", "KAFKA_PASSWORD", "KAFKA_CERTIFICATES")
}

// login returns the properties to log in by a mechanism.
func login(mechanism, user, password string) string {
	module := "scram.ScramLoginModule"
	if mechanism == "PLAIN" {
		module = "plain.PlainLoginModule"
	}
	return fmt.Sprintf("sasl.mechanism = %s, sasl.jaas.config = \"\"\"org.apache.kafka.common.security.%s required username=%q password=%q;\"\"\"\n", mechanism, module, user, password)
}

func TestLoginsAndCertificates(t *testing.T) {
	t.Parallel()
	e := secured(t)
	dir, password := e["KAFKA_CERTIFICATES"], e["KAFKA_PASSWORD"]
	pem := func(name string) string {
		text, err := os.ReadFile(dir + "/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return `"""` + string(text) + `"""`
	}
	trust := fmt.Sprintf("ssl.truststore.location = %q\n", dir+"/ca.pem")
	store := func(kind, file string) string {
		return fmt.Sprintf("ssl.%s.location = %q, ssl.%s.password = %q\n", kind, dir+"/"+file, kind, password)
	}
	for _, c := range []struct{ name, address, config string }{
		{"plain", "KAFKA_ADDR", ""},
		{"PLAIN", "KAFKA_SASL_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("PLAIN", e["KAFKA_USER"], password)},
		{"SCRAM-SHA-256", "KAFKA_SASL_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("SCRAM-SHA-256", e["KAFKA_USER"], password)},
		{"SCRAM-SHA-512", "KAFKA_SASL_TLS_ADDR", "security.protocol = SASL_SSL\n" + trust + login("SCRAM-SHA-512", e["KAFKA_USER"], password)},
		{"PEM file", "KAFKA_TLS_ADDR", "security.protocol = SSL\n" + trust},
		{"PEM text", "KAFKA_TLS_ADDR", "security.protocol = SSL, ssl.truststore.type = PEM, ssl.truststore.certificates = " + pem("ca.pem")},
		{"PEM in one line", "KAFKA_TLS_ADDR", "security.protocol = SSL, ssl.truststore.certificates = " + strings.ReplaceAll(pem("ca.pem"), "\n", " ")},
		{"JKS", "KAFKA_TLS_ADDR", "security.protocol = SSL\n" + store("truststore", "trust.jks") + store("keystore", "client.jks")},
		{"JKS without password", "KAFKA_TLS_ADDR", fmt.Sprintf("security.protocol = SSL, ssl.truststore.location = %q", dir+"/trust.jks")},
		{"PKCS12", "KAFKA_TLS_ADDR", "security.protocol = SSL\n" + store("truststore", "trust.p12") + store("keystore", "client.p12")},
		{"PEM key", "KAFKA_TLS_ADDR", "security.protocol = SSL\n" + trust + "ssl.keystore.certificate.chain = " + pem("client.pem") + ", ssl.keystore.key = " + pem("client.key")},
		{"encrypted PEM key", "KAFKA_TLS_ADDR", fmt.Sprintf("security.protocol = SSL\n%sssl.keystore.certificate.chain = %s, ssl.keystore.key = %s, ssl.key.password = %q", trust, pem("client.pem"), pem("client-encrypted.key"), password)},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if err := opens(t, e[c.address], c.config); err != nil {
				t.Error(err)
			}
		})
	}
	t.Run("any name", func(t *testing.T) {
		t.Parallel()
		number := strings.Replace(e["KAFKA_TLS_ADDR"], "localhost", "127.0.0.1", 1)
		if err := opens(t, number, "security.protocol = SSL, ssl.endpoint.identification.algorithm = \"\"\n"+trust); err != nil {
			t.Error(err)
		}
		err := opens(t, number, "security.protocol = SSL\n"+trust)
		permanently(t, err, "not for 127.0.0.1 but for localhost", "ssl.endpoint.identification.algorithm")
		err = opens(t, number, "security.protocol = SSL, ssl.endpoint.identification.algorithm = \"\"")
		permanently(t, err, "unknown authority")
	})
}

func TestWrongWaysToConnect(t *testing.T) {
	t.Parallel()
	e := secured(t)
	trust := fmt.Sprintf("ssl.truststore.location = %q\n", e["KAFKA_CERTIFICATES"]+"/ca.pem")
	for _, c := range []struct{ name, address, config, want string }{
		{"PLAIN password", "KAFKA_SASL_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("PLAIN", "client", "hunter22"), "refuses the login of user client"},
		{"SCRAM password", "KAFKA_SASL_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("SCRAM-SHA-256", "client", "hunter22"), "refuses the login of user client"},
		{"SCRAM user", "KAFKA_SASL_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("SCRAM-SHA-512", "nobody", "hunter22"), "refuses the login of user nobody"},
		{"login where there is none", "KAFKA_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("PLAIN", "client", "hunter22"), "security.protocol in kafka.config to PLAINTEXT"},
		{"login where there is none, encrypted", "KAFKA_TLS_ADDR", "security.protocol = SASL_SSL\n" + trust + login("PLAIN", "client", "hunter22"), "security.protocol in kafka.config to SSL"},
		{"no login", "KAFKA_SASL_ADDR", "", "SASL_PLAINTEXT"},
		{"no login, encrypted", "KAFKA_SASL_TLS_ADDR", "security.protocol = SSL\n" + trust, "require authentication"},
		{"no encryption", "KAFKA_TLS_ADDR", "", "SSL"},
		{"no encryption, login", "KAFKA_SASL_TLS_ADDR", "security.protocol = SASL_PLAINTEXT\n" + login("PLAIN", "client", "hunter22"), "SSL"},
		{"encryption where there is none", "KAFKA_ADDR", "security.protocol = SSL", "not use TLS on this port"},
		{"unknown authority", "KAFKA_TLS_ADDR", "security.protocol = SSL", "ssl.truststore.location"},
		{"password of a store", "KAFKA_TLS_ADDR", fmt.Sprintf("security.protocol = SSL, ssl.truststore.location = %q, ssl.truststore.password = hunter22", e["KAFKA_CERTIFICATES"]+"/trust.p12"), "password of the store is wrong"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			permanently(t, opens(t, e[c.address], c.config), c.want)
		})
	}
}

// A token without a signature, as the test broker accepts it: {"alg":"none"} and sub, iat, exp.
func token(t *testing.T, user string) string {
	t.Helper()
	now := time.Now().Unix()
	encode := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	return encode(`{"alg":"none"}`) + "." + encode(fmt.Sprintf(`{"sub":%q,"iat":%d,"exp":%d}`, user, now, now+3600)) + "."
}

func TestTokens(t *testing.T) {
	t.Parallel()
	e := secured(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		w.Header().Set("Content-Type", "application/json")
		if id != "client" || secret != "right" || r.FormValue("grant_type") != "client_credentials" || r.FormValue("scope") != "kafka" {
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = w.Write([]byte(`{"error":"invalid_client"}`))
			return
		}
		_, _ = fmt.Fprintf(w, `{"access_token":%q,"token_type":"bearer","expires_in":3600}`, token(t, id))
	}))
	defer server.Close()
	config := `security.protocol = SASL_PLAINTEXT, sasl.mechanism = OAUTHBEARER, sasl.oauthbearer.token.endpoint.url = "` + server.URL + `/token"
		sasl.jaas.config = """org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="client" clientSecret="%s" scope="kafka";"""`
	if err := opens(t, e["KAFKA_SASL_ADDR"], fmt.Sprintf(config, "right")); err != nil {
		t.Error(err)
	}
	permanently(t, opens(t, e["KAFKA_SASL_ADDR"], fmt.Sprintf(config, "hunter22")), server.URL, "refuses the client client", "invalid_client")
}

func TestMissingRightsAndTopics(t *testing.T) {
	t.Parallel()
	e := secured(t)
	c, _, err := connectionWith(t, "sink", fmt.Sprintf("bootstrap.servers = %q\nkafka.config { security.protocol = SASL_PLAINTEXT\n%s }", e["KAFKA_SASL_ADDR"], login("PLAIN", e["KAFKA_GUEST"], e["KAFKA_PASSWORD"])))
	if err != nil {
		t.Fatal(err)
	}
	client, err := c.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	_, err = admin.CreateTopic(t.Context(), 1, 1, nil, "client-forbidden")
	permanently(t, c.failed(createTopic("client-forbidden", false), err), "user guest lacks the permission Create on topic client-forbidden: kafka-acls --bootstrap-server "+e["KAFKA_SASL_ADDR"]+" --add --allow-principal User:guest --operation Create --topic client-forbidden")
	offsets, err := admin.FetchOffsets(t.Context(), "client group")
	if err == nil {
		err = offsets.Error()
	}
	permanently(t, c.failed(useGroup("client group"), err), "--operation Read --group 'client group'")
}

// A job that is running waits for its broker; whoever submits one learns of it at once.
func TestBrokerAwayOrBehindAWrongAddress(t *testing.T) {
	t.Parallel()
	advertised := ports.Closed(t)
	server := parts.Own(t, "kafka", "KAFKA_ADVERTISED="+advertised)
	wrong := opens(t, server.Env["KAFKA_PROXIED_ADDR"], "")
	for _, want := range []string{"advertised.listeners", advertised + " refuses connections"} {
		if wrong == nil || !strings.Contains(wrong.Error(), want) {
			t.Errorf("%v lacks %q", wrong, want)
		}
	}
	text := fmt.Sprintf("bootstrap.servers = %q", server.Env["KAFKA_ADDR"])
	fresh, _, err := connectionWith(t, "source", text)
	if err != nil {
		t.Fatal(err)
	}
	answered, _, err := connectionWith(t, "source", text)
	if err != nil {
		t.Fatal(err)
	}
	reach := func(c *connection) error {
		client, err := c.open(t.Context())
		if err == nil {
			client.Close()
		}
		return err
	}
	if err := reach(answered); err != nil {
		t.Fatal(err)
	}
	b := connect(t, server.Env["KAFKA_ADDR"])
	topic := b.topic(2)
	b.send(topic, 0, numbered(1, 3)...)
	r := begin(t, b.source(streaming, options(topic, "")), plugintest.Task(t, 1), nil)
	r.until(3)

	server.Kill()
	if err := r.step(); err != nil {
		t.Fatal(err)
	}
	if err := reach(fresh); err == nil || retry.IsPermanent(err) || !strings.Contains(err.Error(), "no broker answers") {
		t.Errorf("without the broker: %v", err)
	}
	opened := make(chan error, 1) // a broker that has answered is waited for, also in the first attempt of a job in local mode
	go func() { opened <- reach(answered) }()
	server.Start()
	if err := errors.Join(<-opened, reach(fresh)); err != nil {
		t.Errorf("after a restart: %v", err)
	}
	b.send(topic, 1, numbered(4, 6)...)
	wantRows(t, r.until(6), 1, 2, 3, 4, 5, 6)
}

func TestFormsListTopics(t *testing.T) {
	t.Parallel()
	e := secured(t)
	c, _, err := connectionWith(t, "source", fmt.Sprintf("bootstrap.servers = %q", e["KAFKA_ADDR"]))
	if err != nil {
		t.Fatal(err)
	}
	client, err := c.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	if err := kafkatopic.Create(t.Context(), client, 1, "client-Listed-1", "client-listed-2"); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = admin.DeleteTopics(t.Context(), "client-Listed-1", "client-listed-2") }()
	for _, kind := range []string{"source", "sink"} {
		found, err := plugintest.Connect(t, kind, "Kafka", fmt.Sprintf("bootstrap.servers = %q", e["KAFKA_ADDR"]), "CLIENT-LISTED", nil)
		if err != nil || strings.Join(found.Tables, " ") != "client-Listed-1 client-listed-2" || found.Option != "topic" || !strings.HasPrefix(found.System, "Kafka 3.") {
			t.Errorf("%s: %+v, %v", kind, found, err)
		}
	}
}
