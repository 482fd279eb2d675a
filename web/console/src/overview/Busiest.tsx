import { Link } from 'react-router'

import type { Job } from '../api/client'
import { Route } from '../components/Route'
import { Spark } from '../components/Spark'
import { useFormat } from '../i18n/format'
import { highLag } from '../jobs/progress'
import { useText } from './text'

export function Busiest({ jobs }: { jobs: Job[] }) {
  const t = useText()
  const format = useFormat()
  return (
    <section className="section">
      <header>
        <h2>{t('busiest')}</h2>
        <Link className="more" to="/jobs">
          {t('allJobs')}
        </Link>
      </header>
      <div className="table-wrap">
        <table>
          <thead>
            <tr>
              <th>{t('job')}</th>
              <th className="wide">{t('plugins')}</th>
              <th className="right">{t('rowsPerS')}</th>
              <th className="right">{t('lagHead')}</th>
              <th className="right wide">{t('slots')}</th>
            </tr>
          </thead>
          <tbody>
            {jobs.map(job => (
              <tr key={job.job_id}>
                <td className="long">
                  <Link className="name" to={`/jobs/${job.job_id}`} translate="no" title={job.job_name}>
                    {job.job_name}
                  </Link>
                </td>
                <td className="wide">
                  <Route job={job} />
                </td>
                <td className="right nowrap">
                  <Spark values={job.recent ?? []} /> <span className="rate">{format.number(job.sink_rows_per_s ?? 0)}</span>
                </td>
                <td className={`right nowrap live ${(job.lag_ms ?? 0) >= highLag ? 'waiting strong' : ''}`}>
                  {job.lag_ms == null ? <span className="faint">–</span> : format.duration(job.lag_ms)}
                </td>
                <td className="right wide">{job.slots}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  )
}
