import './jobs.css'

import { WorkflowIcon } from 'lucide-react'
import { Link, useSearchParams } from 'react-router'

import type { Job, JobState } from '../api/client'
import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { StateIcon } from '../components/Status'
import { Table } from '../components/Table'
import { useFormat } from '../i18n/format'
import { Bulk } from './bulk/Bulk'
import { SelectionContext, useSelection } from './bulk/selection'
import { useColumns } from './columns'
import { Filter } from './Filter'
import { newestFirst, useJobs } from './list'
import { useText } from './text'

const states: JobState[] = ['running', 'waiting', 'failed', 'finished', 'canceled', 'savepoint']

const idOfRun = (run: Job) => run.job_id

/** All runs, with filters. */
export function Runs() {
  const t = useText()
  const columns = useColumns()
  const [filters, change] = useFilters(['state', 'q', 'mode', 'connector', 'user', 'since', 'sort'])
  const { rows, total, latest, added, error, refresh, onView } = useJobs(filters)
  const { sort, ...narrowing } = filters
  const filtered = Object.values(narrowing).some(Boolean)
  const [selection, selected] = useSelection(rows, idOfRun)
  const refreshFromTop = () => {
    refresh()
    window.scrollTo({ top: 0 })
  }
  return (
    <div>
      <States counts={latest?.counts} chosen={filters.state} />
      <Filter filters={filters} change={change} connectors={latest?.connectors ?? []} users={latest?.users ?? []}>
        {added > 0 && (
          <button className="btn push" onClick={refreshFromTop}>
            {t('newJobs', { count: added })}
          </button>
        )}
        {selected.length > 0 && <Bulk selected={selected} clear={() => selection.pickAll(false)} refresh={refresh} />}
      </Filter>
      {error && !rows ? (
        <Failure title={t('failedToLoad')} error={error} retry={refresh} />
      ) : (
        <SelectionContext value={selection}>
          <Table
            className="jobs"
            label={t('title')}
            columns={columns}
            rows={rows}
            id={idOfRun}
            total={total}
            onView={onView}
            sort={sort || newestFirst}
            onSort={by => change({ sort: by === newestFirst ? '' : by })}
            empty={
              filtered ? (
                <Empty title={t('noMatches')}>
                  <p>{t('noMatchesHint')}</p>
                  <button className="btn" onClick={() => change({ state: '', q: '', mode: '', connector: '', user: '', since: '' })}>
                    {t('clear')}
                  </button>
                </Empty>
              ) : (
                <Empty title={t('noRuns')} icon={WorkflowIcon}>
                  <p>{t('noRunsHint')}</p>
                </Empty>
              )
            }
          />
        </SelectionContext>
      )}
    </div>
  )
}

/** How many jobs are in each state; a click shows only those. */
function States({ counts, chosen }: { counts: Partial<Record<JobState, number>> | undefined; chosen: string }) {
  const t = useText()
  const format = useFormat()
  const [query] = useSearchParams()
  const to = (state: string) => {
    const next = new URLSearchParams(query)
    next.delete('state')
    if (state) next.set('state', state)
    return { search: next.toString(), hash: 'runs' }
  }
  const all = Object.values(counts ?? {}).reduce((sum, n) => sum + n, 0)
  return (
    <nav className="pills" aria-label={t('state')}>
      <Link to={to('')} replace preventScrollReset aria-current={chosen === '' || undefined}>
        <span>{t('all')}</span>
        {counts && <b>{format.number(all)}</b>}
      </Link>
      {states.map(state => (
        <Link key={state} to={to(state)} replace preventScrollReset aria-current={chosen === state || undefined}>
          <span className={`status ${state}`}>
            <StateIcon state={state} />
          </span>
          <span>{t(state)}</span>
          {counts && <b>{format.number(counts[state] ?? 0)}</b>}
        </Link>
      ))}
    </nav>
  )
}
