import { useState } from 'react'
import { useNavigate } from 'react-router'

import { api, type SavedDetails } from '../api/client'
import type { components } from '../api/schema'
import { FormDialog } from '../components/FormDialog'
import { notifyUntilClosed } from '../components/Notice'
import { useText } from './text'

/** Asks before it deletes a saved job, and then says what became of the job's replication slots. */
export function RemoveJob({ job, close }: { job: SavedDetails; close: () => void }) {
  const t = useText()
  const navigate = useNavigate()
  const [keepSlot, setKeepSlot] = useState(false)
  const describe = ({ slot, server, dropped, reason, statement, unusable_savepoints }: components['schemas']['SavedSlotOutcome']) => {
    if (!dropped) return t('slotKept', { slot, server, reason: reason ?? '', statement: statement ?? '' })
    if (!unusable_savepoints?.length) return t('slotDropped', { slot, server })
    return t('slotDroppedWithSavepoints', { slot, server, savepoints: unusable_savepoints.join(', ') })
  }
  const remove = async () => {
    const { data } = await api.DELETE('/saved-jobs/{name}', { params: { path: { name: job.name }, query: { keep_slot: `${keepSlot}` } } })
    if (data?.slots?.length) notifyUntilClosed(data.slots.map(describe).join(' '))
    await navigate('/jobs')
  }
  return (
    <FormDialog title={t('removeTitle', { job: job.name })} close={close} send={remove} action={t('remove')} keep={t('keepJob')} destructive>
      <p>{t('removeEffect')}</p>
      <p>{t('removeHint')}</p>
      {job.job_mode === 'STREAMING' && (
        <>
          <p>{t('removeSlot')}</p>
          <label className="check">
            <input type="checkbox" checked={keepSlot} onChange={() => setKeepSlot(!keepSlot)} />
            {t('keepSlot')}
          </label>
        </>
      )}
    </FormDialog>
  )
}
