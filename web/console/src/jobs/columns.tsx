import { useMemo } from 'react'
import { Link } from 'react-router'

import type { Job } from '../api/client'
import { Route } from '../components/Route'
import { Spark } from '../components/Spark'
import { Status } from '../components/Status'
import type { Column } from '../components/Table'
import { Age, Time } from '../components/Time'
import { type Formats, useFormat } from '../i18n/format'
import { Pick, PickAll } from './bulk/Pick'
import { Progress } from './Progress'
import { useText } from './text'
import { shownState } from '../components/shownState'

/** A run that waits, or that has failed in planning, has only the time of its submission. */
const beganAt = (job: Job) => job.started_ms ?? job.submitted_ms

function Duration({ job, format }: { job: Job; format: Formats }) {
  if (job.finished_ms != null) return format.duration(job.finished_ms - beganAt(job))
  return job.started_ms != null && <Age since={job.started_ms} />
}

function PickRun({ job }: { job: Job }) {
  const format = useFormat()
  return <Pick id={job.job_id} label={`${job.job_name}, ${format.time(beganAt(job))}`} />
}

/** The columns of the list. On phones a job takes two lines: name, rate and start; status and details. */
export function useColumns(): Column<Job>[] {
  const t = useText()
  const format = useFormat()
  return useMemo(
    () => [
      { id: 'pick', title: '', head: <PickAll />, className: 'pick', width: 32, bone: 15, cell: job => <PickRun job={job} /> },
      { id: 'status', title: t('state'), className: 'st', width: 112, sort: true, bone: 72, cell: job => <Status state={shownState(job)} /> },
      {
        id: 'name',
        title: t('job'),
        className: 'jn',
        sort: true,
        cell: job => (
          <Link className="name" to={`/jobs/${job.job_id}`} translate="no" title={job.job_name}>
            {job.job_name}
          </Link>
        ),
      },
      { id: 'plugins', title: t('route'), className: 'wide pl', width: 232, bone: 150, cell: job => <Route job={job} /> },
      {
        id: 'rate',
        title: t('rowsPerS'),
        className: 'right rt',
        width: 156,
        bone: 100,
        cell: job =>
          job.sink_rows_per_s != null && (
            <>
              <Spark values={job.recent ?? []} /> <span className="rate">{format.number(job.sink_rows_per_s)}</span>
            </>
          ),
      },
      {
        id: 'rows',
        title: t('rowsWritten'),
        className: 'right wide',
        width: 100,
        sort: 'down',
        bone: 56,
        cell: job => <span title={format.number(job.sink_rows)}>{format.compact(job.sink_rows)}</span>,
      },
      { id: 'progress', title: t('details'), className: 'pr', cell: job => <Progress job={job} /> },
      {
        id: 'started',
        title: t('started'),
        className: 'dim began',
        width: 112,
        sort: 'down',
        bone: 44,
        cell: job => <Time ms={beganAt(job)} />,
      },
      { id: 'user', title: t('userHead'), className: 'dim wide3', width: 96, bone: 40, cell: job => <span translate="no">{job.submitted_by}</span> },
      {
        id: 'duration',
        title: t('duration'),
        className: 'right dim wide du',
        width: 96,
        sort: 'down',
        bone: 48,
        cell: job => <Duration job={job} format={format} />,
      },
    ],
    [t, format],
  )
}
