import type { Guided } from '../api/client'
import type { Drafted } from './draft'
import type { StepName } from './steps'
import { asksForSharedTarget, isReady, rowsOf } from './targets'
import { useText } from './text'

/** The footer's text for the Target and Trigger steps: what was found, or why the user cannot continue. */
export function useStatus(step: StepName, job: Guided, { readiness, error }: Drafted): string {
  const t = useText()
  if (!job.target) return ''
  if (!readiness && !error) return t('checking')
  if (isReady(readiness, job.target)) {
    const states = readiness?.targets.map(target => target.state) ?? []
    if (step !== 'target' || !states.every(Boolean)) return ''
    const count = states.filter(state => state === 'missing').length
    return t('newAndExisting', { count, existing: states.length - count })
  }
  const shares = readiness?.planned ? rowsOf(readiness.targets, job.target).some(row => row.sharedWith) : asksForSharedTarget(job)
  if (shares) return t('ownTargets')
  const failedChecks = readiness?.checks.filter(check => !check.passed && !check.warning) ?? []
  const errors = readiness?.findings.filter(finding => !finding.warning) ?? []
  const count = Math.max(1, failedChecks.length + errors.length)
  return t(step === 'trigger' ? 'fixOrTrigger' : 'fixToContinue', { count })
}
