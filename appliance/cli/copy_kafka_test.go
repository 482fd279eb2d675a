//go:build kafka

package cli_test

import (
	"fmt"
	"os"
	"testing"

	"seikan/appliance/testbed/parts"
)

func TestCopyToKafkaAndBack(t *testing.T) {
	b := newBench(t)
	broker := "kafka://" + parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	topic := fmt.Sprintf("copy%d", os.Getpid())
	at := broker + "/" + topic
	b.run("copy", b.file("a.csv", twoCities), at, "--key", "id", "--set", "topic_partitions=4").check(t, 0, nil, nil)
	b.run("copy", b.file("b.csv", "id,zip\n3,01067\n"), at).check(t, 0, nil, nil)
	b.run("look", at, "--set", "message_columns.key=key").check(t, 0, []string{"3 rows", "bigint", `{"id":2}`}, nil)
	for range 2 { // no offsets are committed
		b.run("copy", at, "-", "--format", "json").check(t, 0, []string{`"city":"Osaka"`, `"city":"Nara"`, `"zip":"01067"`}, []string{"--set message_columns.key=key"})
	}
	b.run("look", broker).check(t, 0, []string{"Kafka"}, nil)
}
