import type { Issue } from '../api/client'
import { savedPath } from '../saved/saved'

/** Where the next step is, and its name. Cleanups have a dialog instead of a page, because their job may be deleted. */
export function step({ kind, job_id: job, job_name: name = '', node }: Pick<Issue, 'kind' | 'job_id' | 'job_name' | 'node'>) {
  switch (kind) {
    case 'job_failed':
      return [`/jobs/${job}#problems`, 'viewError'] as const
    case 'job_late':
      return [savedPath(name), 'viewJob'] as const
    case 'node_offline':
      return [`/nodes/${node}`, 'viewNode'] as const
    case 'job_stalled':
    case 'high_lag':
      return [`/jobs/${job}#graph`, 'viewGraph'] as const
    case 'checkpoints_failing':
      return [`/jobs/${job}?section=checkpoints#graph`, 'viewCheckpoints'] as const
    case 'period_missing':
      return [`${savedPath(name)}#runs`, 'viewJob'] as const
    case 'out_of_sync':
    case 'rows_missing':
      return [`/jobs/${job}#report`, 'viewJob'] as const
    case 'rows_rejected':
      return [`/jobs/${job}#problems`, 'viewRejected'] as const
    case 'schema_changed':
      return [`/jobs/${job}/schema`, 'reviewSchema'] as const
    case 'job_waiting':
      return [`/jobs/${job}`, 'viewJob'] as const
    case 'key_mismatch':
      return node ? ([`/nodes/${node}`, 'viewNode'] as const) : (['/connections', 'viewConnections'] as const)
    case 'cleanup_pending':
      return [undefined, 'viewCleanups'] as const
    default:
      return ['/nodes', 'viewNodes'] as const
  }
}
