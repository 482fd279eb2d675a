import { Link } from 'react-router'

import type { JobDetails } from '../api/client'
import { ID } from '../components/Command'
import { Stalled, Status } from '../components/Status'
import { Age } from '../components/Time'
import { useFormat } from '../i18n/format'
import { SavedActions, SavedFacts } from '../saved/Controls'
import { editorPath, useSaved } from '../saved/saved'
import { mayAct, useAccess } from '../shell/access'
import { JobActions } from './actions/JobActions'
import { useText } from './text'

/** The name of a job, its status and when it ran. */
export function Header({ job }: { job: JobDetails }) {
  const t = useText()
  const { data } = useSaved(job.saved_as)
  const saved = job.saved_as ? data : undefined
  const operator = mayAct(useAccess().data, 'operator')
  return (
    <div className="head job-head">
      <div>
        <div className="row">
          <h1 translate="no">{job.job_name}</h1>
          <Status state={job.state} chip>
            {job.status === 'DOING_SAVEPOINT' ? t('creatingSavepoint') : job.status === 'CANCELING' ? t('canceling') : undefined}
          </Status>
          {!!job.stalled_ms && <Stalled chip />}
        </div>
        <p className="meta">
          <span>{t(job.job_mode === 'STREAMING' ? 'streaming' : 'batch')}</span>
          <span>
            <Ran job={job} />
          </span>
          <span>{job.submitted_by ? t('runBy', { run: job.run_no, user: job.submitted_by }) : t('run', { run: job.run_no })}</span>
          <ID text={job.job_id} label={t('copyID')} />
        </p>
        {saved && <SavedFacts job={saved} />}
        {job.state === 'waiting' && job.waiting && <p className="waiting">{job.waiting}</p>}
      </div>
      {saved && <SavedActions job={saved} />}
      {!job.saved_as && job.state === 'failed' && operator && (
        <Link className="btn push" to={editorPath(job)}>
          {t('editFailed')}
        </Link>
      )}
      <JobActions job={job.saved_as ? { ...job, actions: job.actions.filter(action => action === 'cancel' || (action === 'savepoint' && saved?.trigger !== 'continuous')) } : job} />
    </div>
  )
}

const ended = { failed: 'failedAt', finished: 'finishedAt', canceled: 'canceledAt', savepoint: 'stoppedAt' } as const

function Ran({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const since = job.started_ms ?? job.submitted_ms
  if (job.state === 'running') return t.rich('runningFor', { time: <Age since={since} /> })
  if (job.state === 'waiting') return t.rich('waitingFor', { time: <Age since={job.submitted_ms} /> })
  if (job.finished_ms === null) return null
  const time = (
    <time dateTime={new Date(job.finished_ms).toISOString()} title={format.exact(job.finished_ms)}>
      {format.time(job.finished_ms)}
    </time>
  )
  return t.rich(ended[job.state], { time, duration: format.duration(job.finished_ms - since) })
}
