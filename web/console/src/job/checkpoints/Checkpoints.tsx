import { useMemo, useState } from 'react'

import type { Checkpoint, JobDetails } from '../../api/client'
import { Chart } from '../../charts/Chart'
import { Empty, Failure } from '../../components/Blank'
import { Fact } from '../../components/Facts'
import { Age } from '../../components/Time'
import { useFormat } from '../../i18n/format'
import { useRestore } from '../actions/restore'
import { Bones } from '../Bones'
import { usePages } from '../pages'
import { useText } from '../text'
import { CheckpointTable } from './CheckpointTable'

/** Rows to begin with. The charts show more. */
const few = 10

/** The checkpoints of a job, with the buttons that restore them. */
export function Checkpoints({ job }: { job: JobDetails }) {
  const t = useText()
  const list = usePages('/jobs/{job}/checkpoints', job.job_id, {}, job.state === 'running' && 3000)
  const all = useMemo(() => list.pages?.flatMap(page => page.checkpoints), [list.pages])
  const [rows, setRows] = useState(few)
  const [restore, dialog] = useRestore(job)
  const { first } = list
  if (!first || !all) return list.error ? <Failure title={t('checkpointsFailed')} error={list.error} retry={list.retry} /> : <Bones lines={5} />
  if (!all.length) {
    return (
      <Empty title={t('noCheckpoints')}>
        <p>{first.interval_ms > 0 ? t('noCheckpointsYet') : t('noCheckpointsWhy')}</p>
      </Empty>
    )
  }
  return (
    <>
      <CheckpointFacts all={all} currentAt={job.checkpoint_ms} {...first} />
      <History all={all} />
      <CheckpointTable rows={all.slice(0, rows)} last={restore} />
      {dialog}
      {(rows < all.length || first.next) && (
        <div className="pager">
          <span>{t('someOf', { count: Math.min(rows, all.length), total: Math.max(all.length, first.completed + first.failed) })}</span>
          <button
            type="button"
            className="btn small"
            onClick={() => {
              setRows(rows + 100)
              list.seen(all.length)(0, rows + 100)
            }}
          >
            {t('showMore')}
          </button>
        </div>
      )}
    </>
  )
}

interface FactsProps {
  all: readonly Checkpoint[]
  /** An idle job stores no checkpoints, but its last one stays current. */
  currentAt: number | null
  interval_ms: number
  stored_in: string
  completed: number
  failed: number
  kept: number
}

function CheckpointFacts({ all, currentAt, interval_ms: every, stored_in: place, completed, failed, kept }: FactsProps) {
  const t = useText()
  const format = useFormat()
  const done = all.filter(c => c.status === 'completed')
  const last = done[0]
  const oldest = done.at(-1)
  const failure = all.find(c => c.status === 'failed')
  const slower = last && oldest && last.duration_ms > 2 * oldest.duration_ms && last.duration_ms > 1000 ? oldest : undefined
  return (
    <dl className="facts plain">
      <Fact name={t('lastCheckpoint')} note={last && (every > 0 ? t('idEvery', { id: String(last.checkpoint_id), time: format.duration(every) }) : t('idIs', { id: String(last.checkpoint_id) }))}>
        {last ? t.rich('ago', { time: <Age since={Math.max(last.triggered_ms + last.duration_ms, currentAt ?? 0)} /> }) : t('noneYet')}
      </Fact>
      <Fact name={t('duration')} off={!!slower} note={slower && t('upFrom', { duration: format.duration(slower.duration_ms), time: format.time(slower.triggered_ms) })}>
        {last ? format.duration(last.duration_ms) : '–'}
      </Fact>
      <Fact name={t('size')} note={place && t('storedIn', { place })}>
        {last ? format.bytes(last.state_bytes) : '–'}
      </Fact>
      <Fact name={t('completed')} note={kept > 0 && t('restorable', { count: kept })}>
        {format.number(completed)}
      </Fact>
      <Fact name={t('failed')} off={all[0]?.status === 'failed'} note={failure && t('mostRecent', { time: format.time(failure.triggered_ms) })}>
        {format.number(failed)}
      </Fact>
    </dl>
  )
}

/** Duration and size of the checkpoints in the list, the oldest first. */
function History({ all }: { all: readonly Checkpoint[] }) {
  const t = useText()
  const format = useFormat()
  const ended = all.filter(c => c.status !== 'running' && c.type !== 'savepoint').reverse()
  if (ended.length < 2) return null
  const times = ended.map(c => c.triggered_ms)
  const marks = ended.filter(c => c.status === 'failed').map(c => ({ at: c.triggered_ms, text: t('mark_failed') }))
  const value = (of: (c: Checkpoint) => number) => ended.map(c => (c.status === 'completed' ? of(c) : null))
  return (
    <div className="twins">
      <section className="section">
        <header>
          <h2>{t('duration')}</h2>
        </header>
        <Chart label={t('duration')} times={times} lines={[{ name: t('duration'), values: value(c => c.duration_ms) }]} write={format.duration} milliseconds marks={marks} sync="checkpoints" />
      </section>
      <section className="section">
        <header>
          <h2>{t('size')}</h2>
        </header>
        <Chart label={t('size')} times={times} lines={[{ name: t('size'), values: value(c => c.state_bytes), color: 'c3' }]} write={format.bytes} sync="checkpoints" />
      </section>
    </div>
  )
}
