package sink

import (
	"context"
	"strings"

	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// Beside a query, SeaTunnel runs no save mode. So a file may have had one for years that never took effect.

// chooseModesBesideQuery turns the save modes off for a job with SeaTunnel's behavior. In other jobs, it refuses those that need a
// table, and a custom_sql that would delete rows by surprise.
func (s *sink) chooseModesBesideQuery(ctx context.Context, job plugin.Job, opts *option.Values) error {
	hasRun := false
	if s.runsCustomSQL() {
		var err error
		if hasRun, err = job.Predates(ctx, release.SeaTunnelBehavior); err != nil {
			return err
		}
	}
	key, mode := s.modeForTable()
	if job.SeaTunnelZone != nil && (key != "" || !hasRun) { // no release has run a mode for a table
		s.dropModes(job)
		return nil
	}
	if key != "" {
		const label = "use generate_sink_sql and table, or set compatibility = seatunnel in env to skip it, as SeaTunnel does"
		return opts.Problem(key, label, "%s needs a table, and query names none", mode)
	}
	if job.SeaTunnelZone != nil {
		job.Report(report.Difference{
			Code:   report.OptionIgnored,
			Origin: report.Unfollowed,
			Cause:  "despite compatibility = seatunnel, the job keeps running custom_sql beside its query, as before release 0.6.0",
			Remedy: "remove data_save_mode and custom_sql to skip it, as SeaTunnel does",
		})
	}
	if !s.runsCustomSQL() || hasRun || s.customSQLOnlyAdds() || hasChosenOwnForms(job) {
		return nil
	}
	return opts.Problem("custom_sql", "", "data_save_mode = CUSTOM_PROCESSING runs custom_sql, which may delete rows, and SeaTunnel does not "+
		"run it beside a query; in env, set compatibility = seatunnel to skip it, or compatibility = seikan to run it")
}

// modeForTable returns a save mode that needs a table, with its option, or "".
func (s *sink) modeForTable() (key, mode string) {
	if s.modes.Recreates() || s.modes.RequiresTarget() {
		return "schema_save_mode", s.modes.SchemaMode
	}
	if s.modes.DataStep() != savemode.KeepRows && !s.runsCustomSQL() {
		return "data_save_mode", s.modes.DataMode
	}
	return "", ""
}

func (s *sink) dropModes(job plugin.Job) {
	if key, _ := s.modeForTable(); key == "" && !s.runsCustomSQL() {
		return
	}
	s.modes = savemode.Modes{SchemaMode: savemode.Ignore, DataMode: savemode.AppendData}
	s.customSQL = ""
	job.Report(report.Difference{
		Code:   report.OptionIgnored,
		Origin: report.Chosen,
		Cause:  "as in SeaTunnel, save modes and custom_sql are not run beside a query",
		Remedy: "remove them, or use generate_sink_sql and table in place of query",
	})
}

// hasChosenOwnForms reports whether the job file asks for Seikan's behavior, or a run has begun with it. The setting of an
// installation does not count, because whoever made it has not seen this file.
func hasChosenOwnForms(job plugin.Job) bool {
	if job.NativeTypes || job.Started || job.KeepsTypes {
		return true
	}
	if job.Env == nil {
		return false
	}
	setting := job.Env.Lookup(plugin.CompatibilityKey)
	return setting != nil && strings.EqualFold(setting.Value.Text, plugin.OwnForms)
}

// customSQLOnlyAdds reports whether custom_sql is known to keep all rows as they are.
func (s *sink) customSQLOnlyAdds() bool {
	return sqltext.OnlyAdds(sqltext.Scan(s.customSQL, s.Dialect.Traits().Flavor))
}
