package copycmd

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
