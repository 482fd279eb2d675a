package redis

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/plugin"
)

// A frozen node or a proxy can deliver commands long after their attempt has ended. Redis runs no command of a connection that it
// has closed, so each connection is named after its attempt, and closes those of earlier ones. That stores nothing. (Invariant 16)

// errSuperseded is not permanent, because the other connection may be a leftover from before a restore of the cluster's state.
var errSuperseded = errors.New("a newer attempt of this task has taken over")

const unfenced = "cannot close the connections of earlier attempts, so a write that a frozen node or a proxy has delayed may replace a " +
	"newer value; allow the user CLIENT SETNAME, CLIENT LIST and CLIENT KILL"

// fence closes the connections of the earlier attempts of a pipeline, and fails if a later one is connected. If the server refuses
// the commands, as it does for a user without @admin, the guarantee of the plan remains: a delayed write may replace a newer one.
func (c conn) fence(task plugin.Task, warnings *plugin.WarnOnce) error {
	if task.RunID == "" { // a repair, which has no attempts
		return nil
	}
	err := c.closeEarlierAttempts(fmt.Sprintf("seikan:%s:%d:", task.RunID, task.Pipeline), task.Attempt)
	if reply, isReply := errors.AsType[redis.Error](err); isReply && !transient.MatchString(string(reply)) {
		if task.Attempt > 1 {
			warnings.Warn(task.Log, "fence", unfenced, "error", reply)
		}
		return nil
	}
	return err
}

func (c conn) closeEarlierAttempts(prefix string, attempt int64) error {
	// The name precedes the list, so of two attempts that connect at the same time, at least one sees the other.
	if _, err := c.Do("CLIENT", "SETNAME", fmt.Sprint(prefix, attempt)); err != nil {
		return err
	}
	clients, err := redis.String(c.Do("CLIENT", "LIST"))
	if err != nil {
		return err
	}
	for client := range strings.Lines(clients) {
		number, isOfPipeline := strings.CutPrefix(fieldOf(client, "name"), prefix)
		other, err := strconv.ParseInt(number, 10, 64)
		if !isOfPipeline || err != nil || other == attempt {
			continue
		}
		if other > attempt {
			return errSuperseded
		}
		if _, err := c.Do("CLIENT", "KILL", "ID", fieldOf(client, "id")); err != nil {
			return err
		}
	}
	return nil
}

// fieldOf returns a value from a line of CLIENT LIST.
func fieldOf(client, name string) string {
	for field := range strings.FieldsSeq(client) {
		if value, found := strings.CutPrefix(field, name+"="); found {
			return value
		}
	}
	return ""
}
