import './bulk.css'

import { RotateCcwIcon } from 'lucide-react'
import { useState } from 'react'

import type { SavedJob } from '../../api/client'
import { useGet } from '../../api/queries'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { useFormat } from '../../i18n/format'
import { Bones } from '../../job/Bones'
import { useCalendar } from '../../saved/calendar'
import { SkippedJobs, useBulkAction } from './Outcome'
import { useReview } from './review'
import { useText } from './text'

interface Props {
  action: 'pause' | 'resume' | 'run'
  names?: readonly string[]
  /** Instead of names: the ID of the bulk pause whose jobs to resume. */
  undo?: string
  /** Run skips all paused jobs. */
  skipPaused?: boolean
  close: () => void
}

type Effect = 'stops' | 'skips_starts' | 'awaits_trigger' | 'starts' | 'appends' | 'resumes'

/** Says what an action does to each of several jobs, and applies it to exactly the jobs that it lists. */
export function ActionDialog({ action, names, undo, skipPaused, close }: Props) {
  const t = useText()
  // The list behind the dialog keeps changing.
  const [request] = useState({ action, names: names && [...names], undo, skip_paused: skipPaused })
  const { data: review, error } = useReview(request)
  const { send, outcome } = useBulkAction(close)
  const all = useGet('/saved-jobs', undefined, { enabled: action === 'pause' }).data ?? []
  if (outcome) return outcome
  const count = review?.changed.length ?? request.names?.length ?? 0
  return (
    <FormDialog
      title={review || request.names ? t(`${action}Title`, { count }) : t('resume')}
      close={close}
      send={() => send({ ...request, names: review?.changed }, review?.skipped)}
      action={t(`${action}Do`, { count })}
      keep={t(action === 'pause' ? 'keepRunning' : 'notNow')}
      disabled={!review?.changed.length}
      broad
    >
      <Refusal error={error?.message} />
      {!review && !error && <Bones lines={3} />}
      {review && count > 0 && (
        // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls
        <div className="job-effects" role="region" aria-label={t('whatHappens')} tabIndex={0}>
          <table>
            <thead>
              <tr>
                <th>{t('job')}</th>
                <th>{t('whatHappens')}</th>
              </tr>
            </thead>
            <tbody>
              {review.changed.map(name => (
                <tr key={name}>
                  <td translate="no">{name}</td>
                  <td>
                    {t(`effect_${review.effects?.[name] as Effect}`)}
                    {action === 'pause' && <PauseRemarks name={name} all={all} />}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <SkippedJobs skipped={review?.skipped ?? []} />
      {action !== 'run' && (
        <ul className="effects">
          <li>
            <RotateCcwIcon className="i" aria-hidden />
            <span>{t('resumeContinues')}</span>
          </li>
        </ul>
      )}
    </FormDialog>
  )
}

function PauseRemarks({ name, all }: { name: string; all: readonly SavedJob[] }) {
  const t = useText()
  const format = useFormat()
  const calendar = useCalendar()
  const job = all.find(other => other.name === name)
  const followers = all.filter(other => other.after === name && !other.paused).map(other => other.name)
  const remarks = [
    job?.trigger === 'continuous' && t('sourceRetains'),
    job?.next_start_ms && t('nextSkipped', { time: calendar.start(job.next_start_ms) }),
    followers.length > 0 && t('followersWait', { count: followers.length, jobs: format.list(followers) }),
  ].filter(Boolean)
  return remarks.map(remark => (
    <span key={String(remark)} className="subline dim">
      {remark}
    </span>
  ))
}
