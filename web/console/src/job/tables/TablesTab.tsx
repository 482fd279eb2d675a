import './tables.css'

import { PlusIcon } from 'lucide-react'
import { useCallback, useMemo, useState } from 'react'
import { Link } from 'react-router'

import type { JobDetails, TableStats } from '../../api/client'
import { Empty, Failure } from '../../components/Blank'
import { useFilters } from '../../components/filters'
import { RoleButton } from '../../components/RoleButton'
import { Table } from '../../components/Table'
import { useFormat } from '../../i18n/format'
import { usePages } from '../pages'
import { SearchField } from '../SearchField'
import { AddTables } from './AddTables'
import { tableStates, useColumns } from './columns'
import { CopyAgain } from './CopyAgain'
import { Progress } from './Progress'
import { useText } from './text'

export default function TablesTab({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const [{ table, state }, change] = useFilters(['table', 'state'])
  const search = useCallback((text: string) => change({ table: text }), [change])
  const list = usePages('/jobs/{job}/tables', job.job_id, { ...(table && { q: table }), ...(state && { state }) }, job.finished_ms === null ? 2000 : 5000)
  const rows = useMemo(() => list.pages?.flatMap(page => page.tables), [list.pages])
  const [asked, ask] = useState<TableStats | 'add'>()
  const counts = list.first?.counts ?? {}
  const all = Object.values(counts).reduce((sum, n) => sum + n, 0)
  const running = job.state === 'running'
  const pending = running ? (counts.waiting ?? 0) + (counts.copying ?? 0) : 0
  const captured = job.state !== 'finished' && job.state !== 'canceled' && !!rows?.some(row => row.state_since_ms)
  const columns = useColumns({ running, copying: pending > 0, streaming: job.job_mode === 'STREAMING', verified: !!rows?.some(row => row.equal_ms), copyAgain: captured ? ask : undefined })
  if (list.error && !rows) return <Failure title={t('loadFailed')} error={list.error} retry={list.retry} />
  return (
    <div className="job-tables">
      {pending > 0 && (
        <div className="snapshot">
          <h2>{t('copied', { done: format.number(all - pending), all: format.number(all) })}</h2>
          <Progress {...list.first} />
        </div>
      )}
      <div className="filters">
        <nav className="pills" aria-label={t('state')}>
          {(['', ...tableStates.filter(s => counts[s])] as const).map(s => (
            <Link key={s} to={{ search: s && `state=${s}`, hash: 'tables' }} replace aria-current={state === s || undefined}>
              <span>{t(s || 'all')}</span>
              <b>{format.number((s ? counts[s] : all) ?? 0)}</b>
            </Link>
          ))}
        </nav>
        <SearchField label={t('search')} value={table} search={search} />
        {captured && job.saved_as && (
          <RoleButton needs="operator" icon={PlusIcon} onClick={() => ask('add')}>
            {t('add')}
          </RoleButton>
        )}
      </div>
      <Table
        label={t('tables')}
        columns={columns}
        rows={rows}
        total={list.first?.total}
        id={row => row.table_path}
        onView={list.seen(rows?.length ?? 0)}
        empty={
          table || state ? (
            <Empty title={t('noneFound')}>
              <button type="button" className="btn" onClick={() => change({ table: '', state: '' })}>
                {t('clearSearch')}
              </button>
            </Empty>
          ) : (
            <Empty title={t('none')} />
          )
        }
      />
      {asked === 'add' ? <AddTables name={job.saved_as ?? ''} close={() => ask(undefined)} /> : asked && <CopyAgain job={job.job_id} table={asked} close={() => ask(undefined)} />}
    </div>
  )
}
