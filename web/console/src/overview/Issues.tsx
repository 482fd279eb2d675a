import { CircleAlertIcon, DatabaseIcon, GaugeIcon, type LucideIcon, OctagonXIcon, ServerOffIcon, TriangleAlertIcon, UnplugIcon } from 'lucide-react'
import { lazy, Suspense, useDeferredValue, useState } from 'react'
import { Link } from 'react-router'

import type { Issue, Node } from '../api/client'
import { Status } from '../components/Status'
import { Time } from '../components/Time'
import { type Formats, useFormat } from '../i18n/format'
import type { Repair } from '../incidents/incident'
import { keyOf } from '../incidents/key'
import { failureOf } from '../jobs/failure'
import { namesOf } from '../nodes/slots'
import { step } from './step'
import { useText } from './text'

const Cleanups = lazy(() => import('./Cleanups'))
const Further = lazy(() => import('./Further'))
const IncidentRow = lazy(() => import('../incidents/IncidentRow'))
const RepairDialogs = lazy(() => import('../incidents/RepairDialogs'))

const icons: Partial<Record<Issue['kind'], LucideIcon>> = {
  job_failed: OctagonXIcon,
  node_offline: UnplugIcon,
  high_lag: GaugeIcon,
  checkpoints_failing: CircleAlertIcon,
  state_full: DatabaseIcon,
  key_mismatch: TriangleAlertIcon,
  storage_mismatch: DatabaseIcon,
  no_standby: ServerOffIcon,
  rows_missing: TriangleAlertIcon,
  period_missing: TriangleAlertIcon,
  out_of_sync: TriangleAlertIcon,
  rows_rejected: TriangleAlertIcon,
  schema_changed: TriangleAlertIcon,
  audit_failing: TriangleAlertIcon,
  cleanup_pending: TriangleAlertIcon,
}

interface Props {
  issues: Issue[]
  /** Those that are shown on request. */
  more: Issue[]
  /** How many issues there are, also those that are not shown. */
  all: number
  nodes: Node[]
  now: number
}

/** What needs attention, the worst first, each with its next step. */
export function Issues({ issues: first, more, all, nodes, now }: Props) {
  const t = useText()
  const [expanded, setExpanded] = useState(false)
  const [repair, setRepair] = useState<Repair>()
  const issues = expanded ? [...first, ...more] : first
  // The rows load their code in a deferred render, because React shows a fallback for at least 300 ms.
  const hasRows = useDeferredValue(issues.length > 0, false)
  const placeholder = issues.length > 0 && <span className="bone block" style={{ height: 64 * issues.length }} />
  const names = namesOf(nodes)
  const row = (issue: Issue) => {
    const { incident } = issue
    if (incident && (incident.of_connection || issue.same_cause)) return <IncidentRow key={keyOf(issue)} issue={issue} incident={incident} repair={setRepair} />
    const name = issue.job_name || (issue.node && (names.get(issue.node) ?? issue.node)) || t('cluster')
    return <IssueRow key={`${issue.kind} ${issue.job_id} ${issue.job_name} ${issue.node}`} issue={issue} name={name} now={now} />
  }
  return (
    <>
      <Suspense fallback={placeholder}>
        {hasRows && issues.length > 0 ? (
          <ul className="needs" aria-label={t('attention')}>
            {issues.map(row)}
          </ul>
        ) : (
          placeholder
        )}
      </Suspense>
      {/* It outlasts the incident, whose jobs may succeed while it shows their results. */}
      <Suspense>{repair && <RepairDialogs repair={repair} close={() => setRepair(undefined)} />}</Suspense>
      {more.length > 0 && (
        <p className="more-needs">
          <button className="btn small" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
            {expanded ? t('fewerIssues') : t('moreIssues', { count: all - first.length })}
          </button>
        </p>
      )}
    </>
  )
}

function IssueRow({ issue, name, now }: { issue: Issue; name: string; now: number }) {
  const t = useText()
  const format = useFormat()
  const [to, action] = step(issue)
  const [opened, setOpened] = useState(false)
  const target = issue.targets?.length === 1 ? issue.targets[0] : undefined
  const rejectedFor = target?.connection && t('rejectedFor', { count: issue.count ?? 0, target: target.name })
  return (
    <li>
      <Status state={issue.kind === 'job_failed' || issue.kind === 'state_full' ? 'failed' : 'waiting'} icon={icons[issue.kind]}>
        {t(issue.kind)}
      </Status>
      <div>
        {to ? (
          <Link className="name" to={to} translate="no">
            {name}
          </Link>
        ) : (
          <span className="strong" translate="no">
            {name}
          </span>
        )}
        <p>{rejectedFor || sentence(issue, now, t, format)}</p>
        {!!issue.incident?.running && <p>{t('runningAgain', { count: 1 })}</p>}
        {issue.further && <Further of={issue} />}
      </div>
      <Time className="num" ms={issue.incident?.since_ms ?? issue.at_ms} />
      {to ? (
        <Link className="btn" to={to}>
          {t(action)}
        </Link>
      ) : (
        <button className="btn" onClick={() => setOpened(true)}>
          {t(action)}
        </button>
      )}
      <Suspense>{opened && <Cleanups job={name} close={() => setOpened(false)} />}</Suspense>
    </li>
  )
}

function sentence(issue: Issue, now: number, t: ReturnType<typeof useText>, format: Formats): string {
  const { kind, at_ms: at, detail = '', count = 0, lag_ms: lag = 0, vertex, busy_ratio: busy = 0 } = issue
  const time = format.duration(Math.max(0, now - at))
  switch (kind) {
    case 'job_failed':
      return failureOf(issue) || detail || t('failedUnknown')
    case 'job_late':
      return count ? t('startsSkipped', { count }) : t('lateBecause', { detail })
    case 'node_offline':
      return count ? t('moved', { time, count }) : t('offline', { time })
    case 'high_lag':
      return vertex ? t('lagBy', { time: format.duration(lag), vertex, busy: format.percent(busy) }) : t('lag', { time: format.duration(lag) })
    case 'checkpoints_failing':
      return t('checkpoints', { count })
    case 'job_stalled':
      return t('stalledFor', { time })
    case 'state_full':
      return t('stateFull')
    case 'key_mismatch':
      return issue.node ? t('keyLacking') : t('keyUnreadable', { count, names: detail })
    case 'storage_mismatch':
      return issue.node ? t('storageChanged') : t('storagesDiffer')
    case 'no_standby':
      return t('noStandby')
    case 'audit_failing':
      return t('auditFailing', { time, detail })
    case 'rows_missing':
      return t('rowsMissing', { count })
    case 'period_missing':
      return t('periodMissing')
    case 'out_of_sync':
      return t('outOfSync')
    case 'rows_rejected':
      return t('rowsRejected', { count })
    case 'schema_changed':
      return t('schemaChanged', { count })
    case 'job_waiting':
    case 'cleanup_pending':
      return detail
  }
}
