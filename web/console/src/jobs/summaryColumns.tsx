import { ChevronDownIcon, CircleDashedIcon, CirclePauseIcon } from 'lucide-react'
import { useMemo } from 'react'
import { Link } from 'react-router'

import type { JobSummary } from '../api/client'
import { useMayOperate } from '../components/group'
import { GroupName } from '../components/GroupName'
import { Route } from '../components/Route'
import { CutOver, Stalled, Status } from '../components/Status'
import type { Column } from '../components/Table'
import { Age, Time } from '../components/Time'
import { useFormat } from '../i18n/format'
import { useNow } from '../i18n/now'
import { daysBetween } from '../saved/calendar'
import { ActiveSwitch } from '../saved/Controls'
import { editorPath, savedPath } from '../saved/saved'
import { TriggerText } from '../saved/Trigger'
import { Pick, PickAll } from './bulk/Pick'
import { JobMenu } from './JobMenu'
import { Progress } from './Progress'
import { idOf, type Remark, remarksOf } from './summary'
import { useText } from './text'
import { colorOf, shownState } from '../components/shownState'

const none = <span className="faint">–</span>
const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone

/** The columns of the list of jobs. On phones a job takes two lines: name and switch, status and freshness. */
export function useSummaryColumns(): Column<JobSummary>[] {
  const t = useText()
  return useMemo(() => {
    const sorted = (
      <span className="sorted-by">
        {t('state')}
        <ChevronDownIcon className="i" aria-hidden />
      </span>
    )
    const pick = (job: JobSummary) => <Pick id={idOf(job)} label={t('select', { job: job.name })} />
    const nextStart = ({ saved }: JobSummary) => (saved?.next_start_ms ? <NextStart ms={saved.next_start_ms} /> : none)
    return [
      { id: 'pick', title: '', head: <PickAll />, className: 'pick', bone: 15, cell: pick },
      { id: 'status', title: t('state'), head: sorted, className: 'st', cell: job => <SummaryStatus job={job} /> },
      { id: 'job', title: t('job'), className: 'jn', cell: job => <Name job={job} /> },
      { id: 'route', title: t('route'), className: 'wide', cell: job => <Route job={job.sources ? job : (job.last ?? {})} /> },
      { id: 'trigger', title: t('trigger'), className: 'wide', cell: job => <Trigger job={job} /> },
      { id: 'runs', title: t('lastRuns'), className: 'wide2', cell: job => <LastRuns job={job} /> },
      { id: 'freshness', title: t('freshness'), className: 'nowrap dim pr', cell: job => <Freshness job={job} /> },
      { id: 'next', title: t('nextStart'), className: 'nowrap dim next-start', cell: nextStart },
      { id: 'active', title: t('active'), className: 'rt', bone: 28, cell: job => <Active job={job} /> },
      { id: 'more', title: t('actions'), untitled: true, className: 'wide', bone: 16, cell: job => <JobMenu job={job} /> },
    ]
  }, [t])
}

function SummaryStatus({ job: { saved, last } }: { job: JobSummary }) {
  const t = useText()
  if (last?.stalled_ms) return <Stalled />
  if (last?.cut_over) return <CutOver />
  if (last && (last.finished_ms === null || !saved?.paused)) return <Status state={shownState(last)} />
  if (saved?.health.failing) return <Status state="failed" />
  if (saved?.health.last_success_ms && !saved.paused && saved.trigger !== 'continuous') return <Status state="finished" />
  return (
    <Status state="canceled" icon={saved?.paused ? CirclePauseIcon : CircleDashedIcon}>
      {t(saved?.paused ? 'paused' : 'notRun')}
    </Status>
  )
}

