import { isCopied, isRunning, type TableChange } from './plan'
import { problemsOf } from './Refused'
import { useText } from './text'
import type { Trial } from './usePlan'

type Translate = ReturnType<typeof useText>

/** The title of a trial and the sentence below it. */
export function useHeading(trial: Trial): { title: string; lead: string } {
  const t = useText()
  if (!trial.result) return { title: t('refused', { count: problemsOf(trial).length }), lead: t('nothingSaved') }
  return { title: titleOf(trial, t), lead: leadOf(trial, t) }
}

function titleOf({ request, result }: Trial, t: Translate): string {
  if (request.apply === 'start_over') return t('willStartOver')
  if (!result?.plan) return t('nothingToCompare')
  if (!result.plan.compared) return t('effectUnknown')
  return summaryOf(result.plan.tables, t)
}

function summaryOf(tables: readonly TableChange[], t: Translate): string {
  const countOf = (change: string) => tables.filter(table => table.change === change).length
  const copied = tables.filter(isCopied).length
  const removed = countOf('removed')
  if (countOf('out_of_sync')) return t('willDiffer', { count: countOf('out_of_sync') })
  if (copied && removed) return t('willCopyAndRemove', { count: copied, removed })
  if (copied) return t(countOf('added') ? 'willCopy' : 'willCopyAgain', { count: copied })
  if (removed) return t('willRemove', { count: removed })
  return t('noTableChanges')
}

function leadOf({ job, result, check }: Trial, t: Translate): string {
  const hasErrors = !!result?.findings?.length || check?.problems.some(problem => !problem.warning)
  if (!result?.new_version || hasErrors || result.plan?.compared === false) return t('notSavedYet')
  const values = { version: result.new_version, job: result.name }
  if (!result.starts || !isRunning(job) || !job?.last_version) return t('passed', values)
  return t('passedWhileRunning', { ...values, running: job.last_version })
}
