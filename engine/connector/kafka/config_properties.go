package kafka

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// property is what a property of Kafka's Java clients does here. Without any of set, unused and refused, it is read by its name.
type property struct {
	side    side
	set     func(c *connection, value string) error
	unused  string   // why it has no effect
	refused string   // why a job cannot have it
	usual   []string // values that say what happens anyway
}

type side int

const (
	ofBoth side = iota
	ofSource
	ofSink
)

// properties has all properties of Kafka's clients up to 4.1.
var properties = propertyTable(
	effect(ofBoth, "client.id", name(kgo.ClientID)),
	effect(ofBoth, "request.timeout.ms", milliseconds(kgo.RequestTimeoutOverhead, 100*time.Millisecond, 15*time.Minute)),
	effect(ofBoth, "socket.connection.setup.timeout.ms", setDialTimeout),
	effect(ofBoth, "connections.max.idle.ms", milliseconds(kgo.ConnIdleTimeout, 100*time.Millisecond, 15*time.Minute)),
	effect(ofBoth, "metadata.max.age.ms", milliseconds(kgo.MetadataMaxAge, 5*time.Second, time.Hour)),
	byName(ofBoth, "security.protocol", "sasl.mechanism", "sasl.jaas.config", "sasl.kerberos.service.name", "java.security.krb5.conf", "sasl.oauthbearer.token.endpoint.url",
		"sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.scope",
		"ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.certificates", "ssl.truststore.type", "ssl.keystore.location", "ssl.keystore.password",
		"ssl.keystore.key", "ssl.keystore.certificate.chain", "ssl.keystore.type", "ssl.key.password", "ssl.endpoint.identification.algorithm", "ssl.protocol", "ssl.enabled.protocols"),
	unused("paste the KafkaClient entry of the file into sasl.jaas.config", "java.security.auth.login.config"),
	unused("the option bootstrap.servers names the brokers", "bootstrap.servers"),
	unused("it applies only to Java clients", "metric.reporters", "metrics.num.samples", "metrics.recording.level", "metrics.sample.window.ms", "auto.include.jmx.reporter", "enable.metrics.push",
		"ssl.provider", "ssl.keymanager.algorithm=SunX509", "ssl.trustmanager.algorithm=PKIX", "ssl.secure.random.implementation", "security.providers"),
	unused("the operating system sizes its buffers", "send.buffer.bytes=131072", "receive.buffer.bytes=65536=32768"),
	unused("retries back off automatically", "reconnect.backoff.ms=50", "reconnect.backoff.max.ms=1000", "retry.backoff.ms=100", "retry.backoff.max.ms=1000", "socket.connection.setup.timeout.max.ms=30000"),
	unused("every address of a name is tried", "client.dns.lookup=use_all_dns_ips"),
	unused("brokers are found again through bootstrap.servers", "metadata.recovery.strategy=rebootstrap", "metadata.recovery.rebootstrap.trigger.ms"),
	unused("secure defaults are used", "ssl.cipher.suites"),
	unused("tokens are refreshed before they expire", "sasl.login.refresh.buffer.seconds", "sasl.login.refresh.min.period.seconds", "sasl.login.refresh.window.factor", "sasl.login.refresh.window.jitter",
		"sasl.login.connect.timeout.ms", "sasl.login.read.timeout.ms", "sasl.login.retry.backoff.ms", "sasl.login.retry.backoff.max.ms", "sasl.oauthbearer.header.urlencode=false",
		"sasl.kerberos.kinit.cmd", "sasl.kerberos.min.time.before.relogin", "sasl.kerberos.ticket.renew.jitter", "sasl.kerberos.ticket.renew.window.factor"),
	unused("only brokers check tokens", "sasl.oauthbearer.clock.skew.seconds", "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.jwks.endpoint.url",
		"sasl.oauthbearer.jwks.endpoint.refresh.ms", "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
		"sasl.oauthbearer.scope.claim.name", "sasl.oauthbearer.sub.claim.name"),
	refused("it names a Java class, and there is no JVM", "interceptor.classes", "sasl.login.class", "ssl.engine.factory.class", "config.providers", "sasl.oauthbearer.jwt.retriever.class",
		"sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler",
		"sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler"),

	effect(ofSource, "client.rack", name(kgo.Rack)),
	effect(ofSource, "fetch.min.bytes", func(c *connection, v string) error {
		n, err := whole(v, 1, 100<<20)
		c.options = append(c.options, kgo.FetchMinBytes(int32(n)))
		return err
	}),
	effect(ofSource, "fetch.max.bytes", func(c *connection, v string) error {
		n, err := whole(v, 1, 100<<20)
		c.fetchBytes = int32(n)
		return err
	}),
	effect(ofSource, "isolation.level", func(c *connection, v string) error {
		level, err := oneOf(v, "read_committed", "read_uncommitted")
		c.uncommitted = level == "read_uncommitted"
		return err
	}),
	effect(ofSource, "auto.offset.reset", func(c *connection, v string) (err error) {
		c.offsetReset, err = oneOf(v, "earliest", "latest", "none")
		return err
	}),
	unused("the option consumer.group names the group", "group.id"),
	unused("the job assigns the partitions itself", "group.instance.id", "group.protocol", "group.remote.assignor", "partition.assignment.strategy", "session.timeout.ms", "heartbeat.interval.ms", "max.poll.interval.ms"),
	unused("limited by the memory of the job", "max.poll.records=500", "max.partition.fetch.bytes=1048576"),
	unused("messages are read as soon as they are available", "fetch.max.wait.ms=500"),
	unused("offsets are committed at checkpoints, see commit_on_checkpoint", "enable.auto.commit=false", "auto.commit.interval.ms=5000"),
	unused("a source creates no topics", "allow.auto.create.topics=false"),
	unused("checksums are always verified", "check.crcs=true"),
	unused("internal topics are read only if they are named", "exclude.internal.topics=true"),
	unused("request.timeout.ms limits each request", "default.api.timeout.ms=60000"),
	unused("the option format says how messages are read and written", "key.deserializer="+javaText+"Deserializer="+javaBytes+"Deserializer", "value.deserializer="+javaText+"Deserializer="+javaBytes+"Deserializer",
		"key.serializer="+javaText+"Serializer="+javaBytes+"Serializer", "value.serializer="+javaText+"Serializer="+javaBytes+"Serializer"),

	effect(ofSink, "linger.ms", milliseconds(kgo.ProducerLinger, 0, time.Minute)),
	effect(ofSink, "max.request.size", func(c *connection, v string) error {
		n, err := whole(v, 512, 100<<20)
		c.maxRequest = int32(n)
		return err
	}),
	effect(ofSink, "delivery.timeout.ms", func(c *connection, v string) error {
		ms, err := whole(v, 1000, 24*3600*1000)
		c.deliveryTimeout = time.Duration(ms) * time.Millisecond
		return err
	}),
	effect(ofSink, "transaction.timeout.ms", func(c *connection, v string) error {
		ms, err := whole(v, 1, 1<<31-1)
		c.transactionTimeout = time.Duration(ms) * time.Millisecond
		return err
	}),
	effect(ofSink, "compression.type", compression),
	unused("the default level is used", "compression.gzip.level=-1", "compression.lz4.level=9", "compression.zstd.level=3"),
	unused("every message is acknowledged by all in-sync replicas, so that none is lost", "acks=all=-1"),
	unused("the producer is always idempotent", "enable.idempotence=true"),
	unused("messages are retried until delivery.timeout.ms expires", "retries=2147483647"),
	unused("batches grow with the load, up to the limit of the topic", "batch.size=16384"),
	unused("the job has its own limits", "buffer.memory=33554432", "max.block.ms=60000", "max.in.flight.requests.per.connection=5", "metadata.max.idle.ms=300000"),
	unused("the option transaction_prefix names transactions", "transactional.id", "transaction.two.phase.commit.enable=false"),
	unused("messages with a key go to the same partitions as from Java clients; see partition_key_fields and partition", "partitioner.class=org.apache.kafka.clients.producer.internals.DefaultPartitioner",
		"partitioner.ignore.keys=false", "partitioner.adaptive.partitioning.enable=true", "partitioner.availability.timeout.ms=0"),
)