function Name({ job }: { job: JobSummary }) {
  const t = useText()
  const { name, saved, last } = job
  return (
    <>
      <div className="name-and-labels">
        <Link className="name" to={last ? `/jobs/${last.job_id}` : savedPath(name)} translate="no">
          {name}
        </Link>
        <GroupName group={saved?.group} />
        {saved?.labels?.map(label => (
          <span key={label} className="label-pill" translate="no">
            {label}
          </span>
        ))}
        {!saved && <span className="tag">{t('unsaved')}</span>}
      </div>
      {remarksOf(job).map(remark => (
        <RemarkLine key={remark.kind} remark={remark} />
      ))}
    </>
  )
}

function RemarkLine({ remark }: { remark: Remark }) {
  const t = useText()
  if (remark.kind === 'paused') {
    const time = <Time ms={remark.since} />
    return <span className="subline dim">{remark.by ? t.rich('pausedBySince', { user: remark.by, time }) : t.rich('pausedSince', { time })}</span>
  }
  if ('text' in remark) {
    return (
      <span className={`subline ${remark.kind === 'failure' || remark.kind === 'problem' ? 'failed' : 'dim'}`} title={remark.text}>
        {remark.since ? t.rich('failingSince', { time: <Time ms={remark.since} />, cause: <span>{remark.text}</span> }) : remark.text}
      </span>
    )
  }
  return (
    <Link className={`subline ${remark.kind === 'unsynced' ? 'failed' : 'waiting'}`} to={remark.to}>
      {remark.count === undefined ? t(remark.kind) : t(remark.kind, { count: remark.count })}
    </Link>
  )
}

/** The lag of a streaming job, since when it is paused, or when the job last succeeded. */
function Freshness({ job: { saved, last, last_success_ms } }: { job: JobSummary }) {
  const t = useText()
  const success = saved ? saved.health.last_success_ms : last_success_ms
  if (last?.state === 'running' && last.job_mode === 'STREAMING') return <Progress job={last} />
  const isPaused = last?.paused || (saved?.paused && !saved.health.paused_ms && last?.state === 'savepoint')
  const pausedAt = isPaused && last?.finished_ms
  if (pausedAt) return t.rich('pausedAgo', { time: <Age since={pausedAt} /> })
  return success ? t.rich('ago', { time: <Age since={success} /> }) : none
}

/** The next start is in the browser's time zone, so a schedule in another one names it. */
function Trigger({ job: { saved } }: { job: JobSummary }) {
  const zone = saved?.schedule && saved.timezone
  const isForeign = !!zone && zone !== browserZone
  return (
    <>
      <TriggerText {...saved} />
      {isForeign && (
        <span className="subline dim" translate="no">
          {zone}
        </span>
      )}
    </>
  )
}

function NextStart({ ms }: { ms: number }) {
  const t = useText()
  const format = useFormat()
  if (daysBetween(useNow(), ms) !== 1) return <Time ms={ms} />
  return <span title={format.exact(ms)}>{t('tomorrow', { time: format.clock(ms) })}</span>
}

/** The switch of a saved job, or the way to save one that was only submitted. */
function Active({ job: { saved, last } }: { job: JobSummary }) {
  const t = useText()
  const may = useMayOperate(saved?.group)
  if (last?.cut_over) return null
  if (saved) return <ActiveSwitch job={saved} />
  if (!may) return null
  return (
    <Link className="btn small" to={editorPath(last ?? {})}>
      {t('saveAsk')}
    </Link>
  )
}

/** The bars are too narrow to be targets of their own, so together they lead to the list of runs. */
function LastRuns({ job: { runs, last } }: { job: JobSummary }) {
  const t = useText()
  if (!last) return null
  const colors = runs.map(run => colorOf(shownState(run)))
  const failed = runs.filter(run => shownState(run) === 'failed').length
  return (
    <Link className="last-runs" to={`/jobs/${last.job_id}#runs`} aria-label={t('failedOf', { failed, runs: runs.length })}>
      {Array.from({ length: 12 }, (_, i) => (
        <i key={i} className={colors[11 - i]} />
      ))}
    </Link>
  )
}
