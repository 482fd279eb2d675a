import { useId, useState } from 'react'

import { Field } from '../../components/Field'
import { FormDialog } from '../../components/FormDialog'
import type { Match } from './jobSelection'
import { useBulkAction } from './Outcome'
import { useText } from './text'

interface Props {
  selected: readonly Match[]
  /** Suggestions. */
  labels: readonly string[]
  close: () => void
}

/** Adds one label to the selected jobs. They keep their other labels. */
export function LabelDialog({ selected, labels, close }: Props) {
  const t = useText()
  const { send, outcome } = useBulkAction(close)
  const suggestions = useId()
  const [label, setLabel] = useState('')
  if (outcome) return outcome
  const add = () => send({ action: 'label', names: selected.map(job => job.name), new_label: label.trim() })
  const count = selected.filter(job => job.trigger).length
  return (
    <FormDialog title={t('labelTitle', { count })} close={close} send={add} action={t('addLabel')}>
      <Field label={t('label')} hint={t('labelHint')} required data-autofocus list={suggestions} value={label} onChange={e => setLabel(e.target.value)} />
      <datalist id={suggestions}>
        {labels.map(known => (
          <option key={known} value={known} />
        ))}
      </datalist>
    </FormDialog>
  )
}
