import { CheckIcon, ClockIcon, PauseIcon, PlayIcon, RotateCcwIcon, TriangleAlertIcon, XIcon } from 'lucide-react'

import { useFormat } from '../i18n/format'
import { Effect } from './parts'
import { isRunning, rowsToCopy } from './plan'
import { useText } from './text'
import { hasPosition, type Trial } from './usePlan'

/** So many names are listed in a sentence. */
const listed = 3

/** What follows from saving a version that was accepted in a trial. */
export function WhenYouSave({ trial }: { trial: Trial }) {
  const t = useText()
  const format = useFormat()
  const { job, request, result, check } = trial
  const plan = result?.plan
  const version = result?.new_version ?? job?.version ?? 1
  const { rows, unknown } = rowsToCopy(plan?.tables ?? [])
  const remasked = (plan?.tables ?? []).filter(table => table.masked_columns && table.change === 'copied_again')
  const unmasked = remasked.flatMap(table => table.targets)
  const replaced = check?.plan?.vertices.flatMap(vertex => vertex.deletes ?? []) ?? []
  const list = (names: string[]) => {
    if (names.length <= listed) return format.list(names)
    return t('andMore', { names: names.slice(0, listed).join(', '), count: names.length - listed })
  }
  return (
    <>
      <h2>{t('whenYouSave')}</h2>
      <ul className="effects">
        <Start trial={trial} version={version} />
        {request.apply === 'start_over' && <Effect icon={TriangleAlertIcon}>{t('startOverEffect')}</Effect>}
        {rows > 0 && <Effect icon={ClockIcon}>{t('rowsCopied', { rows: format.axis(rows) })}</Effect>}
        {unknown > 0 && <Effect icon={ClockIcon}>{t('unknownCopied', { count: unknown })}</Effect>}
        {unmasked.length > 0 && <Effect icon={TriangleAlertIcon}>{t('unmaskedUntil', { targets: list(unmasked) })}</Effect>}
        {replaced.length > 0 && <Effect icon={XIcon}>{t('runsDelete', { targets: list(replaced) })}</Effect>}
        {plan?.returns_to_version && (
          <Effect icon={RotateCcwIcon}>{t('fallsBack', { version, previous: plan.returns_to_version })}</Effect>
        )}
        {hasPosition(job) && plan?.restricts && <Effect icon={RotateCcwIcon}>{t('staysStopped', { version })}</Effect>}
      </ul>
    </>
  )
}

/** When the version takes effect. */
function Start({ trial: { job, request, result }, version }: { trial: Trial; version: number }) {
  const t = useText()
  const format = useFormat()
  if (result?.starts && isRunning(job) && request.apply !== 'start_over') {
    return <Effect icon={PauseIcon}>{t('interrupts', { version })}</Effect>
  }
  if (result?.starts) return <Effect icon={PlayIcon}>{t('starts', { version })}</Effect>
  if (!result?.new_version && job?.last_version === version) return <Effect icon={CheckIcon}>{t('sameFile', { version })}</Effect>
  if (result?.next_start_ms) {
    return <Effect icon={ClockIcon}>{t('nextRunAt', { version, time: format.time(result.next_start_ms) })}</Effect>
  }
  return <Effect icon={ClockIcon}>{t('nextRun', { version })}</Effect>
}
