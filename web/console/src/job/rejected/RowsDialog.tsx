import { CheckIcon, RotateCcwIcon, XIcon } from 'lucide-react'

import { FormDialog } from '../../components/FormDialog'
import { notify } from '../../components/Notice'
import { actOnRejected, type Selection } from './requests'
import { useText } from './text'

/** A retry or a discard that waits for its confirmation. */
export interface RowsChange {
  action: 'retry' | 'discard'
  job: string
  selection: Selection
  count: number
}

/** Returns a function that retries rows. It throws, with the first reason, if some are still rejected. */
export function useRetry() {
  const t = useText()
  return async (job: string, selection: Selection) => {
    const { rows, total, removed } = await actOnRejected(job, { ...selection, action: 'retry', limit: 1 })
    if (total > 0) throw new Error(t('stillRejected', { done: removed, left: total, reason: rows[0]?.reason ?? '' }))
    notify(t('retried', { count: removed }))
  }
}

/** Confirms a retry or a discard, and carries it out. */
export function RowsDialog({ change, close }: { change: RowsChange; close: () => void }) {
  const t = useText()
  const retry = useRetry()
  const { job, selection, count } = change
  if (change.action === 'retry') {
    return (
      <FormDialog
        title={t('retryTitle', { count })}
        close={close}
        send={() => retry(job, selection)}
        action={t('retry')}
        keep={t('notNow')}
      >
        <ul className="effects">
          <li>
            <CheckIcon className="i finished" aria-hidden />
            <span>{t('retryReads')}</span>
          </li>
          <li>
            <RotateCcwIcon className="i dim" aria-hidden />
            <span>{t('retryKeeps')}</span>
          </li>
        </ul>
      </FormDialog>
    )
  }
  const discard = async () => {
    const { removed } = await actOnRejected(job, { ...selection, action: 'discard', limit: 1 })
    notify(t('discarded', { count: removed }))
  }
  return (
    <FormDialog title={t('discardTitle', { count })} close={close} send={discard} action={t('discard')} keep={t('keep')} destructive>
      <ul className="effects">
        <li>
          <XIcon className="i failed" aria-hidden />
          <span>{t('discardLoses')}</span>
        </li>
        <li>
          <RotateCcwIcon className="i dim" aria-hidden />
          <span>{t('discardUndo')}</span>
        </li>
      </ul>
    </FormDialog>
  )
}
