package alert

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/outage"
	"seikan/engine/foundation/retry"
	"seikan/engine/runtime/master"
)

// Monitor applies the rules and delivers messages on the master. Everything that it must not forget is in the state.
type Monitor struct {
	// CountedAt returns when the master last began to count the rejected rows that jobs keep. It may be nil.
	CountedAt func() time.Time
	*Service
	Master *master.Cluster
	// Members returns whether each member of the cluster is lost, by address. A node that was stopped on request is not.
	Members func() map[string]bool
	Log     *slog.Logger

	removed      map[string]time.Time // when saved jobs were removed, by name
	removedUntil int64                // the last event that removed covers
	lostSince    map[string]time.Time
	runs         int       // that the last evaluation has read
	due          time.Time // of the next evaluation
	delivering   sync.Map  // names of the channels that have a goroutine
}

// Run works until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	var deliveries sync.WaitGroup
	defer deliveries.Wait()
	failures := outage.Log{To: m.Log, Tolerate: 3, What: "alert rules cannot be applied; retrying"}
	for clock.Sleep(ctx, time.Second) == nil {
		var failed error
		if time.Until(m.due) <= 0 {
			failed = m.evaluate(ctx)
		}
		channels, err := m.Jobs.AlertChannels(db.Stale(ctx))
		failures.Note(ctx, errors.Join(failed, err))
		for _, c := range channels {
			if c.Queued == 0 {
				continue
			}
			if _, busy := m.delivering.LoadOrStore(c.Name, true); !busy {
				deliveries.Go(func() {
					defer m.delivering.Delete(c.Name)
					m.deliver(ctx, c.Name)
				})
			}
		}
	}
}

// evaluate applies the rules once, and records the changed alerts and their messages in one write.
func (m *Monitor) evaluate(ctx context.Context) error {
	stale := db.Stale(ctx) // RecordAlerts refuses what rests on an outdated cursor
	if rules, err := m.Jobs.AlertRules(stale); len(rules) == 0 {
		return err
	}
	cursor, err := m.Jobs.AlertCursor(stale)
	if err != nil {
		return err
	}
	rules, err := m.Jobs.AlertRules(stale) // again, so that they are not older than the cursor
	if err != nil {
		return err
	}
	firing, err := m.Jobs.Alerts(stale, 0)
	if err != nil {
		return err
	}
	channels, err := listChannels(stale, m.Jobs)
	if err != nil {
		return err
	}
	facts, err := m.gather(stale, cursor, rules, firing)
	if err != nil {
		return err
	}
	var alerts []state.Alert
	var messages []state.AlertMessage
	for _, change := range Evaluate(rules, firing, facts, state.RandomID) {
		alerts = append(alerts, change.Alert)
		for _, c := range channels {
			if len(change.Channels) == 0 || slices.Contains(change.Channels, c.Name) {
				message := m.messageOf(change, c)
				messages = append(messages, state.AlertMessage{
					ID:      message.ID,
					Channel: c.Name,
					Body:    string(encode(message)),
				})
			}
		}
		failpoint.Point("alert.record.before")
	}
	if err := m.Jobs.RecordAlerts(ctx, cursor, alerts, messages); err != nil {
		return err
	}
	if !cursor.Behind() {
		m.due = time.Now().Add(evaluationPause(m.runs))
	}
	return nil
}

// evaluationPause keeps the monitor's share of a core about the same as jobs are added: lag and stalls change without a write,
// so each evaluation looks at every run.
func evaluationPause(runs int) time.Duration {
	return min(time.Duration(runs)*time.Millisecond, 30*time.Second)
}

const (
	maxBackoff = 30 * time.Second
	// retryFor is how long a message may hold up the later ones of its channel.
	retryFor = 24 * time.Hour
)

// deliver sends the queued messages of a channel in order and at its rate. A message is removed after it was sent, so a
// master that dies in between causes a duplicate instead of a loss.
func (m *Monitor) deliver(ctx context.Context, name string) {
	var backoff time.Duration
	for {
		queued, err := m.Jobs.NextAlertMessage(ctx, name)
		if err != nil {
			return // Run starts again if messages remain
		}
		c, err := m.sendQueued(ctx, name, queued)
		problem := ""
		done := err == nil || m.Now().Sub(queued.Queued) > retryFor
		backoff = min(2*backoff+time.Second, maxBackoff)
		if done {
			backoff = 0
		}
		if err != nil {
			problem = c.Settings.explain(err)
		}
		if done || problem != c.Problem {
			if err != nil && ctx.Err() == nil {
				m.Log.Warn("an alert was not delivered", "channel", name, "error", problem, "retrying", !done)
			}
			policy := retry.Policy{First: time.Second, Max: time.Second}
			_ = policy.Do(ctx, func() error { return m.Jobs.NoteDelivery(ctx, queued, problem, done) }) // until ctx ends
		}
		retryAfter := min(retry.Delay(err), 10*time.Minute)
		pause := max(transports[c.Kind].minInterval, backoff, retryAfter)
		if clock.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// sendQueued sends one message to a channel. It also returns the channel, as far as it could be read.
func (m *Monitor) sendQueued(ctx context.Context, name string, queued state.AlertMessage) (Channel, error) {
	c, err := m.channel(ctx, name)
	if err != nil {
		return c, err
	}
	var message Message
	if err := json.Unmarshal([]byte(queued.Body), &message); err != nil {
		return c, err
	}
	failpoint.Point("alert.send.before")
	return c, m.send(ctx, c, message)
}
