package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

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

// compatCluster is seatunnel-cluster.sh.
func compatCluster(ctx context.Context, t *terminal, argv []string) int {
	r := serverRequest{role: config.Hybrid, compat: true}
	showsMembers := false
	for i := 0; i < len(argv); i++ {
		word, value, inline := strings.Cut(argv[i], "=")
		if strings.Contains(word, "JvmOption") {
			r.jvm = strings.TrimSpace(r.jvm + " " + value)
			continue
		}
		switch word {
		case "-h", "--help":
			fmt.Fprint(t.out, compatClusterUsage)
			return compatUsageCode
		case "-m", "--member":
			showsMembers = true
		case "-d", "--daemon":
			r.daemon = true
		case "-r", "--role", "-cn", "--cluster":
			if !inline {
				i++
				if i >= len(argv) {
					fmt.Fprintf(t.err, "expected a value after parameter %s\n%s", word, compatClusterUsage)
					return compatUsageCode
				}
				value = argv[i]
			}
			if word == "-r" || word == "--role" {
				r.role = config.Role(strings.ToLower(value))
			} else {
				r.cluster = value
			}
		default:
			fmt.Fprintf(t.err, "unknown option: %s\n%s", argv[i], compatClusterUsage)
			return compatUsageCode
		}
	}
	if showsMembers {
		if err := showStatus(ctx, t, clusterTarget{cluster: r.cluster, jvm: r.jvm, compat: true}, ""); err != nil {
			fmt.Fprintln(t.err, "error:", err)
			return exitFailed
		}
		return exitOK
	}
	if !slices.Contains([]config.Role{config.Hybrid, config.Master, config.Worker}, r.role) {
		fmt.Fprintln(t.out, "Unknown node role:", r.role)
		return exitFailed
	}
	return runServer(ctx, t, r)
}
