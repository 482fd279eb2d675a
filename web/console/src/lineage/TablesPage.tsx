import './lineage.css'

import { useCallback, useMemo } from 'react'
import { Link } from 'react-router'

import type { LineageJob, LineageTable } from '../api/client'
import { useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { NewJobButton } from '../components/NewJobButton'
import { type Column, Table } from '../components/Table'
import { useFormat } from '../i18n/format'
import { SearchField } from '../job/SearchField'
import { Page } from '../shell/Page'
import { countJobs, pathOfJob, SystemOf, WriteTime } from './parts'
import { useText } from './text'

const groups = ['all', 'written', 'read'] as const
const none = <span className="faint">–</span>

const pathOf = ({ name, system }: LineageTable) => `/tables/lineage?${new URLSearchParams({ name, system })}`
const given = (filters: Record<string, string>) => Object.fromEntries(Object.entries(filters).filter(([, value]) => value))

export function Component() {
  const t = useText()
  const format = useFormat()
  const columns = useColumns()
  const [filters, change] = useFilters(['q', 'show', 'connection', 'cursor'])
  const search = useCallback((q: string) => change({ q, cursor: '' }), [change])
  const { data, error, refetch } = useGet('/tables', { params: { query: { ...given(filters), limit: '100' } } }, { every: 5000 })
  const linkTo = (changes: Partial<typeof filters>) => ({
    search: new URLSearchParams(given({ ...filters, cursor: '', ...changes })).toString(),
  })
  const connections = [...new Set([...(data?.connections ?? []), filters.connection])].filter(Boolean)
  return (
    <Page title={t('title')}>
      <div className="head">
        <div>
          <h1>{t('title')}</h1>
          <p>{t('hint')}</p>
        </div>
      </div>
      <div className="filters lineage-filters">
        <nav className="pills" aria-label={t('show')}>
          {groups.map(group => (
            <Link key={group} to={linkTo({ show: group === 'all' ? '' : group })} replace aria-current={(filters.show || 'all') === group || undefined}>
              <span>{t(group)}</span>
              {data && <b>{format.number(data.counts[group] ?? 0)}</b>}
            </Link>
          ))}
        </nav>
        <SearchField label={t('search')} value={filters.q} search={search} />
        <select className="input auto" aria-label={t('system')} value={filters.connection} onChange={e => change({ connection: e.target.value, cursor: '' })}>
          <option value="">{t('anyConnection')}</option>
          {connections.map(name => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </div>
      {error && !data ? (
        <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <Table
          className="lineage-tables"
          label={t('title')}
          columns={columns}
          rows={data?.tables}
          id={pathOf}
          empty={<NoTables text={filters.q} narrowed={!!(filters.show || filters.connection)} />}
        />
      )}
      {data && (data.next || filters.cursor) && (
        <div className="pager">
          <span>{t('shownOf', { shown: data.tables.length, total: data.total })}</span>
          {filters.cursor && (
            <Link className="btn small" to={linkTo({})}>
              {t('firstPage')}
            </Link>
          )}
          {data.next && (
            <Link className="btn small" to={linkTo({ cursor: data.next })}>
              {t('nextPage')}
            </Link>
          )}
        </div>
      )}
    </Page>
  )
}

function useColumns(): Column<LineageTable>[] {
  const t = useText()
  return useMemo(() => {
    const name = (table: LineageTable) => (
      <Link className="name" to={pathOf(table)} translate="no">
        {table.name}
      </Link>
    )
    return [
      { id: 'table', title: t('table'), cell: name },
      { id: 'system', title: t('system'), cell: table => <SystemOf table={table} /> },
      { id: 'writers', title: t('writers'), className: 'wide', cell: table => <Jobs table={table} jobs={table.writers} direction="from" /> },
      { id: 'readers', title: t('readers'), className: 'wide2', cell: table => <Jobs table={table} jobs={table.readers} direction="to" /> },
      { id: 'written', title: t('lastWrite'), className: 'dim', cell: table => <LastWrite table={table} /> },
    ]
  }, [t])
}

/** The job with the newest run, and a link to the others. */
function Jobs({ table, jobs, direction }: { table: LineageTable; jobs: readonly LineageJob[]; direction: 'from' | 'to' }) {
  const t = useText()
  const [first] = jobs
  if (!first) return none
  const others = countJobs(jobs) - 1
  const otherSide = first.table && t(direction, { table: first.table })
  return (
    <>
      <Link className="lineage-job" to={pathOfJob(first)} translate="no" title={otherSide}>
        {first.job_name}
      </Link>{' '}
      <span className="sr">{otherSide}</span>{' '}
      {others > 0 && (
        <Link className="dim" to={pathOf(table)}>
          {t('andMore', { count: others })}
        </Link>
      )}
    </>
  )
}

function LastWrite({ table: { last_write_ms: ms, writers } }: { table: LineageTable }) {
  const t = useText()
  const time = !!ms && <WriteTime ms={ms} />
  if (writers.length > 0 && writers.every(job => !job.job_id && !job.failing)) return <span className="dim">{t('notRun')}</span>
  if (!writers.some(job => job.failing)) return time || none
  return <span className="failed">{time ? t.rich('writeThenFailure', { time }) : t('runFailed')}</span>
}

/** Why the list is empty. narrowed: a filter besides the text is set. */
function NoTables({ text, narrowed }: { text: string; narrowed: boolean }) {
  const t = useText()
  const unused = text ? t('noneNamed', { text }) : t('none')
  return (
    <Empty title={narrowed ? t('noMatches') : unused}>
      <p>{t('noneHint')}</p>
      <div className="row">
        {(text || narrowed) && (
          <Link className="btn" to="/tables" replace>
            {t('clear')}
          </Link>
        )}
        <NewJobButton />
      </div>
    </Empty>
  )
}
