import './bulk.css'

import { CheckIcon, RotateCcwIcon } from 'lucide-react'
import { useState } from 'react'

import { FormDialog, Refusal } from '../../components/FormDialog'
import { Bones } from '../../job/Bones'
import { HoldingsOfJobs, isPurgeable, isSlot } from '../../review/Holdings'
import { Effect } from '../../review/parts'
import { useText as useReviewText } from '../../review/text'
import { SkippedJobs, useBulkAction } from './Outcome'
import { useReview } from './review'
import { useText } from './text'

interface Props {
  names: readonly string[]
  /** Gets the jobs that are gone. */
  removed: (names: readonly string[]) => void
  close: () => void
}

/** Lists what several saved jobs hold, and deletes them. A job that would release more than is listed stays. */
export function RemoveDialog({ names: selected, removed, close }: Props) {
  const t = useText()
  const ofOne = useReviewText()
  const [names] = useState([...selected])
  const [keepSlot, setKeepSlot] = useState(false)
  const [purge, setPurge] = useState(false)
  const request = { action: 'remove', names, keep_slot: keepSlot, purge }
  const { data: review, error } = useReview(request)
  const { send, outcome } = useBulkAction(close, result => removed(result.changed))
  if (outcome) return outcome
  const removals = review?.removals ?? []
  const holdings = removals.flatMap(job => job.holdings ?? [])
  const count = review ? removals.length : names.length
  return (
    <FormDialog
      title={t('removeTitle', { count })}
      close={close}
      send={() => send({ ...request, names: review?.changed, reviewed: removals }, review?.skipped)}
      action={t('removeDo', { count })}
      keep={t('keepJobs')}
      disabled={!removals.length}
      destructive
      broad
    >
      <p className="dim">{t('removeStops')}</p>
      <Refusal error={error?.message} />
      {!review && !error && <Bones lines={4} />}
      {removals.length > 0 && <HoldingsOfJobs jobs={removals} />}
      <SkippedJobs skipped={review?.skipped ?? []} />
      {(keepSlot || holdings.some(isSlot)) && (
        <label className="check">
          <input type="checkbox" checked={keepSlot} onChange={() => setKeepSlot(!keepSlot)} />
          {t('keepSlots')}
        </label>
      )}
      {(purge || holdings.some(isPurgeable)) && (
        <label className="check">
          <input type="checkbox" checked={purge} onChange={() => setPurge(!purge)} />
          {t('purge')}
        </label>
      )}
      <ul className="effects">
        <Effect icon={CheckIcon}>{ofOne('targetsKept')}</Effect>
        <Effect icon={RotateCcwIcon}>{ofOne(holdings.some(held => isSlot(held) && held.outcome !== 'kept') ? 'losesPosition' : 'cannotUndo')}</Effect>
      </ul>
    </FormDialog>
  )
}
