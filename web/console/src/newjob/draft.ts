import { skipToken, useQuery } from '@tanstack/react-query'

import { api, type Draft, type Guided, type JobFile, type Problem, type Readiness } from '../api/client'
import { alwaysNew } from '../api/queries'

/** What is known about the present choices. Both parts are undefined while they load. */
export interface Drafted {
  file?: Draft
  readiness?: Readiness
  /** Why there is no file, or why it could not be checked. */
  error?: Problem
  checking: boolean
  checkAgain: () => void
}

const typingPause = 300

/** Writes the job file of some choices. With a base, only the options whose choices have changed are rewritten. */
export async function draftOf(job: Guided, base?: JobFile, signal?: AbortSignal): Promise<Draft> {
  return (await api.POST('/editor/draft', { body: { ...job, base }, signal })).data!
}

/** The job file of some choices. The result always belongs to the present ones. */
export function useDraft(job: Guided, base: JobFile | undefined, enabled: boolean) {
  return useQuery<Draft, Problem>({
    queryKey: ['draft', job, base],
    queryFn: async ({ signal }) => {
      await new Promise(done => setTimeout(done, typingPause))
      return draftOf(job, base, signal)
    },
    enabled,
    ...alwaysNew,
  })
}

/** Drafts a job, and checks its source and targets. */
export function useDrafted(job: Guided, base: JobFile | undefined, enabled: boolean): Drafted {
  const draft = useDraft(job, base, enabled)
  const file = draft.error ? undefined : draft.data
  const body = file && { text: file.text, format: file.format, saved: base?.saved }
  const check = useQuery<Readiness, Problem>({
    queryKey: ['readiness', body],
    queryFn: body && enabled ? async ({ signal }) => (await api.POST('/editor/readiness', { body, signal })).data! : skipToken,
    ...alwaysNew,
  })
  return {
    file,
    readiness: check.error ? undefined : check.data,
    error: draft.error ?? check.error ?? undefined,
    checking: draft.isFetching || check.isFetching,
    checkAgain: () => void (file ? check.refetch() : draft.refetch()),
  }
}
