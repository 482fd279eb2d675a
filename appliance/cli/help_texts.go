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

const copyHelp = `Copy reads SOURCE, detects its format and columns, and writes the rows to TARGET. It creates missing tables, but a
PostgreSQL or MySQL database must exist. Leave out the table to copy a whole database.

SOURCE and TARGET are paths or URLs. Put a password in the URL or in these variables:

    orders.csv, exports/, 'logs/*.json'     a file, a folder or, as a source, a wildcard in quotes
    shop.zip/orders.csv                     a source in a zip or tar archive
    -                                       standard input or output
    sqlite:FILE/TABLE
    postgresql://USER@HOST/DATABASE/TABLE   PGPASSWORD or ~/.pgpass
    mysql://USER@HOST/DATABASE/TABLE        MYSQL_PWD
    s3://BUCKET/PATH                        AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL
    az://CONTAINER/PATH                     AZURE_STORAGE_ACCOUNT, AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN
    gs://BUCKET/PATH                        GOOGLE_APPLICATION_CREDENTIALS
    @NAME/TABLE                             a connection saved with seikan connection

Warning: --follow deletes the target's rows that the source lacks, including rows that were there before.

For ClickHouse, Iceberg, Kafka, MongoDB, SFTP and more, see seikan help url-schemes. seikan help file-options lists
what you can --set for files, and seikan help WORDS searches the manual.`

const copyExamples = `  # Load a file. With --key, a second run updates the rows instead of adding them again.
  seikan copy customers.csv postgresql://app@db/shop/customers --key id

  # Correct what was detected, choose a sheet, or skip up to 100 bad rows.
  seikan copy 'in/*.csv' orders.parquet --type zip=string --set 'field_delimiter=;' --set encoding=windows-1252
  seikan copy shop.xlsx sqlite:shop.db/orders --set sheet_name=Orders --set dirty.max-count=100

  # Rename, filter and mask columns. In a query, a file is the table with its name.
  seikan copy customers.csv german.parquet --mask email \
    --query "select id, name as customer, email from customers where country = 'DE'"

  # Copy a database once, or only the rows that changed since the last run.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --exclude 'log_*'
  seikan copy postgresql://app@db/shop/orders sqlite:shop.db/orders --incremental updated_at

  # Keep a database in sync. To finish a migration, stop the application, press Ctrl-C, and cut over.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --cutover`

const lookExamples = `  seikan look customers.csv
  seikan look exports/                          # also shows how the files differ
  seikan look export.zip                        # a zip or tar is read like a folder
  seikan look s3://my-bucket/exports/           # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  seikan look sqlite:shop.db                    # lists the tables
  seikan look postgresql://app@db/shop/orders   # with PGPASSWORD`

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

const verifyExamples = `  # Compare a copy, with its arguments.
  seikan verify mysql://app@old/shop postgresql://app@new/shop

  seikan verify shop.conf
  seikan verify shop.conf --schema    # indexes and constraints instead of rows
  seikan verify shop.conf --repair    # makes the target equal, after confirmation

  seikan verify export.conf --key id  # files have no key of their own
  seikan verify orders -m cluster     # a job of a cluster, by its name`

const cutoverExamples = `  # Migrate a database on a cluster.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --print > shop.conf
  seikan jobs run shop.conf --name shop -m cluster
  seikan jobs show shop -m cluster                # wait until the tables are copied, then stop the application
  seikan jobs cutover shop --verify -m cluster    # after exit code 0, point the application to the new database

  # Without a cluster, the copy itself cuts over.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --cutover --verify`

// jobArgumentHelp states the rule of pickRun.
const jobArgumentHelp = `JOB is the ID of a run, or the name of a job. A name means the run that has not ended or, if all have ended, the newest one.
If several have not ended, the command lists them and changes nothing.`

const jobsHelp = `Jobs acts on the jobs of this machine. Add -m cluster, or --at ADDRESS, to act on the jobs of a cluster.

` + jobArgumentHelp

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
