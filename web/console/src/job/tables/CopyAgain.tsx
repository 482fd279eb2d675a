import { useState } from 'react'

import { api, type TableStats } from '../../api/client'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { useText } from './text'

/** Confirms the resync of a table. */
export function CopyAgain({ job, table, close }: { job: string; table: TableStats; close: () => void }) {
  const t = useText()
  const [prune, setPrune] = useState(!!table.prunes)
  const send = () => api.POST('/jobs/{job}/resyncs', { params: { path: { job } }, body: { table: table.table_path, prune } })
  return (
    <FormDialog title={t('againTitle', { table: table.source_table ?? table.table_path })} close={close} send={send} action={t('again')} keep={t('keep')} destructive={prune}>
      <p>{t('againEffect')}</p>
      {table.prunes && (
        <label className="check">
          <input type="checkbox" checked={prune} onChange={() => setPrune(!prune)} />
          {t('prune', { tables: table.prunes.join(', ') })}
        </label>
      )}
      <Refusal error={table.no_resync} />
    </FormDialog>
  )
}
