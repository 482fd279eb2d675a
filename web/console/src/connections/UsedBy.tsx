import './connections.css'

import { Link } from 'react-router'

import { useGet } from '../api/queries'
import { Status } from '../components/Status'
import { useText } from './text'

/** The list of jobs, narrowed to one. It serves for saved jobs and for those that were only submitted. */
export const jobPath = (name: string) => `/jobs?q=${encodeURIComponent(name)}`

/** The jobs that use a connection, with the state of their last run. */
export function UsedBy({ jobs }: { jobs: readonly string[] }) {
  const t = useText()
  const summaries = useGet('/job-summaries', { params: { query: { limit: '500' } } }).data?.jobs
  return (
    <div>
      <div className="connection-part">
        <h3>{t('jobs', { count: jobs.length })}</h3>
      </div>
      <p className="dim">{t('usedHint')}</p>
      <ul className="connection-jobs">
        {jobs.map(name => {
          const state = summaries?.find(summary => summary.name === name)?.last?.state
          return (
            <li key={name}>
              {state && <Status state={state} iconOnly />}
              <Link className="name" to={jobPath(name)} translate="no">
                {name}
              </Link>
            </li>
          )
        })}
      </ul>
    </div>
  )
}
