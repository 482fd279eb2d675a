import { useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type JobFile, Problem } from '../api/client'
import { Field } from '../components/Field'
import { FormDialog } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { propose } from '../review/paths'
import { none, requestOf } from '../review/plan'
import { savedPath } from './saved'
import { useText } from './text'
import { type Trigger, TriggerFields } from './Trigger'

interface Props {
  file: JobFile
  /** The name in the file. */
  name: string
  streaming: boolean
  /** Existing data that a new run deletes. */
  deletes: readonly string[]
  /** Why the job could not run now. */
  problem?: string
  close: () => void
  done: () => void
}

/** Saves the editor's file as a new job with a trigger. If it would continue a submitted job, Review changes opens first. */
export function SaveDialog({ file, name: given, streaming, deletes, problem, close, done }: Props) {
  const t = useText()
  const navigate = useNavigate()
  const [name, setName] = useState(given)
  const [trigger, setTrigger] = useState<Trigger>({ trigger: streaming && file.based_on ? 'continuous' : 'manual' })
  const send = async () => {
    const proposal = { name: name.trim(), version: 0, file, settings: trigger, done }
    try {
      await api.POST('/saved-jobs', { body: { ...requestOf(proposal), if_version: 0, plan: none } })
    } catch (error) {
      if (error instanceof Problem && error.body.code === 'plan_changed') return navigate(propose(proposal))
      throw error
    }
    done()
    notify(t('saved', { job: proposal.name, version: 1 }))
    await navigate(`${savedPath(proposal.name)}#settings`)
  }
  return (
    <FormDialog title={t('save')} close={close} send={send} action={t('save')}>
      <Field label={t('name')} required data-autofocus value={name} onChange={e => setName(e.target.value)} />
      <TriggerFields value={trigger} change={setTrigger} streaming={streaming} />
      {problem && <p className="waiting refusal">{t('wouldFail', { problem })}</p>}
      {deletes.length > 0 && <p className="waiting refusal">{t('deletes', { targets: deletes.join(', ') })}</p>}
    </FormDialog>
  )
}
