import { CheckIcon, MinusIcon, PlusIcon, RotateCcwIcon, TriangleAlertIcon } from 'lucide-react'
import { memo, useState } from 'react'

import { useFormat } from '../i18n/format'
import { ChangeRow, ChangeTable, type Look } from './ChangeTable'
import { useFirst } from './parts'
import { divide, isCopied, shortener, type TableChange } from './plan'
import { TableEffect } from './TableEffect'
import { useText } from './text'

const looks = {
  unchanged: { icon: CheckIcon, className: 'canceled' },
  added: { icon: PlusIcon, className: 'verb' },
  removed: { icon: MinusIcon, className: 'verb' },
  copied_again: { icon: RotateCcwIcon, className: 'verb' },
  out_of_sync: { icon: TriangleAlertIcon, className: 'waiting' },
} satisfies Record<string, Look>

/** What a new version does to each table. Several unchanged tables are one row, which unfolds. */
export const PlanTable = memo(function PlanTable({ tables, streaming }: { tables: readonly TableChange[]; streaming: boolean }) {
  const t = useText()
  const format = useFormat()
  const [unfolded, unfold] = useState(false)
  const { changed, same } = divide(tables)
  const [shown, more] = useFirst(changed)
  const short = shortener(tables.map(table => table.table))
  const folds = same.length > 1
  const rowsOf = (table: TableChange) => (table.estimated_rows === undefined ? t('allRows') : format.axis(table.estimated_rows))
  const rowOf = (table: TableChange) => {
    const kind = table.change as keyof typeof looks
    const rows = isCopied(table) ? rowsOf(table) : undefined
    const key = `${table.pipeline} ${table.table}`
    return (
      <ChangeRow key={key} look={looks[kind]} change={t(kind)} subject={short(table.table)} rows={rows}>
        <TableEffect table={table} streaming={streaming} />
      </ChangeRow>
    )
  }
  const fold = (
    <button type="button" className="unfold" aria-expanded={unfolded} onClick={() => unfold(!unfolded)}>
      {t('tables', { count: same.length })}
    </button>
  )
  return (
    <ChangeTable more={more}>
      {shown.map(rowOf)}
      {folds && (
        <ChangeRow look={looks.unchanged} change={t('unchanged')} subject={fold}>
          {t(same.every(table => table.reason_code === 'continues') ? 'allContinue' : 'allAsBefore')}
        </ChangeRow>
      )}
      {(unfolded || !folds) && same.map(rowOf)}
    </ChangeTable>
  )
})
