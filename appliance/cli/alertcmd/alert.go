// Package alertcmd is seikan alert, which manages the alerts of a cluster.
package alertcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/alert"
)

// Command returns seikan alert.
func Command(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "alert", Aliases: []string{"alerts"}, Short: "List a cluster's alerts; manage their channels and rules",
		Args:    cmdline.KnownCommand,
		Example: "  seikan alert channel set team --kind slack url=-\n  seikan alert channel test team\n  seikan alert rule set orders-lag --kind lag --job orders --threshold 30s\n  seikan alert"}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	listing := func(c *cobra.Command, short string, print func(alert.Overview) error) *cobra.Command {
		c.Args, c.RunE = cmdline.KnownCommand, func(c *cobra.Command, _ []string) error {
			var all alert.Overview
			if err := connect.Ask(c.Context(), t, *p, api.MethodAlertList, api.Empty{}, &all); err != nil {
				return err
			}
			return print(all)
		}
		c.AddCommand(&cobra.Command{Use: "list", Short: short, Args: cobra.NoArgs, RunE: c.RunE})
		return c
	}
	channel := listing(&cobra.Command{Use: "channel", Short: "List, set, test and remove alert channels"}, "List the channels", func(all alert.Overview) error {
		return terminal.PrintTable(t, *output, all.Channels, "NAME\tKIND\tTO\tLAST DELIVERY\tQUEUED\tPROBLEM", func(c alert.Channel) []any {
			return []any{c.Name, c.Kind, c.Settings.URL + c.Settings.To, terminal.TimeText(c.SentMS), c.Queued, c.Problem}
		})
	})
	channel.AddCommand(setChannelCommand(t, p, output),
		cmdline.NamedCommand("remove", "Remove a channel", connect.Tell(t, p, output, api.MethodChannelRemove, "channel %s removed")),
		cmdline.NamedCommand("test", "Send a test message", func(ctx context.Context, name string) error {
			if err := connect.Ask(ctx, t, *p, api.MethodChannelTest, alert.Channel{Name: name}, nil); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, "a test message was delivered to "+name)
		}))
	rule := listing(&cobra.Command{Use: "rule", Short: "List, set and remove alert rules"}, "List the rules", func(all alert.Overview) error {
		return terminal.PrintTable(t, *output, all.Rules, "NAME\tKIND\tTHRESHOLD\tJOB\tCHANNELS", func(r state.AlertRule) []any {
			threshold := ""
			if unit := alert.Kinds[r.Kind].Unit; unit != "" {
				threshold = fmt.Sprint(r.Threshold, " ", unit)
			}
			return []any{r.Name, r.Kind, threshold, cmp.Or(r.Job, "all"), cmp.Or(strings.Join(r.Channels, ", "), "all")}
		})
	})
	rule.AddCommand(setRuleCommand(t, p, output),
		cmdline.NamedCommand("remove", "Remove a rule", connect.Tell(t, p, output, api.MethodRuleRemove, "rule %s removed")))
	c.AddCommand(channel, rule)
	return listing(c, "List firing and recent alerts", func(all alert.Overview) error {
		return terminal.PrintTable(t, *output, all.Alerts, "RULE\tSUBJECT\tFIRED\tRESOLVED\tCAUSE", func(a state.Alert) []any {
			return []any{a.Rule, a.Subject, terminal.TimeText(a.FiredMS), cmp.Or(terminal.TimeText(a.ResolvedMS), "firing"), a.Cause}
		})
	})
}

func setChannelCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var channel alert.Channel
	c := &cobra.Command{Use: "set NAME KEY=VALUE...", Short: "Create or replace a channel; the first one turns on rules for all jobs", Args: cobra.MinimumNArgs(2),
		Long: "Chat channels and webhooks take url and, if they sign messages, secret. Email takes server (HOST:PORT), from, to, user, password and\n" +
			"security (starttls, tls or none). KEY=- reads the value from standard input."}
	c.Flags().StringVar(&channel.Kind, "kind", "", "email, slack, dingtalk, feishu, wecom or webhook")
	c.RunE = func(c *cobra.Command, args []string) error {
		channel.Name = args[0]
		if channel.Kind == "" {
			return exit.Error{Code: exit.Usage, Err: errors.New("set needs --kind: email, slack, dingtalk, feishu, wecom or webhook")}
		}
		given, err := t.ReadAssignments(c.Context(), args[1:])
		if err != nil {
			return err
		}
		text, _ := json.Marshal(given) // strings cannot fail
		d := json.NewDecoder(bytes.NewReader(text))
		d.DisallowUnknownFields()
		if err := d.Decode(&channel.Settings); err != nil {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s; see %s --help", strings.TrimPrefix(err.Error(), "json: "), c.CommandPath())}
		}
		if err := connect.Ask(c.Context(), t, *p, api.MethodChannelSave, channel, nil); err != nil {
			return exit.Classify(err)
		}
		return terminal.PrintResult(t, *output, "channel "+channel.Name+" is saved; seikan alert rule lists what it receives")
	}
	return c
}

func setRuleCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var rule state.AlertRule
	var threshold string
	c := cmdline.NamedCommand("set", "Create or replace a rule", func(ctx context.Context, name string) (err error) {
		rule.Name = name
		if span, invalid := time.ParseDuration(threshold); invalid == nil && span >= time.Second && alert.Kinds[rule.Kind].Unit == alert.Seconds {
			rule.Threshold = int64(span.Seconds())
		} else if rule.Threshold, err = strconv.ParseInt(cmp.Or(threshold, "0"), 10, 64); err != nil {
			return exit.Error{Code: exit.Usage,
				Err: fmt.Errorf("--threshold %s: expected a whole number or, for lag and no_success, a duration such as 90s or 26h", threshold)}
		}
		if err := connect.Ask(ctx, t, *p, api.MethodRuleSave, rule, nil); err != nil {
			return err
		}
		return terminal.PrintResult(t, *output, "rule "+name+" is saved")
	})
	c.Flags().StringVar(&rule.Kind, "kind", "", strings.Join(slices.Sorted(maps.Keys(alert.Kinds)), ", "))
	c.Flags().StringVar(&rule.Job, "job", "", "`NAME` of the job (default: all jobs)")
	c.Flags().StringVar(&threshold, "threshold", "", "a duration for lag and no_success, a percentage for retained_log, a count for rejected_rows")
	c.Flags().StringSliceVar(&rule.Channels, "channel", nil, "send to these channels (default: all)")
	return c
}
