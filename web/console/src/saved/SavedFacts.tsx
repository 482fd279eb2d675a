import './saved.css'

import { Link } from 'react-router'

import type { SavedDetails, SavedJob } from '../api/client'
import { useFormat } from '../i18n/format'
import { useCalendar } from './calendar'
import { editPath, savedPath } from './saved'
import { useText } from './text'
import { ownZone } from './triggers'
import { TriggerWords } from './TriggerWords'

/** What starts a saved job, and when it starts next, as a part of its header. */
export function NextStart({ job }: { job: SavedJob }) {
  const t = useText()
  const format = useFormat()
  const calendar = useCalendar()
  const { after, next_start_ms: next } = job
  // The next start is in the browser's time zone, so a schedule in another one names it.
  const isForeign = !!job.schedule && !!job.timezone && job.timezone !== ownZone
  if (!after) {
    return (
      <>
        <span title={job.schedule}>
          <TriggerWords trigger={job} />
          {isForeign && <span translate="no"> ({job.timezone})</span>}
        </span>
        {!!next && <span title={format.exact(next)}>{t('nextStart', { time: calendar.start(next) })}</span>}
      </>
    )
  }
  const upstream = (
    <Link className="plain" to={savedPath(after)} translate="no">
      {after}
    </Link>
  )
  return <span>{t.rich('afterJob', { job: upstream })}</span>
}

/** What is under way for a saved job, and why it does not start. shown is the ID of the run on the page. */
export function SavedNotes({ job, shown }: { job: SavedDetails; shown?: string }) {
  const t = useText()
  const { backfill, last_job_id: latest } = job
  const isLatest = shown === latest
  const outdated = isLatest && !!job.last_version && job.last_version !== job.version
  const backfills = backfill?.status === 'running' || backfill?.status === 'stopped'
  const notes = [
    !!shown && !!latest && !isLatest && (
      <Link key="latest" to={savedPath(job.name)}>
        {t('latestRun')}
      </Link>
    ),
    outdated && <span key="version">{t('nextUses', { version: job.version })}</span>,
    job.start_pending && !job.paused && <span key="pending">{t('pending')}</span>,
    !!job.queued_starts && <span key="queued">{t('queued', { count: job.queued_starts })}</span>,
    backfills && (
      <Link key="backfill" to={{ hash: 'runs' }} replace>
        {t(`backfill_${backfill.status as 'running' | 'stopped'}`, { done: backfill.finished_runs, total: backfill.total_runs })}
      </Link>
    ),
    !!shown && !!job.missed_periods?.length && (
      <Link key="missed" to={{ hash: 'runs' }} replace>
        {t('hasMissedPeriods')}
      </Link>
    ),
  ].filter(Boolean)
  return (
    <>
      {notes.length > 0 && <p className="meta">{notes}</p>}
      {job.problem && <div className="failed start-problem">{job.problem}</div>}
      {job.filter_leaves_gaps && (
        <div className="start-problem">
          <p className="waiting">{t('filterLeavesGaps')}</p>
          <Link to={editPath(job.name, { step: 'tables' })}>{t('filterByPeriod')}</Link>
        </div>
      )}
    </>
  )
}
