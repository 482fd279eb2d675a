import './lineage.css'

import { Link } from 'react-router'

import type { LineageJob, LineageTable } from '../api/client'
import { useGet } from '../api/queries'
import { Empty, Failure } from '../components/Blank'
import { useFilters } from '../components/filters'
import { Status } from '../components/Status'
import { Page } from '../shell/Page'
import { countJobs, pathOfJob, SystemOf, WriteTime } from './parts'
import { useText } from './text'
import { shownState } from '../components/shownState'

/** The height of a card and the gap between two, as in lineage.css. */
const card = 68
const gap = 16

export function Component() {
  const t = useText()
  const [query] = useFilters(['name', 'system'])
  const { data, error, refetch } = useGet('/tables', { params: { query } }, { every: 5000 })
  const table = data?.tables.find(({ name }) => name === query.name)
  const writer = table?.writers.find(job => job.last_write_ms && job.last_write_ms === table.last_write_ms)
  return (
    <Page title={query.name || t('table')} above={[{ title: t('title'), to: '/tables' }]}>
      <div className="head">
        <div>
          <h1 className="lineage-title" translate="no">
            {query.name || t('table')}
          </h1>
          {table && (
            <p className="lineage-facts">
              <SystemOf table={table} />
              {writer && <span>{t.rich('lastWriteBy', { time: <WriteTime ms={writer.last_write_ms ?? 0} />, job: writer.job_name })}</span>}
            </p>
          )}
        </div>
      </div>
      {table && <Neighbors table={table} />}
      {error && !data && <Failure title={t('loadFailed')} error={error} retry={() => void refetch()} />}
      {!error && !data && <span className="bone" style={{ width: 260 }} />}
      {data && !table && (
        <Empty title={t('noneNamed', { text: query.name })}>
          <Link className="btn" to="/tables">
            {t('allTables')}
          </Link>
        </Empty>
      )}
    </Page>
  )
}

/** The table between the jobs that write it and those that read it. */
function Neighbors({ table }: { table: LineageTable }) {
  const t = useText()
  const count = (jobs: readonly LineageJob[]) => ({ count: countJobs(jobs) })
  const writers = t('writerCount', count(table.writers))
  const readers = t('readerCount', count(table.readers))
  return (
    <section className="section">
      <header>
        <h2>{t('jobsOfTable', { writers, readers })}</h2>
      </header>
      <div className="lineage-map">
        <Jobs label={t('writers')} jobs={table.writers} direction="from" />
        <Edges from={table.writers.length} to={1} />
        <div className="lineage-card lineage-here">
          <b className="clip" translate="no">
            {table.name}
          </b>
          <p>
            <SystemOf table={table} />
          </p>
        </div>
        <Edges from={1} to={table.readers.length} />
        <Jobs label={t('readers')} jobs={table.readers} direction="to" />
      </div>
    </section>
  )
}

function Jobs({ label, jobs, direction }: { label: string; jobs: readonly LineageJob[]; direction: 'from' | 'to' }) {
  const t = useText()
  const otherSide = (job: LineageJob) => (
    <>
      <SystemOf table={job} />
      <span className="clip" translate="no">
        {job.table}
      </span>
    </>
  )
  return (
    <div role="group" aria-label={label}>
      {jobs.map((job, i) => (
        <Link key={i} className="lineage-card" to={pathOfJob(job)}>
          <b className="clip" translate="no">
            {job.job_name}
          </b>
          {job.job_id || job.failing ? <Status state={job.failing ? 'failed' : shownState(job)} /> : <span className="status dim">{t('notRun')}</span>}
          <p>{t.rich(direction, { table: otherSide(job) })}</p>
        </Link>
      ))}
    </div>
  )
}

/** Arrows from each card of one column to each card of the next. */
function Edges({ from, to }: { from: number; to: number }) {
  const height = Math.max(from, to) * (card + gap) - gap
  const middles = (cards: number) => Array.from({ length: cards }, (_, i) => height / 2 + (i - (cards - 1) / 2) * (card + gap))
  const arrows = middles(from).flatMap(start => middles(to).map(end => ({ start, end })))
  return (
    <svg className="lineage-edges" width={80} height={height} aria-hidden="true">
      <path fill="none" stroke="currentColor" strokeWidth={1.5} d={arrows.map(({ start, end }) => `M0 ${start}C40 ${start} 34 ${end} 73 ${end}`).join('')} />
      <path fill="currentColor" d={arrows.map(({ end }) => `M72 ${end - 4}l8 4-8 4z`).join('')} />
    </svg>
  )
}
