import type en from './en'

/** The key of the text that names an option. */
export type Label = keyof typeof en & `label_${string}`

/** The labels of the options that the form shows first. The others are under "More options", by their keys. */
const labels: Record<string, Label> = {
  access_key: 'label_accessKey',
  access_secret: 'label_secretKey',
  access_token: 'label_token',
  api_token: 'label_token',
  auth: 'label_password',
  'bootstrap.servers': 'label_brokers',
  bucket: 'label_bucket',
  database: 'label_database',
  email: 'label_email',
  endpoint: 'label_endpoint',
  fenodes: 'label_frontends',
  'fs.defaultFS': 'label_nameNode',
  'fs.s3a.endpoint': 'label_endpoint',
  headers: 'label_headers',
  'hive.hadoop.conf': 'label_properties',
  host: 'label_host',
  hosts: 'label_nodes',
  'iceberg.catalog.config': 'label_catalog',
  'kafka.config': 'label_properties',
  metastore_uri: 'label_metastore',
  namespace: 'label_namespace',
  nodeUrls: 'label_frontends',
  password: 'label_password',
  port: 'label_port',
  private_key: 'label_token',
  'query-port': 'label_queryPort',
  region: 'label_region',
  remote_user: 'label_user',
  revision: 'label_apiVersion',
  secret_id: 'label_accessKey',
  secret_key: 'label_secretKey',
  token: 'label_token',
  uri: 'label_url',
  url: 'label_url',
  user: 'label_user',
  username: 'label_user',
  version: 'label_apiVersion',
  virtual_host: 'label_virtualHost',
}

/** Options that mean something else for one plugin. */
const exceptions: Record<string, Label> = {
  'Clickhouse host': 'label_address',
  'Lemlist password': 'label_token',
  'Notion password': 'label_token',
  'OneSignal password': 'label_token',
  'Persistiq password': 'label_token',
}

/** The label of a plugin's option, if it has one. */
export const labelOf = (plugin: string, key: string): Label | undefined => exceptions[`${plugin} ${key}`] ?? labels[key]

/** Labels that say all that the description of their option says. */
export const needsNoHint: readonly Label[] = ['label_accessKey', 'label_email', 'label_host', 'label_user']
