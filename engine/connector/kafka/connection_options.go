package kafka

import "seikan/engine/jobfile/option"

// connectionOptions are the options of source and sink that say where the brokers are and who connects.
var connectionOptions = []option.Option{
	{Key: "bootstrap.servers", Group: option.Connection, Main: true, Doc: "Addresses of one or more brokers, separated by commas. The others are found through them.", Example: "broker1:9092,broker2:9092"},
	{Key: "kafka.config", Group: option.Connection, Main: true, Type: option.Map, Secrets: secretProperties, JobKeys: tuningProperties,
		Doc:     "Properties of Kafka's Java clients, such as `security.protocol`, `sasl.mechanism`, `sasl.jaas.config` and `ssl.truststore.location`. `seikan check` says which ones have no effect.",
		Example: "{ security.protocol = SASL_SSL, sasl.mechanism = PLAIN }"},
}

// secretProperties are how the names of properties end whose values are secrets.
var secretProperties = []string{"jaas.config", "password", "secret", "keystore.key", "user.info", "auth.token"}

// tuningProperties are how the properties begin that a job may set beside a named connection.
var tuningProperties = []string{"acks", "auto.", "batch.", "buffer.", "client.id", "compression.", "delivery.", "enable.auto.", "enable.idempotence", "fetch.", "isolation.",
	"linger.", "max.", "request.", "retries", "session.", "transaction."}
