package builtin

import "strings"

// toKafka is a job that writes people to a topic.
func toKafka(options string) string {
	return "env { }\nsource { " + people + " }\nsink { Kafka { bootstrap.servers = \"${broker}\", " + options + " } }"
}

// packed is a source with columns for each part of a message, and a text that other character sets have as well.
const packed = `FakeSource { schema { table = packed, fields { id = int, name = string, order_key = string, headers = "map<string, string>" } }
  rows = [ { kind = INSERT, fields = [1, "\u5b89", "a", { from = shop }] } ] }`

// renamed is a source with an update.
const renamed = `FakeSource { schema { table = renamed, fields { id = int, name = string } }
  rows = [ { kind = UPDATE_BEFORE, fields = [1, "Ann"] }, { kind = UPDATE_AFTER, fields = [1, "Anne"] } ] }`

// peopleMessage is a Protobuf schema for people, and another message.
const peopleMessage = `syntax = \"proto3\"; message P { int64 id = 1; string name = 2; string price = 3; string doc = 4; string born = 5; string at = 6; string t = 7; } message Order { int64 id = 1; }`

func init() {
	trials["sink Kafka"] = []trial{{jobs: []string{
		toKafka(`topic = out, partition_key_fields = [id]`),
		toKafka(`topic = out, partition = 1, semantics = EXACTLY_ONCE`),
		toKafka(`topic = out, assign_partitions = ["Ann"], message_columns { key = name }`),
		toKafka(`topic = out, partition_key_fields = [id], topic_partitions = 3, topic_replicas = 1`),
		toKafka(`topic = out, partition = 1, format = text`),
		toKafka(`topic = out, partition = 1, format = avro`),
		toKafka(`topic = out, partition = 1, format = avro, schema_registry_url = "${service}/registry", schema_registry_user = ann`),
		toKafka(`topic = out, partition = 1, format = protobuf, schema_registry_url = "${service}/registry"`),
		toKafka(`topic = out, partition = 1, format = protobuf, protobuf_schema = "` + peopleMessage + `"`),
		toKafka(`topic = out, partition = 1, format = debezium_json`),
		strings.Replace(toKafka(`topic = out, partition = 1, format = debezium_json`), people, renamed, 1),
		strings.Replace(toKafka(`topic = out, partition = 1, format = text`), people, packed, 1),
		strings.Replace(toKafka(`topic = out, partition = 1, message_columns { }`), people, packed, 1),
	}}}
}
