import { inDialect } from '../sql/prefix'
import type { Query } from './query'
import { triggers } from './sentences'

// As the API filters them.
const kinds: Record<string, string> = {
  jobs: "(job_id <> '' OR event_type = 'start_skipped')",
  nodes: "job_id = '' AND node_id <> ''",
  access: "job_id = '' AND node_id = '' AND event_type NOT IN ('history_queried', 'job_previewed', 'start_skipped')",
  queries: "event_type IN ('history_queried', 'job_previewed')",
  changes: `actor || client <> '' AND client NOT IN ('${triggers.join("', '")}')
  AND event_type NOT IN ('job_submitted', 'job_compared', 'job_previewed', 'connection_tested', 'history_queried', 'rejected_viewed',
    'signed_in', 'sign_in_failed', 'sign_in_refused', 'join_token_presented')`,
}

const failuresOnce = `(event_type <> 'task_failed' OR NOT EXISTS (SELECT 1 FROM events f WHERE f.job_id = events.job_id AND f.run_id = events.run_id
    AND f.event_type = 'job_failed' AND f.event_ms < events.event_ms + 300000))`

const units: Record<string, string> = { m: 'minutes', h: 'hours', d: 'days' }

/** The query that shows the same events on the SQL page. */
export function sqlOf({ q, type, since, severity, failures }: Query): string {
  const where = ["event_type <> 'job_status'"]
  if (type && kinds[type]) where.push(kinds[type])
  if (severity) where.push("severity <> 'info'")
  if (failures) where.push(failuresOnce)
  const [, count, unit = ''] = /^(\d+)([mhd])$/.exec(since ?? '') ?? []
  if (count) where.push(`event_ms >= extract(epoch FROM now() - interval '${count} ${units[unit]}') * 1000`)
  if (q) {
    const text = `'${q.toLowerCase().replaceAll("'", "''")}'`
    where.push(`(strpos(lower(message || ' ' || actor || ' ' || client_ip || ' ' || node_id || ' ' || job_id || ' ' || attrs_json), ${text}) > 0
    OR job_id IN (SELECT job_id FROM job_runs WHERE strpos(lower(job_name), ${text}) > 0))`)
  }
  const sql = `SELECT event_at, event_type, severity, actor, client, client_ip, job_id, node_id, message, attrs_json
FROM events
WHERE ${where.join('\n  AND ')}
ORDER BY event_ms DESC`
  return inDialect('postgres', sql)
}
