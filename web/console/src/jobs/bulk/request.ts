import { api, Problem } from '../../api/client'
import type { components } from '../../api/schema'

/** Something to do with several saved jobs. */
export type BulkRequest = components['schemas']['SavedBulkAction']
export type BulkResult = components['schemas']['SavedBulkResult']

/** An ID with which a request can be repeated. crypto.randomUUID would need HTTPS. */
export const newID = () => Array.from(crypto.getRandomValues(new Uint8Array(8)), byte => byte.toString(16).padStart(2, '0')).join('')

/** Whether a request has ended without saying what it has done. */
export const isInDoubt = (failed: unknown) => !(failed instanceof Problem) || failed.unreachable || failed.status >= 500

const tries = 3

async function post(body: BulkRequest, signal?: AbortSignal): Promise<BulkResult> {
  for (let attempt = 1; ; attempt++) {
    try {
      return (await api.POST('/saved-job-actions', { body, signal })).data!
    } catch (failed) {
      if (attempt === tries || !isInDoubt(failed) || signal?.aborted) throw failed
      await new Promise(resolve => setTimeout(resolve, attempt * 1000))
    }
  }
}

/** Sends a dry run, or a request with an ID, until no job remains. It repeats what a timeout or a change of master has interrupted. */
export async function sendBulk(request: BulkRequest, signal?: AbortSignal): Promise<BulkResult> {
  let all = await post({ ...request, brief: true }, signal)
  while (all.remaining?.length) {
    const more = await post({ ...request, names: all.remaining, reviewed: request.dry_run ? all.removals : request.reviewed }, signal)
    all = {
      ...more,
      changed: [...all.changed, ...more.changed],
      skipped: [...all.skipped, ...more.skipped],
      removals: [...(all.removals ?? []), ...(more.removals ?? [])],
    }
  }
  return all
}
