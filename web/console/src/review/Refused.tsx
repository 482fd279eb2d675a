import { CircleXIcon } from 'lucide-react'

import type { JobProblem, SavedDetails } from '../api/client'
import { useGet } from '../api/queries'
import { Status } from '../components/Status'
import { useFormat } from '../i18n/format'
import { ChangeRow, ChangeTable, Detail } from './ChangeTable'
import { useFirst } from './parts'
import { isRunning } from './plan'
import { useText } from './text'
import type { Trial } from './usePlan'

const look = { icon: CircleXIcon, className: 'failed' }

/** The errors of a refused file, or else the refusal itself, which is then about the job's state. */
export function problemsOf({ check, refusal = '' }: Trial): Partial<JobProblem>[] {
  const errors = check?.problems.filter(problem => !problem.warning) ?? []
  return errors.length ? errors : [{ message: refusal }]
}

/** Why a version cannot run. */
export function Problems({ trial }: { trial: Trial }) {
  const t = useText()
  const [shown, more] = useFirst(problemsOf(trial))
  const placeOf = (line: number | undefined) => <span>{line ? t('line', { line }) : t('wholeJob')}</span>
  return (
    <ChangeTable subject={t('where')} more={more}>
      {shown.map(({ line, message, expected, fix, help }, i) => (
        <ChangeRow key={i} look={look} change={t('cannotRun')} subject={placeOf(line)}>
          {message}
          {fix && <Detail>{expected}</Detail>}
          {help && <Detail>{help}</Detail>}
        </ChangeRow>
      ))}
    </ChangeTable>
  )
}

/** Tells that a refused version has not touched the job. */
export function Untouched({ job }: { job: SavedDetails | undefined }) {
  const t = useText()
  if (!job?.last_job_id || !isRunning(job)) {
    return (
      <>
        <h2>{t('jobUnchanged')}</h2>
        <p className="dim">{t('goBack')}</p>
      </>
    )
  }
  return (
    <>
      <h2>
        <Status state="running">{t('keepsRunning', { version: job.last_version ?? job.version })}</Status>
      </h2>
      <p className="dim">{t('notInterrupted')}</p>
      <RunFacts job={job.last_job_id} />
    </>
  )
}

function RunFacts({ job }: { job: string }) {
  const t = useText()
  const format = useFormat()
  const lag = useGet('/jobs/{job}', { params: { path: { job } } }, { every: 5000 }).data?.lag_ms
  const tables = useGet('/jobs/{job}/tables', { params: { path: { job }, query: { limit: '1' } } }, { every: 5000 }).data
  const following = tables?.counts.following
  if (!following) return null
  return (
    <dl className="pairs">
      <dt>{t('following')}</dt>
      <dd>{format.number(following)}</dd>
      <dt>{t('lag')}</dt>
      <dd>{lag === undefined ? '–' : format.duration(lag)}</dd>
    </dl>
  )
}
