import { CheckIcon, RotateCcwIcon, TriangleAlertIcon } from 'lucide-react'
import { useEffect, useState } from 'react'

import { useChange } from '../api/change'
import type { SavedJob } from '../api/client'
import { FormDialog } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { Effect } from './Effect'
import { actOn } from './saved'
import { useText } from './text'

/**
 * Pauses and resumes a job. Pausing a continuous job interrupts it, so it asks first.
 * run sends any other change, and notifies of its refusal.
 */
export function usePause(job: SavedJob) {
  const t = useText()
  const [asking, setAsking] = useState(false)
  const { run, error } = useChange()
  useEffect(() => {
    if (error) notify(error)
  }, [error])
  const asks = !job.paused && job.trigger === 'continuous'
  const toggle = () => {
    if (asks) setAsking(true)
    else void run(() => actOn(job.name, job.paused ? 'resume' : 'pause'))
  }
  const dialog = asking && (
    <FormDialog
      title={t('pauseTitle', { job: job.name })}
      close={() => setAsking(false)}
      send={() => actOn(job.name, 'pause')}
      action={t('pauseJob')}
      keep={t('keepRunning')}
    >
      <ul className="effects">
        <Effect icon={CheckIcon}>{t('pauseSaves')}</Effect>
        <Effect icon={TriangleAlertIcon}>{t('pauseRetains')}</Effect>
        <Effect icon={RotateCcwIcon}>{t('pauseResumes')}</Effect>
      </ul>
    </FormDialog>
  )
  return { run, asks, toggle, dialog }
}
