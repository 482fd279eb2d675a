import { useState } from 'react'

import { api } from '../../api/client'
import { queries } from '../../api/queries'
import { notify, notifyUntilClosed } from '../../components/Notice'
import { useFormat } from '../../i18n/format'
import { bySkipCode, type JobsAction, type Skipped } from './skipped'
import { useText } from './text'

/** Pauses, resumes or runs jobs by name. The answer names those to which the action does not apply. */
export async function actOnJobs(action: JobsAction, names: readonly string[], dryRun = false) {
  const { data } = await api.POST('/saved-job-actions', { body: { action, names: [...new Set(names)], dry_run: dryRun } })
  return data!
}

/** Returns the function that says how many jobs an action has changed, and which it has skipped and why. */
export function useReport() {
  const t = useText()
  const format = useFormat()
  return (action: JobsAction | 'label', changed: number, skipped: readonly Skipped[]) => {
    const done = changed > 0 ? t(`done_${action}`, { count: changed }) : t('doneNothing')
    if (!skipped.length) return notify(done)
    const { known, others } = bySkipCode(skipped)
    const reasons = [
      ...known.map(([code, names]) => t(`skipped_${code}`, { jobs: format.list(names) })),
      ...others.map(({ name, reason }) => t('skippedBecause', { job: name, reason })),
    ]
    notifyUntilClosed([done, ...reasons].join(' '))
  }
}

/** Applies an action at once, and shows the outcome or the error as a notice, which outlives the menu or the selection. */
export function useActOnJobs() {
  const report = useReport()
  const [busy, setBusy] = useState(false)
  const send = async (action: JobsAction, names: readonly string[]) => {
    setBusy(true)
    try {
      const { jobs, skipped } = await actOnJobs(action, names)
      report(action, jobs.length, skipped)
    } catch (failed) {
      notifyUntilClosed((failed as Error).message)
    }
    setBusy(false)
    void queries.invalidateQueries({ queryKey: ['/job-summaries'] })
  }
  const act = (action: JobsAction, names: readonly string[]) => {
    if (!busy) void send(action, names)
  }
  return { act, busy }
}
