//go:build kafka

package hosted_test

import (
	"fmt"

	"seikan/appliance/testbed"
)

func (s *site) cluster() {
	c := testbed.NewCluster(s.t, 3, testbed.Options{Seikan: []string{`hosted-connectors: {heap: 64m, allow: {Numbers: ["*"], Staged: ["*"]}}`}})
	for _, n := range c.Nodes {
		s.install(n.Home.Dir)
	}
	c.StartAll()
	c.WaitHealthy()
	text := func(env, options string) string {
		return fmt.Sprintf("env { %s }\nsource { %s }\nsink { %s }", env, s.numbers(100, options), s.sink("Staged", ""))
	}
	stream := text(streaming, "stream = true")
	id := c.Submit(c.Nodes[0], stream)
	s.awaitConfirmed(100)
	c.WaitStatus(c.Submit(c.Nodes[0], text(once, "trap = heap")), "FAILED")

	for frozen := range c.WaitTasks(id, 2) {
		frozen.Pause()
		s.awaitJVMs(frozen.Home.Dir, 0)
		s.setLimit(200)
		s.awaitConfirmed(200)
		frozen.Continue()
	}
	c.WaitHealthy()
	s.Must(c.Nodes[0].Savepoint(id))
	c.WaitStatus(id, "SAVEPOINT_DONE")
	s.setLimit(300)
	s.Must(c.Nodes[0].Restore(id, stream))
	s.awaitConfirmed(300)
	s.hasNumbers(300)

	c.KillAll()
	for _, n := range c.Nodes {
		s.awaitJVMs(n.Home.Dir, 0)
	}
}
