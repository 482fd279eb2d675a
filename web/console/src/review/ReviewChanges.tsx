import { RefreshCwIcon } from 'lucide-react'
import { type ReactNode, useId, useState } from 'react'
import { useNavigate } from 'react-router'

import { api, Problem } from '../api/client'
import { Failure } from '../components/Blank'
import { Field } from '../components/Field'
import { FlowBody, FlowFooter } from '../components/Flow'
import { notify } from '../components/Notice'
import { Bones } from '../job/Bones'
import { savedPath } from '../saved/saved'
import { Deletions } from './Deletions'
import { PlanColumns, Warning } from './parts'
import type { Proposal } from './paths'
import { type Apply, deletionsOf, none } from './plan'
import { PlanTable } from './PlanTable'
import { Problems, Untouched } from './Refused'
import { SaveFooter } from './SaveFooter'
import { useText } from './text'
import { useHeading } from './useHeading'
import { useOffers } from './useOffers'
import { hasPosition, type Trial, usePlan } from './usePlan'
import { Overtaken, Warnings } from './Warnings'
import { WhenYouSave } from './WhenYouSave'

interface Props extends Proposal {
  back: () => void
}

/** The body and the footer of a `planning` Flow that plans a new version and saves it. Afterward, it opens the job. */
export function ReviewChanges({ back, ...proposal }: Props) {
  const t = useText()
  const [apply, setApply] = useState<Apply>('resume')
  const { data, error, isFetching, isPlaceholderData, refetch } = usePlan(proposal, apply)
  const replan = async () => (await refetch()).data
  const backButton = (
    <button type="button" className="btn" onClick={back}>
      {t('back')}
    </button>
  )
  if (data && !error) {
    const planning = isFetching || isPlaceholderData
    return <Reviewed {...{ proposal, apply, setApply, replan, planning }} trial={data} back={backButton} />
  }
  return (
    <>
      <FlowBody title={t('review')} lead={error ? undefined : t('planning')}>
        {error ? <Failure title={t('planFailed')} error={error} retry={() => void replan()} /> : <Bones lines={5} />}
      </FlowBody>
      <FlowFooter back={backButton} />
    </>
  )
}

interface ReviewedProps {
  proposal: Proposal
  trial: Trial
  /** The trial is being replaced. */
  planning: boolean
  replan: () => Promise<Trial | undefined>
  apply: Apply
  setApply: (apply: Apply) => void
  back: ReactNode
}

function Reviewed({ proposal, trial, planning, replan, apply, setApply, back }: ReviewedProps) {
  const t = useText()
  const navigate = useNavigate()
  const { job, request, result } = trial
  const plan = result?.plan
  const offers = useOffers(plan)
  const [note, setNote] = useState('')
  const [outdated, setOutdated] = useState(false)
  // A deletion is chosen for one plan, and never carries over to another.
  const [choice, setChoice] = useState({ digest: plan?.digest, ids: [] as string[] })
  const chosen = choice.digest === plan?.digest ? choice.ids.filter(id => offers.some(offer => offer.id === id)) : []

  const showNewPlan = async (error: unknown) => {
    if (!(error instanceof Problem) || error.status !== 409) throw error
    const now = await replan()
    if (error.body.code !== 'plan_changed' && now?.job?.version === job?.version) throw error
    setChoice({ digest: undefined, ids: [] })
    setOutdated(true)
  }
  const save = async () => {
    const body = { ...request, note, plan: plan?.digest ?? none, delete: deletionsOf(plan, chosen) }
    const saved = (await api.POST('/saved-jobs', { body }).catch(showNewPlan))?.data
    if (!saved) return
    proposal.done?.()
    notify(t('saved', { job: saved.name, version: saved.version }))
    await navigate(`${savedPath(saved.name)}#${saved.starts ? 'report' : 'settings'}`)
  }

  const side = (
    <>
      {result ? <WhenYouSave trial={trial} /> : <Untouched job={job} />}
      {hasPosition(job) && <ApplyChoice value={apply} choose={setApply} />}
      {result?.new_version && (
        <Field
          label={t('note', { version: result.new_version })}
          placeholder={t('noteHint')}
          maxLength={200}
          value={note}
          onChange={e => setNote(e.target.value)}
        />
      )}
    </>
  )
  return (
    <>
      <FlowBody {...useHeading(trial)}>
        {outdated && (
          <Warning icon={RefreshCwIcon} title={t('outdated')}>
            <p>{t('outdatedHint')}</p>
          </Warning>
        )}
        <Overtaken trial={trial} version={proposal.version} />
        <PlanColumns side={side}>
          {proposal.effect && <p className="strong">{proposal.effect}</p>}
          {result ? <Warnings trial={trial} /> : <Problems trial={trial} />}
          {result && !plan && <p className="dim">{t(request.apply === 'start_over' ? 'allTablesAgain' : 'noPosition')}</p>}
          {plan?.compared && <PlanTable tables={plan.tables} streaming={hasPosition(job) || !!trial.check?.streaming} />}
          <Deletions deletions={offers} chosen={chosen} choose={ids => setChoice({ digest: plan?.digest, ids })} />
        </PlanColumns>
      </FlowBody>
      <SaveFooter {...{ trial, planning, replan, save, back }} deletions={offers.filter(offer => chosen.includes(offer.id))} />
    </>
  )
}

function ApplyChoice({ value, choose }: { value: Apply; choose: (apply: Apply) => void }) {
  const t = useText()
  const id = useId()
  return (
    <div className="field">
      <label htmlFor={id}>{t('apply')}</label>
      <select id={id} className="input" value={value} onChange={e => choose(e.target.value as Apply)}>
        {(['resume', 'later', 'start_over'] as const).map(way => (
          <option key={way} value={way}>
            {t(`apply_${way}`)}
          </option>
        ))}
      </select>
    </div>
  )
}
