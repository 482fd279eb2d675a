import type { JobSummary } from '../api/client'
import { savedPath } from '../saved/saved'
import { failureOf } from './failure'

/** Identifies a row. Jobs without a name of their own share one, and differ in their run. */
export const idOf = (job: JobSummary) => (job.saved ? job.name : `${job.name} ${job.runs.at(-1)?.job_id}`)

/** The jobs in the order of some IDs. The other jobs follow in their own order. */
export function inOrder(jobs: readonly JobSummary[], order: readonly string[]): JobSummary[] {
  const place = (job: JobSummary) => order.indexOf(idOf(job)) + 1 || order.length + 1
  return jobs.toSorted((a, b) => place(a) - place(b))
}

/** A line below a job's name: a sentence of the server, or a number of things with the page that shows them. */
export type Remark =
  | { kind: 'failure' | 'problem' | 'wait' | 'pausedFailure'; text: string; since?: number }
  | { kind: 'paused'; by?: string; since: number }
  | { kind: 'unsynced' | 'missingRows' | 'schemaChanges' | 'rejectedRows'; count: number; to: string }
  | { kind: 'periodMissing' | 'tableUnsynced' | 'late'; count?: undefined; to: string }

/** The failure of a job, and who has paused it. A saved job has failed if its health says so, whatever its last run does. */
function healthRemarks(job: JobSummary): Remark[] {
  const { saved, last } = job
  const ofLastRun = last?.state === 'failed' && !last.paused && (failureOf(last) || last.error)
  if (!saved) return ofLastRun ? [{ kind: 'failure', text: ofLastRun }] : []
  const { health, problem } = saved
  const text = ofLastRun || failureOf(job)
  const remarks: Remark[] = []
  if (health.paused_ms) remarks.push({ kind: 'paused', by: health.paused_by, since: health.paused_ms })
  if (health.failing) remarks.push({ kind: 'failure', text, since: health.failing_since_ms })
  else if (health.failing_since_ms) remarks.push({ kind: 'pausedFailure', text })
  if (problem) remarks.push({ kind: 'problem', text: problem })
  else if (health.late) remarks.push({ kind: 'late', to: savedPath(saved.name) })
  return remarks
}

/** What needs attention in a job, the worst first. */
export function remarksOf(job: JobSummary): Remark[] {
  const { saved, last, open_rejected_rows, schema_changes, schema_job_id, out_of_sync_job_id } = job
  const remarks = healthRemarks(job)
  if (saved?.missing_since_ms) remarks.push({ kind: 'periodMissing', to: `${savedPath(saved.name)}#runs` })
  if (out_of_sync_job_id) remarks.push({ kind: 'tableUnsynced', to: `/jobs/${out_of_sync_job_id}#report` })
  if (!last) return remarks
  if (last.waiting) remarks.push({ kind: 'wait', text: last.waiting })
  const page = `/jobs/${last.job_id}`
  const unsynced = (last.tables_out_of_sync ?? 0) + (last.tables_failed ?? 0)
  if (unsynced) remarks.push({ kind: 'unsynced', count: unsynced, to: `${page}#report` })
  const differsInComparison = saved?.health.out_of_sync && !unsynced && !out_of_sync_job_id && !schema_changes
  if (differsInComparison) remarks.push({ kind: 'tableUnsynced', to: `${page}#report` })
  if (last.missing_rows) remarks.push({ kind: 'missingRows', count: last.missing_rows, to: `${page}#report` })
  if (schema_changes) remarks.push({ kind: 'schemaChanges', count: schema_changes, to: `/jobs/${schema_job_id}/schema` })
  if (open_rejected_rows) remarks.push({ kind: 'rejectedRows', count: open_rejected_rows, to: `${page}#problems` })
  return remarks
}
