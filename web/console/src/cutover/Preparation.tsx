import { useQuery } from '@tanstack/react-query'
import { CheckIcon, RotateCcwIcon, XIcon } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { Link } from 'react-router'

import type { Cutover, CutoverChecks, CutoverPlan, JobDetails, Problem } from '../api/client'
import { get } from '../api/queries'
import { Failure } from '../components/Blank'
import { FlowBody, FlowFooter } from '../components/Flow'
import { useMayOperate, useOutsideGroup } from '../components/group'
import { RoleButton } from '../components/RoleButton'
import { Effect, PlanColumns } from '../review/parts'
import { Before } from './Before'
import { stageOf, stoppedByWrites } from './checks'
import { Confirmation } from './Confirmation'
import { useSides } from './sides'
import { Problems, Remaining, Steps } from './Steps'
import { useText } from './text'

interface Props {
  job: JobDetails
  checks: CutoverChecks | null
  /** One that is running or has failed. */
  cutover: Cutover | null
  /** Why the checks are missing. */
  failure: ReactNode
}

/** The body and the footer of the page until a cutover is done. */
export function Preparation({ job, checks, cutover, failure }: Props) {
  const t = useText()
  const sides = useSides(job)
  const may = useMayOperate()
  const outside = useOutsideGroup()
  const [asking, setAsking] = useState(false)
  const running = cutover?.status === 'running'
  const ended = job.finished_ms !== null
  // The plan reads the catalogs of both databases, so it is read again only after a cutover has changed them.
  const plan = useQuery<CutoverPlan, Problem>({
    queryKey: ['cutover plan', job.job_id, cutover?.status === 'failed' ? cutover.number : 0],
    queryFn: ({ signal }) => get('/jobs/{job}/cutover/plan', { params: { path: { job: job.job_id } } }, signal),
    enabled: may && !running && !ended && !asking,
    staleTime: 60_000,
  })

  const noChecks = ended ? 'ended' : 'reading'
  const stage = checks ? stageOf(checks) : noChecks
  const deferred = checks?.deferred ?? []
  const written = stoppedByWrites(cutover)
  const stopped = cutover?.status === 'failed' && !(written && stage === 'ready')
  const heading = () => {
    if (running) return { title: t('cuttingOver', sides), lead: t('cuttingOverLead', sides) }
    if (stopped) return { title: written ? t('stoppedByWrite', sides) : t('stopped'), lead: t(ended ? 'stoppedEnded' : 'stoppedLead') }
    if (stage === 'ready') return { title: t('title_ready'), lead: deferred.length ? t('readyDeferred') : t('readyLead', sides) }
    return { title: t(`title_${stage}`, sides), lead: t(ended ? 'endedLead' : 'checksLead') }
  }
  const status = running ? t('continuesWithoutPage') : t(`status_${stage}`, sides)
  const ready = !running && stage === 'ready'
  // A cutover makes checks of its own, and tolerates rows that the job does not delete.
  const skippable = !running && ['writes', 'lag', 'unknown', 'comparing', 'error', 'differ'].includes(stage)
  const side = (
    <>
      <h2>{t('whenYouCutOver')}</h2>
      <ul className="effects">
        <Effect icon={CheckIcon}>{t('sourceUnchanged', sides)}</Effect>
        <Effect icon={XIcon}>{t(plan.data?.has_slot ? 'endsAndDrops' : 'ends')}</Effect>
        <Effect icon={RotateCcwIcon}>{t('keepsFollowing', sides)}</Effect>
      </ul>
    </>
  )
  return (
    <>
      <FlowBody {...heading()}>
        {failure}
        <PlanColumns side={side}>
          {stopped && !(written && checks && !checks.quiet) && <Problems cutover={cutover} />}
          {checks && !running && <Before job={job} checks={checks} stopped={written ? cutover : null} />}
          <Steps job={job} cutover={cutover} plan={plan.data} planning={plan.isLoading} deferred={deferred} />
          {plan.error && !failure && <Failure title={t('planFailed')} error={plan.error} retry={() => void plan.refetch()} />}
          {!running && <Remaining differences={plan.data?.remaining ?? []} />}
        </PlanColumns>
      </FlowBody>
      <FlowFooter
        back={
          <Link className="btn" to={`/jobs/${job.job_id}`}>
            {t('backToJob')}
          </Link>
        }
        status={may || running ? status : (outside ?? t('needsOperator'))}
      >
        {may && skippable && (
          <button type="button" className="btn quiet" onClick={() => setAsking(true)}>
            {t('cutOverAnyway')}
          </button>
        )}
        {ready || !may ? (
          <RoleButton needs="operator" className="primary" onClick={() => setAsking(true)}>
            {t('cutOverAsk')}
          </RoleButton>
        ) : (
          <button type="button" className="btn primary" aria-disabled>
            {t('cutOverAsk')}
          </button>
        )}
      </FlowFooter>
      {asking && <Confirmation {...{ job, ready }} plan={plan.data} close={() => setAsking(false)} />}
    </>
  )
}
