import { PlayIcon } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { useNavigate } from 'react-router'

import { useChange } from '../api/change'
import { api, type Guided } from '../api/client'
import { useGet } from '../api/queries'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { Code } from '../job/code/Code'
import { actOn, savedPath } from '../saved/saved'
import { type Trigger, TriggerText } from '../saved/Trigger'
import { isReady } from './check'
import type { Drafted } from './draft'
import { Mapping } from './Mapping'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** Without one, the job runs once and is not saved. */
  trigger?: Trigger
  drafted?: Drafted
  back: ReactNode
}

/** What the job will do, and the buttons that save it. */
export function Review({ job, change, trigger, drafted, back }: Props) {
  const t = useText()
  const navigate = useNavigate()
  const { run, busy, error } = useChange()
  const [confirming, setConfirming] = useState<{ start: boolean }>()
  const channels = useGet('/alerts').data?.channels
  const vertices = drafted?.checked.plan?.vertices ?? []
  const deletes = vertices.flatMap(v => v.deletes ?? []).join(', ')
  const ready = isReady(drafted?.checked) && !busy
  const save = async (start: boolean) => {
    if (!trigger) return navigate(`/jobs/${(await api.POST('/jobs', { body: { text: drafted?.text ?? '', format: 'hocon' } })).data?.job_id}#tables`)
    const { data } = await api.POST('/saved-jobs', { body: { name: job.name, text: drafted?.text, if_version: 0, apply: 'later', ...trigger } })
    const name = data?.name ?? job.name
    await navigate(start ? `/jobs/${(await actOn(name, 'run'))?.last_job_id}#tables` : savedPath(name))
  }
  const ask = (start: boolean) => ready && (deletes ? setConfirming({ start }) : void run(() => save(start)))
  return (
    <>
      <div className="new-job-review">
        <div>
          <Field label={t('name')} required value={job.name} onChange={e => change({ name: e.target.value })} />
          <Field label={t('maxRejected')} type="number" min={0} value={job.max_rejected} onChange={e => change({ max_rejected: Math.trunc(Number(e.target.value)) })} />
          {trigger ? <TriggerText {...trigger} /> : t('once')}
          <h2>{t('whenStarted')}</h2>
          <ul className="effects">
            {drafted && <li>{t('creates', { count: vertices.flatMap(v => v.creates ?? []).length })}</li>}
            <li>{t(`${job.existing as 'keep' | 'replace' | 'stop'}_hint`)}</li>
            {deletes && <li className="failed">{t('deletes', { targets: deletes })}</li>}
            <li>{job.max_rejected ? t('rejects', { rows: job.max_rejected }) : t('noRejects')}</li>
            {job.follow && <li>{t('retains')}</li>}
            {channels?.length === 0 && <li className="waiting">{t('noAlerts')}</li>}
          </ul>
          <Mapping checked={drafted?.checked} />
        </div>
        <div className="panel">{drafted && <Code text={drafted.text} format="hocon" label={t('file')} />}</div>
      </div>
      <div className="new-job-actions">
        {back}
        <Refusal error={error} />
        {trigger && (
          <button className="btn" aria-disabled={!ready} onClick={() => ask(false)}>
            {t('saveOnly')}
          </button>
        )}
        <button className="btn primary" aria-disabled={!ready} onClick={() => ask(true)}>
          <PlayIcon className="i" aria-hidden />
          <span>{t(trigger ? 'start' : 'runOnce')}</span>
        </button>
      </div>
      {confirming && (
        <FormDialog title={t('confirmTitle')} close={() => setConfirming(undefined)} send={() => save(confirming.start)} action={t('confirm')} keep={t('keepData')} destructive>
          <p>{t('deletes', { targets: deletes })}</p>
        </FormDialog>
      )}
    </>
  )
}
