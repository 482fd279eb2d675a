import { Link } from 'react-router'

import type { Overview } from '../api/client'
import { Status } from '../components/Status'
import { Age, Time } from '../components/Time'
import { useFormat } from '../i18n/format'
import { savedPath } from '../saved/saved'
import { useText } from './text'

type Row = NonNullable<Overview['freshness']>[number]

const none = <span className="faint">–</span>

/** How recent the data of the saved jobs without an issue is, the oldest first. */
export function Freshness({ jobs }: { jobs: Row[] }) {
  const t = useText()
  return (
    <section className="section">
      <header>
        <h2>{t('freshness')}</h2>
        <Link className="more" to="/jobs">
          {t('allJobs')}
        </Link>
      </header>
      <div className="table-wrap">
        <table aria-label={t('freshness')}>
          <thead>
            <tr>
              <th>{t('job')}</th>
              <th>{t('status')}</th>
              <th className="right">{t('lastSuccess')}</th>
              <th className="right wide">{t('nextStart')}</th>
            </tr>
          </thead>
          <tbody>
            {jobs.map(job => (
              <tr key={job.name}>
                <td className="long">
                  <Link className="name" to={savedPath(job.name)} translate="no" title={job.name}>
                    {job.name}
                  </Link>
                </td>
                <td className="nowrap">
                  <LastState job={job} />
                </td>
                <td className="right nowrap">
                  <DataAge job={job} />
                </td>
                <td className="right nowrap wide">{job.next_start_ms ? <Time ms={job.next_start_ms} /> : none}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  )
}

function LastState({ job }: { job: Row }) {
  const t = useText()
  if (job.late) return <Status state="waiting">{t('job_late')}</Status>
  return job.state ? <Status state={job.state} /> : <span className="dim">{t('notRun')}</span>
}

function DataAge({ job }: { job: Row }) {
  const t = useText()
  const format = useFormat()
  if (job.lag_ms != null) return <span className="live">{t('lagOf', { time: format.duration(job.lag_ms) })}</span>
  return job.last_success_ms ? t.rich('ago', { time: <Age since={job.last_success_ms} /> }) : none
}
