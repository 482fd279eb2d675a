import type { Guided } from '../api/client'
import { FlowBody } from '../components/Flow'
import { OptionCards } from '../components/OptionCards'
import { Bones } from '../job/Bones'
import { TriggerDetails } from '../saved/Trigger'
import { type Trigger, triggerOfKind } from '../saved/triggers'
import { useCaptureChecks } from './captureChecks'
import type { Drafted } from './draft'
import { Findings, Problems, useProblems } from './Findings'
import { triggerKinds } from './steps'
import { useText } from './text'

interface Props {
  job: Guided
  trigger: Trigger
  change: (trigger: Trigger) => void
  /** The source's changes can be followed. */
  follows: boolean
  drafted: Drafted
  /** The job's name, if it is saved already. */
  savedAs?: string
}

/** When the job runs, and whether the source is ready if it runs continuously. */
export function TriggerStep({ job, trigger, change, follows, drafted, savedAs }: Props) {
  const t = useText()
  const problems = useProblems(drafted, job.target)
  const checks = [...useCaptureChecks(drafted.readiness, job.source), ...problems]
  const blocked = checks.some(check => check.level === 'failed')
  const answered = !!(drafted.readiness ?? drafted.error)
  const options = triggerKinds.map(kind => {
    const disabled = kind === 'continuous' && !follows
    const consequence = disabled ? t('cannotFollow', { source: job.source }) : t(`when_${kind}_hint`)
    return { value: kind, title: t(`when_${kind}`), consequence, disabled }
  })
  return (
    <FlowBody title={t('title_trigger')} lead={t('lead_trigger')}>
      <OptionCards label={t('trigger')} options={options} value={trigger.trigger} choose={kind => change(triggerOfKind(kind, trigger))} />
      <TriggerDetails value={trigger} change={change} name={savedAs} />
      {job.follow && !answered && <Bones lines={4} />}
      {job.follow && answered && (
        <Findings title={t(blocked ? 'captureBlocked' : 'captureReady', { source: job.source })} outcomes={checks} drafted={drafted} />
      )}
      {!job.follow && blocked && <Problems outcomes={problems} drafted={drafted} />}
    </FlowBody>
  )
}
