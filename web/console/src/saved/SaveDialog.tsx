import { useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type JobFile } from '../api/client'
import { Field } from '../components/Field'
import { FormDialog } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { savedPath, useSaved } from './saved'
import { useText } from './text'
import { type Trigger, TriggerFields } from './Trigger'

interface Props {
  file: JobFile
  /** The name in the file. */
  name: string
  /** The saved job that was edited, and its version at that time. */
  edited?: { name: string; version: number }
  streaming: boolean
  /** Existing data that a new run deletes. */
  deletes: readonly string[]
  /** Why the job could not run now. */
  problem?: string
  close: () => void
  done: () => void
}

/** Saves the editor's file as a new job with a trigger, or as the next version of a job. */
export function SaveDialog({ file: { text, format, variables, based_on }, name: given, edited, streaming, deletes, problem, close, done }: Props) {
  const t = useText()
  const navigate = useNavigate()
  const [name, setName] = useState(given)
  const [trigger, setTrigger] = useState<Trigger>({ trigger: streaming && based_on ? 'continuous' : 'manual' })
  const [apply, setApply] = useState('resume')
  const hasPosition = !!useSaved(edited?.name).data?.last_job_id && streaming
  const send = async () => {
    const fixed = Object.entries(variables ?? {}).filter(([variable]) => !/^run_(date|time)$/.test(variable)) // each start sets these
    const job = edited ? { name: edited.name, if_version: edited.version, apply: hasPosition ? apply : undefined } : { name: name.trim(), if_version: 0, ...trigger }
    const { data } = await api.POST('/saved-jobs', { body: { text, format, based_on, variables: Object.fromEntries(fixed), ...job } })
    if (!data) return
    done()
    notify(t('saved', { job: data.name, version: data.version }))
    await navigate(data.last_status && apply !== 'start_over' ? `/jobs/${data.last_job_id}#settings` : savedPath(data.name))
  }
  return (
    <FormDialog title={edited ? t('saveTitle', { job: edited.name }) : t('save')} close={close} send={send} action={t('save')} destructive={apply === 'start_over'}>
      {edited ? (
        <p>{t('saveHint')}</p>
      ) : (
        <>
          <Field label={t('name')} required data-autofocus value={name} onChange={e => setName(e.target.value)} />
          <TriggerFields value={trigger} change={setTrigger} streaming={streaming} />
        </>
      )}
      {hasPosition && <ApplyChoice value={apply} choose={setApply} />}
      {problem && <p className="waiting refusal">{t('wouldFail', { problem })}</p>}
      {deletes.length > 0 && <p className="waiting refusal">{t('deletes', { targets: deletes.join(', ') })}</p>}
    </FormDialog>
  )
}

/** How a streaming job gets a new version, with the consequence of each way. */
export function ApplyChoice({ value, choose }: { value: string; choose: (value: string) => void }) {
  const t = useText()
  return (
    <fieldset className="option-cards">
      <legend>{t('apply')}</legend>
      {(['resume', 'later', 'start_over'] as const).map(way => (
        <label key={way} className="option-card">
          <input type="radio" name="apply" checked={way === value} onChange={() => choose(way)} />
          {t(`apply_${way}`)}
          <span className="subline dim">{t(`apply_${way}_hint`)}</span>
        </label>
      ))}
    </fieldset>
  )
}
