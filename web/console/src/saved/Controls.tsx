import { FileCodeIcon, PauseIcon, PlayIcon } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useNavigate } from 'react-router'

import { useChange } from '../api/change'
import type { SavedJob } from '../api/client'
import { FormDialog } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { Time } from '../components/Time'
import { mayAct, useAccess } from '../shell/access'
import { actOn, editorPath } from './saved'
import { useText } from './text'
import { TriggerText } from './Trigger'

/** Pauses and resumes a job. Pausing a continuous job interrupts it, so it asks first. */
function usePause(job: SavedJob) {
  const t = useText()
  const [asking, setAsking] = useState(false)
  const { run, error } = useChange()
  useEffect(() => {
    if (error) notify(error)
  }, [error])
  return {
    run,
    toggle: () => (!job.paused && job.trigger === 'continuous' ? setAsking(true) : void run(() => actOn(job.name, job.paused ? 'resume' : 'pause'))),
    dialog: asking && (
      <FormDialog title={t('pauseTitle', { job: job.name })} close={() => setAsking(false)} send={() => actOn(job.name, 'pause')} action={t('pauseJob')} keep={t('keepRunning')}>
        <p>{t('pauseEffect')}</p>
      </FormDialog>
    ),
  }
}

/** The switch of a job in a list. A manual job has none. */
export function ActiveSwitch({ job }: { job: SavedJob }) {
  const t = useText()
  const may = mayAct(useAccess().data, 'operator')
  const { toggle, dialog } = usePause(job)
  if (job.trigger === 'manual') return null
  return (
    <>
      <input type="checkbox" role="switch" className="switch" aria-label={t('active', { job: job.name })} checked={!job.paused} disabled={!may} onChange={toggle} />
      {dialog}
    </>
  )
}

/** Run now, Pause or Resume, and Edit job. */
export function SavedActions({ job }: { job: SavedJob }) {
  const t = useText()
  const navigate = useNavigate()
  const { run, toggle, dialog } = usePause(job)
  const continuous = job.trigger === 'continuous'
  const stopped = ['', 'FAILED', 'FINISHED', 'CANCELED', 'SAVEPOINT_DONE'].includes(job.last_status ?? '')
  const start = async () => navigate(`/jobs/${(await actOn(job.name, 'run'))?.last_job_id}`)
  return (
    <div className="row">
      {stopped && !(continuous && job.paused) && (
        <RoleButton needs="operator" icon={PlayIcon} onClick={() => void run(start)}>
          {t(continuous && job.last_job_id ? 'resume' : 'run')}
        </RoleButton>
      )}
      {job.trigger !== 'manual' && (
        <RoleButton needs="operator" icon={job.paused ? PlayIcon : PauseIcon} onClick={toggle}>
          {t(job.paused ? 'resume' : 'pause')}
        </RoleButton>
      )}
      <RoleButton needs="operator" icon={FileCodeIcon} onClick={() => void navigate(editorPath({ saved_as: job.name }))}>
        {t('edit')}
      </RoleButton>
      {dialog}
    </div>
  )
}

/** The trigger and the version of a job, and why it does not start. */
export function SavedFacts({ job }: { job: SavedJob }) {
  const t = useText()
  return (
    <>
      <p className="meta">
        <TriggerText {...job} />
        {job.paused && <span className="tag">{t('paused')}</span>}
        {!!job.next_start_ms && <span>{t.rich('nextStart', { time: <Time ms={job.next_start_ms} /> })}</span>}
        <span>{t('version', { version: job.version })}</span>
        {!!job.last_version && job.last_version !== job.version && <span>{t('outdated', { version: job.last_version })}</span>}
        {job.start_pending && !job.paused && <span>{t('pending')}</span>}
      </p>
      {job.problem && <div className="failed">{job.problem}</div>}
    </>
  )
}
