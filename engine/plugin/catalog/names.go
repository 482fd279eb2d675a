package catalog

import "strings"

// Category is the kind of system that a connector is for.
type Category string

// The categories.
const (
	Databases  Category = "databases" // with warehouses, table formats and caches
	Queues     Category = "queues"
	Files      Category = "files"
	Search     Category = "search"   // search engines, vector stores and HTTP
	Services   Category = "services" // web services, chats and mail
	Testing    Category = "testing"
	Transforms Category = "transforms"
)

// Categories lists the categories in display order.
var Categories = []Category{Databases, Queues, Files, Search, Services, Testing, Transforms}

// connectors lists the connectors of SeaTunnel 2.3.9, whether this build supports them or not.
var connectors = []struct {
	category       Category
	sources, sinks string
}{
	{Databases,
		`AmazonDynamoDB Cassandra Clickhouse Doris Hbase Hive Iceberg InfluxDB IoTDB Jdbc Kudu Maxcompute MongoDB MongoDB-CDC MySQL-CDC Neo4j
			OpenMldb Opengauss-CDC Oracle-CDC Paimon Postgres-CDC Redis SqlServer-CDC StarRocks TDengine TiDB-CDC Tablestore`,
		`AmazonDynamoDB Cassandra Clickhouse ClickhouseFile Doris Druid GoogleFirestore Hbase Hive Hudi Iceberg InfluxDB IoTDB Jdbc Kudu
			Maxcompute MongoDB Neo4j Paimon Redis S3Redshift SelectDBCloud StarRocks TDengine Tablestore`},
	{Queues,
		`AmazonSqs Kafka Pulsar RabbitMQ Rocketmq Sls`,
		`ActiveMQ AmazonSqs DataHub Kafka Pulsar RabbitMQ Rocketmq Sls`},
	{Files,
		`ADLSFile CosFile FtpFile GcsFile HdfsFile LocalFile ObsFile OssFile OssJindoFile S3File SftpFile`,
		`ADLSFile CosFile FtpFile GcsFile HdfsFile LocalFile ObsFile OssFile OssJindoFile S3File SftpFile`},
	{Search,
		`Easysearch Elasticsearch Http Milvus Prometheus Qdrant Socket Typesense`,
		`Easysearch Elasticsearch Http Milvus Prometheus Qdrant Socket Typesense`},
	{Services,
		`Github Gitlab GoogleSheets Jira Klaviyo Lemlist MyHours Notion OneSignal Persistiq Web3j`,
		`DingTalk EmailSink Feishu Sentry Slack WeChat`},
	{Testing, `FakeSource`, `Assert Console`},
}

// transforms lists the transforms of SeaTunnel 2.3.9 that a build of Seikan may lack.
const transforms = `DynamicCompile`

// find returns the category and the name, as SeaTunnel writes it, of a plugin that SeaTunnel has.
func find(kind, name string) (Category, string) {
	has := func(names string) string {
		for n := range strings.FieldsSeq(names) {
			if strings.EqualFold(n, name) {
				return n
			}
		}
		return ""
	}
	if kind == "transform" {
		return Transforms, has(transforms)
	}
	for _, c := range connectors {
		names := c.sources
		if kind == "sink" {
			names = c.sinks
		}
		if n := has(names); n != "" {
			return c.category, n
		}
	}
	return "", ""
}
