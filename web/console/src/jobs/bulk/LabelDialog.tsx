import { useId, useState } from 'react'

import { api, type JobSummary } from '../../api/client'
import { Field } from '../../components/Field'
import { FormDialog } from '../../components/FormDialog'
import { useReport } from './actOnJobs'
import type { Skipped } from './skipped'
import { each } from './sums'
import { useText } from './text'

interface Props {
  selected: readonly JobSummary[]
  /** Suggestions. */
  labels: readonly string[]
  close: () => void
}

/** Adds a label to a job. Returns why not, if that is impossible. */
async function addLabel({ name, saved }: JobSummary, label: string): Promise<Skipped | undefined> {
  if (!saved) return { name, reason: '', code: 'not_saved' }
  try {
    await api.POST('/saved-jobs', { body: { name, labels: [...(saved.labels ?? []), label] } })
    return undefined
  } catch (failed) {
    return { name, reason: (failed as Error).message }
  }
}

/** Adds one label to the selected jobs. They keep their other labels. */
export function LabelDialog({ selected, labels, close }: Props) {
  const t = useText()
  const report = useReport()
  const suggestions = useId()
  const [label, setLabel] = useState('')
  const send = async () => {
    const results = await each(selected, job => addLabel(job, label.trim()))
    const skipped = results.filter(result => result !== undefined)
    const changed = results.length - skipped.length
    const refusal = skipped.find(job => !job.code)
    if (!changed && refusal) throw new Error(refusal.reason) // such as an invalid label, which can be corrected here
    report('label', changed, skipped)
  }
  const count = selected.filter(job => job.saved).length
  return (
    <FormDialog title={t('labelTitle', { count })} close={close} send={send} action={t('addLabel')}>
      <Field
        label={t('label')}
        hint={t('labelHint')}
        required
        data-autofocus
        list={suggestions}
        value={label}
        onChange={e => setLabel(e.target.value)}
      />
      <datalist id={suggestions}>
        {labels.map(known => (
          <option key={known} value={known} />
        ))}
      </datalist>
    </FormDialog>
  )
}
