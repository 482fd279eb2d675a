package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/local"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/connection"
)

func connectionCommand(t *terminal) *cobra.Command {
	c := &cobra.Command{Use: "connection", Aliases: []string{"connections"}, Short: "List, set, test and remove named connections", Args: knownCommand,
		Long: "A connection has the address and the login of a system. Job files use it with connection = \"NAME\", copy and look with @NAME.\n" +
			"Connections belong to this user or, with -m cluster, to the cluster.",
		Example: "  seikan connection set shop --type Jdbc url=jdbc:postgresql://db/shop user=etl password=-\n" +
			"  seikan connection set shop password=- -m cluster\n  seikan copy @shop/orders orders.parquet"}
	s := scopeFlags(c, "local", "whose connections")
	output := outputFlag(c)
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
		return printWithGroups(t, *output, all, "NAME\tTYPE\tADDRESS\tUSED BY\tLAST TEST", row, func(v connection.View) string { return v.Group })
	}
	c.AddCommand(&cobra.Command{Use: "list", Short: "List the connections and the jobs that use them", Args: cobra.NoArgs, RunE: c.RunE}, setConnectionCommand(t, s, output),
		connectionGroupCommand(t, s, output),
		namedCommand("test", "Test a connection, on a cluster from all nodes", func(ctx context.Context, name string) error {
			outcome, err := onConnections(ctx, t, s, api.MethodConnectionTest, name, (*connection.Service).Test)
			if err != nil {
				return err
			}
			return printOutcome(t, outcome, *output, "connection "+name+" does not work")
		}),
		namedCommand("remove", "Remove a connection that no job uses", func(ctx context.Context, name string) error {
			if _, err := onConnections(ctx, t, s, api.MethodConnectionRemove, name,
				func(v *connection.Service, ctx context.Context, name string) (api.Empty, error) {
					return api.Empty{}, v.Remove(ctx, name)
				}); err != nil {
				return err
			}
			return printResult(t, *output, "connection "+name+" is removed")
		}))
	return c
}

func setConnectionCommand(t *terminal, s *scope, output *string) *cobra.Command {
	var r connection.Request
	c := &cobra.Command{Use: "set NAME KEY=VALUE...", Short: "Create or change a connection, after testing it", Args: cobra.MinimumNArgs(2),
		Long: "Set takes the connection options of a connector. KEY=- reads the value from standard input, and KEY= removes the option.\n" +
			"Other options stay, but secrets must be entered again if the address or the user changes.\n" +
			"A password or a user can be '${secret:NAME}', which is read from seatunnel.seikan.secrets whenever a job starts."}
	c.Flags().StringVar(&r.Plugin, "type", "", "`CONNECTOR` of a new connection, such as Jdbc, Kafka or S3File")
	c.Flags().BoolVar(&r.Force, "force", false, "save it even if the test fails")
	groupFlag(c, &r.Group, "reserve the connection for the members of this `GROUP`; \"\" for nobody")
	c.Flags().BoolVar(&r.MoveJobs, "move-jobs", false, moveJobsUsage)
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		r.Name = args[0]
		if r.Group != nil && s.cluster() {
			if err := checkNodeKnowsGroups(c.Context(), t, *s.clusterTarget); err != nil {
				return err
			}
		}
		if r.Options, err = t.readAssignments(c.Context(), args[1:]); err != nil {
			return err
		}
		outcome, err := onConnections(c.Context(), t, s, api.MethodConnectionSave, r, (*connection.Service).Save)
		if err == nil {
			err = printOutcome(t, outcome, *output, "connection "+r.Name+" was not saved; correct it, or add --force")
		}
		if err == nil && *output != "json" {
			where := "on this machine"
			if s.cluster() {
				where = "in the cluster"
			}
			fmt.Fprintf(t.out, "connection %s is saved %s\n", r.Name, where)
		}
		return withCode(err)
	}
	return c
}

// onConnections calls a method of the cluster's connections, or the same of this user's.
func onConnections[Q, A any](
	ctx context.Context, t *terminal, s *scope, method api.Method[Q, A], request Q,
	call func(*connection.Service, context.Context, Q) (A, error),
) (answer A, err error) {
	if s.cluster() {
		err = ask(ctx, t, *s.clusterTarget, method, request, &answer)
	} else {
		err = withState(ctx, t, func(l *local.State) (err error) {
			answer, err = call(l.Connections(), ctx, request)
			return err
		})
	}
	return answer, err
}

func printOutcome(t *terminal, o connection.Outcome, output, failure string) error {
	for i := range o.Results {
		o.Results[i].ErrorParts = "" // only front ends read them
	}
	err := printTable(t, output, o.Results, "FROM\tTOOK\tRESULT", func(r connection.Result) []any {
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

// findConnection is a plugin.Services.FindConnection for this user's connections.
func findConnection(ctx context.Context, t *terminal, name string) (spec *option.Spec, values *conf.Node, err error) {
	err = withState(ctx, t, func(l *local.State) (err error) {
		spec, values, err = l.Connections().Find(ctx, name)
		return err
	})
	return spec, values, err
}
