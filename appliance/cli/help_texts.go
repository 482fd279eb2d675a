package cli

// The help of the commands that a new user reads first. A test parses every example.

const rootHelp = `Seikan moves data between files, databases and queues, on this machine or on a cluster.
Start with seikan copy --help, which has an example for each common task.
seikan help WORDS searches the manual, as in seikan help skip bad rows.

It runs SeaTunnel's job files (HOCON, JSON, SQL) as they are. Called as seatunnel.sh, it takes SeaTunnel's flags.`

const rootExamples = `  seikan look customers.csv                                    # its format and columns
  seikan copy customers.csv sqlite:shop.db/customers --key id  # a file into a table
  seikan copy mysql://app@old/shop postgresql://app@new/shop   # a whole database
  seikan run job.conf                                          # a job file
  seikan jobs                                                  # what ran here, and how it ended`

const copyHelp = `Copy detects the format and the columns of SOURCE, as look does, and writes the rows to TARGET. It creates missing tables,
but a database of PostgreSQL or MySQL must exist.

The most common flags:

    --key id                       update the rows with a known key instead of adding them again (upsert)
    --replace                      replace the rows or files of the target
    --incremental updated_at       copy only what is new since the last run
    --follow                       keep the target in sync with a database
    --tables 'order_*'             copy only some tables of a database
    --query 'select …'             choose, rename and filter columns and rows
    --type zip=string              correct the type of a column
    --set sheet_name=Orders        read this sheet of an Excel file
    --set 'field_delimiter=;'      name the delimiter of a csv file
    --set encoding=windows-1252    name the encoding of a text file
    --set dirty.max-count=100      skip up to 100 bad rows instead of failing

All flags are at the end. seikan connectors LocalFile lists the options for files, and seikan help WORDS searches the manual.

SOURCE and TARGET are a path or a URL; the file extension determines the format. Passwords are in the URL or in these variables:

    orders.csv, exports/, 'logs/*.json'     a file, a folder or, as a source, a pattern in quotes
    shop.zip/orders.csv                     a source in a zip or tar, which is read like a folder
    -                                       standard input or output
    sqlite:FILE/TABLE
    postgresql://USER@HOST/DATABASE/TABLE   PGPASSWORD or ~/.pgpass
    mysql://USER@HOST/DATABASE/TABLE        MYSQL_PWD
    s3://BUCKET/PATH                        AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL
    az://CONTAINER/PATH                     AZURE_STORAGE_ACCOUNT, AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN
    gs://BUCKET/PATH                        GOOGLE_APPLICATION_CREDENTIALS
    @NAME/TABLE                             a connection of seikan connection

There are also clickhouse://, iceberg://, elasticsearch://, mongodb://, kafka://, sftp://, hdfs://, https:// and others.

A column gets a type only if all of its values keep their digits, and an existing table decides the types. --type and --set
correct a guess. Nested fields become separate columns in databases and csv files.

A database without a table is copied as a whole, to another database or to a folder. Created tables get their indexes,
defaults, checks, foreign keys and sequences. An empty database of the same engine also gets the views, routines, triggers,
policies and partitions. The copy ends with a report of the skipped objects. If it is killed, the same command resumes it.

With --follow, the copy of a PostgreSQL, MySQL, MariaDB or MongoDB database stays in sync: changes of rows and columns, and
new tables, are copied until Ctrl-C, which offers a cutover. PostgreSQL needs wal_level = logical, MySQL and MariaDB need
binlog_format = ROW, and the user needs the right to replicate. Rows that the source does not have are deleted from the
target's tables, including rows that were there before. On a terminal, the first start asks if these tables have rows.
A MongoDB target keeps such rows unless you add --yes.

With --follow, kafka://BROKER/PREFIX stands for the topics PREFIX.TABLE, which have changes in Debezium's format. A copy from
topics deletes only the rows that their messages delete, and has no cutover.

With --replace, a folder loses only the files that Seikan has named. If it or a subfolder has other files of the same format,
the copy lists them and stops; --yes deletes them, too.

With --incremental, the same command copies only the rows that are new or changed since its last run, and replaces rows by
their key. It does not copy deletes, and only its first run copies rows in which the column is null.

With --mask, the values of a column are replaced before they are written or shown. After --query, --mask and --key name columns
of the query's result, which has no key of its own. In a query of files, a <> 'x' is true if a is null, as in SeaTunnel;
NOT (a = 'x') leaves such rows out. The filter tests unmasked values. For files, --mask also takes a column of the source or a
nested field, and hides whatever is computed from it.`

const copyExamples = `  # Load a file. With --key, a second run updates the rows instead of adding them again.
  seikan copy customers.csv postgresql://app@db/shop/customers --key id

  # Load files from S3, or from a zip. Files with different columns need one command each.
  seikan copy 's3://my-bucket/exports/*.csv' postgresql://app@db/shop/orders --type zip=string
  seikan copy export.zip/customers.csv sqlite:shop.db/customers

  # Rename, filter and mask columns. In a query, a file is the table with its name.
  seikan copy customers.csv german.parquet --mask email \
    --query "select id, name as customer, email from customers where country = 'DE'"
  seikan copy postgresql://app@db/shop sqlite:test.db --mask email --mask users.phone=keep_last:4

  # Copy a database once.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --exclude 'log_*'

  # Migrate a database in use: follow it, stop the application, press Ctrl-C, and cut over.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --cutover --verify

  # Keep a mirror in ClickHouse, Iceberg or a search index.
  seikan copy postgresql://app@db/shop clickhouse://app@warehouse/shop --follow
  seikan copy postgresql://app@db/shop iceberg://catalog:8181/shop/ --follow
  seikan copy postgresql://app@db/shop elasticsearch://search:9200 --follow

  # Copy changed rows every night: run the first command from cron, or schedule its job file.
  seikan copy postgresql://app@db/shop/orders sqlite:shop.db/orders --incremental updated_at
  seikan copy postgresql://app@db/shop/orders sqlite:shop.db/orders --incremental updated_at --print > orders.conf
  seikan schedule orders.conf "0 2 * * *" --env-file orders.env    # a file with the line PGPASSWORD=…`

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
  seikan job run shop.conf --name shop
  seikan job show shop                # wait until the tables are copied, then stop the application
  seikan job cutover shop --verify    # after exit code 0, point the application to the new database

  # Without a cluster, the copy itself cuts over.
  seikan copy mysql://app@old/shop postgresql://app@new/shop --follow --cutover --verify`

// jobArgumentHelp states the rule of pickRun.
const jobArgumentHelp = `JOB is the ID of a run, or the name of a job. A name means the run that has not ended or, if all have ended, the newest one.
If several have not ended, the command lists them and changes nothing.`

const jobHelp = `seikan job works with the jobs of a cluster, and seikan jobs with those that ran on this machine without one.
They have the same subcommands; -m local and -m cluster choose the other place.

` + jobArgumentHelp

const clusterJobExamples = `  seikan job run orders.conf --wait                  # runs a job file once
  seikan job list
  seikan job logs -f orders
  seikan job stop orders --savepoint
  seikan job restore orders                          # continues from the savepoint
  seikan job save sales.conf --schedule "0 2 * * *"  # runs it every night`

const localJobExamples = `  seikan jobs                                        # lists the runs
  seikan jobs report orders
  seikan jobs stop orders --savepoint
  seikan jobs restore orders orders.conf             # continues from the savepoint
  seikan jobs -o json | jq -r '.[] | select(.status == "FAILED") | .id'`
