package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// connectionWith returns what connection options lead to, and the warnings about them.
func connectionWith(t *testing.T, kind, text string) (*connection, []string, error) {
	t.Helper()
	block, err := conf.Parse("job.conf", []byte(text), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	spec := &option.Spec{Name: "Kafka", Kind: kind, Options: connectionOptions}
	opts, problems := spec.Parse(block)
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	c, err := connectionOf(plugin.Job{}, opts)
	if err == nil { // a TLS handshake may have to load the system's certificates, which takes long on a busy machine
		c.timeout = wait.Timeout
		c.dialTimeout = wait.Timeout
		c.options = append([]kgo.Opt{kgo.RequestTimeoutOverhead(wait.Timeout)}, c.options...)
	}
	var warnings []string
	for _, w := range opts.Unused() {
		warnings = append(warnings, w.Message+": "+w.Label)
	}
	return c, warnings, err
}

const plainLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="a b;c=";`

func TestPropertiesMayBeNestedOrFlat(t *testing.T) {
	t.Parallel()
	address := ports.Closed(t)
	for _, config := range []string{
		`kafka.config = { security.protocol = SASL_PLAINTEXT, sasl.mechanism = PLAIN, sasl.jaas.config = """` + plainLogin + `""", client.id = me }`,
		`kafka.config { security { protocol = sasl_plaintext }, sasl { mechanism = PLAIN, jaas { config = """` + plainLogin + `""" } }, client { id = me } }`,
		`kafka.config = { "security.protocol" = "SASL_PLAINTEXT", "sasl.mechanism" = "plain", "sasl.jaas.config" = """` + plainLogin + `""", "client.id" = "me" }`,
		`kafka { config { security.protocol = SASL_PLAINTEXT, sasl.jaas.config = """` + plainLogin + `""", client.id = me } }`,
	} {
		c, warnings, err := connectionWith(t, "source", fmt.Sprintf("bootstrap.servers = \"%s, PLAINTEXT://%s\"\n%s", address, address, config))
		if err != nil || len(warnings) > 0 {
			t.Errorf("%s: %v, %q", config, err, warnings)
			continue
		}
		if c.user != "ann" || strings.Join(c.servers, " ") != address+" "+address {
			t.Errorf("%s: user %q, servers %q", config, c.user, c.servers)
		}
		client, err := c.client()
		if err != nil {
			t.Fatal(err)
		}
		if id := client.OptValue(kgo.ClientID); id != "me" {
			t.Errorf("%s: client.id is %v", config, id)
		}
		client.Close()
	}
}

func TestLoginModules(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		plainLogin: "PlainLoginModule ann a b;c=",
		`org.apache.flink.kafka.shaded.org.apache.kafka.common.security.scram.ScramLoginModule required username='ann' password='a"b'`:                               `ScramLoginModule ann a"b`,
		"org.apache.kafka.common.security.plain.PlainLoginModule required \\\n  username=ann \\\n  password=abc==;":                                                  "PlainLoginModule ann abc==",
		`org.apache.kafka.common.security.plain.PlainLoginModule required username = "ann" password = "a\"b\\c" ;`:                                                   `PlainLoginModule ann a"b\c`,
		`org.apache.kafka.common.security.plain.PlainLoginModule required password="" username="ann";`:                                                               "PlainLoginModule ann ",
		`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true username=ann password="a=b c=d"; org.other.Module required username="x" password="y";`: "Krb5LoginModule ann a=b c=d",
	} {
		m, err := loginModuleOf(text)
		if got := m.name + " " + m.options["username"] + " " + m.options["password"]; err != nil || got != want {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

func TestPropertiesWithoutEffect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ kind, config, want string }{
		{"sink", `acks = all, buffer.memory = 33554432, retries = 3`, `"retries" of kafka.config has no effect: messages are retried until`},
		{"sink", `acks = 1`, "acknowledged by all in-sync replicas"},
		{"source", `enable.auto.commit = "false", max.poll.records = 500, auto.offset.reset = latest`, ""},
		{"source", `value.deserializer = org.apache.kafka.common.serialization.StringDeserializer`, ""},
		{"source", `value.deserializer = io.confluent.kafka.serializers.KafkaAvroDeserializer`, "the option format"},
		{"source", `linger.ms = 5`, "it applies only to sinks"},
		{"sink", `fetch.min.bytes = 5`, "it applies only to sources"},
		{"source", `security.protokoll = SSL`, `"security.protokoll" of kafka.config is unknown: did you mean "security.protocol"?`},
		{"source", `zzz = SSL`, "is unknown: it is ignored"},
		{"source", `sasl.mechanism = PLAIN`, "it needs security.protocol = SASL_SSL or SASL_PLAINTEXT"},
		{"source", `ssl.truststore.location = /x.jks`, "it needs security.protocol = SSL or SASL_SSL"},
		{"source", `schema.registry.url = "http://registry:8081", basic.auth.user.info = "a:b"`, ""},
	} {
		_, warnings, err := connectionWith(t, c.kind, "bootstrap.servers = a\nkafka.config { "+c.config+" }")
		if err != nil || len(warnings) > 1 || (c.want == "" && len(warnings) > 0) || !strings.Contains(strings.Join(warnings, "\n"), c.want) {
			t.Errorf("%s: %q, %v; not %q", c.config, warnings, err, c.want)
		}
	}
}

func TestWrongProperties(t *testing.T) {
	t.Parallel()
	for config, want := range map[string]string{
		`security.protocol = TLS`:                                          "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
		`security.protocol = SASL_SSL`:                                     "sasl.mechanism",
		`security.protocol = SASL_SSL, sasl.mechanism = PLAIN`:             "it needs username and password",
		`security.protocol = SASL_SSL, sasl.mechanism = GSSAPI`:            "it needs useKeyTab=true or useTicketCache=true",
		`security.protocol = SASL_SSL, sasl.mechanism = OAUTHBEARER`:       "sasl.oauthbearer.token.endpoint.url",
		`security.protocol = SSL, ssl.truststore.location = /none.jks`:     "no such file",
		`security.protocol = SSL, ssl.truststore.certificates = "nothing"`: "neither PEM nor",
		`interceptor.classes = com.example.Spy`:                            "Java class",
		`request.timeout.ms = soon`:                                        "a whole number",
		`isolation.level = serializable`:                                   "read_committed",
	} {
		if _, _, err := connectionWith(t, "source", "bootstrap.servers = a\nkafka.config { "+config+" }"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, not %q", config, err, want)
		}
	}
}

func TestSecretsInPropertiesAreKnown(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]bool{"sasl.jaas.config": true, "ssl.key.password": true, "schema.registry.basic.auth.user.info": true, "ssl.keystore.key": true,
		"sasl.oauthbearer.client.credentials.client.secret": true, "security.protocol": false, "ssl.truststore.certificates": false} {
		for _, name := range []string{"Kafka", "kafka"} {
			if got := plugin.Sensitive(name, "kafka.config."+key); got != want {
				t.Errorf("%s: %v", key, got)
			}
		}
	}
}
