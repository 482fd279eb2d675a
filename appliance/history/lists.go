package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"time"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
)

const (
	// listsEvery is how often the lists are read after writes without an event: skipped starts and deliveries record none.
	listsEvery = 10 * time.Second
	// idleListsEvery is how often they are read without any write, because next starts depend on the time.
	idleListsEvery = 5 * time.Minute
	// listedPerSecond limits the rows that are read for the lists, on average.
	listedPerSecond = 1000
)

// copiedLists is what the history has of saved jobs, connections and alerts.
type copiedLists struct {
	rows  map[views.List][][]any
	event int64 // the newest one when they were read
	seq   int64 // the newest write then
	read  time.Time
	saved savedVersions // whose routes were copied
}

// listsPause returns the time between two reads of the lists.
func (c *Copy) listsPause() time.Duration {
	rows := 0
	for _, list := range c.lists.rows {
		rows += len(list)
	}
	if len(c.lists.rows[views.Connections]) > 0 { // they name the running jobs that use them
		rows += len(c.live.byID)
	}
	pause := time.Duration(rows/listedPerSecond) * time.Second
	switch {
	case c.lists.event != c.event:
		return pause
	case c.lists.seq != c.seq:
		return max(pause, listsEvery)
	}
	return idleListsEvery
}

// copyLists copies those lists that have changed.
func (c *Copy) copyLists(ctx context.Context) error {
	now := c.Now()
	if pause := c.listsPause(); pause > 0 && now.Sub(c.lists.read) < pause {
		return nil
	}
	versions, err := c.Jobs.JobVersions(ctx, "")
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	rows, listsErr := readLists(ctx, c.Jobs, versions, now)
	routes, saved, routesErr := changedRoutes(ctx, c.Jobs, versions, c.lists.saved)
	if err := errors.Join(listsErr, routesErr); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	changed := maps.Clone(rows)
	maps.DeleteFunc(changed, func(l views.List, now [][]any) bool { return reflect.DeepEqual(now, c.lists.rows[l]) })
	if len(changed)+len(routes) > 0 {
		if err := c.To.Put(ctx, views.Batch{Lists: changed, SavedRoutes: routes}); err != nil {
			return err
		}
	}
	c.lists = copiedLists{rows, c.event, c.seq, now, saved}
	return nil
}

func readLists(ctx context.Context, jobs *state.Jobs, versions []state.JobVersion, now time.Time) (map[views.List][][]any, error) {
	all, jobsErr := savedjob.List(ctx, jobs, now)
	cleanups, cleanupsErr := jobs.Cleanups(ctx)
	connections, connectionsErr := connection.List(ctx, jobs)
	channels, channelsErr := jobs.AlertChannels(ctx)
	rules, rulesErr := jobs.AlertRules(ctx)
	alerts, alertsErr := jobs.Alerts(ctx, state.KeptAlerts)
	return map[views.List][][]any{
		views.SavedJobs: rowsOf(all, func(j savedjob.Job) []any {
			return []any{j.Name, j.Trigger, j.Schedule, j.Timezone, j.Paused, j.Version, j.SavedBy, j.SavedMS, j.NextMS, j.JobID, j.Skipped, j.Problem}
		}),
		views.SavedSettings: rowsOf(all, settingsRow),
		views.SavedHealth:   rowsOf(all, healthRow),
		views.JobVersions:   rowsOf(versions, func(v state.JobVersion) []any { return []any{v.Name, v.Version, v.SavedBy, v.SavedMS} }),
		views.Cleanups: rowsOf(cleanups, func(c state.Cleanup) []any {
			return []any{c.ID, c.Job, string(c.Kind), c.Name, string(c.Status), c.Problem, c.Statement, c.Attempts, c.CreatedMS, c.NextMS}
		}),
		views.Connections: rowsOf(connections, func(c connection.View) []any {
			return []any{c.Name, c.Plugin, c.Address, jsonArray(c.UsedBy), c.SavedBy, c.SavedMS, c.TestedMS, c.Problem}
		}),
		views.AlertChannels: rowsOf(channels, func(c state.AlertChannel) []any { return []any{c.Name, c.Kind, c.SentMS, c.Problem} }),
		views.AlertRules:    rowsOf(rules, func(r state.AlertRule) []any { return []any{r.Name, r.Kind, r.Job, r.Threshold, jsonArray(r.Channels)} }),
		views.Alerts: rowsOf(alerts, func(a state.Alert) []any {
			return []any{a.ID, a.Rule, a.Kind, a.Subject, a.JobID, a.Cause, a.FiredMS, a.ResolvedMS}
		}),
	}, errors.Join(jobsErr, cleanupsErr, connectionsErr, channelsErr, rulesErr, alertsErr)
}

// settingsRow returns the row of a job in views.SavedSettings.
func settingsRow(j savedjob.Job) []any {
	limit, _ := time.ParseDuration(j.TimeLimit) // 0 for the empty text
	var b savedjob.BackfillProgress
	if j.Backfill != nil {
		b = *j.Backfill
	}
	return []any{j.Name, j.After, jsonArray(j.LabelList()), limit.Milliseconds(), j.Overlap, j.Missed, int64(j.Queued),
		b.Status, int64(b.Total), int64(b.Finished)}
}

func rowsOf[T any](items []T, row func(T) []any) [][]any {
	out := make([][]any, len(items))
	for i, item := range items {
		out[i] = row(item)
	}
	return out
}

func jsonArray(names []string) string {
	text, _ := json.Marshal(append([]string{}, names...)) // strings cannot fail
	return string(text)
}
