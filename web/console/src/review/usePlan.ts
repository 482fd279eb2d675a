import { useQuery } from '@tanstack/react-query'

import { api, type JobCheck, Problem, type SavedDetails, type SavedRequest } from '../api/client'
import type { components } from '../api/schema'
import { get } from '../api/queries'
import { useLanguage } from '../i18n/language'
import type { Proposal } from './paths'
import { type Apply, requestOf } from './plan'

/** What saving a proposal would do. It has either a result or a refusal. */
export interface Trial {
  /** The job as it is saved now, which may be newer than the proposal. */
  job?: SavedDetails
  /** The request that was tried. */
  request: SavedRequest
  result?: components['schemas']['SavedResult']
  refusal?: string
  /** The file's problems and save modes. It is left out for a streaming job that resumes with a compared plan. */
  check?: JobCheck
}

/** Options of a query by which the user decides: its answer changes only on request. */
export const pinned = { staleTime: 'static', gcTime: 0, retry: false } as const

/** Whether a job has a position, so that the user chooses how it gets a new version. */
export const hasPosition = (job: SavedDetails | undefined) => job?.job_mode === 'STREAMING' && !!job.last_job_id

async function dryRun(request: SavedRequest): Promise<Pick<Trial, 'result' | 'refusal'>> {
  try {
    return { result: (await api.POST('/saved-jobs', { body: { ...request, dry_run: true } })).data }
  } catch (error) {
    if (error instanceof Problem && [409, 422].includes(error.status)) return { refusal: error.message }
    throw error
  }
}

async function tryOut(proposal: Proposal, apply: Apply): Promise<Trial> {
  const { name, version, file, restores } = proposal
  const job = version ? await get('/saved-jobs/{name}', { params: { path: { name } } }) : undefined
  const request = { ...requestOf(proposal), if_version: job?.version ?? 0, compare: true, require_ready: proposal.requireReady }
  const isApplied = (job?.last_version ?? job?.version) === job?.version
  const restartsNeedlessly = apply === 'resume' && !restores && file.text === job?.text && isApplied
  if (hasPosition(job) && !restartsNeedlessly) request.apply = apply
  const tried = await dryRun(request)
  if (hasPosition(job) && tried.result?.plan?.compared) return { job, request, ...tried }
  const { text, format, variables, based_on } = file
  const { data: check } = await api.POST('/editor/check', { body: { text, format, variables, based_on, saved: job?.name } })
  return { job, request, ...tried, check }
}

/** Plans a proposal against the job's current version. */
export function usePlan(proposal: Proposal, apply: Apply) {
  return useQuery<Trial, Problem>({
    queryKey: ['review', requestOf(proposal), apply, useLanguage()],
    queryFn: () => tryOut(proposal, apply),
    ...pinned,
  })
}
