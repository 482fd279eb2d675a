package cli

// The help of the commands that a new user reads first. A test parses every example.

const rootHelp = `Seikan moves data between files, databases and queues, on this machine or on a cluster.
Start with seikan copy --help, which has examples of the common tasks.
seikan help WORDS searches the manual, as in seikan help skip bad rows.

It runs SeaTunnel's job files (HOCON, JSON, SQL) as they are. Called as seatunnel.sh, it takes SeaTunnel's flags.`

const rootExamples = `  seikan look customers.csv                                    # its format and columns
  seikan copy customers.csv sqlite:shop.db/customers --key id  # a file into a table
  seikan copy mysql://app@old/shop postgresql://app@new/shop   # a whole database
  seikan run job.conf                                          # a job file
  seikan jobs                                                  # what ran here, and how it ended
  seikan jobs -m cluster                                       # the same for a cluster`
