import './saved.css'

import { CheckIcon, InfoIcon } from 'lucide-react'
import { useState } from 'react'

import type { SavedDetails } from '../api/client'
import { FormDialog } from '../components/FormDialog'
import { useCalendar } from './calendar'
import { Effect } from './Effect'
import { ParameterFields } from './ParameterFields'
import { changedValues, defaultsOf, usesPeriod, type Values } from './parameters'
import { useText } from './text'

interface Props {
  job: SavedDetails
  start: (parameters: Values) => Promise<unknown>
  /** Opens the dialog of a backfill instead. */
  backfill: () => void
  close: () => void
}

/** Asks for the parameters of one run. */
export function RunDialog({ job, start, backfill, close }: Props) {
  const t = useText()
  const calendar = useCalendar()
  const [entered, enter] = useState<Values>({})
  const defaults = defaultsOf(job)
  const changed = changedValues(entered, defaults)
  const next = job.next_start_ms
  const toBackfill = ('run_date' in defaults || usesPeriod(job)) && (
    <button type="button" className="btn quiet to-backfill" onClick={backfill}>
      {t('backfillRange')}
    </button>
  )
  return (
    <FormDialog
      title={t('runTitle', { job: job.name })}
      close={close}
      send={() => start(changed)}
      action={t('runJob')}
      extra={toBackfill}
      broad
    >
      <div className="field-row">
        <ParameterFields defaults={defaults} entered={entered} enter={enter} />
      </div>
      <ul className="effects">
        <Effect icon={InfoIcon}>{t('runOnly')}</Effect>
        {Object.keys(changed).length > 0 && <Effect icon={CheckIcon}>{t('runKeepsCursors')}</Effect>}
        {!!next && <Effect icon={CheckIcon}>{t('runKeepsSchedule', { time: calendar.start(next) })}</Effect>}
      </ul>
    </FormDialog>
  )
}
