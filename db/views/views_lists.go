package views

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// List is a table that is a copy of a list in the state. Its rows have the columns in tables_v3.sql, tables_report.sql, settingTables or healthTable.
type List string

// The lists.
const (
	SavedJobs     List = "saved_job"
	SavedSettings List = "saved_setting"
	SavedHealth   List = "saved_health"
	JobVersions   List = "saved_version"
	Cleanups      List = "cleanup"
	Connections   List = "saved_connection"
	AlertChannels List = "alert_channel"
	AlertRules    List = "alert_rule"
	Alerts        List = "alert"
	TableProgress List = "table_progress"
)

func (w *Writer) putLists(ctx context.Context, lists map[List][][]any) error {
	for table, rows := range lists {
		if err := w.exec(ctx, "DELETE FROM "+string(table)); err != nil {
			return err
		}
		if err := w.addRows(ctx, table, rows); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) putProgress(ctx context.Context, byJob map[string][][]any) error {
	for job, rows := range byJob {
		if err := w.exec(ctx, "DELETE FROM table_progress WHERE job_id = ?", job); err != nil {
			return err
		}
		if err := w.addRows(ctx, TableProgress, rows); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) addRows(ctx context.Context, table List, rows [][]any) error {
	for _, row := range rows {
		insert := "INSERT INTO " + string(table) + " VALUES (?" + strings.Repeat(", ?", len(row)-1) + ")"
		if err := w.exec(ctx, insert, slices.Clone(row)...); err != nil {
			return fmt.Errorf("%s: %w", table, err)
		}
	}
	return nil
}

var savedJobColumns = append([][]column{
	text("job_key", "s.name", "name of the job, as in jobs"),
	text("trigger_type", "s.trigger_type", "manual, schedule, continuous or after"),
	text("schedule", "s.times", "cron expression; empty for other triggers"),
	text("timezone", "s.zone", "time zone of the schedule"),
	count("is_paused", "s.paused", "1 if the trigger is paused, else 0"),
	count("version", "s.version", "current version of the job file"),
	text("saved_by", "s.saved_by", "who saved this version"),
	instant("saved", "s.saved_ms", "when this version was saved"),
	instant("next_start", "nullif(s.next_ms, 0)", "next scheduled start"),
	text("last_job_id", "s.job_id", "job ID of the last start"),
	count("skipped_starts", "s.skipped", "starts since then that were skipped because the job was still running"),
	text("start_error", "s.problem", "why the last start failed; empty if it did not"),
	text("after_job_key", "x.after_job", "the job whose finished runs start this one; empty for other triggers"),
	text("labels_json", "x.labels", "its labels"),
	millis("time_limit_ms", "nullif(x.time_limit_ms, 0)", "how long a run may take; NULL without a limit"),
	text("overlap", "x.overlap", "skip or queue, for a start during a run; empty for the default"),
	text("missed", "x.missed", "once, skip, all or catch_up, for starts during an outage; empty for the default"),
	count("queued_starts", "x.queued", "starts that wait for their turn"),
	text("backfill_status", "x.backfill", "running, stopped, canceled or finished; empty if the job has had no backfill"),
	count("backfill_runs", "x.backfill_runs", "runs of the newest backfill"),
	count("backfill_finished_runs", "x.backfill_finished", "how many of them have finished"),
}, healthColumns...)

// settingTables do not raise the version of the file, for the reason that tables_report.sql gives.
const settingTables = `
CREATE TABLE IF NOT EXISTS saved_setting (
  name TEXT NOT NULL,
  after_job TEXT NOT NULL,
  labels TEXT NOT NULL,
  time_limit_ms INTEGER NOT NULL,
  overlap TEXT NOT NULL,
  missed TEXT NOT NULL,
  queued INTEGER NOT NULL,
  backfill TEXT NOT NULL,
  backfill_runs INTEGER NOT NULL,
  backfill_finished INTEGER NOT NULL
) STRICT;`

const savedJobTables = "saved_job s LEFT JOIN saved_setting x ON x.name = s.name LEFT JOIN saved_health h ON h.name = s.name"

var listViews = []view{
	{"saved_jobs", "Saved jobs with their triggers.", savedJobColumns, savedJobTables},
	{"schedules", "Saved jobs that a schedule starts.", savedJobColumns, savedJobTables + " WHERE s.trigger_type = 'schedule'"},
	{"job_versions", "Versions of saved jobs.", [][]column{
		text("job_key", "v.name", "the job in saved_jobs"),
		count("version", "v.version", "number of the version, from 1"),
		text("saved_by", "v.saved_by", "who saved it"),
		instant("saved", "v.saved_ms", "when it was saved"),
	}, "saved_version v"},
	{"cleanups", "What has yet to be deleted after a saved job was changed or removed.", [][]column{
		text("cleanup_id", "c.id", "ID"),
		text("job_key", "c.job", "name of the job, which may have been removed"),
		text("kind", "c.kind", "column, table, replication_slot or work_tables"),
		text("object_name", "c.name", "what is deleted"),
		text("status", "c.status", "waiting, retrying or stopped"),
		text("problem", "c.problem", "why the last attempt failed; empty if there was none"),
		text("manual_statement", "c.statement", "how to do the cleanup by hand"),
		count("attempts", "c.attempts", "attempts that have failed"),
		instant("requested", "c.created_ms", "when it was requested"),
		instant("next_attempt", "nullif(c.next_ms, 0)", "when it is retried"),
	}, "cleanup c"},
	{"connections", "Named connections, without secrets.", [][]column{
		text("connection_name", "c.name", "name"),
		text("plugin_name", "c.plugin", "connector"),
		text("address", "c.address", "where it connects to"),
		text("used_by_json", "c.used_by", "names of the saved and running jobs that use it"),
		text("saved_by", "c.saved_by", "who changed it last"),
		instant("saved", "c.saved_ms", "when it was last changed"),
		instant("tested", "nullif(c.tested_ms, 0)", "when it was last tested"),
		text("test_error", "c.problem", "why that test failed; empty if it passed"),
	}, "saved_connection c"},
	{"alert_channels", "Where alerts are sent.", [][]column{
		text("channel_name", "c.name", "name"),
		text("kind", "c.kind", "email, slack, dingtalk, feishu, wecom or webhook"),
		instant("last_sent", "nullif(c.sent_ms, 0)", "when a message was last delivered"),
		text("delivery_error", "c.problem", "why the last delivery failed; empty if it did not"),
	}, "alert_channel c"},
	{"alert_rules", "Conditions that fire alerts.", [][]column{
		text("rule_name", "r.name", "name"),
		text("kind", "r.kind", "the condition, such as failed or lag"),
		text("job_key", "r.job", "the job; empty for all jobs"),
		count("threshold", "r.threshold", "seconds, percent or rows, depending on kind"),
		text("channels_json", "r.channels", "names of its channels; none means all"),
	}, "alert_rule r"},
	{"alerts", "Alerts that are firing, and the last 1,000 resolved ones.", [][]column{
		text("alert_id", "a.id", "ID"),
		text("rule_name", "a.rule_name", "the rule in alert_rules"),
		text("kind", "a.kind", "the condition, such as failed or lag"),
		text("subject", "a.subject", "name of the job, or address of the node"),
		text("job_id", "a.job_id", "job ID of the run; empty if there is none"),
		text("cause", "a.cause", "what was found"),
		instant("fired", "a.fired_ms", "when it fired"),
		instant("resolved", "nullif(a.resolved_ms, 0)", "when it was resolved; NULL while it is firing"),
	}, "alert a"},
}
