import { RotateCcwIcon, Trash2Icon } from 'lucide-react'
import { type FormEvent, type ReactNode, useRef, useState } from 'react'
import { useNavigate } from 'react-router'

import { Rules } from '../alerts/Rules'
import { useChange } from '../api/change'
import { api, type SavedDetails } from '../api/client'
import { Failure } from '../components/Blank'
import { FormDialog, Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { RemoveJob } from './RemoveJob'
import { actOn, savedPath, useSaved } from './saved'
import { useText } from './text'
import { type Trigger, TriggerFields } from './Trigger'
import { Verification } from './Verification'
import { Versions } from './Versions'

/** The trigger, the alert rules and the versions of a saved job. */
export default function Settings({ name }: { name: string }) {
  const t = useText()
  const navigate = useNavigate()
  const [asked, setAsked] = useState<'remove' | 'startOver'>()
  const { data: job, error, refetch } = useSaved(name)
  if (!job) return error ? <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} /> : <span className="bone" style={{ width: 240 }} />
  const close = () => setAsked(undefined)
  const startOver = () => actOn(name, 'start_over').then(() => navigate(savedPath(name)))
  return (
    <div>
      <Setting title={t('trigger')} hint={t('triggerHint')}>
        <TriggerForm job={job} />
      </Setting>
      <Setting title={t('verification')} hint={t('verificationHint')}>
        <Verification job={job} />
      </Setting>
      <Setting title={t('alerts')} hint={t('alertsHint')}>
        <Rules job={name} />
      </Setting>
      <Setting title={t('versions')} hint={t('versionsHint')}>
        <Versions key={job.version} job={job} />
      </Setting>
      {job.job_mode === 'STREAMING' && job.last_job_id && (
        <Setting title={t('apply_start_over')} hint={t('apply_start_over_hint')}>
          <RoleButton needs="operator" icon={RotateCcwIcon} onClick={() => setAsked('startOver')}>
            {t('startOverAsk')}
          </RoleButton>
        </Setting>
      )}
      <Setting title={t('remove')} hint={t('removeHint')}>
        <RoleButton needs="operator" className="danger" icon={Trash2Icon} onClick={() => setAsked('remove')}>
          {t('removeAsk')}
        </RoleButton>
      </Setting>
      {asked === 'remove' && <RemoveJob job={job} close={close} />}
      {asked === 'startOver' && (
        <FormDialog title={t('startOverTitle', { job: name })} close={close} send={startOver} action={t('apply_start_over')} keep={t('keepPosition')} destructive>
          <p>{t('apply_start_over_hint')}</p>
        </FormDialog>
      )}
    </div>
  )
}

function Setting({ title, hint, children }: { title: string; hint: string; children: ReactNode }) {
  return (
    <section className="setting">
      <div>
        <h2>{title}</h2>
        <p>{hint}</p>
      </div>
      <div>{children}</div>
    </section>
  )
}

function TriggerForm({ job: { name, job_mode, trigger, schedule, timezone, after, after_failure } }: { job: SavedDetails }) {
  const t = useText()
  const { run, error } = useChange()
  const stored: Trigger = { trigger, schedule, timezone, after_failure }
  const [value, setValue] = useState(stored)
  const form = useRef<HTMLFormElement>(null)
  const save = (e: FormEvent) => {
    e.preventDefault()
    void run(() => api.POST('/saved-jobs', { body: { name, ...value } }).then(() => notify(t('triggerSaved'))))
  }
  return (
    <form className="trigger" ref={form} onSubmit={save}>
      <TriggerFields value={value} change={setValue} streaming={job_mode === 'STREAMING'} after={after} />
      <Refusal error={error} />
      <div className="row">
        <RoleButton needs="operator" className="primary" onClick={() => form.current?.requestSubmit()}>
          {t('saveTrigger')}
        </RoleButton>
        {Object.entries(stored).some(([key, was]) => value[key as keyof Trigger] !== was) && <span className="dim">{t('unsaved')}</span>}
      </div>
    </form>
  )
}
