import type { Guided } from '../api/client'
import { Field } from '../components/Field'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  /** Only the editor can change the limit. */
  locked?: boolean
}

/** How many rows the job may read per second. */
export function RateField({ job, change, locked }: Props) {
  const t = useText()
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
          value={job.rate_limit ?? ''}
          onChange={e => change({ rate_limit: Number(e.target.value.replace(/\D/g, '').slice(0, 9)) || undefined })}
        />
      </div>
    </section>
  )
}
