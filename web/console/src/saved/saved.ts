import { api } from '../api/client'
import { queries, useGet } from '../api/queries'

/** A saved job with its current file, kept up to date. */
export function useSaved(name: string | undefined) {
  return useGet('/saved-jobs/{name}', { params: { path: { name: name ?? '' } } }, { enabled: !!name, every: 3000 })
}

/** Reloads the saved job that the page shows. */
export const refreshSaved = () => queries.invalidateQueries({ queryKey: ['/saved-jobs/{name}'] })

type Action = 'pause' | 'resume' | 'run' | 'start_over' | 'resume_backfill' | 'cancel_backfill'

/** Acts on a saved job. parameters are for one run. */
export async function actOn(name: string, action: Action, parameters?: Record<string, string>) {
  return (await api.POST('/saved-jobs/{name}/actions', { params: { path: { name } }, body: { action, parameters } })).data
}

/** The page of a saved job, which leads to its latest run if it has one. */
export const savedPath = (name: string) => `/saved/${encodeURIComponent(name)}`

/** The editor for a run: with the saved job's file if there is one, so that a fix reaches the next start. */
export const editorPath = (job: { saved_as?: string; job_id?: string }) => (job.saved_as ? `/submit?saved=${encodeURIComponent(job.saved_as)}` : `/submit?job=${job.job_id}`)

/** The wizard for a saved job, optionally at a step and with the panel of a table open. */
export function editPath(name: string, { step, table }: { step?: string; table?: string } = {}): string {
  const query = new URLSearchParams()
  if (step) query.set('step', step)
  if (table) query.set('table', table)
  return `${savedPath(name)}/edit${query.size ? `?${query}` : ''}`
}
