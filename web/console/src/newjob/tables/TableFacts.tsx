import { LockIcon, SearchIcon, TriangleAlertIcon } from 'lucide-react'

import { Command } from '../../components/Command'
import { Status } from '../../components/Status'
import { useFormat } from '../../i18n/format'
import { useCatalog } from './catalog'
import type { ListedTable } from './choices'
import { useText } from './text'

type ProblemCode = 'unreadable' | 'hidden_rows' | 'no_key'

/** The estimated rows of a table. */
export function Estimate({ table }: { table: ListedTable }) {
  const format = useFormat()
  const rows = table.estimated_rows
  if (rows === undefined) return <span className="faint">–</span>
  return format.axis(rows < 1000 ? rows : Number(rows.toPrecision(2)))
}

/** The primary key of a table. */
export function PrimaryKey({ table }: { table: ListedTable }) {
  return table.primary_key ? <code translate="no">{table.primary_key.join(', ')}</code> : <span className="faint">–</span>
}

/** The check that a table has not passed, if any. */
export function FailedCheck({ table: { problem } }: { table: ListedTable }) {
  const t = useText()
  if (!problem) return null
  return (
    <Status state={problem.blocks ? 'failed' : 'waiting'} icon={problem.blocks ? LockIcon : TriangleAlertIcon}>
      {t(problem.code as ProblemCode)}
    </Status>
  )
}

/** Marks an unlisted table that the source cannot describe either. A view is unlisted too, but has columns. */
export function Missing({ table, source }: { table: ListedTable; source: string }) {
  const t = useText()
  const { error } = useCatalog(source, { table: table.name })
  if (!error || error.unreachable) return null
  return (
    <Status state="failed" icon={TriangleAlertIcon}>
      {t('missing')}
    </Status>
  )
}

interface FixProps {
  table: ListedTable
  /** The name of its connection. */
  source: string
  checkAgain: () => void
}

/** The statement that solves a table's problem. The console never runs it. */
export function Fix({ table: { problem }, source, checkAgain }: FixProps) {
  const t = useText()
  if (!problem?.statement) return null
  return (
    <div className="table-fix">
      <p className="dim">{t(`${problem.code as ProblemCode}_fix`, { source })}</p>
      <div>
        <Command text={problem.statement} />
        <button type="button" className="btn" onClick={checkAgain}>
          {t('checkAgain')}
        </button>
      </div>
    </div>
  )
}

/** The search field above a list of tables. */
export function TableSearch({ placeholder, value, change }: { placeholder: string; value: string; change: (text: string) => void }) {
  const t = useText()
  return (
    <div className="search">
      <SearchIcon className="i" aria-hidden />
      <input className="input" aria-label={t('search')} placeholder={placeholder} value={value} onChange={e => change(e.target.value)} />
    </div>
  )
}
