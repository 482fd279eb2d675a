package catalog

import (
	"slices"
	"strings"
)

// alternatives has advice on what to use instead of unsupported plugins. names is separated by spaces.
var alternatives = []struct{ names, advice string }{
	{"DynamicCompile", "The transforms `Script` and `Sql` compute columns and filter rows."},
	{"ActiveMQ AmazonSqs", "The closest connector is `RabbitMQ`. It needs a bridge, because it speaks only AMQP 0-9-1."},
	{"DataHub Pulsar Rocketmq Sls", "Use `Kafka` if the service has a Kafka-compatible endpoint or a bridge to Kafka."},
	{"Opengauss-CDC Oracle-CDC SqlServer-CDC", "Use `Jdbc` to copy tables. For changes, run Debezium and read its topics with `Kafka` and `format = debezium_json`."},
	{"TiDB-CDC", "Use `Jdbc` to copy tables. For changes, run TiCDC and read its topics with `Kafka` and `format = canal_json`."},
	{"Cassandra IoTDB Maxcompute Neo4j OpenMldb Tablestore TDengine", "Try `Jdbc` with a JDBC driver for this database."},
	{"Hbase Kudu", "Try `Jdbc` with the driver of a SQL layer: Phoenix for HBase, or Impala for Kudu."},
	{"Hudi Paimon", "The closest connectors are `Iceberg` and `Hive`, which use other table formats."},
	{"AmazonDynamoDB", "Use `S3File` with DynamoDB's export to S3 and import from S3."},
	{"S3Redshift", "Write files with `S3File` and load them with Redshift's COPY, or use `Jdbc`."},
	{"Druid", "Write to `Kafka` or `S3File`, and let Druid ingest from there."},
	{"GoogleFirestore", "Try `MongoDB` if the database has MongoDB compatibility."},
	{"GoogleSheets", "Download the sheet as an Excel or CSV file, and read it with `LocalFile`."},
	{"Easysearch", "Try `Elasticsearch`, from which Easysearch is derived."},
	{"SelectDBCloud", "Try `Doris`, on which SelectDB is based."},
	{"Milvus Qdrant Typesense", "Try `Http` with the REST API. The closest connector for search and vectors is `Elasticsearch`."},
	{"Prometheus", "Read the query API with `Http`. The closest sink for time series is `InfluxDB`."},
	{"Sentry Web3j", "Try `Http` with the service's API."},
}

func alternative(name string) string {
	for _, a := range alternatives {
		if slices.Contains(strings.Fields(a.names), name) {
			return a.advice
		}
	}
	return ""
}
