package runcmd

const runExamples = `  seikan run job.conf
  seikan run job.conf -i date=2024-01-31   # ${date} in the file becomes 2024-01-31
  seikan run job.conf --restore last       # for cron: restores the last run if it failed, and otherwise starts one
  seikan run job.conf --restore orders     # restores the newest run of the job with this name
  seikan run job.conf --console            # prints a link that opens the web console

  # Get a job file from a copy, or start one for any connector, such as a paged API.
  seikan copy customers.csv sqlite:shop.db/customers --print > job.conf
  seikan init Http Jdbc > job.conf
  seikan connectors Http                   # explains the options, including those for paging
  seikan check job.conf --sample 5         # shows the first rows, and writes nothing`
