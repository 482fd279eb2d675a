package api

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/db/state"
)

const (
	pingEvery  = 2 * time.Second
	loginEvery = 30 * time.Second
	// stuck is how long a client may read nothing before it is disconnected.
	stuck     = 20 * time.Second
	maxTopics = 20
)

// stream sends the topics that the request names, until the client disconnects. The ID of an event has the versions of all
// topics, so that a client that reconnects gets only what has changed, on any node.
func (a *API) stream(c *Call) error {
	language, err := oneOf(c, "wording", "en", "zh")
	if err != nil {
		return err
	}
	caller := state.CallerOf(c.ctx())
	var topics []*topic
	for name := range strings.SplitSeq(c.QueryParam("topics"), ",") {
		t, err := topicOf(name)
		if err != nil {
			return err
		}
		t.wording = language
		t.withholds = c.withholdsValues()
		t.caller = caller
		topics = append(topics, t)
	}
	if len(topics) > maxTopics {
		return badParameter("topics: expected at most %d, not %d.", maxTopics, len(topics))
	}
	sent := versions(c.Request().Header.Get("Last-Event-ID"), len(topics))
	l := &listener{wake: make(chan struct{}, 1)}
	l.wake <- struct{}{} // others may listen to the same topics already
	topics, leave := a.hub.listen(topics, l)
	defer leave()

	c.Response().Header().Set("Content-Type", "text/event-stream")
	c.Response().Header().Set("Cache-Control", "no-store")
	c.Response().Header().Set("X-Accel-Buffering", "no") // for nginx
	out := http.NewResponseController(c.Response())
	ping := fmt.Appendf(nil, "event: ping\ndata: %s\n\n", a.b.Addr())
	pings := time.NewTicker(pingEvery)
	logins := time.NewTicker(loginEvery)
	defer pings.Stop()
	defer logins.Stop()
	events := [][]byte{[]byte("retry: 1000\n\n"), ping}
	for {
		if err := out.SetWriteDeadline(time.Now().Add(stuck)); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return err
		}
		for _, e := range events {
			if _, err := c.Response().Write(e); err != nil {
				return gone(err)
			}
		}
		if err := out.Flush(); err != nil {
			return gone(err)
		}
		select {
		case <-c.ctx().Done():
			return nil
		case <-l.wake:
			events = a.hub.news(topics, sent)
			if n := len(events); n > 0 { // the last one has the ID: if the connection ends before it, all are sent again
				events = slices.Insert(events, n-1, fmt.Appendf(nil, "id: %s\n", eventID(sent)))
			}
		case <-pings.C:
			events = [][]byte{ping}
		case <-logins.C:
			events = nil
			if c.Again != nil && c.Again() != nil {
				return nil // the client connects again, and learns why it may not
			}
			if now := c.User.Caller(); c.Again != nil && !now.Equal(caller) {
				return nil // the client connects again, with its new role and groups
			}
		}
	}
}

// gone drops the error of a connection that the client has closed, or that is stuck.
func gone(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, http.ErrHandlerTimeout) {
		return nil
	}
	return err
}

func eventID(sent []uint32) string {
	words := make([]string, len(sent))
	for i, v := range sent {
		words[i] = strconv.FormatUint(uint64(v), 36)
	}
	return strings.Join(words, ".")
}

// versions parses the ID of the last event that a client has received. Without one, all topics are new to it.
func versions(id string, topics int) []uint32 {
	out := make([]uint32, topics)
	words := strings.Split(id, ".")
	if len(words) != topics {
		return out
	}
	for i, w := range words {
		n, err := strconv.ParseUint(w, 36, 32)
		if err != nil {
			return make([]uint32, topics)
		}
		out[i] = uint32(n)
	}
	return out
}
