import { WorkflowIcon } from 'lucide-react'
import { useCallback, useState } from 'react'
import { Link } from 'react-router'

import type { JobSummary } from '../api/client'
import { useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { Command } from '../components/Command'
import { useFilters } from '../components/filters'
import { Table } from '../components/Table'
import { useFormat } from '../i18n/format'
import { SearchField } from '../job/SearchField'
import { useSummaryColumns } from './summaryColumns'
import { useText } from './text'

const idOf = (job: JobSummary) => (job.saved ? job.name : `${job.name} ${job.runs.at(-1)?.job_id}`)

/** One row for each job, problems first. */
export function Summaries() {
  const t = useText()
  const format = useFormat()
  const columns = useSummaryColumns()
  const [filters, change] = useFilters(['q', 'show', 'trigger', 'cursor'])
  const query = Object.fromEntries(Object.entries(filters).filter(([, value]) => value))
  const { data, error, refetch } = useGet('/job-summaries', { params: { query: { ...query, limit: '100' } } }, { every: 2000 })
  const search = useCallback((q: string) => change({ q, cursor: '' }), [change])
  // Rows keep their order under the pointer, or a click could pause another job.
  const [order, setOrder] = useState<string[]>([])
  const place = (job: JobSummary) => order.indexOf(idOf(job)) + 1 || order.length + 1
  const rows = data && [...data.jobs].sort((a, b) => place(a) - place(b))
  const link = (show: string) => ({ search: new URLSearchParams(Object.entries({ ...filters, show, cursor: '' }).filter(([, value]) => value)).toString() })
  if (error && !data) return <Failure title={t('failedToLoad')} error={error} retry={() => void refetch()} />
  return (
    <div className="summaries">
      <div className="filters">
        <nav className="pills" aria-label={t('state')}>
          {(['all', 'attention', 'running', 'paused', 'unsaved'] as const).map(group => (
            <Link key={group} to={link(group === 'all' ? '' : group)} replace aria-current={(filters.show || 'all') === group || undefined}>
              <span>{t(group)}</span>
              {data && <b>{format.number(data.counts[group] ?? 0)}</b>}
            </Link>
          ))}
        </nav>
        <SearchField label={t('search')} value={filters.q} search={search} />
        <select className="input auto" aria-label={t('trigger')} value={filters.trigger} onChange={e => change({ trigger: e.target.value, cursor: '' })}>
          <option value="">{t('anyTrigger')}</option>
          {(['manual', 'schedule', 'continuous'] as const).map(trigger => (
            <option key={trigger} value={trigger}>
              {t(trigger)}
            </option>
          ))}
        </select>
      </div>
      <div onPointerEnter={() => setOrder(rows?.map(idOf) ?? [])} onPointerLeave={() => setOrder([])}>
        <Table
          label={t('title')}
          columns={columns}
          rows={rows}
          id={idOf}
          empty={
            Object.keys(query).length ? (
              <Empty title={t('noMatches')}>
                <Link className="btn" to="/jobs" replace>
                  {t('clear')}
                </Link>
              </Empty>
            ) : (
              <Empty title={t('none')} icon={WorkflowIcon}>
                <p>{t('noneHint')}</p>
                <Command text="seatunnel.sh --config job.conf" />
              </Empty>
            )
          }
        />
      </div>
      <div className="pager">
        {filters.cursor && <Link to={link(filters.show)}>{t('firstPage')}</Link>}
        {data?.next && <Link to={{ search: new URLSearchParams({ ...query, cursor: data.next }).toString() }}>{t('nextPage')}</Link>}
      </div>
    </div>
  )
}