const (
	javaText  = "org.apache.kafka.common.serialization.String"
	javaBytes = "org.apache.kafka.common.serialization.ByteArray"
)

func propertyTable(groups ...map[string]property) map[string]property {
	all := map[string]property{}
	for _, g := range groups {
		maps.Copy(all, g)
	}
	return all
}

func effect(s side, name string, set func(*connection, string) error) map[string]property {
	return map[string]property{name: {side: s, set: set}}
}

func byName(s side, names ...string) map[string]property { return each(names, property{side: s}) }

func unused(why string, names ...string) map[string]property {
	return each(names, property{unused: why})
}

func refused(why string, names ...string) map[string]property {
	return each(names, property{refused: why})
}

// each gives properties the same meaning. Behind a name, there may be its usual values: name=value=value.
func each(names []string, p property) map[string]property {
	out := map[string]property{}
	for _, name := range names {
		parts := strings.Split(name, "=")
		p.usual = parts[1:]
		out[parts[0]] = p
	}
	return out
}

func name[O kgo.Opt](opt func(string) O) func(*connection, string) error {
	return func(c *connection, value string) error {
		c.options = append(c.options, opt(value))
		return nil
	}
}

// milliseconds reads milliseconds. Values beyond the limits of the client count as these.
func milliseconds[O kgo.Opt](opt func(time.Duration) O, least, most time.Duration) func(*connection, string) error {
	return func(c *connection, value string) error {
		ms, err := whole(value, least.Milliseconds(), most.Milliseconds())
		c.options = append(c.options, opt(time.Duration(ms)*time.Millisecond))
		return err
	}
}

// whole reads a number. Values beyond the limits count as these.
func whole(value string, least, most int64) (int64, error) {
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n < -1 {
		return least, fmt.Errorf("it must be a whole number, not %q", value)
	}
	return min(max(n, least), most), nil
}

func oneOf(value string, choices ...string) (string, error) {
	value = strings.ToLower(value)
	if slices.Contains(choices, value) {
		return value, nil
	}
	return "", fmt.Errorf("it must be %s, not %q", strings.Join(choices, " or "), value)
}

func compression(c *connection, value string) error {
	codec, ok := map[string]kgo.CompressionCodec{"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
		"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression()}[strings.ToLower(value)]
	if !ok {
		return fmt.Errorf("it must be none, gzip, snappy, lz4 or zstd, not %q", value)
	}
	c.options = append(c.options, kgo.ProducerBatchCompression(codec))
	return nil
}
