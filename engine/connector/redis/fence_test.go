//go:build connectors

package redis

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/gomodule/redigo/redis"

	"seikan/appliance/testbed/parts"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
)

// attempts writes a key with the senders of one run.
type attempts struct {
	*testing.T
	*server
	run string // also the key
	log *strings.Builder
}

func newAttempts(t *testing.T) attempts {
	env := parts.Own(t, "redis").Env
	return attempts{t, &server{seeds: []string{env["REDIS_ADDR"]}, password: env["REDIS_PASSWORD"]}, rand.Text(), new(strings.Builder)}
}

func (a attempts) connect(pipeline int, attempt int64) (bulk.Sender, error) {
	return a.open(a.Context(), plugin.Task{RunID: a.run, Pipeline: pipeline, Attempt: attempt, Log: slog.New(slog.NewTextHandler(a.log, nil))})
}

func (a attempts) mustConnect(pipeline int, attempt int64) bulk.Sender {
	s, err := a.connect(pipeline, attempt)
	if err != nil {
		a.Fatal(err)
	}
	return s
}

func (a attempts) set(s bulk.Sender, value string) error {
	var c bulk.Change
	command(&c, "SET", []byte(a.run), []byte(value))
	return s.Send(a.Context(), []bulk.Change{c})
}

func (a attempts) do(name string, args ...any) string {
	c, err := a.dial(a.Context(), a.seeds[0])
	if err != nil {
		a.Fatal(err)
	}
	defer c.Close()
	reply, err := redis.String(c.Do(name, args...))
	if err != nil {
		a.Fatal(err)
	}
	return reply
}

func TestP3AnEarlierAttemptCannotWrite(t *testing.T) {
	t.Parallel()
	a := newAttempts(t)
	old, otherPipeline := a.mustConnect(1, 9), a.mustConnect(11, 1)
	first, second := a.mustConnect(1, 10), a.mustConnect(1, 10)
	if err := errors.Join(a.set(otherPipeline, "other"), a.set(first, "new"), a.set(second, "newest")); err != nil {
		t.Fatal(err)
	}
	if err := a.set(old, "outdated"); err == nil {
		t.Error("the earlier attempt has written")
	}
	if _, err := a.connect(1, 9); !errors.Is(err, errSuperseded) {
		t.Errorf("the earlier attempt connects again: %v", err)
	}
	if got := a.do("GET", a.run); got != "newest" {
		t.Errorf("the key has %q", got)
	}
}

func TestTheFenceNeedsNoPrivilege(t *testing.T) {
	t.Parallel()
	admin := newAttempts(t)
	admin.do("ACL", "SETUSER", admin.run, "on", ">secret", "~*", "+set")
	a := admin
	a.server = &server{seeds: admin.seeds, user: admin.run, password: "secret"}
	admin.mustConnect(1, 2)
	a.mustConnect(1, 1)
	if a.log.Len() > 0 {
		t.Errorf("a fenced or a first attempt warns: %s", a.log)
	}
	if err := a.set(a.mustConnect(1, 2), "written"); err != nil || admin.do("GET", a.run) != "written" {
		t.Errorf("a user who may only write cannot: %v", err)
	}
	if !strings.Contains(a.log.String(), unfenced) {
		t.Errorf("an attempt that cannot fence has logged %q", a.log)
	}
}
