// Every build resolves names as the static program of the packages does.
//go:debug netdns=go

// Command seikan moves data between systems. It also answers to the names seatunnel.sh,
// seatunnel-cluster.sh and seatunnel-connector.sh, with their flags: the scripts of
// packaging/home/bin call it by them.
package main

import (
	"fmt"
	"os"
	_ "time/tzdata" // zones by name on hosts without zone files

	_ "seikan/appliance/builtin"
	"seikan/appliance/cli"
	"seikan/engine/foundation/cleanup"
	"seikan/engine/foundation/platform"
)

func main() {
	cli.SQLWorker = []string{platform.Executable(), "sql-worker"}
	stopProfile, err := startProfile()
	if err != nil {
		fmt.Fprintln(os.Stderr, "error: SEIKAN_CPU_PROFILE must be a writable directory:", err)
		os.Exit(1)
	}
	code := cli.Main(os.Args, os.Stdin, os.Stdout, os.Stderr)
	cleanup.Wait()
	if err := stopProfile(); err != nil {
		fmt.Fprintln(os.Stderr, "warning: the CPU profile is incomplete:", err)
	}
	os.Exit(code)
}
