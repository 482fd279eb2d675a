package jobscmd

import (
	"seikan/appliance/cli/cmdline"
)

const cutoverExamples = `  # Migrate a database on a cluster.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --print > shop.conf
  seikan jobs run shop.conf --name shop -m cluster
  seikan jobs show shop -m cluster                # wait until the tables are copied, then stop the application
  seikan jobs cutover shop --verify -m cluster    # after exit code 0, point the application to the new database

  # Without a cluster, the copy itself cuts over.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --cutover --verify`

const jobsHelp = `Jobs acts on the jobs of this machine. Add -m cluster, or --at ADDRESS, to act on the jobs of a cluster.

` + cmdline.JobArgumentHelp

const jobsExamples = `  seikan jobs                                        # lists the runs
  seikan jobs report orders
  seikan jobs stop orders --savepoint
  seikan jobs restore orders orders.conf             # continues from the savepoint
  seikan jobs -o json | jq -r '.[] | select(.status == "FAILED") | .id'

  # On a cluster.
  seikan jobs -m cluster
  seikan jobs run orders.conf --wait -m cluster      # runs a job file once
  seikan jobs logs -f orders -m cluster
  seikan jobs save sales.conf --schedule "0 2 * * *" -m cluster`
