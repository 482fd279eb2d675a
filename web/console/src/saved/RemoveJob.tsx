import { useQuery } from '@tanstack/react-query'
import { CheckIcon, RotateCcwIcon, UnplugIcon } from 'lucide-react'
import { useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type Problem, type SavedDetails } from '../api/client'
import { get } from '../api/queries'
import { Failure } from '../components/Blank'
import { Command } from '../components/Command'
import { FormDialog } from '../components/FormDialog'
import { notify, notifyUntilClosed } from '../components/Notice'
import { useFormat } from '../i18n/format'
import { useLanguage } from '../i18n/language'
import { Bones } from '../job/Bones'
import { type Holding, Holdings, isPurgeable, isSlot } from '../review/Holdings'
import { Effect, Warning } from '../review/parts'
import { isRunning } from '../review/plan'
import { useText } from '../review/text'
import { pinned } from '../review/usePlan'

/** Lists what a saved job holds, and deletes the job. What cannot be released yet becomes an issue on the overview. */
export function RemoveJob({ job, close }: { job: SavedDetails; close: () => void }) {
  const t = useText()
  const format = useFormat()
  const navigate = useNavigate()
  const [keepSlot, setKeepSlot] = useState(false)
  const [purge, setPurge] = useState(false)
  const [running] = useState(isRunning(job))
  const outlives = running && job.trigger !== 'continuous' // such a run is not stopped, and needs the state
  const path = { name: job.name }
  const query = { keep_slot: `${keepSlot}`, purge: `${purge}` }
  const { data, error, isFetching, isPlaceholderData, refetch } = useQuery<Holding[], Problem>({
    queryKey: ['holdings', path, query, useLanguage()],
    queryFn: async () => (await get('/saved-jobs/{name}/holdings', { params: { path, query } })).holdings ?? [],
    ...pinned,
  })
  const holdings = data ?? []
  const slots = holdings.filter(isSlot)
  const losesSlot = error ? job.job_mode === 'STREAMING' && !keepSlot : slots.some(slot => slot.outcome !== 'kept')
  const purgesUnlisted = purge && !!error

  const remove = async () => {
    const { data: removal } = await api.DELETE('/saved-jobs/{name}', { params: { path, query: { ...query, details: 'true' } } })
    const after = removal?.holdings ?? []
    const pending = after.some(holding => holding.outcome === 'pending')
    const kept = after.find(holding => isSlot(holding) && holding.outcome === 'kept' && holding.statement)
    const freed = after.find(holding => isSlot(holding) && holding.outcome === 'released')
    const values = { job: job.name, server: (kept ?? freed)?.server ?? '' }
    if (kept) notifyUntilClosed(t('deletedSlotKept', { ...values, statement: kept.statement ?? '' }))
    else if (pending) notify(t('deletedPending', { job: job.name }))
    else if (freed) notify(t('deletedFreed', { ...values, size: format.bytes(freed.bytes ?? 0) }))
    else notify(t('jobDeleted', { job: job.name }))
    await navigate(pending ? '/overview' : '/jobs')
  }
  return (
    <FormDialog
      title={t('deleteTitle', { job: job.name })}
      close={close}
      send={remove}
      action={t('deleteJob')}
      keep={t('keepJob')}
      disabled={isFetching || isPlaceholderData || purgesUnlisted}
      destructive
      broad
    >
      {running && <p className="dim">{t(outlives ? 'runContinues' : 'runStops')}</p>}
      {slots.map(slot => slot.outcome === 'pending' && <PendingSlot key={`${slot.server} ${slot.name}`} slot={slot} />)}
      {error && <Failure title={t('holdingsFailed')} error={error} retry={() => void refetch()} />}
      {error && losesSlot && <p>{t('unlistedSlot')}</p>}
      {data ? <Holdings job={job} holdings={data} /> : !error && <Bones lines={4} />}
      {(slots.length > 0 || keepSlot || error) && (
        <label className="check">
          <input type="checkbox" checked={keepSlot} onChange={() => setKeepSlot(!keepSlot)} />
          {t('keepSlot')}
        </label>
      )}
      {(purge || holdings.some(isPurgeable)) && !outlives && (
        <label className="check">
          <input type="checkbox" checked={purge} onChange={() => setPurge(!purge)} />
          {t('purge')}
        </label>
      )}
      <ul className="effects">
        <Effect icon={CheckIcon}>{t('targetsKept')}</Effect>
        <Effect icon={RotateCcwIcon}>{t(losesSlot ? 'losesPosition' : 'cannotUndo')}</Effect>
      </ul>
    </FormDialog>
  )
}

function PendingSlot({ slot }: { slot: Holding }) {
  const t = useText()
  return (
    <Warning icon={UnplugIcon} title={t('slotPending')}>
      <p className="refusal">{slot.reason}</p>
      <p>{t('slotPendingHint', { server: slot.server ?? '' })}</p>
      {slot.statement && <Command text={slot.statement} />}
    </Warning>
  )
}
