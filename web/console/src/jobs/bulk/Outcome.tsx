import './bulk.css'

import { useState } from 'react'

import { queries } from '../../api/queries'
import { Command } from '../../components/Command'
import { Dialog } from '../../components/Dialog'
import { FormDialog } from '../../components/FormDialog'
import { notify, notifyUntilClosed } from '../../components/Notice'
import { useFormat } from '../../i18n/format'
import { type BulkRequest, type BulkResult, isInDoubt, newID, sendBulk } from './request'
import { bySkipCode, type JobsAction, type Skipped } from './skipped'
import { useText } from './text'

/** A notice names so many skipped jobs. */
const few = 5

/** Returns the function that says which jobs are skipped and why, in one sentence for each reason. */
function useReasons() {
  const t = useText()
  const format = useFormat()
  return (skipped: readonly Skipped[]) => {
    const { known, others } = bySkipCode(skipped)
    return [
      ...known.map(([code, names]) => t(`skipped_${code}`, { jobs: format.list(names) })),
      ...others.map(({ name, reason }) => t('skippedBecause', { job: name, reason })),
    ]
  }
}

/** The jobs that an action skips, by reason. */
export function SkippedJobs({ skipped }: { skipped: readonly Skipped[] }) {
  const t = useText()
  const reasons = useReasons()(skipped)
  if (!skipped.length) return null
  return (
    // eslint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- it scrolls
    <div className="skipped-jobs" role="region" aria-label={t('skippedJobs')} tabIndex={0}>
      {reasons.map(reason => (
        <p key={reason} className="dim">
          {reason}
        </p>
      ))}
    </div>
  )
}

/** The replication slots that removed jobs have left, and that fill the disks of their servers. */
const slotsLeft = (result: BulkResult) =>
  (result.removals ?? []).flatMap(job => job.holdings ?? []).filter(holding => holding.kind === 'replication_slot' && holding.statement)

interface Sent {
  request: BulkRequest
  /** Those that the review has left out. */
  skipped: readonly Skipped[]
  /** Undefined: it is unknown. */
  result?: BulkResult
  error?: string
}

/**
 * Acts on several jobs, and says what became of them: in a notice, or else in outcome, a dialog that the caller must render.
 * send resolves to whether the notice has sufficed, and throws if the whole request is refused.
 */
export function useBulkAction(closed?: () => void, acted?: (result: BulkResult) => void) {
  const t = useText()
  const reasons = useReasons()
  const [shown, show] = useState<Sent>()
  const doneText = ({ action }: BulkRequest, { changed }: BulkResult) =>
    changed.length > 0 ? t(`done_${action as JobsAction}`, { count: changed.length }) : t('doneNothing')
  const send = async (asked: BulkRequest, skippedBefore: readonly Skipped[] = []) => {
    const request = { id: newID(), ...asked }
    try {
      const result = await sendBulk(request)
      const skipped = [...skippedBefore, ...result.skipped]
      const fits = skipped.length <= few && !slotsLeft(result).length
      acted?.(result)
      if (!fits) show({ request, skipped, result })
      else if (skipped.length) notifyUntilClosed([doneText(request, result), ...reasons(skipped)].join(' '))
      else notify(doneText(request, result))
      return fits
    } catch (failed) {
      if (!isInDoubt(failed)) throw failed
      show({ request, skipped: skippedBefore, error: (failed as Error).message })
      return false
    } finally {
      void queries.invalidateQueries({ queryKey: ['/job-summaries'] })
    }
  }
  if (!shown) return { send }
  const close = () => {
    show(undefined)
    closed?.()
  }
  const { request, skipped, result, error } = shown
  const closeButton = (
    <button className="btn" onClick={close} data-autofocus>
      {t('close')}
    </button>
  )
  const outcome = result ? (
    <Dialog title={doneText(request, result)} opened close={close} actions={closeButton} broad>
      {skipped.length > 0 && <p>{t('partly', { count: skipped.length })}</p>}
      <SkippedJobs skipped={skipped} />
      {slotsLeft(result).map(({ name = '', server = '', reason = '', statement = '' }) => (
        <div key={`${server} ${name}`}>
          <p className="waiting">{t('slotLeft', { name, server, reason })}</p>
          <Command text={statement} />
        </div>
      ))}
    </Dialog>
  ) : (
    <FormDialog title={t('inDoubtTitle')} close={close} send={() => send(request, skipped)} action={t('askAgain')}>
      <p>{t('inDoubt')}</p>
      <p className="dim">{error}</p>
    </FormDialog>
  )
  return { send, outcome }
}

/** Applies an action without a confirmation. A refusal becomes a notice. */
export function useActAtOnce() {
  const { send, outcome } = useBulkAction()
  const [busy, setBusy] = useState(false)
  const act = (action: JobsAction, names: readonly string[]) => {
    if (busy) return
    setBusy(true)
    send({ action, names: [...names] })
      .catch((failed: Error) => notifyUntilClosed(failed.message))
      .finally(() => setBusy(false))
  }
  return { act, busy, outcome }
}
