import './jobs.css'

import { lazy, Suspense, useMemo, useState } from 'react'
import { Link } from 'react-router'

import { Empty, Failure } from '../components/Blank'
import { Table } from '../components/Table'
import { JobsBulk } from './bulk/JobsBulk'
import { useJobSelection } from './bulk/jobSelection'
import { Pauses } from './bulk/Pauses'
import { SelectionContext } from './bulk/selection'
import { Starts } from './Starts'
import { idOf, inOrder } from './summary'
import { useSummaryColumns } from './summaryColumns'
import { SummaryFilter } from './SummaryFilter'
import { given, useSummaries } from './summaryList'
import { useText } from './text'

const RemoveDialog = lazy(async () => ({ default: (await import('./bulk/RemoveDialog')).RemoveDialog }))

/** The list shows so many bulk pauses, unless it is that of the paused jobs. */
const newestPauses = 2

/** One row for each job, problems first. */
export function Summaries() {
  const t = useText()
  const columns = useSummaryColumns()
  const { data, error, refetch, filters, change } = useSummaries()
  // Rows keep their order under the pointer, or a click could pause another job.
  const [order, setOrder] = useState<string[]>([])
  const rows = useMemo(() => data && inOrder(data.jobs, order), [data, order])
  const { selection, selected, drop } = useJobSelection(rows, data?.total ?? 0, given({ ...filters, cursor: '' }))
  const [toRemove, setToRemove] = useState<readonly string[]>()
  if (error && !data) return <Failure title={t('failedToLoad')} error={error} retry={() => void refetch()} />
  if (data?.all_jobs === 0 && !toRemove) return <Starts />
  const page = (cursor: string) => ({ search: new URLSearchParams(given({ ...filters, cursor })).toString() })
  const pauses = (data?.pauses ?? []).filter(({ id }, i) => (filters.pause ? id === filters.pause : filters.show === 'paused' || i < newestPauses))
  const noMatches = (
    <Empty title={t('noMatches')}>
      <p>{t('noMatchesHint')}</p>
      <Link className="btn" to="/jobs" replace>
        {t('clear')}
      </Link>
    </Empty>
  )
  return (
    <div className="summaries">
      <div className="summaries-top">
        {selected.length > 0 ? (
          <JobsBulk
            selected={selected}
            labels={data?.labels ?? []}
            elsewhere={selected.length - (rows ?? []).filter(job => selection.ids.has(idOf(job))).length}
            remove={setToRemove}
            clear={() => selection.pickAll(false)}
          />
        ) : (
          <SummaryFilter list={data} filters={filters} change={change} />
        )}
      </div>
      <Pauses pauses={pauses} />
      <Suspense>{toRemove && <RemoveDialog names={toRemove} removed={drop} close={() => setToRemove(undefined)} />}</Suspense>
      <div onPointerEnter={() => setOrder(rows?.map(idOf) ?? [])} onPointerLeave={() => setOrder([])}>
        <SelectionContext value={selection}>
          <Table className="job-rows" label={t('title')} columns={columns} rows={rows} id={idOf} sort="status" empty={noMatches} />
        </SelectionContext>
      </div>
      {data && (data.next || filters.cursor) && (
        <div className="pager">
          <span>{t('shownOf', { shown: data.jobs.length, total: data.total })}</span>
          {filters.cursor && (
            <Link className="btn small" to={page('')}>
              {t('firstPage')}
            </Link>
          )}
          {data.next && (
            <Link className="btn small" to={page(data.next)}>
              {t('nextPage')}
            </Link>
          )}
        </div>
      )}
    </div>
  )
}
