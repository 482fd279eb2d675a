import type { JobDetails } from '../../api/client'
import { useGet } from '../../api/queries'
import { Empty, Failure } from '../../components/Blank'
import { useFormat } from '../../i18n/format'
import { Bones } from '../Bones'
import { Delivery } from '../Delivery'
import { CountsNote } from '../report/CountsNote'
import { RunStrip } from '../runs/RunStrip'
import { handsOver } from '../hosted'
import { useText } from '../text'
import { ChangesSince } from './ChangesSince'
import { Trouble } from './ExceptionsTab'
import { Reason } from './Reason'

const recent = 24

/** Why a job failed, and what is different from the runs before. */
export default function FailedTab({ job }: { job: JobDetails }) {
  const t = useText()
  const path = { job: job.job_id }
  const { data, error, refetch } = useGet('/jobs/{job}/exceptions', { params: { path } }, { every: 5000 }) // the history lags behind the run
  const runs = useGet('/jobs/{job}/runs', { params: { path, query: { limit: String(recent) } } })
  const past = runs.data?.runs ?? []
  const success = past.find(run => run.state === 'finished' && run.run_no < job.run_no)
  const solvedBy = past.find(run => run.state === 'finished' && run.run_no > job.run_no)
  const [last, ...earlier] = data?.exceptions ?? []
  return (
    <div className="cols">
      {data ? (
        <div className="stack">
          {last ? (
            <Reason job={job} exception={last} diagnosis={data.diagnosis ?? {}} showsFile={!data.guided} solvedBy={solvedBy} />
          ) : (
            <Empty title={job.error ?? t('noReason')} />
          )}
          {earlier.length > 0 && (
            <details className="trace">
              <summary>{t('earlierErrors', { count: earlier.length })}</summary>
              {earlier.map(e => (
                <Trouble key={e.fingerprint} exception={e} showsFile={!data.guided} />
              ))}
            </details>
          )}
        </div>
      ) : error ? (
        <Failure title={t('exceptionsFailed')} error={error} retry={() => void refetch()} />
      ) : (
        <Bones lines={6} />
      )}
      <aside className="stack">
        {past.length > 1 && (
          <section className="section">
            <header>
              <h2>{t('lastRuns', { count: past.length })}</h2>
            </header>
            <RunStrip runs={past} />
          </section>
        )}
        <ThisRun job={job} />
        {success && (
          <section className="section">
            <header>
              <h2>{t('sinceSuccess')}</h2>
            </header>
            <ChangesSince job={job.job_id} run={success} />
          </section>
        )}
      </aside>
    </div>
  )
}

function ThisRun({ job }: { job: JobDetails }) {
  const t = useText()
  const format = useFormat()
  return (
    <section className="section">
      <header>
        <h2>{t('thisRun')}</h2>
      </header>
      <dl className="pairs">
        <dt>{t('read')}</dt>
        <dd>{t('rows', { rows: format.number(job.source_rows), count: job.source_rows })}</dd>
        <dt>{t(handsOver(job) ? 'handedOver' : 'written')}</dt>
        <dd>{t('rows', { rows: format.number(job.sink_rows), count: job.sink_rows })}</dd>
        {job.rejected_rows > 0 && (
          <>
            <dt>{t('rejected')}</dt>
            <dd className="waiting strong">{t('rows', { rows: format.number(job.rejected_rows), count: job.rejected_rows })}</dd>
          </>
        )}
        {job.delivery && (
          <>
            <dt>{t('delivery')}</dt>
            <dd>
              <Delivery job={job} />
            </dd>
          </>
        )}
      </dl>
      <CountsNote job={job} />
    </section>
  )
}
