import './rejected.css'

import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'

import { useChange } from '../../api/change'
import { api, type JobDetails, type Problem, type RejectedRequest, type RejectedRow } from '../../api/client'
import { alwaysNew } from '../../api/queries'
import { Empty, Failure } from '../../components/Blank'
import { download } from '../../components/download'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { notify } from '../../components/Notice'
import { type Column, Table } from '../../components/Table'
import { Time } from '../../components/Time'
import { csvOf } from '../../events/csv'
import { useFormat } from '../../i18n/format'
import { mayAct, useAccess } from '../../shell/access'
import { SearchField } from '../SearchField'
import { useText } from './text'

const shownRows = 100

export default function RejectedTab({ job }: { job: JobDetails }) {
  const t = useText()
  return mayAct(useAccess().data, 'operator') ? <Rows job={job} /> : <Empty title={t('needsRole')} />
}

function Rows({ job }: { job: JobDetails }) {
  const t = useText()
  const { number } = useFormat()
  const [search, setSearch] = useState('')
  const [discarding, setDiscarding] = useState<Partial<RejectedRequest>>()
  const [retryErrors, setRetryErrors] = useState(new Map<string, string>())
  const change = useChange()
  const send = async (body: RejectedRequest) => (await api.POST('/jobs/{job}/rejected', { params: { path: { job: job.job_id } }, body: { search, limit: shownRows, ...body } })).data!
  // Not polled, because each request is audited.
  const { data, error, refetch } = useQuery({ queryKey: ['rejected', job.job_id, search], queryFn: () => send({ action: 'list' }), ...alwaysNew, refetchOnWindowFocus: false })
  if (error) return <Failure title={t('loadFailed')} error={error as Problem} retry={() => void refetch()} />
  const listed = { until_ms: data?.rows[0]?.at_ms } // not those rejected since
  const retry = async (which: Partial<RejectedRequest>) => {
    const { rows, total, removed } = await send({ ...which, action: 'retry' })
    setRetryErrors(new Map(rows.map(row => [row.id, row.reason])))
    notify(t('retried', { done: number(removed), left: number(total) }))
  }
  const save = async () => {
    const rows = (await send({ action: 'list', limit: 0 })).rows.map(row => [new Date(row.at_ms).toISOString(), row.table, row.column ?? '', row.reason, row.text])
    download(new Blob([csvOf([['time', 'table', 'column', 'reason', 'row'], ...rows])], { type: 'text/csv' }), `rejected-${job.job_id}.csv`)
  }
  const button = (text: string, act: () => unknown, className = '') => (
    <button type="button" className={`btn ${className}`} disabled={change.busy} onClick={() => void act()}>
      {text}
    </button>
  )
  const columns: Column<RejectedRow>[] = [
    { id: 'time', title: t('time'), className: 'dim wide nowrap', cell: row => <Time ms={row.at_ms} /> },
    { id: 'table', title: t('table'), cell: row => <span translate="no">{row.table}</span> },
    { id: 'column', title: t('column'), className: 'wide', cell: row => <span translate="no">{row.column ?? '–'}</span> },
    {
      id: 'reason',
      title: t('reason'),
      cell: row => (
        <details translate="no">
          <summary className={retryErrors.has(row.id) ? 'failed' : undefined}>{retryErrors.get(row.id) ?? row.reason}</summary>
          <code>{row.text}</code>
        </details>
      ),
    },
    {
      id: 'actions',
      title: t('actions'),
      untitled: true,
      className: 'right nowrap',
      cell: ({ id }) => (
        <>
          {button(t('retry'), () => change.run(() => retry({ ids: [id] })), 'small')} {button(t('discardAsk'), () => setDiscarding({ ids: [id] }), 'small')}
        </>
      ),
    },
  ]
  return (
    <div className="rejected-rows">
      {!!job.not_kept_rows && <p className="failed">{t('notKept', { rows: number(job.not_kept_rows) })}</p>}
      <div className="list-bar">
        <SearchField label={t('search')} value={search} search={setSearch} />
        {data && <span className="dim">{t('shown', { shown: number(data.rows.length), all: number(data.total) })}</span>}
        {button(t('refresh'), refetch, 'push')}
        {!!data?.total && (
          <>
            {button(t('download'), () => change.run(save))}
            {button(t('discardAll'), () => setDiscarding(listed))}
            {button(t('retryAll'), () => change.run(() => retry(listed)), 'primary')}
          </>
        )}
      </div>
      <Refusal error={change.error} />
      <Table label={t('rows')} columns={columns} rows={data?.rows} id={row => row.id} empty={<Empty title={t('none')} />} />
      <p className="dim">{t('limits')}</p>
      {discarding && (
        <FormDialog title={t('discardTitle')} close={() => setDiscarding(undefined)} send={() => send({ ...discarding, action: 'discard' })} action={t('discard')} keep={t('keep')} destructive>
          <p>{t('discardEffect', { rows: number(discarding.ids?.length ?? data?.total ?? 0) })}</p>
        </FormDialog>
      )}
    </div>
  )
}
