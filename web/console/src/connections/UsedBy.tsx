import './connections.css'

import { useState } from 'react'
import { Link } from 'react-router'

import { useGet } from '../api/queries'
import { Status } from '../components/Status'
import { useText } from './text'
import { shownState } from '../components/shownState'

/** The list of jobs, narrowed to one. It serves for saved jobs and for those that were only submitted. */
export const jobPath = (name: string) => `/jobs?q=${encodeURIComponent(name)}`

/** How many jobs are listed until the user asks for all. */
const firstJobs = 10

/** The jobs that use a connection, each as failed if it is failing, or else with the state of its last run. */
export function UsedBy({ jobs }: { jobs: readonly string[] }) {
  const t = useText()
  const [all, showAll] = useState(false)
  const listed = all ? jobs : jobs.slice(0, firstJobs)
  const summaries = useGet('/job-summaries', { params: { query: { limit: '500' } } }).data?.jobs
  return (
    <div>
      <div className="connection-part">
        <h3>{t('jobs', { count: jobs.length })}</h3>
      </div>
      <p className="dim">{t('usedHint')}</p>
      <ul className="connection-jobs">
        {listed.map(name => {
          const { last, saved } = summaries?.find(summary => summary.name === name) ?? {}
          const state = saved?.health.failing ? 'failed' : last && shownState(last)
          return (
            <li key={name}>
              {state && <Status state={state} iconOnly />}
              <Link className="name" to={jobPath(name)} translate="no">
                {name}
              </Link>
            </li>
          )
        })}
        {listed.length < jobs.length && (
          <li>
            <button type="button" className="btn small" onClick={() => showAll(true)}>
              {t('andMore', { count: jobs.length - listed.length })}
            </button>
          </li>
        )}
      </ul>
    </div>
  )
}
