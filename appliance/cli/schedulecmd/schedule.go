// Package schedulecmd is seikan schedule, which starts a job regularly, by a timer of this machine or on a cluster.
package schedulecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/appliance/schedules"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// Command returns seikan schedule.
func Command(t *terminal.Terminal) *cobra.Command {
	var r scheduleRequest
	c := &cobra.Command{
		Use:   "schedule [FILE TIMES]",
		Short: "Run a job file on a schedule, such as every night",
		Long: "Schedule creates a systemd timer that runs a job file. With -m cluster, --cluster or --at, the job is stored in the cluster,\n" +
			"whose master starts it. TIMES is in quotes: minute, hour, day of the month, month and day of\n" +
			"the week, as in crontab(5). Scheduling the job again changes its times and everything else.\n\n" +
			"A start that was missed because the machine was off happens once, later. A start is skipped while the job is still running.\n" +
			"Each start sets the variables run_date (2024-01-31) and run_time (02:00:00), which are those of the planned start.\n" +
			"run_period_start and run_period_end (2024-01-31 02:00:00+01:00) are the previous planned start and this one.\n\n" +
			"With --on-failure, the first failure is reported, and the first success after it. A URL receives JSON by POST, which chat\n" +
			"programs such as Slack and Mattermost show. Anything else is a shell command, which reads the message as its input.\n\n" +
			"Without arguments, it lists the scheduled jobs. seikan jobs run starts one now, and seikan jobs pause and seikan jobs unpause\n" +
			"turn its schedule off and on. They take the name of the job or its file; on a cluster, give the name and -m cluster.",
		Example: "  seikan schedule sales.conf \"0 2 * * *\"               # every night at 2:00\n" +
			"  seikan schedule sales.conf \"*/15 8-18 * * mon-fri\" --timezone Europe/Berlin\n" +
			"  seikan schedule sales.conf @daily --on-failure 'mail -s \"sales failed\" ann'\n" +
			"  seikan schedule sales.conf \"0 2 * * *\" -m cluster\n" +
			"  seikan jobs run sales                                # now, to try it",
	}
	output := cmdline.OutputFlag(c)
	p := connect.ScopeFlags(c, "local", "where the jobs are scheduled")
	c.Args = func(c *cobra.Command, args []string) error {
		switch {
		case len(args) == 1 && !strings.ContainsAny(args[0], "./"):
			return cmdline.KnownCommand(c, args)
		case len(args) == 1:
			return fmt.Errorf("schedule expects a job file and its times, such as %s \"0 2 * * *\"", args[0])
		case len(args) > 2:
			return errors.New("schedule expects the times in quotes, as one argument: \"0 2 * * *\"")
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 0 {
			return listSchedules(c.Context(), p, t, *output)
		}
		r.file, r.times = args[0], args[1]
		if p.Cluster() {
			return r.createOnCluster(c.Context(), t, *p.Target, *output)
		}
		return r.create(c.Context(), t, *output)
	}
	f := c.Flags()
	f.StringVar(&r.zone, "timezone", "", "time zone of TIMES, such as Europe/Berlin (default: that of this machine)")
	f.StringVar(&r.alert, "on-failure", "", "`URL` or command that gets a message when the job fails, and when it recovers")
	f.StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	f.StringVarP(&r.name, "name", "n", "", "job name; overrides env.job.name")
	runcmd.EnvFileFlag(c, &r.environment)
	r.afterFailure = AfterFailureFlag(c)
	c.AddCommand(scheduleSubcommands(t, p, output)...)
	return c
}

// scheduledRun is what a timer runs, as it is stored.
type scheduledRun struct {
	File        string   `json:"file"` // absolute, as the others
	Dir         string   `json:"dir"`
	Environment string   `json:"env_file,omitempty"`
	Name        string   `json:"name,omitempty"`
	Variables   []string `json:"variables,omitempty"`
}

type scheduleRequest struct {
	file, times, zone, alert, name, environment string
	afterFailure                                *string
	variables                                   []string
}

// create schedules a job on this machine.
func (r scheduleRequest) create(ctx context.Context, t *terminal.Terminal, output string) error {
	if zone := strings.TrimPrefix(os.Getenv("TZ"), ":"); r.zone == "" && zone != "" { // systemd does not know that of this shell
		if _, err := time.LoadLocation(zone); err == nil {
			r.zone = zone
		}
	}
	times, err := schedule.Parse(r.times, r.zone)
	if err == nil {
		err = alert.CheckHook(r.alert)
	}
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	run := scheduledRun{Name: secret.Mask(r.name), Variables: r.variables}
	for to, path := range map[*string]string{&run.File: r.file, &run.Dir: ".", &run.Environment: r.environment} {
		if path != "" {
			if *to, err = filepath.Abs(path); err != nil {
				return err
			}
		}
	}
	next := times.Next(time.Now())
	name, err := run.check(t, next)
	if err != nil {
		return err
	}
	timers, err := unit.OwnTimers(ctx)
	if err != nil {
		given, _ := job.ParseVariables(r.variables) // they are valid, and not secret
		command := runcmd.Request{Name: r.name, Shown: given, EnvFile: run.Environment}.Command(run.File)
		command = terminal.ShellWord(t.Executable()) + strings.TrimPrefix(command, "seikan") // cron has a short PATH
		return fmt.Errorf("%w\n  this line for cron does the same, without dates and alerts: %s cd %s && %s --restore last", err, r.times,
			terminal.ShellWord(run.Dir), command)
	}
	text, err := json.Marshal(run)
	if err != nil {
		return err
	}
	scrubSchedules(ctx, t)
	if err := connect.WithState(ctx, t, func(l *local.State) (err error) {
		if name, err = schedules.StoredName(ctx, l.Jobs, name); err != nil {
			return err
		}
		if err := l.MaskName(ctx, r.name); err != nil {
			return err
		}
		return l.Jobs.SaveSchedule(ctx, state.SavedJob{Name: name, Times: r.times, Zone: r.zone, Job: string(text), Alert: r.alert, AfterFailure: *r.afterFailure})
	}); err != nil {
		return err
	}
	timer, err := timerOf(t, name, run, times)
	if err == nil {
		err = timers.Install(ctx, timer)
	}
	if err != nil {
		return err
	}
	if err := terminal.PrintResult(t, output, fmt.Sprintf("job %s is scheduled; next start: %s", name, startText(next))); err != nil {
		return err
	}
	if !timers.RunsWithoutLogin(ctx) {
		fmt.Fprintln(t.Err, "warning: the job only starts while you are logged in; to change that: loginctl enable-linger")
	}
	return nil
}

// timerOf returns the timer that starts a job.
func timerOf(t *terminal.Terminal, name string, run scheduledRun, times schedule.Times) (unit.Timer, error) {
	dir, err := local.StateDir()
	if err != nil {
		return unit.Timer{}, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return unit.Timer{}, err
	}
	environment := []string{"SEIKAN_STATE_DIR=" + dir}
	for _, v := range inherited {
		if value := os.Getenv(v); value != "" {
			environment = append(environment, v+"="+value)
		}
	}
	program := t.Executable()
	return unit.Timer{Name: unitOf(name), Description: "Seikan job " + name, Calendar: times.Calendar(time.Now()), Dir: run.Dir, Environment: environment,
		Command: []string{program, "schedule", "start", "--due", "--", name}, After: []string{program, "schedule", "settle", "--", name}}, nil
}

// inherited are the environment variables that timers take over from the shell in which they are created.
var inherited = []string{"PATH", "HOME", "LANG", "SEATUNNEL_HOME"}

// check loads the job file as the timer will, and returns the name under which the job is scheduled.
func (s scheduledRun) check(t *terminal.Terminal, start time.Time) (string, error) {
	vars, warnings := job.ParseVariables(append(startVariables(start, state.Period{}), s.Variables...))
	if err := warnings.Err(); err != nil {
		return "", err
	}
	environment := map[string]string{}
	if s.Environment != "" {
		var err error
		if environment, err = unit.Environment(s.Environment); err != nil {
			return "", exit.Error{Code: exit.Usage, Err: fmt.Errorf("--env-file: %w", err)}
		}
	}
	var lost []string // variables of this shell that the timer does not have
	opts := job.Local(vars)
	opts.Specs = submit.Specs
	opts.Getenv = func(name string) (string, bool) {
		if value, ok := environment[name]; ok {
			return value, true
		}
		value, ok := os.LookupEnv(name)
		if ok && !slices.Contains(inherited, name) && !slices.Contains(lost, name) {
			lost = append(lost, name)
		}
		return value, ok
	}
	file, err := job.Load(s.File, opts)
	if err == nil {
		err = plan.Check(file)
	}
	if err == nil {
		err = submit.Unsupported(file, nil).Err()
	}
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return "", exit.Error{Code: exit.Config}
	}
	if len(file.Warnings) > 0 {
		t.Show(file.Warnings, submit.Excerpts(file))
	}
	if len(lost) > 0 {
		return "", exit.Error{Code: exit.Config, Err: fmt.Errorf("the job reads %s from the environment of this shell, which timers do not have: write it as %s=… into a file that only you can read, and add --env-file FILE",
			strings.Join(lost, ", "), lost[0])}
	}
	given, _ := job.ParseVariables(s.Variables) // they are valid
	for _, v := range file.Variables {
		if value, ok := given[v.Name]; ok && (v.Secret || submit.HasPassword(file, value)) {
			return "", exit.Error{Code: exit.Config, Err: fmt.Errorf("the variable %s is a secret, which is not stored with a schedule: write ${file:PATH} or ${env:NAME} in the job file instead", v.Name)}
		}
	}
	env, _ := plan.ParseEnv(file.Env) // it is valid
	name := submit.Name(s.Name, env.JobName)
	if submit.Unnamed(name) {
		return s.File, nil
	}
	// A name with the date is that of the same job every night. The period goes first, because it contains a date.
	for _, v := range slices.Backward(startVariables(start, state.Period{})) {
		key, value, _ := strings.Cut(v, "=")
		name = strings.ReplaceAll(name, value, "{"+key+"}")
	}
	return name, nil
}

// startVariables are the variables that each start sets.
func startVariables(start time.Time, period state.Period) (out []string) {
	values := schedule.Variables(start, period)
	for _, name := range job.StartVariables {
		out = append(out, name+"="+values[name])
	}
	return out
}

func startText(at time.Time) string { return at.Format("Mon 2006-01-02 15:04 MST") }
