import { useState } from 'react'

import type { Guided, Reopened } from '../../api/client'
import { FormDialog } from '../../components/FormDialog'
import { Select } from '../../components/Select'
import { choiceOf, entryOf, type ListedTable, updateTime, withTables } from './choices'
import { useText } from './text'

interface Props {
  job: Guided
  change: (part: Partial<Guided>) => void
  tables: readonly ListedTable[]
  reopened?: Reopened
}

/** So many of the tables that lack the column are named. */
const listed = 10

/** The button that gives one cursor column to all chosen tables that have it. */
export function SharedCursor(props: Props) {
  const t = useText()
  const [opened, setOpened] = useState(false)
  return (
    <div>
      <button type="button" className="btn" disabled={!props.job.tables.length} onClick={() => setOpened(true)}>
        {t('sharedCursorAsk')}
      </button>
      {opened && <CursorDialog {...props} close={() => setOpened(false)} />}
    </div>
  )
}

/** The possible cursor columns, each with its tables. Times of updates come first, and then the most common columns. */
function candidatesOf({ job, tables, reopened }: Props): [column: string, tables: Set<string>][] {
  const chosen = new Set(job.tables)
  const locked = new Set(reopened?.custom?.flatMap(part => (part.locks?.includes('cursor') ? (part.tables ?? []) : [])))
  const byColumn = new Map<string, Set<string>>()
  for (const { name, cursors = [] } of tables) {
    if (!chosen.has(name) || locked.has(name)) continue
    const unmasked = cursors.filter(column => !entryOf(choiceOf(job, name).masks, column))
    for (const column of unmasked) byColumn.set(column, (byColumn.get(column) ?? new Set<string>()).add(name))
  }
  return [...byColumn].sort(([a, ofA], [b, ofB]) => Number(updateTime.test(b)) - Number(updateTime.test(a)) || ofB.size - ofA.size)
}

function CursorDialog({ close, ...props }: Props & { close: () => void }) {
  const t = useText()
  const { job, change } = props
  const candidates = candidatesOf(props)
  const [picked, pick] = useState<string>()
  const [cursor, having] = candidates.find(([column]) => column === picked) ?? candidates[0] ?? ['', new Set<string>()]
  const others = job.tables.filter(table => !having.has(table))
  const names = others.slice(0, listed).join(t('separator')) + (others.length > listed ? '…' : '')
  const choiceFor = (table: string) => {
    const choice = choiceOf(job, table)
    if (!having.has(table) || choice.cursor === cursor) return choice
    return { ...choice, cursor, overlap: undefined } // its unit depends on the column
  }
  const send = () => Promise.resolve(change(withTables(job.tables, choiceFor)))
  const options = candidates.map(([column, { size }]) => [column, t('cursorIn', { column, count: size })] as const)
  return (
    <FormDialog title={t('sharedCursorTitle')} close={close} send={send} action={t('sharedCursorDo', { count: having.size })} disabled={!cursor}>
      <p>{t(cursor ? 'sharedCursorEffect' : 'noCursor')}</p>
      {cursor && <Select label={t('cursor')} hint={t('cursorHint')} value={cursor} choose={pick} options={options} />}
      {cursor && others.length > 0 && <p className="dim">{t('withoutCursor', { count: others.length, names })}</p>}
    </FormDialog>
  )
}
