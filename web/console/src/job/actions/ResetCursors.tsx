import { CheckIcon, CopyIcon, RotateCcwIcon } from 'lucide-react'
import { useState } from 'react'

import { api } from '../../api/client'
import { useGet } from '../../api/queries'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { notify } from '../../components/Notice'
import { Select } from '../../components/Select'
import { Effect } from '../../saved/Effect'
import { useText } from './text'

interface Props {
  name: string
  /** The ID of any run of the job. */
  run: string
  close: () => void
}

/** Asks before a job forgets which rows and files it has delivered. */
export function ResetCursors({ name, run, close }: Props) {
  const t = useText()
  const send = async () => {
    await api.DELETE('/jobs/{job}/cursors', { params: { path: { job: run } } })
    notify(t('resetDone', { job: name }))
  }
  return (
    <FormDialog title={t('resetTitle', { job: name })} close={close} send={send} action={t('reset')} keep={t('resetKeep')} destructive>
      <ul className="effects">
        <Effect icon={RotateCcwIcon}>{t('resetCopies')}</Effect>
        <Effect icon={CopyIcon} color="failed">
          {t('resetDuplicates')}
        </Effect>
      </ul>
    </FormDialog>
  )
}

/** Asks which table the next run copies in full, and resets its cursor. */
export function ResetOneCursor({ name, run, close }: Props) {
  const t = useText()
  const params = { path: { job: run } }
  const { data, error } = useGet('/jobs/{job}/cursors', { params })
  const tables = data?.tables ?? []
  const [chosen, choose] = useState<string>()
  const table = chosen ?? tables[0] ?? ''
  const send = async () => {
    await api.POST('/jobs/{job}/cursors/resets', { params, body: { table } })
    notify(t('resetOneCopies', { table }))
  }
  return (
    <FormDialog title={t('resetOneTitle', { job: name })} close={close} send={send} action={t('resetOne')} keep={t('notNow')} disabled={!table}>
      <Refusal error={error?.message} />
      {data && !table && <p>{t('noCursors')}</p>}
      {table && (
        <>
          <Select label={t('resetWhich')} value={table} choose={choose} options={tables.map(one => [one, one])} />
          <ul className="effects">
            <Effect icon={RotateCcwIcon}>{t('resetOneCopies', { table })}</Effect>
            <Effect icon={CheckIcon}>{t('resetOneKeeps')}</Effect>
          </ul>
        </>
      )}
    </FormDialog>
  )
}
