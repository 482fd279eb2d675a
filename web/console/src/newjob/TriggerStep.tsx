import type { ComponentProps, ReactNode } from 'react'

import type { Guided } from '../api/client'
import { FlowBody } from '../components/Flow'
import { OptionCards } from '../components/OptionCards'
import { Bones } from '../job/Bones'
import { TriggerDetails } from '../saved/Trigger'
import { triggerOfKind } from '../saved/triggers'
import { useCaptureChecks } from './captureChecks'
import type { Drafted } from './draft'
import { FailureFields } from './FailureFields'
import { Findings, Problems, useProblems } from './Findings'
import { triggerKinds } from './steps'
import { useText } from './text'

interface Props extends ComponentProps<typeof FailureFields> {
  /** Why the job cannot run continuously, if it cannot. */
  notContinuous?: string
  /** The job's name, if it is saved already. */
  savedAs?: string
  /** The TriggerChecks of a job that has choices. */
  children?: ReactNode
  /** The RateField of such a job. */
  rate?: ReactNode
}

/** When the job runs, and what happens if a run fails or takes too long. */
export function TriggerStep({ notContinuous, savedAs, children, rate, ...fields }: Props) {
  const t = useText()
  const { trigger, change } = fields
  const options = triggerKinds.map(kind => {
    const obstacle = kind === 'continuous' ? notContinuous : undefined
    return { value: kind, title: t(`when_${kind}`), consequence: obstacle ?? t(`when_${kind}_hint`), disabled: !!obstacle }
  })
  return (
    <FlowBody title={t('title_trigger')} lead={t(children ? 'lead_trigger' : 'writtenAsFile')}>
      <OptionCards label={t('trigger')} options={options} value={trigger.trigger} choose={kind => change(triggerOfKind(kind, trigger))} />
      <TriggerDetails value={trigger} change={change} name={savedAs} />
      {children}
      <FailureFields {...fields} />
      {rate}
    </FlowBody>
  )
}

/** Whether the source is ready for a job that follows its changes, or what blocks another job. */
export function TriggerChecks({ job, drafted }: { job: Guided; drafted: Drafted }) {
  const t = useText()
  const problems = useProblems(drafted, job.target)
  const checks = [...useCaptureChecks(drafted.readiness, job.source), ...problems]
  const blocked = checks.some(check => check.level === 'failed')
  if (!job.follow) return blocked && <Problems outcomes={problems} drafted={drafted} />
  if (!drafted.readiness && !drafted.error) return <Bones lines={4} />
  return <Findings title={t(blocked ? 'captureBlocked' : 'captureReady', { source: job.source })} outcomes={checks} drafted={drafted} />
}
