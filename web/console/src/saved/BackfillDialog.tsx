import './saved.css'

import { useDebouncedValue } from '@mantine/hooks'
import { useQuery } from '@tanstack/react-query'
import { CheckIcon, RotateCcwIcon, TriangleAlertIcon } from 'lucide-react'
import { useMemo, useState } from 'react'
import { Link, useNavigate } from 'react-router'

import { api, type SavedDetails } from '../api/client'
import { alwaysNew } from '../api/queries'
import type { components } from '../api/schema'
import { Field } from '../components/Field'
import { FormDialog, Refusal } from '../components/FormDialog'
import { notify } from '../components/Notice'
import { useCalendar } from './calendar'
import { Effect } from './Effect'
import { ParameterFields } from './ParameterFields'
import { changedValues, declared, defaultsOf, usesPeriod, type Values } from './parameters'
import { editPath, savedPath } from './saved'
import { useText } from './text'

type Request = components['schemas']['SavedBackfillRequest']
type Runs = components['schemas']['SavedBackfillResult']['runs']

const isDate = /^\d{4}-\d\d-\d\d$/
/** The preview names so many runs. */
const named = 31

async function backfill(name: string, body: Request, signal?: AbortSignal): Promise<Runs> {
  const { data } = await api.POST('/saved-jobs/{name}/backfill', { params: { path: { name } }, body, signal })
  return data?.runs ?? []
}

function coveredBy(runs: Runs) {
  return { from: runs[0]?.run_period_start.slice(0, 16) ?? '', to: runs.at(-1)?.run_period_end.slice(0, 16) ?? '' }
}

/** Checks a backfill while its form is filled in. Runs and error are never those of earlier input. */
function usePreview(name: string, request: Request) {
  const key = useMemo(() => JSON.stringify(request), [request])
  const [settledKey] = useDebouncedValue(key, 300)
  const complete = isDate.test(request.from) && isDate.test(request.to)
  const { data, error } = useQuery({
    queryKey: ['backfill', name, key],
    queryFn: ({ signal }) => backfill(name, { ...request, dry_run: true }, signal),
    enabled: complete && key === settledKey,
    refetchOnWindowFocus: false,
    ...alwaysNew,
  })
  return { runs: error ? undefined : data, error, checking: complete && !data && !error }
}

/** Asks for a range of dates, shows the runs for it, and starts them. */
export function BackfillDialog({ job, close }: { job: SavedDetails; close: () => void }) {
  const t = useText()
  const navigate = useNavigate()
  const [from, setFrom] = useState('')
  const [to, setTo] = useState('')
  const [entered, enter] = useState<Values>({})
  const defaults = declared(defaultsOf(job))
  const request = { from: from.trim(), to: to.trim(), parameters: changedValues(entered, defaults) }
  const { runs, error, checking } = usePreview(job.name, request)
  const start = async () => {
    const started = await backfill(job.name, request)
    notify(t('backfillStarted', { count: started.length }))
    await navigate(`${savedPath(job.name)}#runs`)
  }
  const dateField = { className: 'input mono', placeholder: 'YYYY-MM-DD', required: true }
  return (
    <FormDialog
      title={t('backfillTitle', { job: job.name })}
      close={close}
      send={start}
      action={runs ? t('startRuns', { count: runs.length }) : t('startBackfill')}
      disabled={!runs}
      broad
    >
      {!job.run_date && !usesPeriod(job) && (
        <p>
          {t('needsDate')} <Link to={editPath(job.name, { step: 'tables' })}>{t('addDateFilter')}</Link>
        </p>
      )}
      <div className="field-row">
        <Field label={t('from')} {...dateField} data-autofocus value={from} onChange={e => setFrom(e.target.value)} />
        <Field label={t('upTo')} {...dateField} value={to} onChange={e => setTo(e.target.value)} />
        <ParameterFields defaults={defaults} entered={entered} enter={enter} />
      </div>
      <div className="backfill-runs" aria-live="polite" aria-busy={checking}>
        {runs && <Preview runs={runs} scheduled={!!job.schedule} />}
        {runs && usesPeriod(job) && <p>{t('backfillPeriods', coveredBy(runs))}</p>}
        {checking && <span className="bone" style={{ width: '60%' }} />}
        <Refusal error={error?.message} />
        <p className="dim">{t.rich('backfillHow', { parameter: <code>run_date</code> })}</p>
      </div>
      <ul className="effects">
        <Effect icon={TriangleAlertIcon}>{t('backfillDuplicates')}</Effect>
        <Effect icon={CheckIcon}>{t('backfillKeepsCursors')}</Effect>
        <Effect icon={RotateCcwIcon}>{t('backfillResumes')}</Effect>
      </ul>
    </FormDialog>
  )
}

function Preview({ runs, scheduled }: { runs: Runs; scheduled: boolean }) {
  const t = useText()
  const calendar = useCalendar()
  const severalADay = new Set(runs.map(run => run.run_date)).size < runs.length
  return (
    <>
      <b>{t(scheduled ? 'runsOfStarts' : 'runsOfDays', { count: runs.length })}</b>
      <ul>
        {runs.slice(0, named).map(({ run_date, run_time }, i) => (
          <li key={i}>
            {calendar.date(run_date)}
            {severalADay && ` ${run_time.slice(0, 5)}`}
          </li>
        ))}
        {runs.length > named && <li>{t('moreRuns', { count: runs.length - named })}</li>}
      </ul>
    </>
  )
}
