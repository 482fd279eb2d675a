import './saved.css'

import { ActivityIcon } from 'lucide-react'
import { type FormEvent, useRef, useState } from 'react'

import { useChange } from '../api/change'
import { api, type SavedDetails } from '../api/client'
import { Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { RoleButton } from '../components/RoleButton'
import { Select } from '../components/Select'
import { refreshSaved } from './saved'
import { useText } from './text'
import { TriggerFields } from './Trigger'
import { sameTrigger, type Trigger, triggerOf } from './triggers'

/** Shows and changes the trigger of a saved job. */
export function TriggerForm({ job }: { job: SavedDetails }) {
  const t = useText()
  const { run, error } = useChange()
  const stored = triggerOf(job)
  const [edited, setEdited] = useState<Trigger>()
  // The fields keep some state of their own, which a new key discards.
  const [discards, setDiscards] = useState(0)
  const form = useRef<HTMLFormElement>(null)
  if (job.trigger === 'continuous' && !edited) return <Continuous edit={() => setEdited(stored)} />

  const value = edited ?? stored
  const save = (e: FormEvent) => {
    e.preventDefault()
    void run(async () => {
      await api.POST('/saved-jobs', { body: { name: job.name, ...value } })
      await refreshSaved()
      setEdited(undefined)
      notify(t('triggerSaved'))
    })
  }
  const discard = () => {
    setEdited(undefined)
    setDiscards(discards + 1)
  }
  return (
    <form className="trigger" ref={form} onSubmit={save}>
      <TriggerFields key={discards} value={value} change={setEdited} name={job.name} streaming={job.job_mode === 'STREAMING'}>
        {value.trigger !== 'manual' && <AfterFailure value={value} change={setEdited} />}
      </TriggerFields>
      <Refusal error={error} />
      <div className="row">
        <RoleButton needs="operator" className="primary" onClick={() => form.current?.requestSubmit()}>
          {t('saveTrigger')}
        </RoleButton>
        {edited && (
          <button type="button" className="btn quiet" onClick={discard}>
            {t('discard')}
          </button>
        )}
        {!sameTrigger(value, stored) && <span className="dim">{t('unsaved')}</span>}
      </div>
    </form>
  )
}

function Continuous({ edit }: { edit: () => void }) {
  const t = useText()
  return (
    <div className="trigger-continuous">
      <div>
        <b className="route">
          <ActivityIcon className="i" aria-hidden />
          {t('continuous')}
        </b>
        <p className="dim">{t('continuousHint')}</p>
      </div>
      <RoleButton needs="operator" className="small" onClick={edit}>
        {t('changeTrigger')}
      </RoleButton>
    </div>
  )
}

function AfterFailure({ value, change }: { value: Trigger; change: (value: Trigger) => void }) {
  const t = useText()
  const continuous = value.trigger === 'continuous'
  return (
    <Select
      label={t('afterFailure')}
      value={value.after_failure ?? 'restart'}
      choose={chosen => change({ ...value, after_failure: chosen })}
      options={[
        ['restart', t(continuous ? 'stayFailed' : 'startNew')],
        ['resume', t(continuous ? 'resumeSoon' : 'resumeFirst')],
      ]}
    />
  )
}
