import './tables.css'

import { type ReactNode, useCallback, useMemo } from 'react'
import { Link } from 'react-router'

import type { JobDetails, TableStats } from '../../api/client'
import { Empty, Failure } from '../../components/Blank'
import { useFilters } from '../../components/filters'
import { Table } from '../../components/Table'
import { useFormat } from '../../i18n/format'
import { usePages } from '../pages'
import { SearchField } from '../SearchField'
import { handsOver } from '../hosted'
import { tableStates, useColumns } from './columns'
import { useText } from './text'

interface Props {
  job: JobDetails
  /** Shows the progress of each table's snapshot. */
  copying?: boolean
  /** Only if the job can copy tables again. */
  copyAgain?: (table: TableStats) => void
  /** Buttons beside the search. */
  children?: ReactNode
}

/** The tables of a job with their states and rates. Its filters are in the URL. */
export function TableList({ job, copying = false, copyAgain, children }: Props) {
  const t = useText()
  const format = useFormat()
  const [{ table, state }, change] = useFilters(['table', 'state'])
  const search = useCallback((text: string) => change({ table: text }), [change])
  const filter = { ...(table && { q: table }), ...(state && { state }) }
  const list = usePages('/jobs/{job}/tables', job.job_id, filter, job.finished_ms === null ? 2000 : 5000)
  const rows = useMemo(() => list.pages?.flatMap(page => page.tables), [list.pages])
  const counts = list.first?.counts ?? {}
  const all = Object.values(counts).reduce((sum, n) => sum + n, 0)
  const columns = useColumns({
    running: job.state === 'running',
    copying,
    handedOver: handsOver(job),
    streaming: job.job_mode === 'STREAMING',
    verified: !!rows?.some(row => row.equal_ms),
    copyAgain,
  })
  if (list.error && !rows) return <Failure title={t('loadFailed')} error={list.error} retry={list.retry} />
  const noneFound = (
    <Empty title={t('noneFound')}>
      <button type="button" className="btn" onClick={() => change({ table: '', state: '' })}>
        {t('clearSearch')}
      </button>
    </Empty>
  )
  return (
    <div className="job-tables">
      <div className="filters">
        <nav className="pills" aria-label={t('state')}>
          {(['', ...tableStates.filter(s => counts[s])] as const).map(s => (
            <Link key={s} to={{ search: s && `state=${s}`, hash: 'report' }} replace aria-current={state === s || undefined}>
              <span>{t(s || 'all')}</span>
              <b>{format.number((s ? counts[s] : all) ?? 0)}</b>
            </Link>
          ))}
        </nav>
        <SearchField label={t('search')} value={table} search={search} />
        {children}
      </div>
      <Table
        label={t('tables')}
        columns={columns}
        rows={rows}
        total={list.first?.total}
        id={row => row.table_path}
        onView={list.seen(rows?.length ?? 0)}
        empty={table || state ? noneFound : <Empty title={t('none')} />}
      />
    </div>
  )
}
