import './tables.css'

import { CheckIcon, RotateCcwIcon } from 'lucide-react'
import { useState } from 'react'

import { api, type TableStats } from '../../api/client'
import { FormDialog, Refusal } from '../../components/FormDialog'
import { RoleButton } from '../../components/RoleButton'
import { useText } from './text'

/** The button in a table's row that opens CopyAgain. It appears on hover and focus, unless the table needs a copy. */
export function CopyAgainButton({ table, ask }: { table: TableStats; ask: (table: TableStats) => void }) {
  const t = useText()
  if (!table.state_since_ms) return null
  return (
    <RoleButton
      needs="operator"
      className={table.reason ? 'small' : 'small copy-again-on-hover'}
      label={t('againOf', { table: table.source_table ?? table.table_path })}
      onClick={() => ask(table)}
    >
      {t('againAsk')}
    </RoleButton>
  )
}

/** Confirms the resync of a table. */
export function CopyAgain({ job, table, close }: { job: string; table: TableStats; close: () => void }) {
  const t = useText()
  const [prune, setPrune] = useState(!!table.prunes)
  const send = () => api.POST('/jobs/{job}/resyncs', { params: { path: { job } }, body: { table: table.table_path, prune } })
  const title = t('againTitle', { table: table.source_table ?? table.table_path })
  return (
    <FormDialog title={title} close={close} send={send} action={t('again')} keep={t('keep')} destructive={prune}>
      <ul className="effects">
        <li>
          <CheckIcon className="i finished" aria-hidden />
          <span>{t('againOthers')}</span>
        </li>
        <li>
          <RotateCcwIcon className="i dim" aria-hidden />
          <span>{t('againEffect')}</span>
        </li>
      </ul>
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
