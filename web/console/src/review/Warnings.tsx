import { HistoryIcon, TriangleAlertIcon } from 'lucide-react'
import { Link } from 'react-router'

import { Command } from '../components/Command'
import { useFormat } from '../i18n/format'
import { Columns, Warning } from './parts'
import { useText } from './text'
import type { Trial } from './usePlan'

type NoteCode = 'unplanned' | 'old_unplanned' | 'unknown_writer' | 'start_refused'

/** Tells that somebody has saved the job since the version from which a file was made. */
export function Overtaken({ trial: { job }, version }: { trial: Trial; version: number }) {
  const t = useText()
  const format = useFormat()
  if (!job || job.version === version) return null
  const title = t('overtaken', { version: job.version, time: format.time(job.saved_ms), user: job.saved_by || '–' })
  return (
    <Warning icon={HistoryIcon} title={title}>
      <p>{t('overtakenHint')}</p>
    </Warning>
  )
}

/** The warnings of a plan that are not about one of its rows. */
export function Warnings({ trial: { job, result, check } }: { trial: Trial }) {
  const t = useText()
  const plan = result?.plan
  const { histories = [], rejected, uncounted } = plan?.unmasked ?? {}
  const isCertain = result?.findings?.some(finding => finding.certain)
  const failure = plan?.problem || isCertain ? undefined : check?.problems.find(problem => !problem.warning)
  const findings = failure ? [] : (result?.findings ?? [])
  const exposed = (plan?.tables ?? []).flatMap(({ table, unmasked_columns = [] }) => unmasked_columns.map(name => `${table}.${name}`))
  return (
    <>
      {exposed.length > 0 && (
        <Warning icon={TriangleAlertIcon} title={t('masksRemoved')}>
          <p>{t.rich('unmasked', { columns: <Columns names={exposed} /> })}</p>
        </Warning>
      )}
      {plan?.note_code && (
        <Warning icon={TriangleAlertIcon} title={t(plan.note_code as NoteCode)}>
          <p className="refusal">{plan.problem}</p>
        </Warning>
      )}
      {failure && (
        <Warning icon={TriangleAlertIcon} title={t('wouldFail')}>
          <p className="refusal">{failure.message}</p>
        </Warning>
      )}
      {findings.map(({ message, statement, certain, leaves_gaps }) => (
        <Warning key={message} icon={TriangleAlertIcon} title={leaves_gaps ? t('filterGaps') : t(certain ? 'wouldFail' : 'mayFail')}>
          <p className="refusal">{message}</p>
          {statement && <Command text={`${statement};`} />}
        </Warning>
      ))}
      {plan?.guarantees?.map(({ sink, exactly_once, unverified, reason }) => (
        <Warning key={sink + reason} icon={TriangleAlertIcon} title={t(unverified ? 'nowUnverified' : exactly_once ? 'nowExactlyOnce' : 'nowAtLeastOnce', { sink })}>
          <p>{t('because', { reason })}</p>
        </Warning>
      ))}
      {histories.length > 0 && (
        <Warning icon={TriangleAlertIcon} title={t('oldValues')}>
          {histories.map(history => (
            <p key={history}>{history}</p>
          ))}
        </Warning>
      )}
      {(rejected || uncounted) && (
        <Warning icon={TriangleAlertIcon} title={rejected ? t('rejectedUnmasked', { count: rejected }) : t('rejectedUncounted')}>
          <p>{t('discardRejected')}</p>
          {job?.last_job_id && (
            <Link to={`/jobs/${job.last_job_id}#problems`} target="_blank">
              {t('viewRejected')}
            </Link>
          )}
        </Warning>
      )}
    </>
  )
}
