import './cutover.css'

import { CheckIcon, RotateCcwIcon, TriangleAlertIcon, XIcon } from 'lucide-react'
import { useState } from 'react'

import { api, type CutoverPlan, type JobDetails } from '../api/client'
import { FormDialog } from '../components/FormDialog'
import { Effect } from '../saved/Effect'
import { useSides } from './sides'
import { useText } from './text'

interface Props {
  job: JobDetails
  plan?: CutoverPlan
  /** All checks have passed. */
  ready: boolean
  close: () => void
}

/** Asks before a cutover begins. */
export function Confirmation({ job, plan, ready, close }: Props) {
  const t = useText()
  const sides = useSides(job)
  const [verify, setVerify] = useState(true)
  const send = () => api.POST('/jobs/{job}/cutover', { params: { path: { job: job.job_id } }, body: verify ? {} : { verify } })
  const count = plan?.applied.length ?? 0
  return (
    <FormDialog title={t('confirmTitle', sides)} close={close} send={send} action={t('cutOver')} keep={t('keepFollowing')}>
      <ul className="effects">
        {!ready && (
          <Effect icon={TriangleAlertIcon} color="waiting">
            {t('notAllPassed', sides)}
          </Effect>
        )}
        <Effect icon={CheckIcon}>{count ? t('confirmApplies', { count }) : t('confirmAdvances')}</Effect>
        <Effect icon={XIcon}>{t('confirmEnds', { ...sides, job: job.job_name })}</Effect>
        <Effect icon={RotateCcwIcon}>{t('confirmUndo')}</Effect>
      </ul>
      <label className="cutover-verify">
        <input type="checkbox" checked={verify} onChange={e => setVerify(e.target.checked)} />
        <span>
          {t('verify')} <small className="dim">{t('verifyHint')}</small>
        </span>
      </label>
    </FormDialog>
  )
}
