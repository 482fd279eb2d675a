import { CircleDashedIcon, CirclePauseIcon } from 'lucide-react'
import { useMemo } from 'react'
import { Link } from 'react-router'

import type { JobSummary } from '../api/client'
import { Plugins } from '../components/Plugins'
import { Stalled, Status } from '../components/Status'
import type { Column } from '../components/Table'
import { Age, Time } from '../components/Time'
import { ActiveSwitch } from '../saved/Controls'
import { editorPath, savedPath } from '../saved/saved'
import { TriggerText } from '../saved/Trigger'
import { mayAct, useAccess } from '../shell/access'
import { Progress } from './Progress'
import { cause } from './progress'
import { useText } from './text'

/** The columns of the list of jobs. */
export function useSummaryColumns(): Column<JobSummary>[] {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  return useMemo(
    () => [
      { id: 'status', title: t('state'), cell: job => <SummaryStatus job={job} /> },
      { id: 'job', title: t('job'), className: 'job-about', cell: job => <Name job={job} /> },
      { id: 'plugins', title: t('plugins'), className: 'wide2', cell: ({ last }) => !!last?.source_plugins.length && <Plugins sources={last.source_plugins} sinks={last.sink_plugins} /> },
      { id: 'trigger', title: t('trigger'), className: 'wide', cell: job => <TriggerText {...job.saved} /> },
      { id: 'runs', title: t('lastRuns'), className: 'wide', cell: job => <LastRuns job={job} /> },
      {
        id: 'freshness',
        title: t('freshness'),
        className: 'wide nowrap dim',
        cell: ({ last, last_success_ms: success }) => (last?.state === 'running' && last.job_mode === 'STREAMING' ? <Progress job={last} /> : success ? t.rich('ago', { time: <Age since={success} /> }) : '–'),
      },
      { id: 'next', title: t('nextStart'), className: 'wide nowrap dim', cell: ({ saved }) => (saved?.next_start_ms ? <Time ms={saved.next_start_ms} /> : '–') },
      {
        id: 'active',
        title: t('active'),
        className: 'right',
        cell: ({ saved, last }) =>
          saved ? (
            <ActiveSwitch job={saved} />
          ) : (
            may && (
              <Link className="btn small" to={editorPath(last ?? {})}>
                {t('saveAsk')}
              </Link>
            )
          ),
      },
    ],
    [t, may],
  )
}

function SummaryStatus({ job: { saved, last } }: { job: JobSummary }) {
  const t = useText()
  if (last?.stalled_ms) return <Stalled />
  if (last && (last.finished_ms === null || !saved?.paused)) return <Status state={last.state} />
  return (
    <Status state="canceled" icon={saved?.paused ? CirclePauseIcon : CircleDashedIcon}>
      {t(saved?.paused ? 'paused' : 'notRun')}
    </Status>
  )
}

function Name({ job: { name, saved, last } }: { job: JobSummary }) {
  const t = useText()
  const unsynced = (last?.tables_out_of_sync ?? 0) + (last?.tables_failed ?? 0)
  const problem = saved?.problem || (last?.state === 'failed' && cause(last.error ?? '')) || (unsynced > 0 && t('unsynced', { count: unsynced }))
  const remark = problem || last?.waiting || (!!last?.rejected_rows && t('rejected', { count: last.rejected_rows }))
  return (
    <>
      <Link className="name" to={last ? `/jobs/${last.job_id}` : savedPath(name)} translate="no">
        {name}
      </Link>{' '}
      {!saved && <span className="tag">{t('unsaved')}</span>}
      {remark && (
        <span className={`subline ${problem ? 'failed' : 'dim'}`} title={remark}>
          {remark}
        </span>
      )}
    </>
  )
}

/** The bars are too narrow to be targets of their own, so together they lead to the list of runs. */
function LastRuns({ job: { runs, last } }: { job: JobSummary }) {
  const t = useText()
  return (
    last && (
      <Link className="last-runs" to={`/jobs/${last.job_id}#runs`} aria-label={t('failedOf', { failed: runs.filter(run => run.state === 'failed').length, runs: runs.length })}>
        {Array.from({ length: 12 }, (_, i) => (
          <i key={i} className={runs[11 - i]?.state} />
        ))}
      </Link>
    )
  )
}
