import '../overview/overview.css'

import { CircleCheckIcon } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'react-router'

import type { Incident, Issue } from '../api/client'
import { RoleButton } from '../components/RoleButton'
import { Status } from '../components/Status'
import { Time } from '../components/Time'
import { failureOf } from '../jobs/failure'
import Further from '../overview/Further'
import { useText as useOverviewText } from '../overview/text'
import { jobsOf, type Repair, titleOf, toContinue } from './incident'
import { useText } from './text'

/** So many jobs are named until the user asks for all. */
const few = 3

interface Props {
  issue: Issue
  incident: Incident
  repair: (repair: Repair) => void
}

/** The jobs that fail for one cause, with the steps that get them running again. */
export default function IncidentRow({ issue, incident, repair }: Props) {
  const t = useText()
  const shared = useOverviewText()
  const { cause, tested_ms: tested, idle, running } = incident
  const jobs = jobsOf(issue)
  const title = titleOf(incident)
  const connection = <code translate="no">{cause.connection}</code>
  const reason = failureOf(issue)
  const resume = idle > 0 && (
    <RoleButton needs="operator" onClick={() => repair({ jobs: toContinue(issue) })}>
      {t('continueJobs', { count: idle })}
    </RoleButton>
  )
  const viewError = (
    <Link className="btn" to={`/jobs/${issue.job_id}#problems`}>
      {shared('viewError')}
    </Link>
  )
  return (
    <li className="incident">
      {tested ? (
        <Status state="waiting" icon={CircleCheckIcon}>
          {t('recovering')}
        </Status>
      ) : (
        <Status state="failed">{shared('job_failed')}</Status>
      )}
      <div>
        <b className="strong">{t.rich(title, { count: jobs.length, connection, time: <Time ms={tested ?? incident.since_ms} /> })}</b>
        {!tested && title !== 'cannotSignIn' && title !== 'cannotReach' && (
          <p>{cause.table ? t.rich('reasonOfTable', { reason, table: <code translate="no">{cause.table}</code> }) : reason}</p>
        )}
        <JobNames jobs={jobs} />
        {running > 0 && <p>{shared('runningAgain', { count: running })}</p>}
        <Further of={issue} />
      </div>
      <div className="incident-steps">
        {incident.of_connection && !tested && (
          <RoleButton needs="admin" onClick={() => repair({ connection: cause.connection, login: title === 'cannotSignIn', jobs: toContinue(issue) })}>
            {t('editConnection')}
          </RoleButton>
        )}
        {(!incident.of_connection || !resume) && viewError}
        {resume}
      </div>
    </li>
  )
}

function JobNames({ jobs }: { jobs: string[] }) {
  const t = useText()
  const [all, showAll] = useState(false)
  const named = all ? jobs : jobs.slice(0, few)
  return (
    <p className="incident-jobs">
      {named.map(name => (
        <Link key={name} className="plain" to={`/jobs?q=${encodeURIComponent(name)}`} translate="no">
          {name}
        </Link>
      ))}
      {jobs.length > few && (
        <button type="button" aria-expanded={all} onClick={() => showAll(!all)}>
          {all ? t('fewerJobs') : t('moreJobs', { count: jobs.length - few })}
        </button>
      )}
    </p>
  )
}
