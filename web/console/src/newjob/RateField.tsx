import { useEffect, useState } from 'react'

import type { Guided } from '../api/client'
import { Field } from '../components/Field'
import { parseRate } from './rate'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** Told whether the field shows an error. */
  setInvalid: (invalid: boolean) => void
  /** Only the editor can change the limit. */
  locked?: boolean
}

/** How many rows the job may read per second. */
export function RateField({ job, change, setInvalid, locked }: Props) {
  const t = useText()
  const [initial] = useState(job.rate_limit)
  const [text, setText] = useState(String(initial ?? ''))
  const invalid = text !== String(initial) && parseRate(text) === undefined
  useEffect(() => {
    setInvalid(invalid)
    return () => setInvalid(false)
  }, [invalid, setInvalid])
  const enter = (typed: string) => {
    setText(typed)
    change({ rate_limit: (parseRate(typed) ?? initial) || undefined }) // typing 10k must not leave 10 behind
  }
  return (
    <section className="wizard-failures">
      <h2>{t('rateLimit')}</h2>
      <div className="wizard-fields">
        <Field
          label={t('rowsPerSecond')}
          hint={t(locked ? 'rateInFile' : 'rateHint')}
          inputMode="numeric"
          disabled={locked}
          placeholder={locked ? undefined : t('noLimit')}
          error={invalid && t('rateInvalid')}
          value={text}
          onChange={e => enter(e.target.value)}
        />
      </div>
    </section>
  )
}
