// Package connectioncmd is seikan connection, which manages the named connections of this user or of a cluster.
package connectioncmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/manage/connection"
)

// Command returns seikan connection.
func Command(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{Use: "connection", Aliases: []string{"connections"}, Short: "List, set, test and remove named connections", Args: cmdline.KnownCommand,
		Long: "A connection has the address and the login of a system. Job files use it with connection = \"NAME\", copy and look with @NAME.\n" +
			"Connections belong to this user or, with -m cluster, to the cluster.",
		Example: "  seikan connection set shop --type Jdbc url=jdbc:postgresql://db/shop user=etl password=-\n" +
			"  seikan connection set shop password=- -m cluster\n  seikan copy @shop/orders orders.parquet"}
	s := connect.ScopeFlags(c, "local", "whose connections")
	output := cmdline.OutputFlag(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		all, err := onConnections(c.Context(), t, s, api.MethodConnectionList, api.Empty{},
			func(v *connection.Service, ctx context.Context, _ api.Empty) ([]connection.View, error) {
				return connection.List(ctx, v.Jobs)
			})
		if err != nil {
			return err
		}
		row := func(v connection.View) []any {
			return []any{v.Name, v.Plugin, v.Address, strings.Join(v.UsedBy, ", "), cmp.Or(v.Problem, "ok")}
		}
		return terminal.PrintWithGroups(t, *output, all, "NAME\tTYPE\tADDRESS\tUSED BY\tLAST TEST", row, func(v connection.View) string { return v.Group })
	}
	c.AddCommand(&cobra.Command{Use: "list", Short: "List the connections and the jobs that use them", Args: cobra.NoArgs, RunE: c.RunE}, setConnectionCommand(t, s, output),
		connectionGroupCommand(t, s, output),
		cmdline.NamedCommand("test", "Test a connection, on a cluster from all nodes", func(ctx context.Context, name string) error {
			outcome, err := onConnections(ctx, t, s, api.MethodConnectionTest, name, (*connection.Service).Test)
			if err != nil {
				return err
			}
			return printOutcome(t, outcome, *output, "connection "+name+" does not work")
		}),
		cmdline.NamedCommand("remove", "Remove a connection that no job uses", func(ctx context.Context, name string) error {
			if _, err := onConnections(ctx, t, s, api.MethodConnectionRemove, name,
				func(v *connection.Service, ctx context.Context, name string) (api.Empty, error) {
					return api.Empty{}, v.Remove(ctx, name)
				}); err != nil {
				return err
			}
			return terminal.PrintResult(t, *output, "connection "+name+" is removed")
		}))
	return c
}

func setConnectionCommand(t *terminal.Terminal, s *connect.Scope, output *string) *cobra.Command {
	var r connection.Request
	c := &cobra.Command{Use: "set NAME KEY=VALUE...", Short: "Create or change a connection, after testing it", Args: cobra.MinimumNArgs(2),
		Long: "Set takes the connection options of a connector. KEY=- reads the value from standard input, and KEY= removes the option.\n" +
			"Other options stay, but secrets must be entered again if the address or the user changes.\n" +
			"A password or a user can be '${secret:NAME}', which is read from seatunnel.seikan.secrets whenever a job starts."}
	c.Flags().StringVar(&r.Plugin, "type", "", "`CONNECTOR` of a new connection, such as Jdbc, Kafka or S3File")
	c.Flags().BoolVar(&r.Force, "force", false, "save it even if the test fails")
	cmdline.GroupFlag(c, &r.Group, "reserve the connection for the members of this `GROUP`; \"\" for nobody")
	c.Flags().BoolVar(&r.MoveJobs, "move-jobs", false, moveJobsUsage)
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		r.Name = args[0]
		if r.Group != nil && s.Cluster() {
			if err := checkNodeKnowsGroups(c.Context(), t, *s.Target); err != nil {
				return err
			}
		}
		if r.Options, err = t.ReadAssignments(c.Context(), args[1:]); err != nil {
			return err
		}
		outcome, err := onConnections(c.Context(), t, s, api.MethodConnectionSave, r, (*connection.Service).Save)
		if err == nil {
			err = printOutcome(t, outcome, *output, "connection "+r.Name+" was not saved; correct it, or add --force")
		}
		if err == nil && *output != "json" {
			where := "on this machine"
			if s.Cluster() {
				where = "in the cluster"
			}
			fmt.Fprintf(t.Out, "connection %s is saved %s\n", r.Name, where)
		}
		return exit.Classify(err)
	}
	return c
}

// onConnections calls a method of the cluster's connections, or the same of this user's.
func onConnections[Q, A any](
	ctx context.Context, t *terminal.Terminal, s *connect.Scope, method api.Method[Q, A], request Q,
	call func(*connection.Service, context.Context, Q) (A, error),
) (answer A, err error) {
	if s.Cluster() {
		err = connect.Ask(ctx, t, *s.Target, method, request, &answer)
	} else {
		err = connect.WithState(ctx, t, func(l *local.State) (err error) {
			answer, err = call(l.Connections(), ctx, request)
			return err
		})
	}
	return answer, err
}

func printOutcome(t *terminal.Terminal, o connection.Outcome, output, failure string) error {
	for i := range o.Results {
		o.Results[i].ErrorParts = "" // only front ends read them
	}
	err := terminal.PrintTable(t, output, o.Results, "FROM\tTOOK\tRESULT", func(r connection.Result) []any {
		result := cmp.Or(r.Error, r.System, "ok")
		if r.Error == "" && r.Identity != "" {
			result += ", as " + r.Identity
		}
		return []any{r.Node, fmt.Sprintf("%d ms", r.TookMS), result}
	})
	if o.Problem() != "" && !o.Saved {
		return errors.New(failure)
	}
	return err
}
