import { useMemo } from 'react'
import { Link } from 'react-router'

import type { JobDetails, Run } from '../../api/client'
import { Failure } from '../../components/Blank'
import { Status } from '../../components/Status'
import { type Column, Table } from '../../components/Table'
import { Age, Time } from '../../components/Time'
import { useFormat } from '../../i18n/format'
import { usePages } from '../pages'
import { useText } from '../text'

export default function RunsTab({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  const list = usePages('/jobs/{job}/runs', job.job_id, {}, 10_000)
  const rows = useMemo(() => list.pages?.flatMap(page => page.runs), [list.pages])
  const columns = useMemo(
    (): Column<Run>[] => [
      {
        id: 'run',
        title: t('runTitle'),
        cell: run =>
          run.job_id === job.job_id ? (
            <span className="strong" aria-current="true">{run.run_no}</span>
          ) : (
            <Link className="name" to={`/jobs/${run.job_id}`}>
              {run.run_no}
            </Link>
          ),
      },
      { id: 'status', title: t('status'), cell: run => <Status state={run.state} /> },
      { id: 'started', title: t('started'), className: 'nowrap', cell: run => <Time ms={run.started_ms ?? run.submitted_ms} /> },
      { id: 'restored', title: t('restoredFrom'), className: 'wide nowrap', cell: run => <Restored from={run.restored_from} /> },
      {
        id: 'duration',
        title: t('duration'),
        className: 'right nowrap',
        cell: run => (run.finished_ms === null ? <Age since={run.started_ms ?? run.submitted_ms} /> : format.duration(run.finished_ms - (run.started_ms ?? run.submitted_ms))),
      },
      { id: 'rows', title: t('rowsWritten'), className: 'right wide2', cell: run => format.compact(run.sink_rows) },
      { id: 'note', title: t('note'), className: 'dim wide run-note', cell: run => (run.error ? <span translate="no">{run.error}</span> : run.config_changed ? t('fileChanged') : null) },
      { id: 'user', title: t('user'), className: 'wide', cell: run => <span translate="no">{run.submitted_by || '–'}</span> },
      {
        id: 'compare',
        title: t('compare'),
        untitled: true,
        className: 'right',
        cell: run =>
          run.job_id !== job.job_id && (
            <Link className="btn small" to={{ search: `?compare=${run.job_id}`, hash: 'config' }} aria-label={t('compareWith', { run: run.run_no })}>
              {t('compare')}
            </Link>
          ),
      },
    ],
    [t, format, job.job_id],
  )
  if (list.error && !rows) return <Failure title={t('runsFailed')} error={list.error} retry={list.retry} />
  return <Table label={t('runs')} className="runs" columns={columns} rows={rows} total={list.first?.next ? list.first.total : undefined} id={run => run.job_id} onView={list.seen(rows?.length ?? 0)} />
}

/** "savepoint 12" in the language of the page. */
function Restored({ from }: { from?: string }) {
  const t = useText()
  const [, id] = /^(?:savepoint|checkpoint) (\d+)(?: \(savepoint\))?$/.exec(from ?? '') ?? []
  if (!id) return from || '–'
  return t(from?.includes('savepoint') ? 'fromSavepoint' : 'fromCheckpoint', { id })
}
