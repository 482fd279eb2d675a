import { DatabaseIcon, FolderIcon, GlobeIcon, type LucideIcon, PackageIcon, PlugIcon, RadioTowerIcon, SearchIcon, SquareTerminalIcon } from 'lucide-react'

// The first pattern that matches a plugin's name decides.
const icons: [RegExp, LucideIcon][] = [
  [/^(S3|Oss|Cos|Obs)/i, PackageIcon],
  [/File$|^Hdfs/i, FolderIcon],
  [/^(Http|GraphQL)/i, GlobeIcon],
  [/^(Elastic|Easysearch|OpenSearch)/i, SearchIcon],
  [/^(Kafka|Pulsar|Rocket|Rabbit|ActiveMQ|MQTT|Nats)/i, RadioTowerIcon],
  [/^(Console|Fake|Assert)/i, SquareTerminalIcon],
  [/Jdbc|CDC|SQL|DB|Click|Doris|StarRocks|Redis|Hive|Iceberg|Paimon|Hudi|Neo4j|Cassandra|Influx|Milvus|Qdrant/i, DatabaseIcon],
]

/** The icon of a plugin's kind of system. */
export function PluginIcon({ name }: { name: string }) {
  const Icon = icons.find(([pattern]) => pattern.test(name))?.[1] ?? PlugIcon
  return <Icon className="i" aria-hidden />
}
