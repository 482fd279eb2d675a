import { useQuery } from '@tanstack/react-query'
import { RotateCcwIcon } from 'lucide-react'
import { useState } from 'react'

import type { SavedJob } from '../../api/client'
import { alwaysNew, useGet } from '../../api/queries'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { type Column, Table } from '../../components/Table'
import { useFormat } from '../../i18n/format'
import { useCalendar } from '../../saved/calendar'
import { actOnJobs, useReport } from './actOnJobs'
import { bySkipCode } from './skipped'
import { useText } from './text'

/** Says what a pause does to each of several jobs, and pauses them. */
export function PauseDialog({ names: selected, close }: { names: readonly string[]; close: () => void }) {
  const t = useText()
  const format = useFormat()
  const report = useReport()
  const [names] = useState(selected) // the list behind the dialog keeps changing
  const { data: plan, error } = useQuery({
    queryKey: ['pause', names],
    queryFn: () => actOnJobs('pause', names, true),
    ...alwaysNew,
  })
  const count = plan?.jobs.length ?? names.length
  const send = async () => {
    const { jobs, skipped } = await actOnJobs('pause', names)
    report('pause', jobs.length, skipped)
  }
  const columns: Column<SavedJob>[] = [
    { id: 'job', title: t('job'), cell: job => <b translate="no">{job.name}</b> },
    { id: 'effect', title: t('whatHappens'), cell: job => <Effect job={job} /> },
  ]
  return (
    <FormDialog
      title={t('pauseTitle', { count })}
      close={close}
      send={send}
      action={t('pauseDo', { count })}
      keep={t('keepRunning')}
      broad
    >
      {error ? (
        <Refusal error={error.message} />
      ) : (
        <Table className="pause-effects" label={t('toPause')} columns={columns} rows={plan?.jobs} id={job => job.name} />
      )}
      {bySkipCode(plan?.skipped ?? []).known.map(([code, skipped]) => (
        <p key={code} className="dim">
          {t(`skipped_${code}`, { jobs: format.list(skipped) })}
        </p>
      ))}
      <ul className="effects">
        <li>
          <RotateCcwIcon className="i" aria-hidden />
          <span>{t('resumeContinues')}</span>
        </li>
      </ul>
    </FormDialog>
  )
}

function Effect({ job }: { job: SavedJob }) {
  const t = useText()
  const format = useFormat()
  const calendar = useCalendar()
  const all = useGet('/saved-jobs').data ?? []
  const followers = all.filter(other => other.after === job.name && !other.paused).map(other => other.name)
  const continuous = job.trigger === 'continuous'
  const remarks = [
    continuous && t('sourceRetains'),
    job.next_start_ms && t('nextSkipped', { time: calendar.start(job.next_start_ms) }),
    followers.length > 0 && t('followersWait', { count: followers.length, jobs: format.list(followers) }),
  ].filter(Boolean)
  return (
    <>
      {t(continuous ? 'stopsWithSavepoint' : 'skipsStarts')}
      {remarks.map(remark => (
        <span key={String(remark)} className="subline dim">
          {remark}
        </span>
      ))}
    </>
  )
}
