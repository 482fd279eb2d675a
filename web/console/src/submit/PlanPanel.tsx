import { ClockIcon, ShieldIcon, WorkflowIcon } from 'lucide-react'

import { Empty } from '../components/Blank'
import { useFormat } from '../i18n/format'
import type { useCheck } from './check'
import { Step } from './Step'
import { useText } from './text'

interface Props {
  checks: ReturnType<typeof useCheck>
  /** The first line with an error. */
  wrongLine?: number
  makePlan: () => void
}

const nodeReasons: Record<string, 'nodeInput' | 'nodeEarlier' | 'nodeMoved' | 'nodeSubmitted'> = {
  input: 'nodeInput',
  earlier_runs: 'nodeEarlier',
  moved: 'nodeMoved',
  submitted: 'nodeSubmitted',
}

/** What the job would do, and when that was found out. */
export function PlanPanel({ checks: { planned, planCurrent, planning }, wrongLine, makePlan }: Props) {
  const t = useText()
  const format = useFormat()
  const wrong = wrongLine !== undefined
  const button = (text: string, small: boolean) => (
    <button className={small ? 'btn small' : 'btn'} onClick={wrong || planning ? undefined : makePlan} aria-disabled={wrong || planning}>
      {text}
    </button>
  )
  if (!planned) {
    return (
      <Empty title={t('noPlan')} icon={WorkflowIcon}>
        <p role="status">{planning ? t('planning') : t('noPlanHint')}</p>
        {button(t('showPlan'), false)}
      </Empty>
    )
  }
  const { plan, at } = planned
  const time = format.time(at)
  return (
    <>
      <div className="note stale">
        <ClockIcon className="i" aria-hidden />
        <div role="status">
          {planning ? t('planning') : planCurrent ? t('planFrom', { time }) : wrong ? t('planBroken', { time, line: wrongLine }) : t('planOld', { time })}
        </div>
        {!wrong && button(t('updatePlan'), true)}
      </div>
      <div className={plan.exactly_once ? 'promise' : 'promise weak'}>
        <ShieldIcon className="i" aria-hidden />
        <div>
          <h2>{plan.exactly_once ? t('exactlyOnce') : t(plan.unverified ? 'unverified' : 'atLeastOnce')}</h2>
          <p>{plan.exactly_once ? t('exactlyOnceHint') : t(plan.unverified ? 'unverifiedHint' : 'atLeastOnceHint')}</p>
        </div>
      </div>
      <ol className="steps">
        {plan.vertices.map(v => (
          <Step key={v.vertex_id} vertex={v} />
        ))}
      </ol>
      <dl className="pairs">
        <dt>{t('afterwards')}</dt>
        <dd>{plan.streaming ? t('untilStopped') : t('untilRead')}</dd>
        <dt>{t('slots')}</dt>
        <dd>{plan.slots_free === null ? t('slotsNeeded', { needed: plan.slots }) : t('slotsFree', { needed: plan.slots, free: plan.slots_free })}</dd>
        {plan.node && (
          <>
            <dt>{t('runsOn')}</dt>
            <dd>{t(nodeReasons[plan.node_reason ?? ''] ?? 'nodeEligible', { node: plan.node })}</dd>
          </>
        )}
      </dl>
    </>
  )
}
