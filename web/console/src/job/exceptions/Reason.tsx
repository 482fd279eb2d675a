import { Link } from 'react-router'

import type { Diagnosis, Exception, JobDetails, Run } from '../../api/client'
import { failureOf } from '../../jobs/failure'
import { placeOf } from '../rejected/wording'
import { useText } from '../text'
import { At, Cause } from './Cause'
import { Remedy } from './Remedy'

interface Props {
  job: JobDetails
  exception: Exception
  diagnosis: Diagnosis
  showsFile: boolean
  /** A later run that has finished. */
  solvedBy?: Run
}

type Translate = ReturnType<typeof useText>

function retriesOf(t: Translate, job: JobDetails): string {
  if (job.permanent) return t('notRetried')
  return job.restart_count > 0 ? t('gaveUp', { count: job.restart_count }) : t('notConfigured')
}

/** Why a run has failed: one sentence, the row, the remedy, and then the error itself. */
export function Reason({ job, exception, diagnosis, showsFile, solvedBy }: Props) {
  const t = useText()
  const { table, row, column, value } = diagnosis
  // Before a run is planned, the place is a line of the job file.
  const place = showsFile || exception.vertex ? exception.place : undefined
  return (
    <article className="cause-page">
      <h2>{failureOf(job) || t('runFailed')}</h2>
      {(table ?? row ?? column) && (
        <dl className="cause-place cause-row">
          {table && <At name={t('table')}>{placeOf({ table })}</At>}
          {row && <At name={t('row')}>{row}</At>}
          {column && <At name={t('column')}>{column}</At>}
          {value && (
            <At name={t('value')}>
              <span className="failed">{value}</span>
            </At>
          )}
        </dl>
      )}
      {solvedBy ? (
        <Link to={`/jobs/${solvedBy.job_id}`}>{t('solvedBy', { run: solvedBy.run_no })}</Link>
      ) : (
        <>
          <p className="dim">{retriesOf(t, job)}</p>
          <Remedy job={job} diagnosis={diagnosis} />
        </>
      )}
      <div className="blame">
        <div className="blame-head">{t('errorText')}</div>
        <div className="cause-text" translate="no">
          {place && <p className="dim">{place}</p>}
          <p>{exception.root_cause}</p>
        </div>
      </div>
      <Cause exception={exception} showsFile={showsFile} time />
    </article>
  )
}
