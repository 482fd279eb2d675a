//go:build databases

package wholedatabase

import (
	"fmt"
	"path"
	"testing"
)

func TestP15ASubscriberCountsAsItsPublisherUntilItIsDisabled(t *testing.T) {
	t.Parallel()
	publisher, subscriber := newDatabase(t, "postgres", people+"; CREATE PUBLICATION everything FOR TABLE people"), newDatabase(t, "postgres", people)
	name := path.Base(publisher.url)
	publisher.run(fmt.Sprintf("SELECT pg_create_logical_replication_slot('%s', 'pgoutput')", name))
	subscriber.run(fmt.Sprintf("CREATE SUBSCRIPTION %s CONNECTION '%s' PUBLICATION everything WITH (create_slot = false, copy_data = false)",
		name, publisher.url))
	t.Cleanup(func() { subscriber.run("DROP SUBSCRIPTION " + name) })
	contains(t, maskedCopy(t, 3, subscriber.url, publisher.url), readsItself)
	publisher.expect("SELECT mail FROM people", "a@example.com")
	maskedCopy(t, 0, subscriber.url, newDatabase(t, "postgres", people).url)

	subscriber.run("ALTER SUBSCRIPTION " + name + " DISABLE")
	maskedCopy(t, 0, subscriber.url, publisher.url)
}
