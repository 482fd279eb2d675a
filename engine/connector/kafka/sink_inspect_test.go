//go:build kafka

package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/contract"
)

func TestACopyAddsNoOtherKeysToKeyedRows(t *testing.T) {
	t.Parallel()
	b := shared(t)
	sh := contract.NewShell(t)
	from, alike := b.topic(1), b.topic(1)
	to := b.topic(1)
	b.produce(&kgo.Record{Topic: from, Key: []byte("1"), Value: []byte(`{"id":1,"n":2}`)},
		&kgo.Record{Topic: alike, Key: []byte(`{"id":3}`), Value: []byte(`{"id":3,"n":4}`)})
	copyTopic := func(from string, flags ...string) error {
		return sh.Run(append([]string{"copy", "kafka://" + b.address + "/" + from, "kafka://" + b.address + "/" + to}, flags...)...)
	}
	sh.Must(copyTopic(from, "--key", "id"))
	sh.Fails("has rows with the key id.*--key", copyTopic(from))
	sh.Must(copyTopic(from, "--key", "id"))
	sh.Must(copyTopic(alike))
	sh.Must(copyTopic(from, "--set", "sink.format=native"))
	records, err := b.committed(to)
	sh.Must(err)
	keys := ""
	for _, r := range records {
		keys += string(r.Key)
	}
	if keys != `{"id":1}{"id":1}{"id":3}1` {
		t.Errorf("the topic has the keys %s", keys)
	}
}
