import { useCallback, useMemo } from 'react'
import { Link } from 'react-router'

import type { LineageJob, LineageTable } from '../api/client'
import { useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { type Column, Table } from '../components/Table'
import { Time } from '../components/Time'
import { SearchField } from '../job/SearchField'
import { Page } from '../shell/Page'
import { useText } from './text'

export function Component() {
  const t = useText()
  const [{ q, cursor }, change] = useFilters(['q', 'cursor'])
  const search = useCallback((text: string) => change({ q: text, cursor: '' }), [change])
  const { data, error, refetch } = useGet('/tables', { params: { query: { q, limit: '100', ...(cursor && { cursor }) } } }, { every: 5000 })
  const columns = useMemo(
    (): Column<LineageTable>[] => [
      { id: 'table', title: t('table'), className: 'refusal', cell: table => <b translate="no">{table.name}</b> },
      { id: 'system', title: t('system'), className: 'wide dim refusal', cell: table => <span title={table.system}>{table.connection ?? table.system}</span> },
      { id: 'writers', title: t('writers'), className: 'refusal', cell: table => <Jobs jobs={table.writers} direction="from" /> },
      { id: 'readers', title: t('readers'), className: 'refusal', cell: table => <Jobs jobs={table.readers} direction="to" /> },
      { id: 'written', title: t('lastWrite'), className: 'wide dim nowrap', cell: table => (table.last_write_ms ? <Time ms={table.last_write_ms} /> : '–') },
    ],
    [t],
  )
  return (
    <Page title={t('title')}>
      <div className="head">
        <div>
          <h1>{t('title')}</h1>
          <p>{t('hint')}</p>
        </div>
        <SearchField label={t('search')} value={q} search={search} />
      </div>
      {error && !data ? (
        <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <Table label={t('title')} columns={columns} rows={data?.tables} id={table => `${table.system} ${table.name}`} empty={<Empty title={t('none')} />} />
      )}
      <div className="row">
        {cursor && <Link to={{ search: new URLSearchParams({ q }).toString() }}>{t('firstPage')}</Link>}
        {data?.next && <Link to={{ search: new URLSearchParams({ q, cursor: data.next }).toString() }}>{t('nextPage')}</Link>}
      </div>
    </Page>
  )
}

const shown = 2

function Jobs({ jobs, direction }: { jobs: readonly LineageJob[]; direction: 'from' | 'to' }) {
  const t = useText()
  const lines = jobs.map(({ job_id, job_name, state, table }, i) => (
    <div key={i} style={{ paddingBlock: 3 }}>
      <Link className="name" to={`/jobs/${job_id}#report`} translate="no">
        {job_name}
      </Link>
      {state === 'failed' && <span className="subline failed">{t('failed')}</span>}
      {table && <span className="subline dim">{t(direction, { table })}</span>}
    </div>
  ))
  return (
    <>
      {lines.length ? lines.slice(0, shown) : '–'}
      {lines.length > shown && (
        <details>
          <summary>{t('others', { count: lines.length - shown })}</summary>
          {lines.slice(shown)}
        </details>
      )}
    </>
  )
}
