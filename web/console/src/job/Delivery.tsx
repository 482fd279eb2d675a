import type { JobDetails } from '../api/client'
import { useText } from './text'

const names: Record<string, 'exactlyOnce' | 'atLeastOnce' | 'bestEffort' | 'unverified'> = {
  'exactly-once': 'exactlyOnce',
  'at-least-once': 'atLeastOnce',
  'best-effort': 'bestEffort',
  unverified: 'unverified',
}

/** The guarantee of a run. One below exactly once unfolds to its reason. */
export function Delivery({ job }: { job: JobDetails }) {
  const t = useText()
  const name = names[job.delivery]
  if (!name) return job.delivery
  if (!job.delivery_reason) return t(name)
  return (
    <details className="delivery-why">
      <summary>{t(name)}</summary>
      <p>{name === 'unverified' ? t('asConnectorGives') : t('because', { reason: job.delivery_reason })}</p>
    </details>
  )
}
