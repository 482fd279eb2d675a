package seatunnel

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/cli/clustercmd"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/servercmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
)

const compatClusterUsage = `Usage: seatunnel-cluster.sh [options]
  Options:
    -cn, --cluster name
      The name of cluster
    -d, --daemon
      The cluster daemon mode (default: false)
    -h, --help
      Show the usage message
    -m, --member
      Show the members of the running cluster, and start no node
    -r, --role role
      The cluster node role, default is master_and_worker, support master, worker, master_and_worker (default: master_and_worker)
`

// Cluster is seatunnel-cluster.sh.
func Cluster(ctx context.Context, t *terminal.Terminal, argv []string) int {
	r := servercmd.Request{Role: config.Hybrid, Compat: true}
	showsMembers := false
	for i := 0; i < len(argv); i++ {
		word, value, inline := strings.Cut(argv[i], "=")
		if strings.Contains(word, "JvmOption") {
			r.JVM = strings.TrimSpace(r.JVM + " " + value)
			continue
		}
		switch word {
		case "-h", "--help":
			fmt.Fprint(t.Out, compatClusterUsage)
			return UsageCode
		case "-m", "--member":
			showsMembers = true
		case "-d", "--daemon":
			r.Daemon = true
		case "-r", "--role", "-cn", "--cluster":
			if !inline {
				i++
				if i >= len(argv) {
					fmt.Fprintf(t.Err, "expected a value after parameter %s\n%s", word, compatClusterUsage)
					return UsageCode
				}
				value = argv[i]
			}
			if word == "-r" || word == "--role" {
				r.Role = config.Role(strings.ToLower(value))
			} else {
				r.Cluster = value
			}
		default:
			fmt.Fprintf(t.Err, "unknown option: %s\n%s", argv[i], compatClusterUsage)
			return UsageCode
		}
	}
	if showsMembers {
		if err := clustercmd.ShowStatus(ctx, t, connect.Target{Name: r.Cluster, JVM: r.JVM, Compat: true}, ""); err != nil {
			fmt.Fprintln(t.Err, "error:", err)
			return exit.Failed
		}
		return exit.OK
	}
	if !slices.Contains([]config.Role{config.Hybrid, config.Master, config.Worker}, r.Role) {
		fmt.Fprintln(t.Out, "Unknown node role:", r.Role)
		return exit.Failed
	}
	return servercmd.Run(ctx, t, r)
}
