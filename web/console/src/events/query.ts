/** What events are asked for. */
export type Query = Partial<Record<'q' | 'type' | 'since' | 'severity' | 'failures', string>>

/** The query for the filters in the URL. Without a time range, the page shows the last day. It lists each failure once. */
export function queryOf(filters: Query): Query {
  const since = filters.since === 'all' ? '' : filters.since || '24h'
  return Object.fromEntries(Object.entries({ ...filters, since, failures: 'once' }).filter(([, value]) => value))
}
