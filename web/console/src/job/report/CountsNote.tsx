import type { Job } from '../../api/client'
import { isInterrupted } from './outcome'
import { useText } from './text'

/** Says, on other tabs than the report, where the counts of a failed or canceled run end. */
export function CountsNote({ job }: { job: Pick<Job, 'state'> }) {
  const t = useText()
  return isInterrupted(job) && <p className="dim">{t('endsAtCheckpoint')}</p>
}
