import './tables.css'

import type { JobDetails, Tables, TableStats } from '../../api/client'
import { useFormat } from '../../i18n/format'
import { useText } from './text'

/** Estimates can be low, so a copy stays below 100% until it ends. */
const shareOf = (copied: number, estimate: number) => Math.min(0.99, copied / estimate)

/** How far the copy of a table is. */
export function Progress({ table }: { table: TableStats }) {
  const t = useText()
  const format = useFormat()
  const { copied_rows: copied, estimated_rows: estimate, time_left_ms: left } = table
  if (table.all_read) return t('allRead')
  if (table.state === 'following' && table.state_since_ms) return t('doneAt', { time: format.time(table.state_since_ms) })
  if (!estimate) return copied ? t('soFar', { rows: format.compact(copied) }) : '–'
  if (!copied) return t('about', { rows: format.compact(estimate) })
  const share = shareOf(copied, estimate)
  const values = { percent: format.percent(share), rows: format.compact(estimate) }
  return (
    <span className="done">
      <span className="meter">
        <i style={{ width: `${100 * share}%` }} />
      </span>
      {left ? t('shareLeft', { ...values, time: format.duration(left) }) : t('share', values)}
    </span>
  )
}

/** How far the copy of all tables is. Without an estimate it has counts and no bar. */
export function Snapshot({ job, tables }: { job: JobDetails; tables: Tables }) {
  const t = useText()
  const format = useFormat()
  const { copied_tables: done, copied_rows: copied = 0, estimated_rows: estimate, time_left_ms: left } = tables
  const all = Object.values(tables.counts).reduce((sum, n) => sum + n, 0) || job.tables
  const share = estimate ? shareOf(copied, estimate) : undefined
  const rows = estimate
    ? t('rowsOf', { copied: format.compact(copied), rows: format.compact(estimate) })
    : t('rowsWritten', { count: job.sink_rows })
  return (
    <div className="snapshot-progress">
      <div>
        <h2>{done ? t('copied', { done, count: all }) : t('copyingTables', { count: all })}</h2>
        <p>
          {rows} {job.job_mode === 'STREAMING' && t('thenFollows')}
        </p>
      </div>
      {share !== undefined && (
        <>
          <p className="snapshot-share">
            <b>{format.percent(share)}</b>
            {job.stalled_ms ? t('noEstimate') : !!left && t('left', { time: format.duration(left) })}
          </p>
          <span className="meter" role="progressbar" aria-label={t('snapshot')} aria-valuenow={Math.round(100 * share)}>
            <i style={{ width: `${100 * share}%` }} />
          </span>
        </>
      )}
    </div>
  )
}
